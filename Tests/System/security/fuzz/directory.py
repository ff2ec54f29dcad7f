"""A directory server whose responses are damaged (LDAP, RFC 4511)."""

import socketserver
import threading


def element(tag, *parts):
    """BER: a tag, a length and a value."""
    value = b"".join(parts)
    count = len(value)
    length = bytes([count]) if count < 128 else b"\x82" + count.to_bytes(2, "big")
    return bytes([tag]) + length + value


def result(tag, code=0):
    return element(tag, element(0x0A, bytes([code])), element(0x04), element(0x04))


def entry(name, attribute, *values):
    texts = b"".join(element(0x04, value) for value in values)
    return element(
        0x64, element(0x04, name), element(0x30, element(0x30, element(0x04, attribute), element(0x31, texts)))
    )


BIND, DONE = result(0x61), result(0x65)
PERSON = entry(b"uid=ann,ou=people,dc=example", b"uid", b"ann")
GROUPS = entry(b"cn=ops,ou=groups", b"cn", b"ops", b"cn=Team\\2c A,dc=x", b"\xff\x00") + entry(b"cn=\\,", b"cn")
# What a login asks: two binds around a search, the user's entry, the groups.
ANSWERS = [[BIND], [PERSON, DONE], [BIND], [BIND], [PERSON, DONE], [GROUPS, DONE]]


class Handler(socketserver.BaseRequestHandler):
    def handle(self):
        damaged_step, hostile = self.server.damage
        self.request.settimeout(2)
        try:
            for step, answers in enumerate(ANSWERS):
                request = self.request.recv(1 << 16)
                if len(request) < 5:
                    return
                # The request's identifier comes first, after a length of one or more bytes.
                start = 2 + (request[1] & 0x7F if request[1] & 0x80 else 0)
                identifier = request[start : start + 2 + request[start + 1]]
                data = b"".join(element(0x30, identifier, answer) for answer in answers)
                if step == damaged_step:
                    # Then the connection ends, so nobody waits for the rest of a damaged message.
                    self.request.sendall(hostile.damaged(data))
                    return
                self.request.sendall(data)
        except OSError:
            pass


class Directory(socketserver.ThreadingTCPServer):
    daemon_threads = True
    allow_reuse_address = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.damage = None, None
        threading.Thread(target=self.serve_forever, daemon=True).start()

    @property
    def url(self):
        return f"ldap://127.0.0.1:{self.server_address[1]}"

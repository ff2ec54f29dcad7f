"""Audit devices that send their entries to other programs."""

import contextlib
import json
import socket
import socketserver
import ssl
import subprocess
import threading

import pytest

from harness.http_mock import MockHandler
from harness.waiting import HANG_LIMIT, eventually

from .audited import stanza


class Posts(MockHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        body = self.read_body()
        self.server.entries.append({**json.loads(body), "sent_to": self.path, "sent_key": self.headers["X-Key"]})
        self.reply(204)


class Lines(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.server.entries.append(json.loads(line))


class Receiver(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, handler, tls=None):
        super().__init__(("127.0.0.1", 0), handler)
        self.address, self.entries = f"127.0.0.1:{self.server_address[1]}", []
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def about(self, path):
        return [entry for entry in self.entries if entry["request"]["path"] == path]


def test_http_tcp_and_udp_receivers_get_the_entries(audited, monkeypatch):
    monkeypatch.setenv("AUDIT_KEY", "key of the environment")
    with Receiver(Posts) as web, Receiver(Lines) as stream, socket.socket(type=socket.SOCK_DGRAM) as datagrams:
        datagrams.bind(("127.0.0.1", 0))
        datagrams.settimeout(HANG_LIMIT)
        audited.start(
            stanza("http", "web", uri=f"http://{web.address}/in?a=b", headers='{"X-Key":["env://AUDIT_KEY"]}'),
            stanza("socket", "tcp", address=stream.address),
            stanza("socket", "udp", address=f"127.0.0.1:{datagrams.getsockname()[1]}", socket_type="udp"),
        )
        audited.read("sys/mounts")
        eventually(lambda: len(stream.about("sys/mounts")) == 2, "both entries arrive by TCP")
        assert [(entry["type"], entry["sent_to"], entry["sent_key"]) for entry in web.about("sys/mounts")] == [
            ("request", "/in?a=b", "key of the environment"),
            ("response", "/in?a=b", "key of the environment"),
        ]
        eventually(lambda: json.loads(datagrams.recv(1 << 16))["request"]["path"] == "sys/mounts", "one comes by UDP")


def test_a_device_of_the_api_cannot_send_files_of_the_server(audited, tmp_path):
    private = tmp_path / "private"
    private.write_text("not for clients")
    audited.start()
    with Receiver(Posts) as web:
        options = {"uri": f"http://{web.address}/", "headers": json.dumps({"X-Key": [private.as_uri()]})}
        device = {"type": "http", "options": options}
        audited.is_refused("POST", "sys/audit/web", device, status=400, error="configuration only")
        assert web.entries == []


def test_an_http_device_trusts_only_whom_it_is_told_to_trust(audited, tmp_path):
    key, certificate = tmp_path / "key.pem", tmp_path / "cert.pem"
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=logs"
    options = "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate
    subprocess.run([*request.split(), *options], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    with Receiver(Posts, context) as web:
        uri = f"https://{web.address}/in"
        audited.start(stanza("http", "web", uri=uri, tls_ca_cert=certificate, timeout="20s"))
        audited.read("sys/mounts")
        assert [entry["type"] for entry in web.about("sys/mounts")] == ["request", "response"]
        device = {"type": "http", "options": {"uri": uri}}
        audited.is_refused("POST", "sys/audit/other", device, status=400, error="verify certificate")


@pytest.fixture
def deaf_socket(audited):
    """The path of a socket whose owner never reads."""
    path = str(audited.folder / "deaf")
    with contextlib.closing(socket.socket(socket.AF_UNIX)) as deaf:
        deaf.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
        deaf.bind(path)
        deaf.listen(1)
        yield path


def test_a_receiver_that_never_reads_makes_no_request_hang(audited, deaf_socket):
    """Beside a file it stops no request. Alone, it makes them fail, and the health check says so."""
    audited.start(stanza("file", "file", file_path=audited.folder / "audit.log"))
    options = {"address": deaf_socket, "socket_type": "unix", "write_timeout": "0"}
    audited.write("sys/audit/deaf", type="socket", options=options)
    audited.write("sys/mounts/secret", type="kv", options={"version": "1"})
    # More than the socket's buffers hold, so that from some entry on the device hangs for good.
    for number in range(400):
        audited.request("PUT", f"secret/{number}", {f"name{n}": "x" for n in range(200)})
        if "audit device fails: path=deaf/" in audited.log():
            break
    assert "audit device fails: path=deaf/" in audited.log()
    for _ in range(50):
        audited.read("secret/0")
    audited.reload()
    assert audited.answer("GET", "secret/0").status == 500
    # The node looks at its devices once a second.
    eventually(lambda: audited.answer("GET", "sys/health").status == 503, "the node is not ready")
    assert "audit_blocked" in audited.answer("GET", "sys/health").json["problems"]


class HangingPosts(Posts):
    def do_POST(self):
        if self.server.is_back.is_set():
            return super().do_POST()
        self.server.unanswered.append(self.read_body())
        self.server.is_back.wait(HANG_LIMIT)
        self.close_connection = True


def test_an_http_receiver_that_never_responds_delays_only_the_first_requests(audited):
    with Receiver(HangingPosts) as web:
        web.is_back, web.unanswered = threading.Event(), []
        audited.start(
            stanza("file", "file", file_path=audited.folder / "audit.log"),
            stanza("http", "web", uri=f"http://{web.address}/", skip_test="true", timeout="2s"),
        )
        for _ in range(30):
            audited.read("sys/mounts")
        # A request that waits for the device lasts until a POST of its own has timed out.
        assert len(web.unanswered) < 15
        web.is_back.set()
        eventually(lambda: "audit device works again: path=web/" in audited.log(), "the device recovers")
        eventually(lambda: audited.read("sys/auth") and web.about("sys/auth"), "it gets entries again")

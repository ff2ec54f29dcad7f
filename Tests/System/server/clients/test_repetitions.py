"""Without retries, a write is sent once, also if its connection ends before the response."""

import contextlib
import json
import socket
import ssl
import threading

from harness.http_mock import MockHandler, MockServer
from harness.ports import free_port
from harness.program import Connection
from harness.server_certificate import ServerCertificate
from harness.waiting import HANG_LIMIT, eventually


class HangingUp(MockHandler):
    """Keeps the connection after a read, and closes it at a write."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        body = json.dumps({"request_id": "r", "data": {"path": "kv/", "type": "kv"}}).encode()
        self.reply(200, body)

    def do_PUT(self):
        self.read_body()
        self.server.writes.append(self.path)
        self.close_connection = True


class ClosingWhenIdle(HangingUp):
    """Ends TLS in good order between two requests, when the test says so."""

    def do_GET(self):
        super().do_GET()
        self.server.is_idle.wait(HANG_LIMIT)
        self.connection.setblocking(False)
        with contextlib.suppress(ssl.SSLWantReadError):
            self.connection.unwrap()
        self.connection.shutdown(socket.SHUT_RDWR)
        self.close_connection = True
        self.server.has_closed.set()

    def do_PUT(self):
        super().do_PUT()
        self.reply(204)


def start_upstream(terminal, handler, tls=None):
    context = None
    if tls:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(tls.certificate, tls.key)
    return terminal.closing.enter_context(MockServer(handler, tls=context, writes=[]))


def start_proxy(terminal, upstream, **variables):
    """It has passed on one read, and keeps that connection."""
    port = free_port()
    terminal.put("proxy.hcl", f'cache {{}}\nlistener "tcp" {{\naddress = "127.0.0.1:{port}"\ntls_disable = true\n}}\n')
    terminal.start("proxy", "-config=proxy.hcl", VAULT_ADDR=upstream.url, **variables)
    proxy = Connection(port, timeout=HANG_LIMIT)
    terminal.closing.callback(proxy.close)
    eventually(lambda: proxy.request("GET", "/v1/kv/a").status == 200, "the proxy serves", tolerate=OSError)
    return proxy


def test_a_command_does_not_repeat(terminal):
    upstream = start_upstream(terminal, HangingUp)
    terminal.run("kv", "put", "kv/a", "b=c", status=2, VAULT_ADDR=upstream.url, VAULT_MAX_RETRIES="0")
    assert upstream.writes == ["/v1/kv/a"]


def test_the_proxy_does_not_repeat(terminal):
    upstream = start_upstream(terminal, HangingUp)
    assert start_proxy(terminal, upstream).request("PUT", "/v1/kv/a", {"b": "c"}).status == 502
    assert upstream.writes == ["/v1/kv/a"]


def test_a_connection_that_ended_while_idle_costs_no_attempt(terminal):
    """The server's last TLS record is unread, which must not count as a sign of life."""
    tls = ServerCertificate(terminal.folder, ["127.0.0.1"])
    upstream = start_upstream(terminal, ClosingWhenIdle, tls)
    upstream.is_idle, upstream.has_closed = threading.Event(), threading.Event()
    proxy = start_proxy(terminal, upstream, VAULT_CACERT=tls.authority)
    upstream.is_idle.set()
    assert upstream.has_closed.wait(HANG_LIMIT)
    assert proxy.request("PUT", "/v1/kv/a", {"b": "c"}).status == 204
    assert upstream.writes == ["/v1/kv/a"]

"""Without retries, a write is sent once, also if its connection ends before the response."""

import http.server
import json
import threading

import pytest

from harness.ports import free_port
from harness.program import Connection
from harness.waiting import eventually


class HangingUp(http.server.BaseHTTPRequestHandler):
    """Keeps the connection after a read, and closes it at a write."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        body = json.dumps({"request_id": "r", "data": {"path": "kv/", "type": "kv"}}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_PUT(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.writes.append(self.path)
        self.close_connection = True


@pytest.fixture
def upstream():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), HangingUp) as server:
        server.writes, server.url = [], f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def test_a_command(terminal, upstream):
    terminal.run("kv", "put", "kv/a", "b=c", status=2, VAULT_ADDR=upstream.url, VAULT_MAX_RETRIES="0")
    assert upstream.writes == ["/v1/kv/a"]


def test_the_proxy(terminal, upstream):
    port = free_port()
    terminal.put("proxy.hcl", f'cache {{}}\nlistener "tcp" {{\naddress = "127.0.0.1:{port}"\ntls_disable = true\n}}\n')
    terminal.start("proxy", "-config=proxy.hcl", VAULT_ADDR=upstream.url)
    proxy = Connection(port)
    terminal.closing.callback(proxy.close)
    eventually(lambda: proxy.request("GET", "/v1/kv/a").status == 200, "the proxy serves", tolerate=OSError)
    assert proxy.request("PUT", "/v1/kv/a", {"b": "c"}).status == 502
    assert upstream.writes == ["/v1/kv/a"]

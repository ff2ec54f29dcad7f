"""HTTP servers that stand for other systems."""

import contextlib
import http.client
import http.server
import threading

from harness.waiting import HANG_LIMIT


class MockHandler(http.server.BaseHTTPRequestHandler):
    def read_body(self):
        return self.rfile.read(int(self.headers.get("Content-Length") or 0))

    def reply(self, status, body=b"", headers=None):
        body = body.encode() if isinstance(body, str) else body
        self.send_response(status)
        for name, value in (headers or {}).items():
            self.send_header(name, value)
        if status != 204:
            self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def relay(self, url):
        """Replies with the status and body that the server at `url` has for this request."""
        with contextlib.closing(
            http.client.HTTPConnection(url.removeprefix("http://"), timeout=HANG_LIMIT)
        ) as connection:
            connection.request(self.command, self.path, self.read_body() or None, dict(self.headers))
            response = connection.getresponse()
            self.reply(response.status, response.read())

    def log_message(self, *_):
        pass


class MockServer(http.server.ThreadingHTTPServer):
    """Serves until it is closed. Handlers find `state` among the attributes of `self.server`."""

    is_serving = False

    def __init__(self, handler, host="127.0.0.1", port=0, tls=None, **state):
        """`tls` is an `ssl.SSLContext`."""
        super().__init__((host, port), handler)
        vars(self).update(state)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://{host}:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        self.is_serving = True

    def server_close(self):
        # The constructor also calls this if the port is taken.
        if self.is_serving:
            self.shutdown()
        super().server_close()

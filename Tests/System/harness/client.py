"""Somebody who uses a server with a token."""

from harness.waiting import HANG_LIMIT


class Client:
    def __init__(self, server, token=None):
        self.server, self.token = server, token

    def answer(self, method, path, fields=None, headers=()):
        connection = self.server.connection(token=self.token, timeout=HANG_LIMIT)
        try:
            return connection.request(method, "/v1/" + path, fields, headers)
        finally:
            connection.close()

    def request(self, method, path, fields=None, headers=()):
        """The response, which must not be an error."""
        answer = self.answer(method, path, fields, headers)
        assert answer.status in (200, 204), f"{method} {path}: {answer}"
        return answer.json

    def read(self, path):
        return self.request("GET", path)["data"]

    def write(self, path, /, **fields):
        """The data of the response, if it has any."""
        return (self.request("POST", path, fields) or {}).get("data")

    def login(self, path, **fields):
        """Whoever has the token of this login."""
        return Client(self.server, self.request("POST", path, fields)["auth"]["client_token"])

    def is_refused(self, method, path, fields=None, status=403, error="permission denied"):
        answer = self.answer(method, path, fields)
        assert answer.status == status and error in str(answer.json["errors"]), f"{method} {path}: {answer}"

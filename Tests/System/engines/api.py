"""Requests to a server that may refuse them, take long, or be killed."""

import contextlib

from harness.program import Silence


class API:
    """Each request has its own connection, so threads can share this, and the server can restart."""

    def __init__(self, server):
        self.server = server

    def ask(self, method, path, body=None, expected=(200, 204), token=...):
        """The response. Its status must be one of `expected`, unless that is None. The default token is root's."""
        with contextlib.closing(self.server.connection(token=token, timeout=240.0)) as connection:
            answer = connection.request(method, "/v1/" + path, body)
        assert expected is None or answer.status in expected, f"{method} {path}: {answer}"
        return answer

    def attempt(self, method, path, body=None):
        """The response, or None if the server ended before it sent one."""
        try:
            return self.ask(method, path, body, expected=None)
        except OSError, Silence:
            return None

    def read(self, path, token=...):
        return self.ask("GET", path, token=token).json["data"]

    def write(self, path, /, **fields):
        """The data of the response, if it has any."""
        return (self.ask("POST", path, fields).json or {}).get("data")

    def leases(self, path):
        """The IDs of the leases of credentials from this path."""
        answer = self.ask("LIST", f"sys/leases/lookup/{path}", expected=(200, 404))
        return {f"{path}/{key}" for key in answer.json["data"]["keys"]} if answer.status == 200 else set()

    def revoke(self, lease):
        self.ask("PUT", "sys/leases/revoke", {"lease_id": lease, "sync": True})

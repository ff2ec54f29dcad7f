"""A development server with shortcuts for the tests."""

import contextlib
import json
import os

CANARY = "CaNaRy-5e1d"


class Bench:
    def __init__(self, program, connection):
        self.program, self.root = program, connection

    def write(self, path, body, status=(200, 204), token=...):
        answer = self.root.request("POST", "/v1/" + path, body, token=token)
        assert answer.status in status, f"writing {path}: {answer}"
        return answer

    def read(self, path, token=...):
        return self.root.request("GET", "/v1/" + path, token=token)

    def statuses_of(self, requests):
        """Sends each (method, path, token, body). They go in batches, since round trips are slow on a busy machine."""
        texts, statuses = [], set()
        for method, path, token, fields in requests:
            body = json.dumps(fields) if fields else ""
            headers = f"Host: h\r\nX-Vault-Token: {token}\r\nContent-Length: {len(body)}\r\n"
            texts.append(f"{method} /v1/{path} HTTP/1.1\r\n{headers}\r\n{body}".encode())
        with contextlib.closing(self.program.connection()) as connection:
            connection.open()
            for first in range(0, len(texts), 100):
                batch = texts[first : first + 100]
                connection.socket.sendall(b"".join(batch))
                statuses.update(connection.answer().status for _ in batch)
        return statuses

    def token(self, policy, name="trial", **more):
        """A token that has only this policy."""
        self.write("sys/policies/acl/" + name, {"policy": policy})
        body = {"policies": [name], "no_default_policy": True, **more}
        return self.write("auth/token/create", body).json["auth"]["client_token"]

    def login(self, name, **settings):
        """The `auth` of a new user, who has the policy `trial`."""
        self.write("sys/auth/" + name, {"type": "userpass"})
        self.write(f"auth/{name}/users/{name}", {"password": "pw", "token_policies": "trial", **settings})
        return self.write(f"auth/{name}/login/{name}", {"password": "pw"}).json["auth"]

    def file_device(self, name, **options):
        path = os.path.join(self.program.folder, name + ".log")
        self.write("sys/audit/" + name, {"type": "file", "options": {"file_path": path, **options}})
        return path

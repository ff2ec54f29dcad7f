"""Emulates the keys of OpenAI and Cloudflare, and the client secret of Authentik."""

import json
import secrets
import ssl
import urllib.parse

from harness.http_mock import MockHandler, MockServer
from harness.server_certificate import ServerCertificate

COLLECTIONS = ("/v1/organization/projects/PROJECT/service_accounts", "/client/v4/user/tokens")
CHECKS = ("/v1/models", "/client/v4/user/tokens/verify", "/application/o/revoke/")


class Handler(MockHandler):
    def answer(self):
        body = self.read_body().decode()
        self.server.requests.append((self.command, self.path, body))
        status, content = self.perform(body)
        if status := self.server.after(self.command, status):
            self.reply(status, json.dumps(content), {"Location": "/elsewhere"})

    do_GET = do_POST = do_PATCH = do_DELETE = answer

    def perform(self, body):
        keys, token = self.server.keys, self.headers.get("Authorization", "").removeprefix("Bearer ")
        if self.path in CHECKS:
            key = token or urllib.parse.parse_qs(body)["client_secret"][0]
            if key in self.server.forbidden & set(keys.values()):
                return 403, {}
            return (200, {"result": {"status": "active"}}) if key in list(keys.values()) else (401, {"error": key})
        if token != "admin-token":
            return 403, {}
        if self.command == "POST" and self.path in COLLECTIONS and json.loads(body)["name"]:
            name, key = secrets.token_hex(4), "sk-" + secrets.token_hex(12)
            keys[name] = key
            return 200, {"id": name, "api_key": {"value": key}, "result": {"id": name, "value": key}}
        if (self.command, self.path) == ("PATCH", "/api/v3/providers/oauth2/PROVIDER/"):
            keys["first"] = json.loads(body)["client_secret"]
            return 200, {}
        folder, _, name = self.path.rpartition("/")
        return 200 if self.command == "DELETE" and folder in COLLECTIONS and keys.pop(name, None) else 404, {}


class Vendor(MockServer):
    def __init__(self, folder):
        self.certificate = ServerCertificate(folder, ["127.0.0.1"])
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate.certificate, self.certificate.key)
        super().__init__(Handler, tls=context, keys={"first": "sk-first"}, forbidden=set(), requests=[])

    def after(self, _method, status):
        """Tests replace it. Returns the status of a request that has taken effect, or None to lose the answer."""
        return status

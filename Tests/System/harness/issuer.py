"""A forge or an OpenID provider with one key, as far as a server that verifies its tokens needs it."""

import base64
import json
import os
import subprocess
import time

from harness.http_mock import MockHandler, MockServer


def encoded(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Handler(MockHandler):
    def do_GET(self):
        issuer = self.server.issuer
        if self.path in issuer.documents:
            return self.reply(200, issuer.documents[self.path])
        path, found, _ = self.path.partition("/.well-known/openid-configuration")
        self.reply(200, issuer.discovery(path) if found else issuer.key_set)

    def do_POST(self):
        self.read_body()
        self.reply(400, b'{"error":"invalid_grant"}')


class Issuer:
    """Publishes a discovery document for every path, each with its own issuer and the same key."""

    def __init__(self, folder, host="127.0.0.1"):
        self.file = os.path.join(folder, "issuer.pem")
        subprocess.run(["openssl", "genrsa", "-out", self.file, "2048"], check=True, capture_output=True)
        modulus = subprocess.run(
            ["openssl", "rsa", "-in", self.file, "-noout", "-modulus"], check=True, capture_output=True, text=True
        ).stdout
        number = bytes.fromhex(modulus.strip().split("=")[1])
        self.key_set = json.dumps(
            {"keys": [{"kty": "RSA", "use": "sig", "alg": "RS256", "kid": "k", "e": "AQAB", "n": encoded(number)}]}
        ).encode()
        # Served instead of what would be at these paths.
        self.documents = {}
        self.server = MockServer(Handler, host, issuer=self)
        self.url = self.server.url

    def discovery(self, path=""):
        # Authentik's issuers end in a slash.
        issuer = self.url + path + ("/" if "/application/" in path else "")
        return json.dumps(
            {
                "issuer": issuer,
                "jwks_uri": self.url + "/keys",
                "authorization_endpoint": self.url + "/authorize",
                "token_endpoint": self.url + "/token",
            }
        ).encode()

    def public_key(self):
        return subprocess.check_output(["openssl", "pkey", "-in", self.file, "-pubout"], text=True)

    def token(self, **claims):
        now = int(time.time())
        claims = {"iss": self.url, "iat": now, "exp": now + 3600, **claims}
        message = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "k"}, claims))
        signature = subprocess.run(
            ["openssl", "dgst", "-sha256", "-sign", self.file], input=message.encode(), check=True, capture_output=True
        ).stdout
        return message + "." + encoded(signature)

    def close(self):
        self.server.server_close()

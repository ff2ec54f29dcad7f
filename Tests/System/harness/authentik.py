"""One application of Authentik. It refuses what Authentik refuses, with the same codes and in the same order."""

import base64
import hashlib
import json
import secrets
import subprocess
import time
import urllib.parse

from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.issuer import encoded

SHARED = "/application/o/"
APPLICATION = SHARED + "coffer/"
# The provider's address in the API for administrators.
PROVIDER = "/api/v3/providers/oauth2/1/"
DEVICE_GRANT = "urn:ietf:params:oauth:grant-type:device_code"


def error(code):
    return 400, {"error": code}


class Handler(MockHandler):
    def respond(self):
        authorization, body = self.headers.get("Authorization", ""), self.read_body().decode()
        status, document = self.server.authentik.respond(self.command, self.path, authorization, body)
        self.reply(status, json.dumps(document), {"Content-Type": "application/json"})

    do_GET = do_POST = do_PATCH = respond


class Authentik:
    """`configure(server)` makes a mount with the role `people`, and `log_in(server)` logs a person in there.

    Only the web UI's redirect URI is registered, and the provider allows no refresh tokens. The attributes are its
    settings. `now` is its clock, for a server whose clock is shifted. `tls` is an `ssl.SSLContext`.
    """

    CLIENT_ID, API_TOKEN = "coffer", "admin-token"
    REDIRECT_URI = "https://vault.example.com/ui/vault/auth/oidc/oidc/callback"

    def __init__(self, folder, now=time.time, tls=None):
        self.now, self.secret, self.redirect_uris = now, "first-secret", [self.REDIRECT_URI]
        self.grant_types = {"authorization_code", "client_credentials", DEVICE_GRANT}
        # The application is limited to a group, which the generated service account is not in.
        self.admits_service_account = False
        self.encrypts = self.has_global_issuer = self.has_claims_only_in_userinfo = self.is_down = False
        # The unregistered redirect URIs about which Authentik would have mailed its administrators.
        self.alerts = []
        # The client secret of each request for a token.
        self.received_secrets = []
        self.codes, self.access_tokens, self.key = {}, {}, f"{folder}/authentik.pem"
        new_key = ["-newkey", "rsa:2048", "-nodes", "-keyout", self.key]
        self.certificate = self.openssl("req", "-x509", *new_key, "-subj", "/CN=authentik", "-outform", "DER")
        self.modulus = bytes.fromhex(self.openssl("rsa", "-in", self.key, "-noout", "-modulus").decode().split("=")[1])
        self.server = MockServer(Handler, tls=tls, authentik=self)
        self.url = self.server.url + APPLICATION

    def close(self):
        self.server.server_close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    # What tests do

    def settings(self, **changes):
        """The whole configuration of a mount."""
        client = {"oidc_client_id": self.CLIENT_ID, "oidc_client_secret": self.secret}
        return {"oidc_discovery_url": self.url, "default_role": "people"} | client | changes

    def configure(self, server, mount="oidc", **role):
        root = Client(server, ...)
        root.write(f"sys/auth/{mount}", type="oidc")
        root.write(f"auth/{mount}/config", **self.settings())
        usual = {"user_claim": "sub", "groups_claim": "groups", "oidc_scopes": ["profile", "email"]}
        root.write(f"auth/{mount}/role/people", **usual | {"allowed_redirect_uris": self.redirect_uris} | role)

    def log_in(self, server, mount="oidc", code=None, **person):
        """The server's last response. `code` replaces the provider's, and `person` is for `authorize`."""
        browser = Client(server)
        begun = browser.answer("POST", f"auth/{mount}/oidc/auth_url", {"redirect_uri": self.REDIRECT_URI})
        if begun.status != 200:
            return begun
        query = self.authorize(begun.json["data"]["auth_url"], **person) | ({"code": code} if code else {})
        return browser.answer("GET", f"auth/{mount}/oidc/callback?{urllib.parse.urlencode(query)}")

    def authorize(self, url, name="ada", groups=("staff",)):
        """A person logs in at the URL that Coffer has returned. Returns the query of the redirect."""
        request = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query))
        assert request["client_id"] == self.CLIENT_ID and request["redirect_uri"] in self.redirect_uris, request
        code = secrets.token_hex(16)
        self.codes[code] = request | {"name": name, "groups": list(groups), "time": int(self.now())}
        return {"code": code, "state": request["state"]}

    # What Authentik does

    @property
    def issuer(self):
        return self.server.url + "/" if self.has_global_issuer else self.url

    def respond(self, method, path, authorization, body):
        if self.is_down:
            return 503, {}
        form = dict(urllib.parse.parse_qsl(body))
        if authorization.startswith("Basic "):
            name, _, password = base64.b64decode(authorization.removeprefix("Basic ")).decode().partition(":")
            form |= {"client_id": urllib.parse.unquote(name), "client_secret": urllib.parse.unquote(password)}
        bearer = authorization.removeprefix("Bearer ")
        routes = {
            ("GET", APPLICATION + ".well-known/openid-configuration"): self.discovery,
            ("GET", APPLICATION + "jwks/"): self.keys,
            ("GET", SHARED + "userinfo/"): lambda: self.userinfo(bearer),
            ("POST", SHARED + "token/"): lambda: self.token(form),
            ("POST", SHARED + "revoke/"): lambda: self.revoke(form),
            ("PATCH", PROVIDER): lambda: self.change(bearer, json.loads(body)),
        }
        return routes.get((method, path), lambda: (404, {}))()

    def discovery(self):
        paths = {"authorization": "authorize", "token": "token", "userinfo": "userinfo", "revocation": "revoke"}
        return 200, {
            "issuer": self.issuer,
            "jwks_uri": self.url + "jwks/",
            "token_endpoint_auth_methods_supported": ["client_secret_post", "client_secret_basic"],
            **{f"{name}_endpoint": f"{self.server.url}{SHARED}{path}/" for name, path in paths.items()},
        }

    def keys(self):
        key = {"kty": "RSA", "kid": "signing", "use": "sig", "alg": "RS256", "e": "AQAB", "n": encoded(self.modulus)}
        key["x5c"] = [base64.b64encode(self.certificate).decode()]
        key["x5t"] = encoded(hashlib.sha1(self.certificate).digest())
        return 200, {"keys": [key] + self.encrypts * [key | {"kid": "encryption", "use": "enc", "alg": "RSA-OAEP-256"}]}

    def token(self, form):
        self.received_secrets.append(form.get("client_secret"))
        grant_type, is_right = form.get("grant_type"), form.get("client_secret") == self.secret
        if form.get("client_id") != self.CLIENT_ID:
            return error("invalid_client")
        if grant_type not in self.grant_types:
            return error("invalid_grant")
        if grant_type == "client_credentials":
            return (200, {"access_token": "a"}) if is_right and self.admits_service_account else error("invalid_grant")
        if not is_right:
            return error("invalid_client")
        if grant_type != "authorization_code" or not form.get("code"):
            return error("invalid_grant")
        if form.get("redirect_uri") not in self.redirect_uris:
            self.alerts.append(form.get("redirect_uri"))
            return error("invalid_client")
        login = self.codes.pop(form["code"], None)
        challenge = encoded(hashlib.sha256(form.get("code_verifier", "").encode()).digest())
        if not login or self.now() > login["time"] + 60 or challenge != login.get("code_challenge"):
            return error("invalid_grant")
        return 200, self.tokens(login)

    def tokens(self, login):
        scopes, name, now = login["scope"].split(), login["name"], int(self.now())
        person = {"sub": hashlib.sha256(name.encode()).hexdigest()}
        claims = person | {"iss": self.issuer, "aud": self.CLIENT_ID, "iat": now, "exp": now + 300}
        claims |= {"auth_time": login["time"], "acr": "default", "sid": secrets.token_hex(32), "nonce": login["nonce"]}
        if "profile" in scopes:
            person |= {"preferred_username": name, "name": name.title(), "groups": login["groups"]}
        if "email" in scopes:
            person |= {"email": f"{name}@example.com", "email_verified": False}
        if not self.has_claims_only_in_userinfo:
            claims |= person
        access_token = self.encode(claims | {"azp": self.CLIENT_ID, "uid": secrets.token_hex(20)})
        self.access_tokens[access_token] = person
        return {"id_token": self.encode(claims), "access_token": access_token, "token_type": "Bearer"}

    def encode(self, claims):
        if self.encrypts:
            header = json.dumps({"alg": "RSA-OAEP-256", "enc": "A256CBC-HS512", "kid": "encryption"}).encode()
            return ".".join(map(encoded, [header, *map(secrets.token_bytes, (256, 16, 800, 32))]))
        text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "signing"}, claims))
        return text + "." + encoded(self.openssl("dgst", "-sha256", "-sign", self.key, data=text.encode()))

    def userinfo(self, access_token):
        return (200, self.access_tokens[access_token]) if access_token in self.access_tokens else (401, {})

    def revoke(self, form):
        is_client = form.get("client_id") == self.CLIENT_ID and form.get("client_secret") == self.secret
        return (200, {}) if is_client else (401, {"error": "invalid_client"})

    def change(self, api_token, fields):
        if api_token != self.API_TOKEN:
            return 403, {}
        self.secret = fields["client_secret"]
        return 200, fields

    @staticmethod
    def openssl(*words, data=b""):
        return subprocess.run(["openssl", *words], input=data, check=True, capture_output=True).stdout

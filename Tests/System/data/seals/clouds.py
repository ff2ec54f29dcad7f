"""One mock for the key services of AWS, Google Cloud and Azure, with keys that can be rotated and broken."""

import base64
import collections
import dataclasses
import json
import re
import threading

from harness.http_mock import MockHandler, MockServer


class Refusal(Exception):
    """Its arguments are a status and a reason."""


@dataclasses.dataclass
class Key:
    """At AWS, its name is an alias and its versions are the keys that the alias has led to."""

    version: int = 1
    oldest: int = 1
    only_encrypts: int | None = None
    is_disabled: bool = False


class Clouds(MockServer):
    def __init__(self):
        super().__init__(Handler)
        self.keys = collections.defaultdict(Key)
        self.secrets = {"valid"}
        self.is_down = False
        # While it is not set, requests to encrypt hang.
        self.encrypts = threading.Event()
        self.encrypts.set()

    def server_close(self):
        self.encrypts.set()
        super().server_close()

    def encrypt(self, name, plaintext):
        self.encrypts.wait()
        key = self.keys[name]
        if key.is_disabled:
            raise Refusal(400, "the key is disabled")
        return key.version, base64.urlsafe_b64encode(json.dumps([name, key.version, plaintext]).encode()).decode()

    def decrypt(self, is_reachable, ciphertext):
        name, version, plaintext = json.loads(base64.urlsafe_b64decode(ciphertext + "=="))
        key = self.keys[name]
        if not is_reachable(name):
            raise Refusal(400, "another key has encrypted this")
        if key.is_disabled or version < key.oldest:
            raise Refusal(400, "the key is disabled")
        if version == key.only_encrypts:
            raise Refusal(403, "no right to decrypt")
        return plaintext

    def authenticate(self, secret):
        if secret not in self.secrets:
            raise Refusal(401, "the credential has expired")

    def aws(self, operation, authorization, fields):
        identity, region = re.search(r"Credential=(.*)/\d+/([\w-]+)/kms", authorization).groups()
        self.authenticate(identity)
        if operation == "Decrypt":
            return {"Plaintext": self.decrypt(lambda name: name.startswith(region + ":"), fields["CiphertextBlob"])}
        alias = fields["KeyId"].removeprefix("alias/")
        key = self.keys[f"{region}:{alias}"]
        arn = f"arn:aws:kms:{region}:1:key/{alias}-{key.version}"
        if operation == "DescribeKey":
            return {"KeyMetadata": {"Arn": arn, "Enabled": not key.is_disabled}}
        return {"KeyId": arn, "CiphertextBlob": self.encrypt(f"{region}:{alias}", fields["Plaintext"])[1]}

    def google(self, path, fields):
        name, operation = path.removeprefix("/v1/").split(":")
        if operation == "decrypt":
            return {"plaintext": self.decrypt(name.__eq__, fields["ciphertext"])}
        version, ciphertext = self.encrypt(name, fields["plaintext"])
        return {"name": f"{name}/cryptoKeyVersions/{version}", "ciphertext": ciphertext}

    def azure(self, path, fields):
        name = path.split("/")[2]
        if "/unwrapkey" in path:
            return {"value": self.decrypt(name.__eq__, fields["value"])}
        version, ciphertext = self.encrypt(name, fields["value"])
        return {"kid": f"{self.url}/keys/{name}/{version:032x}", "value": ciphertext.rstrip("=")}

    def respond(self, path, headers, body):
        if self.is_down:
            raise Refusal(503, "the service is down")
        if path.endswith("/token"):
            # The secret itself serves as the access token.
            basic = base64.b64decode(headers.get("Authorization", "").removeprefix("Basic ")).decode()
            secret = basic.partition(":")[2] or re.search(r"client_secret=([^&]*)", body).group(1)
            return {"access_token": secret, "expires_in": 3600}
        if target := headers["X-Amz-Target"]:
            return self.aws(target.split(".")[1], headers["Authorization"], json.loads(body))
        self.authenticate(headers["Authorization"].removeprefix("Bearer "))
        return (self.google if path.startswith("/v1/") else self.azure)(path, json.loads(body))


class Handler(MockHandler):
    def do_POST(self):
        try:
            self.reply(200, json.dumps(self.server.respond(self.path, self.headers, self.read_body().decode())))
        except Refusal as refusal:
            status, reason = refusal.args
            self.reply(status, json.dumps({"__type": "Refusal", "message": reason, "error": {"message": reason}}))

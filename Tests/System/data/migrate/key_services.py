"""Mocks of the key services of AWS, Google Cloud and Azure, and of their logins, under their real names.

They need a private network. A program that starts with `KeyServices.prefix` finds them under these names.
"""

import base64
import json
import os
import socket
import ssl
import time
import urllib.parse

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from harness.http_mock import MockHandler, MockServer
from harness.network import require_isolation

from .clouds import Google, encoded

TENANT = "00000000-0000-0000-0000-000000000001"
SUBSCRIPTION = "00000000-0000-0000-0000-000000000002"
GOOGLE_KEY = "projects/shop/locations/global/keyRings/vault/cryptoKeys/unseal"
AWS_KEY = "arn:aws:kms:eu-central-1:123456789012:key/unseal"
GOOGLE_KMS = "cloudkms.googleapis.com"
HOSTS = ["kms.eu-central-1.amazonaws.com", "oauth2.googleapis.com", "shop.vault.azure.net", "login.microsoftonline.com"]
# Vault calls Google's KMS by gRPC, which needs another server.
GOOGLE_KMS_ADDRESS = "127.0.0.2"


def encrypt(key, plaintext):
    """Only the key with this name decrypts the result."""
    nonce = os.urandom(12)
    return nonce + AESGCM(bytes(32)).encrypt(nonce, plaintext, key.encode())


def decrypt(key, ciphertext):
    return AESGCM(bytes(32)).decrypt(ciphertext[:12], ciphertext[12:], key.encode())


def text(data):
    return base64.b64encode(data).decode()


class KeyServices:
    """`stanzas` has the seal of each service. `azure_version` is the newest version of the key in Azure."""

    def __init__(self, folder, azure_version, addresses=("127.0.0.1", GOOGLE_KMS_ADDRESS)):
        require_isolation()
        self.azure_version, self.signer = azure_version, Google(folder)
        self.certificate, self.hosts, account = (
            os.path.join(folder, name) for name in ("services.pem", "hosts", "google.json")
        )
        names = ",".join("DNS:" + name for name in [*HOSTS, GOOGLE_KMS])
        Google.run(
            "req",
            "-x509",
            "-key",
            self.signer.key,
            "-subj",
            "/CN=mock",
            "-addext",
            "subjectAltName=" + names,
            "-out",
            self.certificate,
        )
        with open(self.hosts, "w") as file:
            file.write(
                f"127.0.0.1 localhost {socket.gethostname()} {' '.join(HOSTS)}\n{GOOGLE_KMS_ADDRESS} {GOOGLE_KMS}\n"
            )
        # No variable of this machine stays, so the programs find no credentials and no proxy. The libraries of the clouds
        # must not look for a metadata service.
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(folder),
            "SSL_CERT_FILE": self.certificate,
            "AWS_EC2_METADATA_DISABLED": "true",
            "GCE_METADATA_HOST": "127.0.0.1:443",
        }
        with open(account, "w") as file, open(self.signer.key) as key:
            json.dump(
                {
                    "type": "service_account",
                    "client_email": "vault@shop.iam.gserviceaccount.com",
                    "private_key_id": "k",
                    "private_key": key.read(),
                    "token_uri": "https://oauth2.googleapis.com/token",
                },
                file,
            )
        self.stanzas = {
            "awskms": {
                "region": "eu-central-1",
                "kms_key_id": AWS_KEY,
                "access_key": "AKIAVAULT",
                "secret_key": "secret",
            },
            "gcpckms": {
                "project": "shop",
                "region": "global",
                "key_ring": "vault",
                "crypto_key": "unseal",
                "credentials": account,
            },
            "azurekeyvault": {
                "vault_name": "shop",
                "key_name": "unseal",
                "tenant_id": TENANT,
                "client_id": "vault",
                "client_secret": "secret",
            },
        }
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, self.signer.key)
        self.servers = [MockServer(self.handler(), address, 443, context) for address in addresses]

    @property
    def prefix(self):
        """The words before a command that gets these names and this environment."""
        variables = [f"{name}={value}" for name, value in self.environment.items()]
        return [
            "env",
            "-i",
            *variables,
            "unshare",
            "--mount",
            "sh",
            "-c",
            'mount --bind "$0" /etc/hosts && exec "$@"',
            self.hosts,
        ]

    def close(self):
        for server in self.servers:
            server.server_close()

    def azure_login(self, role, principal):
        """The request with which a machine in the resource group `shop` logs in."""
        now = int(time.time())
        jwt = self.signer.sign(
            {
                "iss": f"https://sts.windows.net/{TENANT}/",
                "aud": "https://vault.example.com",
                "sub": principal,
                "oid": principal,
                "groups": ["staff"],
                "iat": now,
                "nbf": now,
                "exp": now + 3600,
                "xms_mirid": f"/subscriptions/{SUBSCRIPTION}/resourcegroups/shop/providers/Microsoft.Compute/virtualMachines/web",
            }
        )
        return {
            "role": role,
            "jwt": jwt,
            "subscription_id": SUBSCRIPTION,
            "resource_group_name": "shop",
            "vm_name": "web",
        }

    def aws(self, action, request):
        if action == "DescribeKey":
            return {"KeyMetadata": {"KeyId": "unseal", "Arn": AWS_KEY, "Enabled": True}}
        if action == "Encrypt":
            return {"KeyId": AWS_KEY, "CiphertextBlob": text(encrypt(AWS_KEY, base64.b64decode(request["Plaintext"])))}
        return {"KeyId": AWS_KEY, "Plaintext": text(decrypt(AWS_KEY, base64.b64decode(request["CiphertextBlob"])))}

    def google(self, path, request):
        key, operation = path.removeprefix("/v1/").split(":")
        if operation == "encrypt":
            return {
                "name": key + "/cryptoKeyVersions/1",
                "ciphertext": text(encrypt(key, base64.b64decode(request["plaintext"]))),
            }
        return {"plaintext": text(decrypt(key, base64.b64decode(request["ciphertext"])))}

    def azure(self, path, request):
        name, *rest = [part for part in path.split("/")[2:] if part]
        key = f"https://shop.vault.azure.net/keys/{name}/{rest[0] if len(rest) == 2 else self.azure_version}"
        if not rest:
            return {"key": {"kid": key}}
        operation = {"wrapkey": encrypt, "unwrapkey": decrypt}[rest[-1]]
        return {
            "kid": key,
            "value": encoded(operation(key + request["alg"], base64.urlsafe_b64decode(request["value"] + "=="))),
        }

    def login(self, path):
        base = "https://login.microsoftonline.com/" + TENANT
        if path.endswith("/token"):
            return {"access_token": "granted", "token_type": "Bearer", "expires_in": 3600}
        if path.endswith("/keys"):
            return self.signer.keys
        return {
            "tenant_discovery_endpoint": base + "/v2.0/.well-known/openid-configuration",
            "jwks_uri": base + "/discovery/keys",
            "issuer": base + "/v2.0" if "/v2.0/" in path else f"https://sts.windows.net/{TENANT}/",
            "authorization_endpoint": base + "/oauth2/v2.0/authorize",
            "token_endpoint": base + "/oauth2/v2.0/token",
        }

    def answer(self, path, headers, body):
        """The status and the JSON."""
        host = headers["Host"]
        if host.startswith(("login.", "oauth2.")):
            return 200, self.login(path)
        request = json.loads(body or b"{}")
        try:
            if host.startswith("kms."):
                return 200, self.aws(headers["X-Amz-Target"].split(".")[1], request)
            if headers["Authorization"] != "Bearer granted":
                return 401, {}
            return 200, (self.google if host == GOOGLE_KMS else self.azure)(path, request)
        except InvalidTag:
            return 400, {"error": {"message": "another key has encrypted this"}}

    def handler(self):
        services = self

        class Handler(MockHandler):
            def do_GET(self):
                body = self.read_body()
                status, answer = services.answer(urllib.parse.urlparse(self.path).path, self.headers, body)
                answer = json.dumps(answer).encode()
                self.send_response(status)
                if status == 401:
                    challenge = f'Bearer authorization="https://login.microsoftonline.com/{TENANT}", resource="https://vault.azure.net"'
                    self.send_header("WWW-Authenticate", challenge)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(answer)))
                self.end_headers()
                self.wfile.write(answer)

            do_POST = do_GET

        return Handler

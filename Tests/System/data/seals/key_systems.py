"""The system behind each type of seal. Its methods are the things that can happen to a key there."""

import json
import os
import subprocess
import sys
from pathlib import Path

from harness.client import Client
from harness.programs import find

from .clouds import Clouds

SOFTHSM = "/usr/lib/softhsm/libsofthsm2.so"


class KeySystem:
    type = ""

    def __init__(self, servers, folder):
        self.servers, self.folder = servers, folder
        self.settings = {}
        self.environment = {"AWS_EC2_METADATA_DISABLED": "true"}

    def stanza(self, **settings):
        lines = "".join(f"  {name} = {json.dumps(value)}\n" for name, value in {**self.settings, **settings}.items())
        return f'seal "{self.type}" {{\n{lines}}}\n'

    def secret_file(self, name, text):
        path = self.folder / name
        path.touch(0o600)
        path.write_text(text)
        return f"file://{path}"


class Static(KeySystem):
    type = "static"

    def __init__(self, servers, folder):
        super().__init__(servers, folder)
        self.settings = {"current_key_id": "one", "current_key": self.new_key("one")}

    def new_key(self, name):
        return self.secret_file(name, os.urandom(32).hex())

    def rotate(self):
        self.settings = {
            "previous_key_id": "one",
            "previous_key": self.settings["current_key"],
            "current_key_id": "two",
            "current_key": self.new_key("two"),
        }

    def retire(self):
        del self.settings["previous_key"], self.settings["previous_key_id"]
        (self.folder / "one").unlink()

    def disable(self):
        """Somebody overwrites the file."""
        self.new_key("one")

    def go_down(self):
        (self.folder / "one").unlink()


class Transit(KeySystem):
    type = "transit"

    def __init__(self, servers, folder):
        super().__init__(servers, folder)
        self.server = servers.start(dev=True)
        self.root = Client(self.server, self.server.root)
        self.root.write("sys/mounts/transit", type="transit")
        for name in ("main", "spare"):
            self.root.write(f"transit/keys/{name}", type="aes256-gcm96")
        self.allow("+")
        self.token = self.root.login("auth/token/create-orphan", policies=["seal"], period="24h").token
        self.settings = {"address": self.server.url, "token": self.token, "mount_path": "transit/", "key_name": "main"}

    def allow(self, operation):
        self.root.write("sys/policies/acl/seal", policy=f'path "transit/{operation}/*" {{ capabilities = ["update"] }}')

    def rotate(self):
        self.root.write("transit/keys/main/rotate")

    def retire(self):
        self.root.write("transit/keys/main/config", min_decryption_version=2)

    def forbid_decryption(self):
        self.allow("encrypt")

    def disable(self):
        self.root.write("transit/keys/main/config", deletion_allowed=True)
        self.root.request("DELETE", "transit/keys/main")

    def expire_credential(self):
        self.root.write("auth/token/revoke", token=self.token)

    def go_down(self):
        self.server.kill()


class HSM(KeySystem):
    """SoftHSM. Its keys have no versions."""

    type = "pkcs11"

    def __init__(self, servers, folder):
        super().__init__(servers, folder)
        (folder / "tokens").mkdir()
        (folder / "softhsm.conf").write_text(f"directories.tokendir = {folder}/tokens\nlog.level = ERROR\n")
        self.environment["SOFTHSM2_CONF"] = str(folder / "softhsm.conf")
        token = ["--init-token", "--free", "--label", "coffer", "--so-pin", "12345678", "--pin", "1234"]
        subprocess.run([find("softhsm2-util"), *token], env=self.environment, check=True)
        self.settings = {
            "lib": SOFTHSM,
            "token_label": "coffer",
            "pin": "1234",
            "key_label": "main",
            "generate_key": "true",
        }

    def administer(self, action):
        script = Path(__file__).with_name("hsm_administrator.py")
        subprocess.run([sys.executable, script, SOFTHSM, action], env=self.environment, check=True)

    def forbid_decryption(self):
        self.administer("forbid-decryption")

    def disable(self):
        self.administer("destroy")

    def expire_credential(self):
        self.administer("change-pin")

    def go_down(self):
        (self.folder / "tokens").rename(self.folder / "unplugged")


class Cloud(KeySystem):
    key_name = ""

    def __init__(self, servers, folder):
        super().__init__(servers, folder)
        self.service = servers.enter_context(Clouds())
        self.key = self.service.keys[self.key_name]

    def rotate(self):
        self.key.version += 1

    def retire(self):
        self.key.oldest = self.key.version

    def rotate_to_key_that_only_encrypts(self):
        self.key.version += 1
        self.key.only_encrypts = self.key.version

    def forbid_decryption(self):
        self.key.only_encrypts = self.key.version

    def disable(self):
        self.key.is_disabled = True

    def expire_credential(self):
        self.service.secrets.clear()

    def go_down(self):
        self.service.is_down = True


class AWS(Cloud):
    """`rotate` moves the alias, because the automatic rotation of KMS cannot be seen from outside."""

    type, key_name = "awskms", "eu-central-1:main"

    def __init__(self, servers, folder):
        super().__init__(servers, folder)
        self.settings = {
            "region": "eu-central-1",
            "kms_key_id": "alias/main",
            "endpoint": self.service.url,
            "access_key": "valid",
            "secret_key": "secret",
        }


class Google(Cloud):
    type, key_name = "gcpckms", "projects/shop/locations/europe/keyRings/coffer/cryptoKeys/main"

    def __init__(self, servers, folder):
        super().__init__(servers, folder)
        self.environment["GCE_METADATA_HOST"] = self.service.url.removeprefix("http://")
        account = {
            "type": "external_account_authorized_user",
            "client_id": "coffer",
            "client_secret": "valid",
            "refresh_token": "refresh",
            "token_url": self.service.url + "/token",
        }
        self.settings = {
            "project": "shop",
            "region": "europe",
            "key_ring": "coffer",
            "crypto_key": "main",
            "endpoint": self.service.url,
            "credentials": json.dumps(account),
        }


class Azure(Cloud):
    type, key_name = "azurekeyvault", "main"

    def __init__(self, servers, folder):
        super().__init__(servers, folder)
        self.environment["AZURE_AUTHORITY_HOST"] = self.service.url
        self.environment["AZURE_POD_IDENTITY_AUTHORITY_HOST"] = self.service.url
        self.settings = {
            "vault_name": "shop",
            "key_name": "main",
            "endpoint": self.service.url,
            "tenant_id": "tenant",
            "client_id": "coffer",
            "client_secret": "valid",
        }


SYSTEMS = {system.type: system for system in (Static, Transit, HSM, AWS, Google, Azure)}

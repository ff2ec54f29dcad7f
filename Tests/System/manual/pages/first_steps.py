"""The settings of the pages that install Coffer, or move to it."""

import json
import os
import re
import shutil

from harness.paths import ROOT
from harness.ports import free_port

from .settings import PAGES, Development, Installation


class Package(Installation):
    """The machine after `apt install`: it has the package's configuration and unit."""

    def prepare(self):
        super().prepare()
        self.replaced = [("127.0.0.1:8200", f"127.0.0.1:{free_port()}"), ("/usr/bin/coffer", "/usr/local/bin/coffer")]
        for name, folder in (("coffer.hcl", "etc/coffer"), ("coffer.service", "etc/systemd/system")):
            self.put(f"{folder}/{name}", self.placed((ROOT / "Deploy/Package" / name).read_text()))
        self.environment["VAULT_ADDR"] = self.placed("http://127.0.0.1:8200")


class Migration(Installation):
    """The machine of installation.md before the first start, with a snapshot of a Vault and its unseal keys."""

    def prepare(self):
        super().prepare()
        for block in re.findall(r"^```(?:hcl|ini)\n(.*?)^```$", PAGES["installation"].read_text(), re.S | re.M):
            self.write(block)
        data = ROOT / "Tests/System/data/migrate"
        shutil.copy(os.path.join(data, "vault-2.0.1.snap"), self.path("home/vault.snap"))
        with open(os.path.join(data, "facts.json")) as file:
            facts = json.load(file)
        self.put("home/keys.txt", "\n".join(facts["keys"]) + "\n")
        self.environment["VAULT_TOKEN"] = facts["tokens"]["root"]

    def command(self, command):
        if "revoke|destroy" in command:
            command = "coffer token revoke $(coffer token create -policy=ci -field=token) > /dev/null\n" + command
        return None if command.startswith("vault ") else super().command(command)


SETTINGS = {
    "import-secrets": Development,
    "move-from-vault": Migration,
    "one-machine": Package,
    "subjects/web-ui": Development,
    "web-ui": Development,
}

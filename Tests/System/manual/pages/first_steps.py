"""The settings of the pages that install Coffer, or move to it."""

import json
import os
import shutil

from harness.paths import ROOT

from .settings import Development, Installation, file_block


class Package(Installation):
    """The machine after `apt install`: it has the package's configuration and unit."""

    def prepare(self):
        super().prepare()
        self.replaced = [("127.0.0.1:8200", "coffer.example.com:8200"), *self.replaced]
        self.replaced.append(("/usr/bin/coffer", "/usr/local/bin/coffer"))
        for name, folder in (("coffer.hcl", "etc/coffer"), ("coffer.service", "etc/systemd/system")):
            self.put(f"{folder}/{name}", self.placed((ROOT / "Deploy/Package" / name).read_text()))


class Migration(Installation):
    """The machine of one-machine.md before the first start, with a snapshot of a Vault and its unseal keys."""

    def prepare(self):
        super().prepare()
        self.write(file_block("one-machine", "/etc/coffer/coffer.hcl"))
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

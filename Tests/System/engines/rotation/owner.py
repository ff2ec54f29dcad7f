"""Somebody who rotates secrets."""

import os
import re
from pathlib import Path

from harness.paths import ROOT
from harness.waiting import eventually
from kubernetes.processes import Background
from server.configuration.administrator import Administrator


def example(name, port, authority, changes=None, deploy=ROOT / "Deploy"):
    text = (deploy / f"Rotations/{name}.hcl").read_text()
    text = re.sub(r"host +=.*", f'host = "127.0.0.1:{port}"\nca_cert = <<EOT\n{Path(authority).read_text()}EOT', text)
    for old, new in ({"  interval =": '  grace = "0s"\n  interval ='} | (changes or {})).items():
        text = text.replace(old, new)
    return text


class Owner(Administrator):
    def value(self, key):
        return self.read(f"secret/data/{key}")["data"]

    def version(self, key):
        return self.read(f"secret/metadata/{key}")["current_version"]

    def problems(self):
        ids = (each["id"] for each in self.read("sys/problems")["problems"])
        return sorted(each for each in ids if each.startswith(("rotation_", "account_")))

    def await_free_journal(self, key):
        """A killed run keeps its lock for some seconds."""
        path = f"secret/rotation-journal/{key}"
        eventually(lambda: self.write(path, runner="test", lock="take")["has_lock"], "the lock ends", every=1)
        self.write(path, runner="test", lock="release")

    def start(self, command):
        variables = {"VAULT_ADDR": self.server.url, "VAULT_TOKEN": self.token}
        return Background([self.server.binary, *command.split()], os.environ | variables, self.folder)

    def script(self, name, text):
        self.save(name, f"#!/bin/bash\nset -euo pipefail\ncoffer={self.server.binary}\n{text}\n")
        (self.folder / name).chmod(0o755)

    def declare(self, name, port, authority, changes=None):
        """Saves a shipped example for a vendor on loopback, and returns its text."""
        text = example(name, port, authority, changes)
        self.save("rotation.hcl", text)
        return text

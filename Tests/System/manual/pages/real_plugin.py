"""The setting of docs/operate/plugins.md. It is for the long tests, because it builds the real plugin."""

import itertools
from pathlib import Path

from harness.http_mock import MockServer
from harness.programs import Missing
from plugins.puppets import built, has_landlock
from plugins.test_long import Terraform

from .settings import Installed


class RealPlugin(Installed):
    """The installed server, two downloads of the plugin for Terraform, and a stand-in for Terraform's API."""

    def prepare(self):
        if not has_landlock():
            raise Missing("the sandbox needs a kernel with Landlock")
        super().prepare()
        for version in ("0.12.0", "0.13.0"):
            # One build serves for both. A tail gives each its own checksum.
            file = Path(self.home, version, "vault-plugin-secrets-terraform")
            file.parent.mkdir()
            file.write_bytes(built("terraform").read_bytes() + version.encode())
        service = self.enter_context(MockServer(Terraform, tokens={}, numbers=itertools.count()))
        self.replaced.append(("https://terraform.example.com", service.url))
        self.put("home/admin-token", "of-the-admin")

"""The setting of docs/start/terraform.md."""

import os
import platform
from pathlib import Path

from harness.paths import cache
from harness.programs import Missing, find

from .settings import Development


def provider_folder():
    """The folder that COFFER_VAULT_PROVIDER names, or that of conda-forge's build."""
    if named := os.environ.get("COFFER_VAULT_PROVIDER"):
        return Path(named).resolve()
    for folder in Path(cache(), "programs/terraform/plugins").glob("*/hashicorp/vault/*/linux_*"):
        return folder
    raise Missing("Terraform's Vault provider is missing")


class Terraform(Development):
    """OpenTofu, with a folder instead of the registry, from which it installs the real provider."""

    def prepare(self):
        program, provider = find("tofu"), provider_folder()
        super().prepare()
        Path(self.programs, "tofu").symlink_to(program)
        architecture = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
        # The page asks for no version, so any number will do.
        release = Path(self.path("mirror/registry.opentofu.org/hashicorp/vault/5.0.0"))
        release.mkdir(parents=True)
        (release / f"linux_{architecture}").symlink_to(provider)
        self.put("tofurc", f'provider_installation {{\n  filesystem_mirror {{ path = "{self.path("mirror")}" }}\n}}\n')
        self.environment.update(TF_CLI_CONFIG_FILE=self.path("tofurc"), TF_CLI_ARGS="-no-color", TF_INPUT="0")

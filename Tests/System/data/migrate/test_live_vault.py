"""Compares with the program of HashiCorp, which must be on the PATH or in $HASHICORP_VAULT."""

import os
import shutil
import subprocess
import sys

import pytest

from harness.paths import ROOT
from harness.ports import free_port
from harness.programs import Missing
from harness.waiting import eventually

from . import test_accounts, test_copying
from .server import Server, Vault, migrate
from .test_conversion import convert_and_ask
from .test_copying import needs_second_factor, two_servers
from .test_volumes import refusal

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def vault():
    """The program of HashiCorp, not this project's under the same name."""
    program = os.environ.get("HASHICORP_VAULT") or shutil.which("vault")
    version = program and subprocess.run([program, "version"], capture_output=True, text=True).stdout
    if not version or "Coffer" in version:
        raise Missing("this needs HashiCorp's vault on PATH")
    return os.path.abspath(program)


@pytest.fixture(scope="module")
def filled(vault, module_folder):
    """The folder of a Vault that was just filled."""
    folder = module_folder / "filled"
    folder.mkdir()
    command = [sys.executable, "-m", "data.migrate.fill", vault, folder]
    subprocess.run(command, env={**os.environ, "PYTHONPATH": ROOT / "Tests/System"}, check=True)
    return folder


@pytest.mark.parametrize("source", ["vault.snap", "data"])
def test_clients_notice_nothing(binary, filled, folder, source):
    convert_and_ask(binary, folder, filled / source, filled / "facts.json")


@pytest.mark.parametrize("storage", ["raft", "file"])
def test_the_vault_can_take_its_volume_back(binary, vault, folder, storage):
    data, port = folder / "volume", free_port()
    data.mkdir()
    old = Vault(vault, folder, data, port, storage=storage)
    new = Server(binary, folder, data, port, storage=storage)

    def write(text):
        # A Vault that was just unsealed can refuse requests.
        eventually(lambda: old.send("POST", "kv/a", {"x": text}, root)[0] == 204, "the Vault takes a secret")

    with old:
        started = old.require("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
        keys, root = started["keys"], started["root_token"]
        old.unseal(keys)
        old.require("POST", "sys/mounts/kv", {"type": "kv"}, root)
        write("old")
        if storage == "raft":
            result = migrate(binary, folder / "refused", data, keys)
            assert result.returncode == 1
            assert "stop it first" in result.stderr
    with new:
        new.unseal(keys)
        assert new.require("GET", "kv/a", token=root)["data"] == {"x": "old"}
    with old:
        old.unseal(keys)
        assert old.require("GET", "kv/a", token=root)["data"] == {"x": "old"}
        write("newer")
    with new:
        status, text = refusal(new, keys[0])
        assert status == 400 and "newer changes" in text
    for name in ("log", "state", "term"):
        shutil.move(data / name, folder / name)
    with new:
        new.unseal(keys)
        assert new.require("GET", "kv/a", token=root)["data"] == {"x": "newer"}


class TestAccounts(test_accounts.TestAccounts):
    @pytest.fixture(scope="class")
    def source(self, vault):
        return vault


class TestCopyingToVault(test_copying.TestCopying):
    @pytest.fixture(scope="class")
    def copying(self, binary, vault, module_folder):
        with two_servers(binary, module_folder / "to", (Server, binary), (Vault, vault)) as copied:
            yield copied


class TestCopyingFromVault(test_copying.TestCopying):
    @pytest.fixture(scope="class")
    def copying(self, binary, vault, module_folder):
        with two_servers(binary, module_folder / "from", (Vault, vault), (Server, binary)) as copied:
            yield copied


def test_a_second_factor_whose_keys_the_api_does_not_return_still_protects_its_logins(binary, vault, folder):
    with two_servers(binary, folder, (Vault, vault), (Server, binary)) as copying:
        old = copying.old
        old.write("sys/auth/guests", {"type": "userpass"})
        duo = {"secret_key": "a", "integration_key": "b", "api_hostname": "duo.invalid"}
        method = old.write("identity/mfa/method/duo", duo)["method_id"]
        enforcement = {"mfa_method_ids": [method], "auth_method_accessors": [old.accessor("guests")]}
        old.write("identity/mfa/login-enforcement/guests", enforcement)
        assert "(duo) became a TOTP method" in copying.copy()
        assert needs_second_factor(copying.new, "guests")

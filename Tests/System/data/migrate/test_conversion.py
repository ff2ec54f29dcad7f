"""`coffer migrate vault` converts the data of a Vault, and its clients notice nothing."""

import hmac
import json
import re
import subprocess

from harness.client import Client
from harness.ports import free_port

from .recorded import HERE, KEYS, SNAPSHOT, facts, volume
from .server import Server, migrate, seal_stanza
from .vault_formats import read_snapshot, write_file_storage


def convert_and_ask(binary, folder, source, facts_file=HERE / "facts.json"):
    data, keys = folder / "data", json.loads(facts_file.read_bytes())["keys"][:2]
    result = migrate(binary, data, source, keys)
    assert result.returncode == 0, result.stderr
    with Server(binary, folder, data, free_port()) as server:
        server.unseal(keys)
        asked = subprocess.run([HERE / "questions", server.address, facts_file], capture_output=True, text=True)
    bad = [line for line in asked.stdout.splitlines() if line.startswith("BAD ")]
    assert not bad, "\n".join(bad)
    assert re.search(r"^(\d+) of \1 checks are fine$", asked.stdout, re.MULTILINE), asked.stderr


def test_clients_notice_nothing_after_a_snapshot(binary, folder):
    convert_and_ask(binary, folder, SNAPSHOT)


def test_clients_notice_nothing_after_the_folder_of_a_raft_node(binary, folder):
    convert_and_ask(binary, folder, volume(folder / "node"))


def test_clients_notice_nothing_after_file_storage(binary, folder):
    write_file_storage(folder / "files", read_snapshot(SNAPSHOT).items())
    convert_and_ask(binary, folder, folder / "files")


def test_an_audit_device_without_a_salt_gets_one(binary, folder):
    entries = read_snapshot(SNAPSHOT)
    (salt,) = (name for name in entries if re.fullmatch(r"audit/.*/salt", name))
    del entries[salt]
    write_file_storage(folder / "files", entries.items())
    assert migrate(binary, folder / "data", folder / "files", KEYS).returncode == 0
    with Server(binary, folder, folder / "data", free_port()) as server:
        server.unseal(KEYS)
        answer = server.require("POST", "sys/audit-hash/file", {"input": "guess"}, facts("facts")["root"])
    assert answer["data"]["hash"] != "hmac-sha256:" + hmac.digest(b"", b"guess", "sha256").hex()


class TestTransitSeal:
    """A Vault that a KMS unseals, which is a development server here."""

    source, known = HERE / "transit-seal.snap", facts("transit-seal")

    def test_recovery_keys_decrypt_nothing(self, binary, folder):
        result = migrate(binary, folder / "data", self.source, self.known["recovery_keys"][:2])
        assert result.returncode == 1
        assert "-config" in result.stderr

    def test_the_seal_and_the_recovery_keys_work_for_the_new_server(self, binary, folder, server):
        keeper, root = Client(server, server.root), self.known["root_token"]
        keeper.write("sys/mounts/transit", type="transit")
        keeper.write("transit/restore/unseal", backup=self.known["key"])
        seal = {"address": server.url, "token": server.root, "key_name": "unseal", "mount_path": "transit/"}
        new = Server(binary, folder, folder / "data", free_port(), seal_stanza("transit", seal))

        result = migrate(binary, folder / "data", self.source, [], f"-config={new.configuration}")
        assert result.returncode == 0, result.stderr
        with new:
            new.wait({200})
            assert new.require("GET", "secret/data/app", token=root)["data"]["data"] == {"password": "one"}
            assert new.approves(self.known["recovery_keys"][:2], root)


def test_no_old_secret_counts_as_unused_after_a_migration(binary, folder):
    assert migrate(binary, folder / "data", SNAPSHOT, KEYS).returncode == 0
    with Server(binary, folder, folder / "data", free_port()) as server:
        server.unseal(KEYS)
        report = server.require("GET", "sys/unused?days=1", token=facts("facts")["root"])["data"]
    assert report["counted_since"] and (report["counted_days"], report["objects"]) == (0, [])

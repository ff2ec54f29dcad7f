"""`operator check-upgrade` names what changes for one installation, and nothing else."""

import json
import socket
from pathlib import Path

import pytest

from harness.client import Client
from harness.contradictions import MONGODB, REDIS, UNTESTED

from ..command_line import CommandLine
from .archives import HERE, unpack


@pytest.fixture
def root(servers):
    node = servers.start()
    return Client(node, node.root)


def saved(root):
    path = f"{root.server.folder}/before.snap"
    CommandLine(root.server).output("operator", "raft", "snapshot", "save", path)
    return path


def check(root, snapshot, **options):
    """The exit status, and a line for each finding. The server goes on running."""
    words = ["operator", "check-upgrade", "-format=json", f"-config={root.server.folder}/server.hcl", snapshot]
    done = CommandLine(root.server).run(*words, VAULT_TOKEN="", **options)
    findings = json.loads(done.stdout)["findings"]
    assert all(each["advice"] or each["check"] == "snapshot" for each in findings), findings
    return done.returncode, [f"{each['result']} {each['check']}: {each['message']}" for each in findings]


def test_unchanged_features_give_an_empty_list(root):
    root.write("sys/mounts/secret", type="kv-v2")
    root.write("secret/data/shop", data={"a": "b"})
    root.write("sys/mounts/database", type="database")
    root.write("database/config/documents", **MONGODB)
    root.write("database/roles/admin", db_name="documents", creation_statements='{"roles": ["read"]}')
    root.write("auth/token/roles/plain", orphan=True)
    assert check(root, saved(root)) == (0, [])
    words = ["operator", "check-upgrade", f"-config={root.server.folder}/server.hcl", saved(root)]
    assert CommandLine(root.server).output(*words).startswith("Nothing changes")


def test_each_changed_feature_is_named_in_its_namespace(root):
    root.write("sys/namespaces/shop")
    root.write("shop/sys/namespaces/web")
    root.write("sys/namespaces/closed")
    root.write("sys/namespaces/api-lock/lock/closed")
    root.write("shop/web/auth/token/roles/named", allowed_policies_glob="app-*")
    root.write("auth/token/roles/bare", token_no_default_policy=True)
    root.write("sys/config/owners/platform")
    root.write("shop/sys/mounts/secret", type="kv-v2")
    root.write("shop/secret/data/data/stray", data={"a": "b"})
    root.write("sys/mounts/pki", type="pki")
    root.write("pki/roles/web", allowed_domains="shop.test")
    root.write("sys/mounts/database", type="database")
    root.write("database/config/cache", **REDIS)
    root.write("database/config/documents", **MONGODB)
    root.write("database/roles/orders", db_name="documents", creation_statements='{"db": "shop", "roles": ["read"]}')
    status, lines = check(root, saved(root))
    assert status == 0
    assert sorted((line.partition(": ")[0], line.rpartition(": ")[2]) for line in lines) == [
        ("info pki", "web"),
        ("skipped namespaces", "closed/ is locked, so it and its descendants were not checked"),
        ("warning database", "cache"),
        ("warning database", "orders"),
        ("warning files", "platform"),
        ("warning secret in the namespace shop/", "stray"),
        ("warning token roles", "bare"),
        ("warning token roles in the namespace shop/web/", "named"),
    ]


def test_edited_audit_stanzas_are_named_and_no_log_is_written(servers, tmp_path):
    def stanzas(**files):
        block = 'audit "file" "{}" {{ options {{ file_path = "{}" }} }}'
        node.configure(extra="\n".join(block.format(name, tmp_path / file) for name, file in files.items()))

    node = servers.prepare()
    stanzas(kept="kept.log", edited="old.log", removed="removed.log")
    node.start()
    root = Client(node, node.root)
    snapshot = saved(root)
    stanzas(kept="kept.log", edited="new.log", added="added.log")
    changes = ["enables the device added/", "changes the device edited/", "disables the device removed/"]
    assert check(root, snapshot) == (0, [f"warning audit: the new server {text}, as its file says" for text in changes])
    assert not (tmp_path / "new.log").exists() and not (tmp_path / "added.log").exists()


def test_a_file_that_stops_the_server_is_a_failure(root):
    snapshot = saved(root)
    root.server.storage_settings = "protocol_version = 6"
    root.server.configure()
    status, (first, second) = check(root, snapshot)
    assert status == 2 and first.startswith("failure configuration") and "restart the node before" in first
    assert second.startswith("failure snapshot: it was not checked")


def test_a_file_without_the_seal_of_the_snapshot_is_a_failure(root):
    snapshot, key = saved(root), Path(root.server.folder, "seal.key").read_text()
    root.server.seal = " "
    root.server.configure()
    status, [line] = check(root, snapshot, input=key + "\n")
    assert status == 2 and "sealed by static" in line


def test_a_snapshot_that_does_not_open_is_a_failure(root):
    snapshot = Path(saved(root))
    snapshot.write_bytes(snapshot.read_bytes()[:-20])
    status, [line] = check(root, str(snapshot))
    assert status == 2 and line.startswith("failure snapshot: it was not checked")


def test_a_copy_has_the_roles_of_databases_and_directories_and_calls_neither(binary, root):
    with socket.create_server(("127.0.0.1", 0)) as system:
        address = f"127.0.0.1:{system.getsockname()[1]}"
        root.write("sys/mounts/database", type="database")
        connection = {"plugin_name": "postgresql-database-plugin", "connection_url": f"postgresql://u@{address}/db"}
        root.write("database/config/shop", allowed_roles="*", **connection, **UNTESTED)
        root.write("database/roles/shop", db_name="shop", creation_statements='CREATE ROLE "{{name}}"')
        root.write("sys/mounts/ldap", type="ldap")
        root.write("ldap/config", url=f"ldap://{address}", binddn="cn=admin", bindpass="word")
        snapshot = saved(root)
        root.server.stop()

        def opened(*words):
            source = [f"-key-file={root.server.folder}/seal.key", snapshot]
            return CommandLine(root.server).run("operator", "raft", "snapshot", "open", *source, "--", binary, *words)

        assert opened("read", "-field=db_name", "database/roles/shop").stdout == "shop"
        assert opened("read", "-field=binddn", "ldap/config").stdout == "cn=admin"
        for words in (["read", "database/creds/shop"], ["write", "-f", "ldap/rotate-root"]):
            assert "calls no other system" in opened(*words).stderr
        system.setblocking(False)
        with pytest.raises(BlockingIOError):
            system.accept()


@pytest.mark.parametrize("archive", sorted(HERE.glob("*-team.tar.gz")), ids=lambda path: path.name)
def test_the_snapshot_of_each_release_is_checked_whole(server, tmp_path, archive):
    kept = unpack(archive, tmp_path)
    findings = CommandLine(server).json("operator check-upgrade", f"-key-file={kept}/seal.key", f"{kept}/team.snap")
    checks = {(each["result"], each["check"]) for each in findings["findings"]}
    assert {check for result, check in checks if result == "skipped"} == {"configuration"}
    assert (("warning", "version") in checks) == (not archive.name.startswith("98e6e4b"))

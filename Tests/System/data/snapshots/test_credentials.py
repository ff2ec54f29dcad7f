"""Passwords and keys that a restore has brought back, with the real systems."""

import subprocess
from pathlib import Path

import pytest

from harness.client import Client
from harness.directory import ROOT, Directory
from harness.waiting import eventually

from ..command_line import CommandLine
from .nodes import SNAPSHOT, ask
from .schedules import problems


@pytest.fixture
def node(servers, database):
    node = servers.start()
    root = Client(node, node.root)
    url = f"postgresql://{{{{username}}}}:{{{{password}}}}@127.0.0.1:{database.port}/postgres?sslmode=disable"
    database.query("create role manager login superuser password 'first'")
    account = {"username": "manager", "password": "first", "connection_url": url}
    root.write("sys/mounts/db", type="database")
    root.write("db/config/main", plugin_name="postgresql-database-plugin", allowed_roles="*", **account)
    for name in ("rotated", "unchanged"):
        database.query(f"create role {name} login")
        root.write(f"db/static-roles/{name}", db_name="main", username=name, rotation_period="24h")
    return node


def password(node, role, path="db/static-creds/"):
    answer = ask(node, "GET", path + role)
    return answer.json["data"]["password"] if answer.status == 200 else None


def snapshot_before(node, *rotations):
    snapshot = ask(node, "GET", SNAPSHOT).body
    for path in rotations:
        Client(node, node.root).write(path)
    return snapshot


def restore(node, snapshot):
    assert ask(node, "POST", SNAPSHOT, snapshot).status in (200, 204)


def test_a_restore_into_the_cluster_rotates_only_the_dead_password(node, database):
    kept = password(node, "unchanged")
    restore(node, snapshot_before(node, "db/rotate-role/rotated"))
    first = eventually(lambda: password(node, "rotated"), "a password is served")
    assert database.query("select 1", user="rotated", password=first) == ["1"]
    assert password(node, "unchanged") == kept
    eventually(lambda: list(problems(node)) == ["restored"], "nothing else is wrong", every=0.5)


def test_a_copy_beside_its_original_withholds_the_dead_password(servers, node, database, tmp_path):
    (tmp_path / "old.snap").write_bytes(snapshot_before(node, "db/rotate-role/rotated"))
    copy = servers.prepare()
    Path(copy.folder, "seal.key").write_bytes(Path(node.folder, "seal.key").read_bytes())
    copy.root = node.root
    copy.start(flags=[f"-restore={tmp_path}/old.snap"])
    assert password(copy, "rotated") is None
    assert "db/rotated" in eventually(lambda: problems(copy).get("credential_outdated"), "it is reported", every=0.5)
    assert database.query("select 1", user="rotated", password=password(node, "rotated")) == ["1"]
    copy.stop()
    copy.start()
    assert password(copy, "rotated") is None and password(copy, "unchanged")
    Client(copy, copy.root).write("db/rotate-role/rotated")
    assert database.query("select 1", user="rotated", password=password(copy, "rotated")) == ["1"]


def test_a_database_that_is_away_is_tried_again(node, database):
    snapshot = snapshot_before(node, "db/rotate-role/rotated")
    database.kill()
    restore(node, snapshot)
    assert password(node, "rotated") is None
    eventually(lambda: "credential_unverified" in problems(node), "it is reported", every=0.5)
    database.start()
    first = eventually(lambda: password(node, "rotated"), "a password is served", every=0.5)
    assert database.query("select 1", user="rotated", password=first) == ["1"]


def test_a_database_that_is_restored_later_keeps_its_passwords(node, database):
    kept, snapshot = password(node, "unchanged"), snapshot_before(node)
    for name in ("manager", "unchanged"):
        database.query(f"alter role {name} rename to away_{name}")
    restore(node, snapshot)
    assert password(node, "unchanged") is None
    assert password(node, "rotated"), "a password that works needs no other login"
    eventually(lambda: "credential_unverified" in problems(node), "it is reported", every=0.5)
    for name in ("unchanged", "manager"):
        database.query(f"alter role away_{name} rename to {name}")
    assert eventually(lambda: password(node, "unchanged"), "a password is served", every=0.5) == kept


def test_a_lost_root_password_is_a_failure_once_it_is_needed(node):
    restore(node, snapshot_before(node, "db/rotate-root/main"))
    eventually(lambda: "probe_failed" in problems(node), "it is reported", every=0.5)
    assert ask(node, "POST", "db/rotate-role/rotated").status == 500
    eventually(lambda: "connection_failed" in problems(node), "it is a failure", every=0.5)
    assert CommandLine(node).run("doctor").returncode != 0


def test_a_dead_password_of_a_directory_is_rotated(servers, request):
    directory, node = Directory(), servers.start()
    request.addfinalizer(directory.remove)
    root, entry = Client(node, node.root), f"uid=deploy,ou=services,{ROOT}"
    root.write("sys/mounts/ldap", type="ldap")
    root.write("ldap/config", url=directory.url, binddn=f"cn=vault,{ROOT}", bindpass="vault-pw")
    root.write("ldap/static-role/app", username="deploy", dn=entry, rotation_period="24h")
    restore(node, snapshot_before(node, "ldap/rotate-role/app"))
    first = eventually(lambda: password(node, "app", "ldap/static-cred/"), "a password is served")
    subprocess.run(["ldapwhoami", "-x", "-H", directory.url, "-D", entry, "-w", first], check=True)

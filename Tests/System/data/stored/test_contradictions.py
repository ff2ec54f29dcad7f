"""The contradictions that 0.6.0 has stored stay as they are, can be written again, and are failures until corrected.

The archive has a snapshot, the seal's key and the root token. Its server got `prepare` and then the writes of `CASES`.
"""

import json

import pytest

from harness.client import Client
from harness.contradictions import CASES, filled

from ..command_line import CommandLine
from .archives import HERE, StoredNode, unpack

STORED = [case for case in CASES if case.is_stored]


@pytest.fixture
def kept(tmp_path):
    return unpack(HERE / "98e6e4b-contradictions.tar.gz", tmp_path)


@pytest.fixture
def root(binary, servers, kept):
    node = StoredNode(binary, kept, "data", "node1")
    servers.callback(node.remove)
    node.start(flags=[f"-restore={kept}/contradictions.snap"])
    return Client(node, node.root)


def subject(case):
    """As a problem names it."""
    if case.path.endswith("/tune"):
        return case.path.removeprefix("sys/").removeprefix("mounts/").removesuffix("tune") + "options/" + case.field
    return f"{case.path}/{case.field}"


def failures(doctor):
    found = json.loads(doctor.stdout)["findings"]
    texts = [each["message"] for each in found if each["result"] == "failure" and "has no effect" in each["message"]]
    return sorted(text.split(": ")[1] for text in texts)


def test_the_check_of_an_upgrade_names_each(server, kept):
    words = ["operator", "check-upgrade", "-format=json", f"-key-file={kept}/seal.key", f"{kept}/contradictions.snap"]
    check = CommandLine(server).run(*words)
    assert check.returncode == 2 and failures(check) == sorted(map(subject, STORED))


def test_each_can_be_repeated_and_is_a_failure_until_it_is_cured(root):
    for case in STORED:
        root.write(case.path, **filled(case.fields, root))
    root.write("pki/config/acme", enabled=True)
    root.write("ssh/config/zeroaddress", roles="anywhere")
    root.write("keeping/config", max_versions=5, delete_version_after="-1s")
    assert failures(CommandLine(root.server).run("doctor", "-format=json")) == sorted(map(subject, STORED))

    changed = {"allowed_domains": "c.test", "allow_any_name": True}
    root.is_refused("POST", "pki/roles/any", changed, 400, "allowed_domains has no effect")
    root.is_refused("POST", "auth/ldap/config", {"url": "ldap://127.0.0.1:2"}, 400, "certificate has no effect")
    for case in STORED:
        root.write(case.path, **filled(case.fields | case.cure, root))
    assert failures(CommandLine(root.server).run("doctor", "-format=json")) == []


def test_a_stored_option_destroys_no_version(root):
    root.write("sys/mounts/history/tune", description="still with the option")
    for number in range(4):
        root.write("keeping/data/team/a", data={"n": number})
    assert root.read("keeping/data/team/a?version=1")["data"] == {"n": 0}


def test_exported_files_can_be_applied_and_changed_and_cured(root, tmp_path):
    command, folder = CommandLine(root.server), tmp_path / "files"
    command.output("config", "export", str(folder))
    assert "No changes." in command.output("config", "plan", str(folder))

    def edit(old, new):
        files = [file for file in folder.rglob("*.hcl") if old in file.read_text()]
        assert files, old
        for file in files:
            file.write_text(file.read_text().replace(old, new))

    edit('pki_role "pki" "any" {', 'pki_role "pki" "any" {\n  ttl = "1h"')
    edit('database_connection "database" "b" {', 'database_connection "database" "b" {\n  max_open_connections = 2')
    edit('ldap_config "ldap" {', 'ldap_config "ldap" {\n  token_ttl = "1h"')
    edit('auth_method "jwt" {', 'auth_method "jwt" {\n  description = "pipelines"')
    command.output("config", "apply", str(folder))
    assert "No changes." in command.output("config", "plan", str(folder))
    assert root.read("pki/roles/any")["ttl"] == 3600

    edit('"max_versions" = "50"', "")
    command.output("config", "apply", str(folder))
    assert root.read("sys/mounts/history")["options"] == {"version": "2"}

"""Restrictions without effect that 0.6.0 has stored: they can be written again, and `doctor` names them.

The archive has a snapshot, the seal's key and the root token. The snapshot has the KV mount `secret`, the policy `most`
with a `deny` for `secret/payroll`, the token role `lean` with nothing but `disallowed_policies=default`, the policies
`maker` and `payroll`, and an LDAP method with a direct bind, a `userfilter`, and a `groupfilter` without the user.
"""

import json

import pytest

from harness.client import Client
from harness.waiting import eventually

from ..command_line import CommandLine
from .archives import HERE, StoredNode, unpack


@pytest.fixture
def kept(tmp_path):
    return unpack(HERE / "98e6e4b-traps.tar.gz", tmp_path)


@pytest.fixture
def root(binary, servers, kept):
    node = StoredNode(binary, kept, "data", "node1")
    servers.callback(node.remove)
    node.start(flags=[f"-restore={kept}/traps.snap"])
    return Client(node, node.root)


@pytest.mark.parametrize("is_doctor", [True, False])
def test_doctor_in_the_opened_snapshot_and_the_check_of_an_upgrade_name_them(binary, server, kept, is_doctor):
    source = [f"-key-file={kept}/seal.key", f"{kept}/traps.snap"]
    doctor = ["raft", "snapshot", "open", *source, "--", binary, "doctor", "-format=json"]
    words = doctor if is_doctor else ["check-upgrade", "-format=json", *source]
    printed = CommandLine(server).run("operator", *words).stdout
    findings = [(each["result"], each["message"]) for each in json.loads(printed)["findings"]]
    for result, text in [
        ("failure", "auth/ldap/config/userfilter"),
        ("failure", "auth/ldap/config/groupfilter"),
        ("failure", "most, line 2, secret/payroll"),
        ("info", "lean allows no policies"),
    ]:
        assert any(result == found and text in message for found, message in findings), (text, findings)


def test_a_stored_deny_can_be_repeated_but_not_joined_by_another(root):
    text = root.read("sys/policies/acl/most")["policy"] + 'path "sys/health" { capabilities = ["read"] }\n'
    root.write("sys/policies/acl/most", policy=text)
    more = text + 'path "secret/more" { capabilities = ["deny"] }'
    root.is_refused("POST", "sys/policies/acl/most", {"policy": more}, 400, "secret/data/more")


def test_an_explanation_names_the_stored_deny_where_it_was_meant(root):
    for secret, is_named in (("payroll", True), ("other", False)):
        printed = CommandLine(root.server).output("policy", "explain", "-policy=most", "read", f"secret/data/{secret}")
        assert printed.startswith("Allowed") and ("protects nothing" in printed) == is_named


def test_stored_filters_can_be_repeated_and_are_problems_until_corrected(root):
    def problems():
        root.write("sys/problems/check")
        listed = root.read("sys/problems")["problems"]
        return sorted(each["id"].rpartition("/")[2] for each in listed if each["kind"] == "restriction_ineffective")

    stored = root.read("auth/ldap/config")
    root.write("auth/ldap/config", token_ttl="1h", **{name: stored[name] for name in ("userfilter", "groupfilter")})
    root.is_refused("POST", "auth/ldap/config", {"userfilter": "(mail={{.Username}})"}, 400, "binddn")
    root.is_refused("POST", "auth/ldap/config", {"groupfilter": "(objectClass=group)"}, 400, "{{.UserDN}}")
    eventually(lambda: problems() == ["groupfilter", "userfilter"], "both filters are problems")

    root.write("auth/ldap/config", discoverdn=True, groupfilter="(member={{.UserDN}})")
    eventually(lambda: problems() == [], "the problems end")
    root.is_refused("POST", "auth/ldap/config", {"discoverdn": False}, 400, "discoverdn")


def test_a_stored_token_role_gives_no_new_policy(root):
    user = root.login("auth/token/create", policies=["maker"])
    user.is_refused("POST", "auth/token/create/lean", {"policies": ["payroll"]}, 400, "subset of parent")

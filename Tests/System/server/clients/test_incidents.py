"""Who has access or has read a secret, and how that ends."""

import base64
import subprocess

import pytest

from harness.client import Client
from harness.people import controlled_rule, person

READ = 'path "{}" {{ capabilities = ["read", "list", "update", "delete", "sudo"] }}'


@pytest.fixture
def own(servers):
    root = Client(servers.start(dev=True), "root")
    root.write("sys/auth/userpass", type="userpass")
    return root


def test_a_tenant_sees_and_ends_the_access_that_it_has_granted(own):
    ann = person(own, "ann")
    own.write("sys/namespaces/a")
    own.write("a/sys/policies/acl/admin", policy=READ.format("*"))
    own.write("a/sys/policies/acl/db", policy=READ.format("ssh/*"))
    own.write("a/sys/mounts/ssh", type="ssh")
    own.write("a/ssh/roles/r", key_type="otp", default_user="a", cidr_list="127.0.0.0/8")
    own.write("a/identity/group/name/g", member_entity_ids=[ann.entity])
    own.write("a/sys/access/roles/db", policies="db", requester_groups="g", approvals=0)
    tenant = own.login("a/auth/token/create", policies=["admin"])
    for method, path in (
        ("DELETE", "a/sys/access/grants/{}"),
        ("POST", "a/sys/leases/revoke-prefix/sys/access/request"),
    ):
        held = ann.request("POST", "a/sys/access/request/db", {"reason": "x"})["wrap_info"]["token"]
        access = Client(own.server, held).login("sys/wrapping/unwrap")
        lease = access.request("POST", "a/ssh/creds/r", {"ip": "127.0.0.1"})
        assert lease["lease_duration"] <= 3600
        access.write("a/sys/leases/lookup", lease_id=lease["lease_id"])
        for asker in (own, tenant):
            for question in ("who-can?path=ssh/creds/r", "holders/db"):
                assert "userpass-ann" in [row["name"] for row in asker.read("a/sys/policies/" + question)["holders"]]
        assert {"namespace": "a/", "name": "db"} in own.read(f"sys/policies/effective/{ann.entity}")["policies_below"]
        (grant,) = tenant.request("LIST", "a/sys/access/grants")["data"]["keys"]
        tenant.request(method, path.format(grant))
        access.is_refused("GET", "a/ssh/roles/r")
        tenant.is_refused(method, path.format(grant), status=400, error="nothing was revoked")


def test_an_access_role_with_a_template_is_listed(own):
    own.write("identity/group/name/g", member_entity_ids=[person(own, "ann").entity])
    own.write("sys/policies/acl/home", policy=READ.format("secret/data/{{identity.entity.name}}"))
    own.write("sys/access/roles/home", policies="home", requester_groups="g", approver_groups="g")
    rows = {row["name"]: row["conditions"] for row in own.read("sys/policies/who-can?path=secret/data/ann")["holders"]}
    assert rows["home"] == ["approval", "template"] and rows["ann"] == ["approval"]


def emergency(root, *words):
    command = [root.server.binary, "emergency", "revoke", *words]
    variables = {"VAULT_ADDR": root.server.url, "VAULT_TOKEN": root.token, "PATH": "/bin"}
    # The audit log has a path relative to the server's folder, so nothing is there for the command.
    return subprocess.run(command, env=variables, cwd="/", capture_output=True, text=True)


def reader(root, path=None):
    root.write("sys/policies/acl/reader", policy=READ.format("secret/*"))
    token = root.login("auth/token/create", policies=["reader"], display_name="known" if path else "possible")
    if path:
        token.read(path)
    return token


@pytest.mark.parametrize("options", [{}, {"hmac_accessor": "false"}])
def test_an_emergency_asks_the_server_for_the_readers(own, options):
    own.write("sys/audit/file", type="file", options={"file_path": "audit.log"} | options)
    own.write("secret/data/x", data={"key": "older"})
    earlier = reader(own, "secret/data/x")
    own.write("secret/data/x", data={"key": "leaked"})
    known, of_other_version = reader(own, "secret/data/x"), reader(own, "secret/data/x?version=1")
    for _ in range(600):
        own.read("secret/data/x")
    assert all(entry["accessor"].startswith("hmac-") for entry in own.write("sys/audit-entries", limit=5)["entries"])
    done = emergency(own, "-field=key", "secret/x", "--", "echo", "new")
    assert done.returncode == 0, done
    known.is_refused("GET", "auth/token/lookup-self")
    assert [each.read("secret/data/x")["data"] for each in (earlier, of_other_version)] == [{"key": "new"}] * 2


@pytest.mark.parametrize("has_log", [False, True])
def test_an_emergency_without_all_logs_replaces_the_value_and_lists_the_rest(own, has_log):
    own.write("secret/data/x", data={"key": "leaked"})
    if has_log:
        own.write("sys/audit/file", type="file", options={"file_path": "audit.log"})
    known, possible = reader(own, "secret/data/x"), reader(own)
    done = emergency(own, "-field=key", "secret/x", "--", "echo", "new")
    assert done.returncode == 2 and "token-possible" in done.stdout, done
    assert ("there are no logs from" if has_log else "no audit device") in done.stderr
    assert possible.read("secret/data/x")["data"] == {"key": "new"}
    assert known.answer("GET", "auth/token/lookup-self").status == (403 if has_log else 200)


def test_an_emergency_names_the_nodes_that_it_has_not_searched(servers):
    leader, *_ = servers.start_three()
    root = Client(leader, leader.root)
    root.write("sys/audit/file", type="file", options={"file_path": "audit.log"})
    root.write("sys/mounts/secret", type="kv-v2")
    root.write("secret/data/x", data={"key": "leaked"})
    done = emergency(root, "-field=key", "secret/x", "--", "echo", "new")
    assert done.returncode == 2 and "these nodes were not searched" in done.stderr, done
    assert "two" in done.stderr and "three" in done.stderr
    assert root.read("secret/data/x")["data"] == {"key": "new"}


def test_an_emergency_names_real_readers_and_equal_values(own, tmp_path):
    own.write("sys/audit/file", type="file", options={"file_path": f"{tmp_path}/audit.log"})
    for name, value in {"x": "a-leaked-value", "same": "a-leaked-value", "other": "fine"}.items():
        own.write(f"secret/data/{name}", data={"key": value})
    own.write("sys/namespaces/a")
    own.write("a/sys/mounts/secret", type="kv-v2")
    own.write("a/secret/data/x", data={"url": "db://u:a-leaked-value@host"})
    own.write("sys/policies/acl/held", policy=controlled_rule("*"))
    ann, dee, bob = person(own, "ann", "held"), person(own, "dee", "held"), person(own, "bob")
    own.write("identity/group/name/approvers", member_entity_ids=[bob.entity])
    held = [who.request("GET", "secret/data/x")["wrap_info"] for who in (ann, dee)]
    bob.write("sys/control-group/authorize", accessor=held[0]["accessor"])
    ann.write("sys/wrapping/unwrap", token=held[0]["token"])
    command = [own.server.binary, "emergency", "revoke", "-dry-run", "secret/x"]
    report = subprocess.check_output(command, env={"VAULT_ADDR": own.server.url, "VAULT_TOKEN": own.token}, text=True)
    assert [line.split()[:3:2] for line in report.splitlines() if line.startswith(("ann ", "dee "))] == [["ann", "1"]]
    assert "secret/same#key" in report and "a/secret/x#url" in report and "secret/other" not in report

    policy = READ.format("*")
    held = ann.request("PUT", "sys/policies/acl/p", {"policy": base64.b64encode(policy.encode()).decode()})["wrap_info"]
    assert bob.write("sys/control-group/request", accessor=held["accessor"])["request_data"] == {"policy": policy}

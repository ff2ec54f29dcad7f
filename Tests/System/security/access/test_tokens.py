"""A token has no more than was asked for."""

import hvac
import pytest

from data.command_line import CommandLine
from harness.client import Client
from harness.people import controlled_rule, person

from .people import child, reads, rule


@pytest.fixture
def ann(root):
    """She has `small` from her login, and `payroll` from a group."""
    client = person(root, "ann", "maker", "small")
    root.write("identity/group/name/accounting", policies=["payroll"], member_entity_ids=[client.entity])
    return client


@pytest.mark.parametrize("kind", ["service", "batch"])
def test_named_policies_are_all_that_a_token_has(ann, kind):
    token = child(ann, policies=["small"], type=kind)
    assert reads(token) == {"small"}
    shown = token.read("auth/token/lookup-self")
    assert shown["entity_id"] == ann.entity and "identity_policies" not in shown
    assert token.write("sys/capabilities-self", paths=["secret/data/payroll"])["capabilities"] == ["deny"]
    assert "secret/data/payroll" not in token.read("sys/internal/ui/resultant-acl")["exact_paths"]
    assert reads(child(ann, type=kind)) == {"payroll", "small"}


def test_descendants_cannot_get_the_rest_back(root, ann):
    narrow = child(ann, policies=["maker", "small"])
    assert reads(child(narrow)) == reads(child(child(narrow))) == {"small"}
    narrow.is_refused("POST", "auth/token/create", {"policies": ["payroll"]}, 400, "subset of parent")
    root.write("auth/token/revoke-orphan", token=ann.token)
    narrow.request("POST", "auth/token/renew-self")
    assert reads(narrow) == {"small"}


def test_a_named_policy_of_the_identity_ends_with_the_membership(root, ann):
    token = child(ann, policies=["payroll"])
    assert reads(token) == {"payroll"}
    assert token.read("auth/token/lookup-self")["identity_policies"] == ["payroll"]
    ann.is_refused("POST", "auth/token/create-orphan", {"policies": ["payroll"]}, 400, "belongs to your entity")
    root.write("identity/group/name/accounting", member_entity_ids=[])
    assert reads(token) == set()


def test_the_limit_survives_a_restart(servers):
    server = servers.start()
    root = Client(server, server.root)
    root.write("sys/auth/userpass", type="userpass")
    root.write("sys/policies/acl/wide", policy=rule("auth/token/create", "update") + rule("sys/mounts", "read"))
    ann = person(root, "ann")
    root.write(f"identity/entity/id/{ann.entity}", policies=["wide"])
    narrow, wide = child(ann, policies=["default"]), child(ann, policies=["wide"])
    server.stop()
    server.start()
    assert [token.answer("GET", "sys/mounts").status for token in (narrow, wide)] == [403, 200]


def test_the_identity_still_restricts(root, ann):
    everything = rule("secret/*", "create", "read", "update", "list", "scan")
    root.write("sys/policies/acl/small", policy=everything)
    for name in ("hr/pay", "prod/db", "signing"):
        root.write(f"secret/data/{name}", data={"a": "b"})
    limits = rule("secret/+/hr/*", "deny") + rule("secret/data/hr/*", "deny") + rule("secret/metadata/hr/*", "deny")
    limits += rule("secret/data/prod/*", "read") + controlled_rule("secret/data/signing")
    root.write("sys/policies/acl/payroll", policy=limits)
    token = child(ann, policies=["small"])
    assert reads(token, "hr/pay", "prod/db") == {"prod/db"}
    token.is_refused("POST", "secret/data/prod/db", {"data": {"a": "c"}})
    assert token.request("GET", "secret/data/signing")["wrap_info"]["creation_path"] == "secret/data/signing"
    assert "hr/pay" not in token.request("SCAN", "secret/metadata")["data"]["keys"]

    explained = CommandLine(root.server).run("policy", "explain", f"-token={token.token}", "read", "secret/data/hr/pay")
    assert "payroll" in explained.stdout and "deny" in explained.stdout


def test_an_entity_alias_brings_its_own_policies(root, ann):
    root.write("auth/token/roles/jobs", allowed_policies=["small"], allowed_entity_aliases=["job"])
    token = child(child(ann, policies=["maker"]), "create/jobs", policies=["small"], entity_alias="job")
    root.write("identity/entity/id/" + token.read("auth/token/lookup-self")["entity_id"], policies=["payroll"])
    assert reads(token) == {"payroll", "small"}


@pytest.mark.parametrize(
    "role", [{"allowed_policies": "small"}, {"token_policies": "small"}, {"disallowed_policies_glob": "pay*"}], ids=str
)
def test_the_identity_adds_nothing_that_a_role_leaves_out(root, ann, role):
    root.write("auth/token/roles/narrow", **role)
    assert reads(child(ann, "create/narrow")) == {"small"}


@pytest.mark.parametrize("field", ["disallowed_policies", "disallowed_policies_glob"])
def test_a_role_that_allows_nothing_gives_only_what_its_user_has(root, field):
    root.write("auth/token/roles/lean", **{field: "default"})
    user = child(root, policies=["maker", "small"])
    user.is_refused("POST", "auth/token/create/lean", {"policies": ["payroll"]}, 400, "subset of parent")
    assert reads(child(user, "create/lean", policies=["small"])) == {"small"}
    assert reads(child(root, "create/lean", policies=["payroll"])) == {"payroll"}
    assert "lean allows no policies" in CommandLine(root.server).run("doctor").stdout

    root.write("auth/token/roles/lean", allowed_policies_glob="*")
    assert reads(child(user, "create/lean", policies=["payroll"])) == {"payroll"}
    assert "lean" not in CommandLine(root.server).run("doctor").stdout


def test_hvac_creates_and_revokes_as_with_vault(root, ann):
    client = hvac.Client(root.server.url, token=ann.token)
    created = client.auth.token.create(ttl="1h")["auth"]
    client.token = created["client_token"]
    secret = client.secrets.kv.v2.read_secret_version("payroll", raise_on_deleted_version=True)
    assert secret["data"]["data"] == {"password": "payroll"}

    admin = hvac.Client(root.server.url, token=root.token)
    for _ in range(2):
        assert admin.auth.token.revoke(created["client_token"]).status_code == 204
        assert admin.sys.revoke_lease("database/creds/gone/abc").status_code == 204
        assert admin.auth.userpass.delete_user("ann").status_code == 204
        assert admin.sys.delete_policy("small").status_code == 204
    assert not client.is_authenticated()

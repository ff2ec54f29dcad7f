"""Fewer policies, open streams and unreadable paths give no more than was approved."""

import itertools
import urllib.request

import pytest

from .team import Team, rule
from .test_access import obtain, offer


@pytest.mark.parametrize("controlled", ["kv/*", "kv/data/db", "kv/+/db"])
def test_a_child_token_cannot_leave_a_factor_behind(team, controlled):
    team.guard(rule(controlled, by="ops"), rule("auth/token/create"))
    team.guard(rule("kv/*"), name="broad")
    cy = team.person("cy", "guarded", "broad")
    cy.is_refused("POST", "auth/token/create", {"policies": ["broad"]}, 400, "control_group of the policy guarded")
    cy.holder(cy.request("POST", "auth/token/create")).ask("GET", "kv/data/db")
    cy.holder(cy.request("POST", "auth/token/create", {"policies": ["default"]})).is_refused("GET", "kv/data/db")


@pytest.mark.parametrize(
    ("controlled", "granted", "method", "path"),
    [
        ("sys/policies/acl/admin", "sys/policy/*", "DELETE", "sys/policy/admin"),
        ("identity/group/name/ops", "identity/group/id/*", "DELETE", "identity/group/id/{ops}"),
        ("kv/metadata/hr", "kv/metadata/hr/*", "LIST", "kv/metadata/hr/"),
        ("sys/policies/acl/Adm*", "sys/policies/acl/admin", "DELETE", "sys/policies/acl/admin"),
        ("a/sys/policies/acl/admin", "a/sys/policy/*", "DELETE", "a/sys/policy/admin"),
        ("+/sys/policies/acl/admin", "a/sys/policy/*", "DELETE", "a/sys/policy/admin"),
    ],
)
def test_a_child_token_cannot_leave_the_factor_of_another_name_behind(team, controlled, granted, method, path):
    team.root.write("sys/namespaces/a")
    team.guard(rule(controlled, by="ops"), rule("auth/token/create"))
    team.guard(rule(granted), name="broad")
    team.guard(rule("kv/data/*"), name="apart")
    cy = team.person("cy", "guarded", "broad", "apart")
    cy.ask(method, path.format(ops=team.ops))
    cy.write("auth/token/create", policies=["apart"])
    cy.is_refused("POST", "auth/token/create", {"policies": ["broad"]}, 400, "control_group of the policy guarded")


@pytest.mark.parametrize(
    ("controlled", "path", "is_same_route"),
    [
        ("sys/rotate", "sys/rotate/keyring", True),
        ("sys/rotate/keyring", "sys/rotate", False),
        ("sys/leases/revoke", "sys/revoke/a/b", False),
        ("sys/renew", "sys/leases/renew/a/b", False),
        ("transit/sign/a/sha2-256", "transit/sign/a", False),
        ("transit/hmac/a/sha2-256", "transit/hmac/a", False),
        ("pki/sign-verbatim", "pki/issuer/a/sign-verbatim/web", False),
    ],
)
def test_a_factor_holds_other_forms_of_a_request_that_a_denial_may_leave(company, controlled, path, is_same_route):
    mount = path.partition("/")[0]
    if f"{mount}/" not in company.root.read("sys/mounts"):
        company.root.write(f"sys/mounts/{mount}", type=mount)
    company.guard(rule(f"{mount}/*", "update sudo"), name="all-forms")
    company.guard(rule(controlled, "update sudo", by="ops"), name="one-form")
    eve = company.person("eve", "all-forms", "one-form")
    eve.ask("POST", path)
    company.guard(rule(controlled, "deny"), name="one-form")
    assert (eve.answer("POST", path).status == 403) == is_same_route


def test_a_factor_holds_both_ways_to_generate_a_root_token(servers):
    team = Team(servers.start())
    for controlled, path in itertools.permutations(["sys/generate-root", "sys/generate-root/attempt"]):
        team.guard(rule("sys/*", "update sudo"), rule(controlled, "update sudo", by="ops"))
        team.ann.ask("POST", path)


def test_a_token_with_the_own_alias_cannot_leave_a_factor_behind(team):
    team.guard(rule("kv/*"), rule("auth/token/create/own"), name="broad")
    team.group("developers", team.ann, policies=["broad"])
    team.root.write("auth/token/roles/own", allowed_entity_aliases="ann")
    fields = {"entity_alias": "ann", "policies": ["default"]}
    team.ann.is_refused("POST", "auth/token/create/own", fields, 400, "control_group of the policy guarded")


def test_an_emergency_access_cannot_leave_a_factor_behind(company):
    company.guard(rule("kv/*"), rule("sys/emergency-access/*", "create update sudo"), name="rescue")
    dee = company.person("dee", "guarded", "rescue")
    dee.is_refused("POST", "sys/emergency-access/a", {"policies": "rescue"}, 400, "control_group of the policy guarded")
    assert dee.write("sys/emergency-access/a", policies=["rescue", "guarded"])["code"]


def test_a_rule_for_all_issuers_leaves_the_factor_of_one(team):
    team.root.write("sys/mounts/pki", type="pki")
    team.root.write("pki/root/generate/internal", common_name="ca", issuer_name="prod", key_type="ec", ttl="2h")
    team.root.write("pki/roles/web", allow_any_name=True, key_type="ec", ttl="1h")
    for wider in ("", rule("pki/issuer/*", "deny"), rule("pki/issuer/*", by="ops")):
        team.guard(rule("pki/issue/web"), rule("pki/issuer/prod/*", by="ops"), wider)
        held = team.approved("POST", "pki/issue/web", {"common_name": "web"})
        assert team.ann.unwrap(held)["data"]["certificate"]


def test_an_approval_is_for_the_issuer_that_approvers_saw(team):
    team.root.write("sys/mounts/pki", type="pki")
    for name in ("lab", "prod"):
        team.root.write("pki/root/generate/internal", common_name=name, issuer_name=name, key_type="ec", ttl="2h")
    team.root.write("pki/roles/web", allow_any_name=True, key_type="ec", ttl="1h")
    team.guard(rule("pki/issue/web", by="ops"))
    held = team.approved("POST", "pki/issue/web", {"common_name": "web"})
    assert "pki/issuer/lab/issue/web" in team.bob.show(held)["other_paths"]
    assert team.ann.show(held)["other_paths"] == []
    team.root.write("pki/config/issuers", default="prod")
    team.ann.cannot_unwrap(held, "the objects of the request have changed")


def test_approvers_see_which_key_a_backup_replaces(team):
    team.root.write("sys/mounts/transit", type="transit")
    team.root.write("transit/keys/prod", exportable=True, allow_plaintext_backup=True)
    team.guard(rule("transit/restore", by="ops"))
    held = team.ann.ask("POST", "transit/restore", team.root.read("transit/backup/prod") | {"force": True})
    assert "transit/keys/prod" in team.bob.show(held)["other_paths"]


def test_approvers_see_the_address_of_a_database_unless_it_can_have_a_password(team):
    def shown(url):
        held = team.ann.ask("POST", "database/config/a", {"connection_url": url})
        return team.bob.show(held)["request_data"]["connection_url"]

    team.root.write("sys/mounts/database", type="database")
    team.guard(rule("database/*", by="ops"))
    for url in ("postgresql://{{username}}:{{password}}@db/a", "{{username}}:{{password}}@tcp(db)/a"):
        assert shown(url) == url
    for url in ("postgresql://a:b@db/a", "a:b@tcp(db)/a", "host=db password={{password}} sslpassword=b"):
        assert shown(url) == "********"
    assert shown("mongodb://a:{{password}}@db/?tlsCertificateKeyFilePassword=b") == "********"


def test_an_orphan_cannot_leave_the_factor_of_a_group_behind(team):
    team.guard(rule("kv/*"), rule("auth/token/create-orphan"), name="broad")
    cy = team.person("cy", "broad")
    team.group("watched", cy, policies=["guarded"])
    cy.is_refused("POST", "auth/token/create-orphan", None, 400, "control_group of the policy guarded")


def test_an_orphan_cannot_leave_the_factor_of_a_namespace_below_behind(team):
    team.guard(rule("a/kv/*"), rule("auth/token/create-orphan"), name="broad")
    cy = team.person("cy", "broad")
    team.below("a").group("watched", cy, policies=["guarded"])
    cy.ask("GET", "a/kv/data/db")
    cy.is_refused("POST", "auth/token/create-orphan", None, 400, "control_group of the policy guarded")


def test_a_child_token_cannot_leave_a_factor_behind_that_a_denial_hides(team):
    team.guard(rule("kv/*"), rule("auth/token/create"), name="broad")
    team.guard(rule("kv/*", "deny"), name="frozen")
    cy = team.person("cy", "guarded", "broad", "frozen")
    cy.is_refused("POST", "auth/token/create", {"policies": ["broad"]}, 400, "control_group of the policy guarded")


def test_the_factor_of_a_tenant_is_no_substitute_for_one_from_above(team):
    team.guard(rule("a/kv/*", by="ops"), rule("auth/token/create"))
    team.below("a").group("watched", team.ann, policies=["guarded"])
    team.ann.is_refused("POST", "auth/token/create", {"policies": ["default"]}, 400, "control_group")


def test_a_child_token_cannot_scan_a_controlled_folder_from_above(team):
    team.guard(rule("kv/metadata/hr/*", by="ops"), rule("auth/token/create"))
    team.guard(rule("kv/metadata/", "scan"), name="broad")
    cy = team.person("cy", "guarded", "broad")
    cy.is_refused("POST", "auth/token/create", {"policies": ["broad"]}, 400, "control_group of the policy guarded")


def test_an_orphan_cannot_leave_a_factor_with_a_template_behind(team):
    own = rule("kv/data/{{identity.entity.id}}", by="ops")
    team.guard(own, rule(f"kv/data/{team.ann.entity}"), rule("auth/token/create-orphan"))
    team.ann.is_refused("POST", "auth/token/create-orphan", None, 400, "control_group of the policy guarded")


def test_an_upgrade_of_the_mount_ends_an_approval(team):
    team.root.write("sys/mounts/old", type="kv")
    team.root.write("old/db", password="one")
    team.guard(rule("old/*", by="ops"))
    held = team.approved("GET", "old/data/db")
    team.root.write("sys/mounts/old/tune", options={"version": "2"})
    team.ann.cannot_unwrap(held, "the mount was replaced")


def test_temporary_access_keeps_what_restricts_the_entity(team):
    offer(team)
    team.guard(rule("other/*"), name="admin")
    team.guard(rule("kv/*"), name="broad")
    team.group("developers", team.ann, policies=["broad"])
    obtain(team).ask("GET", "kv/data/db")
    team.guard(rule("kv/data/db", "deny"))
    obtain(team).is_refused("GET", "kv/data/db")


def test_the_lease_of_a_token_has_one_spelling(team):
    token = team.root.holder(team.root.request("POST", "auth/token/create", {"policies": ["default"]}))
    names = team.root.request("LIST", "sys/leases/lookup/auth/token/create")["data"]["keys"]
    [name] = set(names) - {"people/"}
    team.guard(rule("sys/leases/revoke"), rule("sys/leases/revoke/auth/token/*", by="ops"))
    team.ann.write("sys/leases/revoke", lease_id=f"auth//token/create/{name}")
    assert token.read("auth/token/lookup-self")
    team.ann.unwrap(team.approved("POST", "sys/leases/revoke", {"lease_id": f"auth/token/create/{name}"}))
    assert token.answer("GET", "auth/token/lookup-self").status == 403


def test_a_path_that_reads_backwards_is_not_held(team):
    team.ann.is_refused("GET", "kv/data/a%E2%80%AEbc", None, 400, "control characters")


def test_the_log_ends_with_the_temporary_access(company):
    offer(company)
    admin = obtain(company)
    address = f"http://127.0.0.1:{company.root.server.port}/v1/sys/monitor"
    with urllib.request.urlopen(
        urllib.request.Request(address, headers={"X-Vault-Token": admin.token}), timeout=15
    ) as log:
        admin.write("auth/token/revoke-self")
        company.root.write("sys/mounts/afterwards", type="kv")
        for line in log:
            assert b"afterwards" not in line


def test_a_write_names_no_field_that_needs_an_approval_to_be_read(team):
    team.guard(rule("kv/*", by="ops", controlled="read"))
    answer = team.ann.answer("POST", "kv/data/db", {"data": {"other": "1"}}, [("X-Coffer-Hints", "true")])
    assert (answer.status, answer.headers.get("x-coffer-warning")) == (200, None)
    answer = team.root.answer("POST", "kv/data/db", {"data": {"third": "1"}}, [("X-Coffer-Hints", "true")])
    assert "other" in answer.headers["x-coffer-warning"]

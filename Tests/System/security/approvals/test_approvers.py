"""Whose approval counts, and who sees a request."""

import base64
import json
import subprocess
import time

import pytest

from .team import rule


def second_login(team, name, entity=None):
    mount = f"auth/{name}"
    team.root.write(f"sys/{mount}", type="approle")
    team.root.write(f"{mount}/role/a", bind_secret_id=False, secret_id_bound_cidrs="127.0.0.0/8")
    team.root.write(f"{mount}/role/a/role-id", role_id=name)
    if entity:
        accessor = team.root.read(f"sys/{mount}")["accessor"]
        team.root.write("identity/entity-alias", name=name, canonical_id=entity, mount_accessor=accessor)
    return team.root.holder(team.root.request("POST", f"{mount}/login", {"role_id": name}))


def test_requesters_cannot_approve_through_an_alias_or_a_child_token(team):
    team.group("ops", team.ann, team.bob)
    team.guard(rule("kv/*", by="ops"), rule("auth/token/create*"))
    held = team.ann.ask("GET", "kv/data/db")
    child = team.ann.holder(team.ann.request("POST", "auth/token/create"))
    for same in (team.ann, second_login(team, "second", team.ann.entity), child):
        same.cannot("authorize", held, error="their own request")
    team.ann.cannot_unwrap(held)


@pytest.mark.parametrize("way", ["child", "orphan role", "batch orphan", "orphan maker", "orphaned later"])
def test_an_entity_that_a_token_role_gave_can_neither_approve_nor_ask(team, way):
    team.guard(rule("kv/*", by="ops"), rule("auth/token/create*"))
    team.root.write("auth/token/roles/people", orphan=way in ("orphan role", "batch orphan"))
    held = team.ann.ask("GET", "kv/data/db")
    maker = team.ann.holder(team.ann.request("POST", "auth/token/create" + "-orphan" * (way == "orphan maker")))
    puppet = team.person("bob", "guarded", maker=maker, type="batch" if way == "batch orphan" else "service")
    if way == "orphaned later":
        team.root.write("auth/token/revoke-orphan", token=maker.token)
    puppet.cannot("authorize", held, error="from a login")
    puppet.cannot("deny", held)
    puppet.is_refused("GET", "kv/data/db", error="from a login")
    assert not puppet.inbox()

    bob = team.person("bob", "guarded")
    child = bob.holder(bob.request("POST", "auth/token/create"))
    team.root.write("auth/token/revoke-orphan", token=bob.token)
    assert child.approve(held)


def test_merged_entities_are_one_person(team):
    second, third = second_login(team, "second"), second_login(team, "third")
    team.group("ops", team.bob, second, third)
    team.guard(rule("kv/*", by="ops", approvals=2))
    held = team.ann.ask("GET", "kv/data/db")
    assert not team.bob.approve(held)
    for person, kept in ((second, team.ann), (third, team.bob)):
        assert person.approve(held)
        team.root.write("identity/entity/merge", from_entity_ids=[person.entity], to_entity_id=kept.entity)
        team.ann.cannot_unwrap(held)
    second.cannot("authorize", held)


@pytest.mark.parametrize("moved", ["requester", "approver"])
def test_an_old_token_is_no_second_person_after_its_alias_has_moved(team, moved):
    second = second_login(team, "second")
    team.group("ops", second)
    held = team.ann.ask("GET", "kv/data/db")
    assert second.approve(held)
    old, kept = (team.ann, second) if moved == "requester" else (second, team.ann)
    [alias] = team.root.read(f"identity/entity/id/{old.entity}")["aliases"]
    team.root.write(f"identity/entity-alias/id/{alias['id']}", canonical_id=kept.entity)
    if moved == "requester":
        old.cannot_unwrap(held, "log in again", 403)
        old.is_refused("GET", "kv/data/db", None, 403, "log in again")
    else:
        old.cannot("authorize", held, error="log in again")
        kept.cannot_unwrap(held)


def test_an_external_group_in_a_nested_one_counts(team, tmp_path):
    def openssl(*words, data=None):
        return subprocess.run(["openssl", *words], input=data, cwd=tmp_path, check=True, capture_output=True).stdout

    def encoded(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    def log_in(*groups):
        claims = {"sub": "cy", "groups": groups, "iat": int(time.time()), "exp": int(time.time()) + 600}
        text = b".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
        jwt = text + b"." + encoded(openssl("dgst", "-sha256", "-sign", "key", data=text))
        return team.root.holder(team.root.request("POST", "auth/jwt/login", {"role": "a", "jwt": jwt.decode()}))

    openssl("genrsa", "-out", "key", "2048")
    team.root.write("sys/auth/jwt", type="jwt")
    team.root.write("auth/jwt/config", jwt_validation_pubkeys=openssl("pkey", "-in", "key", "-pubout").decode())
    team.root.write("auth/jwt/role/a", role_type="jwt", user_claim="sub", groups_claim="groups", bound_subject="cy")
    external, accessor = team.group("night", type="external"), team.root.read("sys/auth/jwt")["accessor"]
    team.root.write("identity/group-alias", name="night", canonical_id=external, mount_accessor=accessor)
    team.group("ops", member_group_ids=[team.group("shifts", member_group_ids=[external])])
    held = team.ann.ask("GET", "kv/data/db")
    assert log_in("night").approve(held)
    log_in("day")
    team.ann.cannot_unwrap(held)


def test_an_open_request_keeps_its_group(team):
    held, cy = team.ann.ask("GET", "kv/data/db"), team.person("cy")
    team.root.write(f"identity/group/id/{team.ops}", name="renamed")
    team.group("ops", cy)
    cy.cannot("authorize", held)
    assert team.bob.approve(held)
    assert team.ann.unwrap(held)["data"]["data"] == {"password": "one"}

    held = team.ann.ask("GET", "kv/data/db")
    team.root.request("DELETE", "identity/group/name/ops")
    team.group("ops", cy)
    cy.cannot("authorize", held)


def test_the_inbox_shows_the_progress_and_the_requester_learns_of_a_denial(team):
    team.guard(rule("kv/*", by="ops", approvals=2))
    held = team.ann.ask("DELETE", "kv/data/db")
    team.bob.approve(held)
    own, other = (person.inbox()[held["accessor"]] for person in (team.ann, team.bob))
    assert own["factors"] == [{"name": "ops", "group_names": ["ops"], "approvals": 2, "approvals_given": 1}]
    assert (own["status"], own["request_operation"], own["denial"]) == ("pending", "delete", None)
    assert [own[name] for name in ("own", "can_approve", "has_approved")] == [True, False, False]
    assert other == own | {"own": False, "can_approve": True, "has_approved": True}
    team.person("cy").cannot("request", held)

    team.bob.deny(held, "not today")
    denied = team.ann.show(held)
    assert (denied["status"], denied["denial"]["reason"]) == ("denied", "not today")
    team.ann.cannot_unwrap(held, "denied by token-bob: not today")
    assert not team.ann.inbox()


def test_a_deny_stops_a_member_and_a_factor_does_not(team):
    team.guard(rule("sys/control-group/*", "deny"), name="robot")
    team.guard(rule("*", by="ops"), name="careful")
    held = team.ann.ask("GET", "kv/data/db")
    team.person("bob", "robot").cannot("authorize", held)
    assert team.person("bob", "careful").approve(held)


def test_approvers_see_everything_but_secrets(team):
    for path, kind in (("mounts/plain", "kv"), ("mounts/transit", "transit"), ("auth/userpass", "userpass")):
        team.root.write(f"sys/{path}", type=kind)
    team.guard(rule("*", by="ops"))
    for path, fields in {
        "kv/data/db": {"data": {"a": {"b": ["SECRET"]}, "gone": None}, "options": {"cas": 1}},
        "plain/db": {"path": "SECRET", "ttl": "SECRET"},
        "auth/userpass/users/eve": {"password": "SECRET", "pasword": "SECRET", "token_policies": "admin"},
        "transit/encrypt/a": {"batch_input": [{"plaintext": "SECRET", "key_version": 1}]},
        "sys/mounts/new": {"type": "kv", "config": {"max_lease_ttl": "1h"}},
    }.items():
        shown = team.bob.show(team.ann.ask("POST", path, fields))["request_data"]
        assert shown == json.loads(json.dumps(fields).replace("SECRET", "********"))


def test_approvers_do_not_see_the_headers_of_an_audit_device(company):
    company.guard(rule("sys/audit/*", "update sudo", by="ops"), name="auditor")
    cy, options = company.person("cy", "auditor"), {"headers": "SECRET", "log_raw": "true"}
    for spelling in (options, [options], ["headers=SECRET", "log_raw=true"]):
        held = cy.ask("POST", "sys/audit/a", {"type": "http", "options": spelling})
        assert company.bob.show(held)["request_data"]["options"] == options | {"headers": "********"}


def test_groups_are_those_of_the_policys_namespace(team):
    tenant, neighbour = team.below("a"), team.below("b")
    team.guard(rule("a/kv/*", by="ops"))
    held = team.ann.visiting(tenant).ask("GET", "kv/data/db")
    for other in (tenant, neighbour):
        other.guard(rule("*"), name="admin")
        admin = other.person("bob", "admin")
        assert not admin.inbox()
        for action in ("request", "authorize", "deny"):
            admin.visiting(tenant).cannot(action, held)
    neighbour.bob.cannot("authorize", held, 400, "no request has this accessor")
    assert team.bob.visiting(tenant).approve(held)
    assert team.ann.unwrap(held)["data"]["data"] == {"password": "one"}

    held = tenant.ann.ask("GET", "kv/data/db")
    team.bob.visiting(tenant).cannot("authorize", held)
    tenant.group("ops", member_group_ids=[team.ops])
    assert team.bob.visiting(tenant).approve(held)

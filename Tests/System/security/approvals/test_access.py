"""Temporary access."""

import contextlib
import json
import subprocess

from harness.databases import Redis
from harness.subscribers import Lines
from harness.waiting import eventually

from .team import Team, rule

REQUEST, ROLE = "sys/access/request/admin", "sys/access/roles/admin"


def offer(team, requester=None, **fields):
    team.guard(rule("*", "create read update list sudo"), name="admin")
    team.group("on-call", requester or team.ann)
    team.root.write(ROLE, policies="admin", requester_groups="on-call", approver_groups="ops", **fields)


def obtain(team, by=None, **fields):
    return team.ann.holder(team.ann.unwrap(team.approved("POST", REQUEST, {"reason": "incident"} | fields, by=by)))


def test_the_token_cannot_outlast_its_time(team):
    offer(team, max_ttl="2h")
    admin = obtain(team, ttl="90m")
    token = admin.read("auth/token/lookup-self")
    assert (token["policies"], token["entity_id"]) == (["admin", "default"], team.ann.entity)
    assert (token["creation_ttl"], token["renewable"], token["orphan"]) == (5400, False, False)
    admin.is_refused("POST", "auth/token/renew-self", None, 400, "not renewable")
    for way in ("create", "create-orphan", "create/people"):
        admin.is_refused("POST", f"auth/token/{way}", None, 400, "cannot create")
    admin.is_refused("POST", REQUEST, {"reason": "more"}, 400, "cannot request access")


def test_what_roles_and_requests_refuse(team):
    offer(team)
    for fields in (
        {"policies": "a, ROOT"},
        {"policies": []},
        {"approvals": -1},
        {"approver_groups": []},
        {"max_ttl": 1},
    ):
        assert team.root.answer("POST", ROLE, fields).status == 400, fields
    for fields in ({}, {"reason": " "}, {"reason": "a\nb"}, {"reason": "a" * 1025}, {"reason": "a", "ttl": "61m"}):
        assert team.ann.answer("POST", REQUEST, fields).status == 400, fields
    terms = {"policies": ["admin"], "approver_groups": ["ops"], "approvals": 1, "ttl": 3600, "max_ttl": 3600}
    assert team.ann.request("LIST", "sys/access/request")["data"]["key_info"] == {"admin": terms}
    assert team.bob.answer("LIST", "sys/access/request").status == 404
    team.bob.is_refused("POST", REQUEST, {"reason": "a"})
    team.guard(rule("sys/access/*"), rule("sys/access/request/Admin", "deny"))
    team.ann.is_refused("POST", ROLE, {"approvals": 0})
    team.ann.is_refused("POST", "sys/access/request/ADMIN", {"reason": "a"})


def test_a_child_token_keeps_the_restrictions_of_its_parent(team):
    offer(team, approvals=0)
    team.guard(rule("auth/token/create"))
    child = team.ann.holder(team.ann.request("POST", "auth/token/create", {"policies": ["default"]}))
    for granted, controlled in [("update", ""), ("create", ""), ("create update", "create")]:
        team.guard(rule(REQUEST, granted, by="ops", controlled=controlled))
        held = child.ask("POST", REQUEST, {"reason": "a"})
        child.cannot_unwrap(held)
        assert team.bob.approve(held)
        assert "admin" in child.unwrap(held)["auth"]["policies"]
    for restriction in (rule(REQUEST, "deny"), rule(REQUEST, more='denied_parameters = { "ttl" = [] }')):
        team.guard(restriction)
        child.is_refused("POST", REQUEST, {"reason": "a", "ttl": "1m"})
    team.root.write("auth/token/revoke-orphan", token=team.ann.token)
    child.is_refused("POST", REQUEST, {"reason": "a", "ttl": "1m"}, error="from a login")


def test_a_role_warns_of_unknown_names(team):
    answer = team.root.request("POST", ROLE, {"policies": "a", "requester_groups": "b,ops", "approver_groups": "c"})
    assert answer["warnings"] == [f"{name} does not exist" for name in ('Policy "a"', 'Group "b"', 'Group "c"')]
    known = {"policies": "guarded", "requester_groups": "ops", "approver_groups": "ops"}
    assert team.root.answer("POST", ROLE, known).status == 204


def test_the_role_is_checked_again(team):
    offer(team)
    held = team.approved("POST", REQUEST, {"reason": "incident"})
    for fields, status in [({"policies": "other"}, 400), ({"approvals": 2}, 400), ({"requester_groups": "a"}, 403)]:
        team.root.write(ROLE, **fields)
        team.ann.cannot_unwrap(held, "changed" if status == 400 else "denied", status)
        offer(team, approvals=1)
    assert team.ann.unwrap(held)["auth"]["lease_duration"] == 3600
    team.ann.cannot_unwrap(held, "not valid")


def test_a_role_without_approvals_works_at_once_unless_a_rule_has_a_factor(team):
    offer(team, approvals=0)
    assert "admin" in team.ann.unwrap(team.ann.ask("POST", REQUEST, {"reason": "alone"}))["auth"]["policies"]
    team.guard(rule(REQUEST, by="ops"))
    team.ann.cannot_unwrap(team.ann.ask("POST", REQUEST, {"reason": "alone"}))


def test_a_tenants_role_grants_nothing_above_it(team):
    tenant, cy = team.below("a"), team.person("cy")
    team.guard(rule("*"), name="admin")
    offer(tenant, cy)
    admin = obtain(tenant, cy.visiting(tenant))
    assert admin.read("kv/data/db")["data"] == {"password": "one"}
    admin.visiting(team).is_refused("GET", "kv/data/db")
    cy.visiting(tenant).is_refused("GET", "kv/data/db")


def test_expiry_and_revocation_remove_database_users(slow_server, request):
    company, database = Team(slow_server), Redis()
    request.addfinalizer(database.remove)
    root, (username, password) = company.root, database.administrator
    root.write("sys/mounts/database", type="database")
    root.write("database/config/a", **database.configuration(), username=username, password=password, allowed_roles="a")
    root.write("database/roles/a", db_name="a", creation_statements=database.creation_statements, default_ttl="1h")
    offer(company)
    parent = company.person("ann")
    revoked, child, expiring = obtain(company), obtain(company, parent), obtain(company, ttl="4s")
    names = [admin.read("database/creds/a")["username"] for admin in (expiring, revoked, child)]
    slow_server.clock.sleep(5)
    eventually(lambda: database.users() == set(names[1:]), "the expired token's user is gone", every=0.3)
    for holder in (revoked, parent):
        holder.write("auth/token/revoke-self")
    eventually(lambda: not database.users(), "all users are gone")


def test_events_and_one_audit_query_tell_the_story(company, binary):
    offer(company)
    company.guard(rule("sys/control-group/requests", "read list"), name="chat")
    server = company.root.server
    with contextlib.closing(Lines(server.port, company.person("chat", "chat").token).subscribe("*")) as stream:
        admin = obtain(company)
        company.bob.deny(company.ann.ask("POST", REQUEST, {"reason": "again"}), "enough")
        events = [json.loads(stream.line())["data"]["event"]["metadata"] for _ in range(4)]
    assert [event["operation"] for event in events] == ["requested", "approved", "requested", "denied"]
    assert [events[0][name] for name in ("requester", "role", "reason")] == ["token-ann", "admin", "incident"]
    assert (events[1]["approvers"], events[3]["denial_reason"]) == ("token-bob", "enough")

    admin.read("kv/data/db")
    admin.is_refused("POST", "sys/emergency-access/a", {"policies": "admin"}, error="temporary access")

    def story(approval):
        query = ["audit", "query", "-format=json", "-type=response", f"-approval={approval}", "audit.log"]
        entries = json.loads(subprocess.check_output([binary, *query], cwd=server.folder))
        return [entry["request"]["path"] for entry in entries]

    def steps(path):
        return [path, "sys/control-group/authorize", path, "sys/wrapping/unwrap"]

    assert story(events[0]["approval_id"]) == [*steps(REQUEST), "kv/data/db", "sys/emergency-access/a"]
    held = company.approved()
    company.ann.write("sys/wrapping/unwrap", token=held["token"])
    assert story(held["approval_id"]) == steps("kv/data/db")

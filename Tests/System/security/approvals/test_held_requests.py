"""Which requests are held, and what stops them while they wait."""

import contextlib
import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.subscribers import Lines
from harness.waiting import eventually

from .team import Person, rule


def replace_mount(team):
    team.root.request("DELETE", "sys/mounts/kv")
    team.root.write("sys/mounts/kv", type="kv-v2")


def disable(team, person):
    team.root.write(f"identity/entity/id/{person.entity}", disabled=True)


CHANGES = {
    "token": (lambda team: team.ann.write("auth/token/revoke-self"), "invalid token", 403),
    "requester": (lambda team: disable(team, team.ann), "permission denied", 403),
    "policy": (lambda team: team.guard(rule("kv/*", "read")), "permission denied", 403),
    "membership": (lambda team: team.group("ops"), "further approval", 400),
    "approver": (lambda team: disable(team, team.bob), "further approval", 400),
    # Disabling a mount revokes the wrapping tokens of its paths.
    "mount": (replace_mount, "not valid", 400),
    "factor": (lambda team: team.guard(rule("kv/*", by="ops", approvals=2)), "added or changed", 400),
    "object": (lambda team: team.root.write("kv/data/new", data={"by": "root"}), "created the object", 400),
}


@pytest.mark.parametrize("name", CHANGES)
def test_a_change_stops_an_approved_request(team, name):
    change, error, status = CHANGES[name]
    held = team.approved("POST", "kv/data/new", {"data": {"by": "ann"}})
    change(team)
    team.ann.cannot_unwrap(held, error, status)
    assert b'"ann"' not in team.root.answer("GET", "kv/data/new").body


def test_a_write_that_only_creates_keeps_its_condition_while_it_waits(team):
    path = "sys/policies/acl/new"
    team.guard(rule(path, by="ops"))
    held = team.approved("POST", path, {"policy": rule("ann")}, [("If-None-Match", "*")])
    team.root.write(path, policy=rule("root"))
    team.ann.cannot_unwrap(held, "exists already", 412)
    assert team.root.read(path)["policy"] == rule("root")


def test_a_second_policy_keeps_the_factor_unless_it_is_more_specific(team):
    for name in ("a", "z"):
        assert not team.guard(rule("kv/*"), name=name)
        team.person("ann", "guarded", name).ask("GET", "kv/data/db")
    warnings = team.guard(rule("kv/data/db", "read"), name="a")
    assert "replaces its control_group" in warnings[0]
    assert team.guard(rule("kv/*", by="ops")) == warnings
    assert team.person("ann", "guarded", "a").read("kv/data/db")["data"] == {"password": "one"}


def test_other_ways_to_an_object_need_the_approval_too(team):
    team.root.write("sys/mounts/pki", type="pki")
    issuer = team.root.write("pki/root/generate/internal", common_name="a", key_type="ec")["issuer_id"]
    for controlled, method, path, fields in [
        ("sys/policies/acl/admin", "DELETE", "sys/policy/ADMIN", None),
        ("sys/policies/acl/Admin", "DELETE", "sys/policies/acl/admin", None),
        ("sys/mounts/kv/", "DELETE", "sys/mounts/kv", None),
        ("identity/group/name/ops", "POST", f"identity/group/id/{team.ops}", {"policies": "a"}),
        ("identity/group/name/ops", "POST", "identity/group", {"id": team.ops, "policies": "a"}),
        ("pki/root/sign-intermediate", "POST", f"pki/issuer/{issuer}/sign-intermediate", {"csr": "a"}),
        ("kv/metadata/hr/*", "LIST", "kv/metadata/hr", None),
    ]:
        for plain in ("*", path.lower()):
            if method != "LIST" or plain == "*":
                team.guard(rule(plain), rule(controlled, by="ops"))
                team.ann.ask(method, path, fields)


def test_overviews_and_events_show_nothing_that_is_controlled(team):
    team.root.write("kv/data/hr/wages", data={"a": "b"})
    team.guard(rule("kv/*", "read list scan"), rule("kv/data/hr/*", by="ops"), rule("kv/metadata/hr/*", by="ops"))
    assert team.ann.request("SCAN", "kv/metadata/")["data"]["keys"] == ["db"]
    for person in (team.root, team.ann):
        assert ("hr/wages" in str(person.write("sys/internal/ui/search", query="wages"))) == (person is team.root)
    team.ann.is_refused("GET", "sys/events/subscribe/*?path=kv/data/hr/wages")
    team.guard(
        rule("kv/*", "list", more='list_scan_response_keys_filter_path = "kv/data/{{ .key }}"'),
        rule("kv/data/*", by="ops"),
    )
    assert team.ann.answer("LIST", "kv/metadata/").status == 404


def test_a_scan_of_namespaces_follows_the_rule_of_each_list(team):
    for path in ("sys/namespaces/a", "a/sys/namespaces/hidden", "a/sys/namespaces/shown", "sys/namespaces/b"):
        team.root.write(path)
    top = rule("sys/namespaces/*", "list scan") + rule("a/shown/*", "list")
    team.guard(top, rule("a/sys/namespaces/*", "scan", by="ops", controlled="scan"))
    assert team.ann.request("SCAN", "sys/namespaces")["data"]["keys"] == ["a/", "b/"]
    team.guard(top, rule("a/sys/namespaces/*", "list", more='list_scan_response_keys_filter_path = "a/{{ .key }}"'))
    assert team.ann.request("SCAN", "sys/namespaces")["data"]["keys"] == ["a/", "a/shown/", "b/"]
    assert list(team.ann.request("SCAN", "sys/namespaces?after=a/&limit=1")["data"]["key_info"]) == ["a/shown/"]


def test_the_list_of_rotations_says_that_it_leaves_out_controlled_secrets(team):
    team.guard(rule("kv/rotation/*", "list"))
    assert "has_hidden" not in team.ann.request("LIST", "kv/rotation/")["data"]
    team.guard(rule("kv/rotation/*", "list"), rule("kv/metadata/db", by="ops"))
    assert team.ann.request("LIST", "kv/rotation/")["data"]["has_hidden"] is True


def test_a_subscriber_misses_the_events_of_controlled_paths(company):
    company.guard(rule("kv/*"), rule("kv/data/db", by="ops"))
    with contextlib.closing(Lines(company.root.server.port, company.ann.token).subscribe("*")) as events:
        for name in ("db", "open"):
            company.root.write(f"kv/data/{name}", data={"a": "b"})
        assert json.loads(events.line())["data"]["event"]["metadata"]["path"] == "kv/data/open"


def test_a_subscriber_learns_no_names_under_a_filter(company):
    hiding = 'list_scan_response_keys_filter_path = "nothing/{{ .key }}"'
    company.guard(rule("kv/*"), rule("kv/data/hr/*", "read list", more=hiding))
    with contextlib.closing(Lines(company.root.server.port, company.ann.token).subscribe("*")) as events:
        for name in ("hr/merger", "open"):
            company.root.write(f"kv/data/{name}", data={"a": "b"})
        assert json.loads(events.line())["data"]["event"]["metadata"]["path"] == "kv/data/open"


def test_an_approved_scan_enters_the_folders_with_the_same_factor(team):
    for name in ("a/x", "hr/x"):
        team.root.write(f"kv/data/{name}", data={"a": "b"})
    team.guard(rule("kv/*", "list scan", by="ops", controlled="list"), rule("kv/metadata/hr/*", "scan", by="hr"))
    assert team.ann.unwrap(team.approved("SCAN", "kv/metadata/"))["data"]["keys"] == ["a/x", "db"]


def test_a_controlled_sudo_counts_only_after_approval(team):
    fields = {"policies": ["admin"]}
    team.guard(rule("auth/token/*", "update list sudo", by="ops", controlled="sudo"))
    team.ann.is_refused("POST", "auth/token/create", fields, 400, "subset of parent")
    assert team.ann.unwrap(team.approved("LIST", "auth/token/accessors"))["data"]["keys"]
    team.guard(rule("auth/token/*", "update sudo", by="ops"))
    assert "admin" in team.ann.unwrap(team.approved("POST", "auth/token/create", fields))["auth"]["policies"]
    team.guard(rule("auth/token/*", by="ops"))
    team.ann.is_refused("LIST", "auth/token/accessors")


def test_patches_wrapping_and_other_kinds_of_tokens(team):
    patch = [("Content-Type", "application/merge-patch+json")]
    team.ann.unwrap(team.approved("PATCH", "kv/data/db", {"data": {"user": "a"}}, patch))
    for fields in ({"type": "batch"}, {"num_uses": 2}):
        held = team.approved(headers=[("X-Vault-Wrap-TTL", "60")], by=team.person("ann", "guarded", **fields))
        wrapped = team.ann.unwrap(held)["wrap_info"]
        assert team.ann.unwrap(wrapped)["data"]["data"] == {"password": "one", "user": "a"}
    team.person("ann", "guarded", num_uses=1).is_refused("GET", "kv/data/db", None, 400, "no use left")


def test_the_token_of_a_held_request_can_do_nothing_else(team):
    held = team.approved()
    holder = Person(team.root.server, held["token"], team.root.namespace)
    holder.is_refused("POST", "cubbyhole/response", {"response": "{}"})
    holder.cannot("request", held)
    team.root.is_refused("POST", "sys/wrapping/rewrap", {"token": held["token"]}, 400, "cannot be rewrapped")
    assert team.ann.unwrap(held)["data"]["data"] == {"password": "one"}


def test_limits_of_size_number_and_time(team):
    team.ann.is_refused("POST", "kv/data/db", {"data": {"a": "a" * 300_000}}, 413, "256 KiB")
    with ThreadPoolExecutor(8) as pool:
        answers = list(pool.map(lambda _: team.ann.answer("GET", "kv/data/db"), range(24)))
    assert sorted(answer.status for answer in answers) == [200] * 20 + [429] * 4
    team.ann.deny(team.ann.inbox().popitem()[1])
    team.root.write("sys/config/control-group", max_ttl="1s")
    held = team.ann.ask("GET", "kv/data/db")
    eventually(lambda: held["accessor"] not in team.bob.inbox(), "the request expires", every=0.3)
    team.bob.cannot("authorize", held, 400, "expired")


def test_a_tenant_cannot_prolong_the_requests_of_a_factor_from_above(team):
    tenant = team.below("a")
    team.guard(rule("a/kv/*", by="ops"))
    team.root.write("sys/config/control-group", max_ttl="10m")
    for max_ttl, seconds in (("8000h", 600), ("1m", 60)):
        tenant.root.write("sys/config/control-group", max_ttl=max_ttl)
        assert team.ann.ask("GET", "a/kv/data/db")["ttl"] == seconds


def test_an_empty_list_of_control_groups_is_refused(team):
    policy = rule("kv/*", more="control_group = []")
    team.root.is_refused("POST", "sys/policies/acl/guarded", {"policy": policy}, 400, "1 to 16 factors")
    team.guard(json.dumps({"path": {"kv/*": {"capabilities": ["read"], "control_group": None}}}))
    assert team.ann.read("kv/data/db")["data"] == {"password": "one"}


def test_explanations_have_a_third_result(team):
    question = {"token": team.ann.token, "operation": "read", "path": "kv/data/db"}
    explained = team.root.request("POST", "sys/policies/explain", question)["data"]
    assert (explained["allowed"], explained["needs_approval"], explained["smallest_rule"]) == (False, True, "")
    assert explained["factors"] == [{"name": "ops", "group_names": ["ops"], "approvals": 1}]
    team.root.write("sys/access/roles/a", policies="guarded", requester_groups="ops", approvals=0)
    rows = team.root.read("sys/policies/who-can?path=kv/data/db")["holders"]
    assert {row["kind"] for row in rows if "approval" in row["conditions"]} >= {"entity", "access_role"}

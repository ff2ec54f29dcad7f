"""Reports keep only what they show, count the rest, and say when they have stopped early."""

import contextlib
import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.client import Client

pytestmark = pytest.mark.independent
READ = 'path "secret/data/a" { capabilities = ["read"] }'
WHO_CAN = "sys/policies/who-can?path=secret/data/a"
# One more than a report lists, and than a quick one examines.
MANY = 2001


@pytest.fixture
def server(servers):
    return servers.start(dev=True)


@pytest.fixture
def root(server):
    root = Client(server, server.root)
    root.write("sys/policies/acl/reader", policy=READ)
    root.write("sys/policies/acl/writer", policy=READ.replace("read", "update"))
    root.write("auth/token/roles/any", allowed_entity_aliases="*", allowed_policies="reader,writer", orphan=True)
    return root


def post_all(server, requests):
    with contextlib.closing(server.connection()) as connection:
        for path, body in requests:
            assert connection.request("POST", "/v1/" + path, json.dumps(body).encode()).status == 200


def token(alias, policy):
    return "auth/token/create/any", {"entity_alias": alias, "policies": [policy]}


def of_kind(report, kind):
    return [row for row in report["holders"] if row["kind"] == kind and row.get("policies") != ["root"]]


def test_an_entity_has_the_access_and_the_number_of_all_its_tokens(server, root):
    post_all(server, [token("ann", "reader")] * 58 + [token("ann", "writer")] * 3 + [token("ann", "default")])
    report = root.read(WHO_CAN)
    [ann] = of_kind(report, "entity")
    assert report["complete"]
    assert (ann["allowed"], ann["policies"]) == (["read", "update"], ["reader", "writer"])
    assert (len(ann["sources"]), ann["more_sources"]) == (20, 41)
    assert [row["represented"] for row in of_kind(report, "token")] == [True] * 61
    assert root.read(WHO_CAN + "&quick=true")["holders"] == report["holders"]

    [holder] = of_kind(root.read("sys/policies/holders/reader"), "entity")
    assert len(holder["sources"]) + holder["more_sources"] == 58
    effective = root.read("sys/policies/effective/" + ann["id"])
    counts = {policy["name"]: (len(policy["sources"]), policy["more_sources"]) for policy in effective["policies"]}
    assert (len(effective["tokens"]), counts) == (62, {"default": (20, 42), "reader": (20, 38), "writer": (3, 0)})
    [changed] = of_kind(root.write("sys/policies/preview", name="writer", policy=""), "entity")
    assert changed["loses"] == [{"path": "secret/data/a", "capabilities": ["update"]}]


@pytest.mark.long
def test_holders_beyond_the_limit_are_counted(server, root):
    post_all(server, [token(f"pod-{number}", "reader") for number in range(MANY + 9)])
    with ThreadPoolExecutor(3) as pool:
        reports = list(pool.map(root.read, [WHO_CAN] * 3))
    for report in reports:
        assert sorted(report["gaps"]) == [
            'Only 2000 of 2010 holders of the kind "entity" are listed.',
            'Only 2000 of 2011 holders of the kind "token" are listed.',
        ]
        assert [(row["allowed"], len(row["sources"])) for row in of_kind(report, "entity")] == [(["read"], 1)] * 2000


@pytest.mark.long
def test_quick_reports_say_that_they_have_stopped(server, root):
    post_all(server, [("auth/token/create", {"policies": ["default"]})] * MANY)
    assert root.read(WHO_CAN + "&quick=true")["gaps"] == ["There are too many tokens to examine them all."]
    assert root.read(WHO_CAN)["complete"]

    post_all(server, [(f"secret/data/{number}", {"data": {}}) for number in range(MANY - 1)])
    assert "truncated" not in root.read("secret/rotation?list=true&quick=true")
    root.write("secret/data/last", data={})
    assert root.read("secret/rotation?list=true&quick=true")["truncated"]
    assert root.read("secret/rotation?list=true")["secrets"] == MANY


def test_each_change_of_access_applies_to_the_next_request_of_a_token_in_use(root):
    root.write("secret/data/a", data={})
    ann = root.login("auth/token/create/any", entity_alias="ann", policies=["default"])
    entity = ann.read("auth/token/lookup-self")["entity_id"]
    steps = [
        (f"identity/entity/id/{entity}", {"policies": ["reader"]}, 200),
        ("sys/policies/acl/reader", {"policy": READ.replace("read", "list")}, 403),
        ("sys/policies/acl/reader", {"policy": READ}, 200),
        (f"identity/entity/id/{entity}", {"policies": []}, 403),
        ("identity/group", {"name": "team", "policies": ["reader"], "member_entity_ids": [entity]}, 200),
        (f"identity/entity/id/{entity}", {"disabled": True}, 403),
        (f"identity/entity/id/{entity}", {"disabled": False}, 200),
        ("auth/token/revoke", {"token": ann.token}, 403),
    ]
    for path, fields, status in steps:
        root.write(path, **fields)
        assert [ann.answer("GET", "secret/data/a").status for _ in range(2)] == [status] * 2, (path, fields)

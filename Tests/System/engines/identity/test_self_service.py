"""Own passwords, lists of enrolments, and the detailed list of tokens."""

import contextlib
import json

import pytest

from harness.client import Client

CHANGE = "auth/userpass/change-password"
LOGIN = "auth/userpass/login/Ann"
RIGHT = {"current_password": "old", "password": " new "}


@pytest.fixture
def root(server):
    root = Client(server, server.root)
    root.write("sys/auth/userpass", type="userpass")
    root.write("auth/userpass/users/ann", password="old", token_policies="own")
    return root


@pytest.fixture
def ann(root):
    return root.login(LOGIN, password="old")


def grant(root, rules):
    rules = {path: rule if isinstance(rule, dict) else {"capabilities": rule.split()} for path, rule in rules.items()}
    root.write("sys/policies/acl/own", policy=json.dumps({"path": rules}))


def test_a_password_change_needs_a_policy_and_the_users_own_login(root, ann):
    ann.is_refused("POST", CHANGE, RIGHT)
    grant(root, {CHANGE: "update", "auth/userpass/users/ann/password": "deny"})
    ann.is_refused("POST", CHANGE, RIGHT)
    grant(root, {CHANGE: "update"})
    root.write("sys/auth/other", type="userpass")
    root.write("auth/other/users/ann", password="old", token_policies="own")
    namesake = root.login("auth/other/login/ann", password="old")
    for stranger in (root, namesake, root.login("auth/token/create", meta={"username": "ann"})):
        stranger.is_refused("POST", CHANGE, RIGHT, error="a token from a login with this auth method")
    root.write("auth/userpass/users/ann", token_bound_cidrs="192.0.2.0/24")
    ann.is_refused("POST", CHANGE, RIGHT)
    root.write("auth/userpass/users/ann", token_bound_cidrs=[])
    ann.is_refused("POST", CHANGE, {"password": "new"}, 400, "missing current_password")
    assert ann.request("POST", CHANGE, RIGHT) is None
    root.is_refused("POST", LOGIN, {"password": "old"}, 400, "invalid username or password")
    assert "own" in root.login(LOGIN, password=" new ").read("auth/token/lookup-self")["policies"]


def test_wrong_current_passwords_lock_the_user_out(root, ann):
    grant(root, {CHANGE: "update"})
    for _ in range(5):
        ann.is_refused("POST", CHANGE, RIGHT | {"current_password": "guess"}, 400, "invalid username or password")
    ann.is_refused("POST", CHANGE, RIGHT)
    root.is_refused("POST", LOGIN, {"password": "old"})


def test_people_see_only_the_methods_that_they_have_or_may_get(root, ann):
    def own():
        return {method["name"]: method["enrolled"] for method in ann.read("identity/mfa/enrolments-self")["methods"]}

    a, b, c = (root.write("identity/mfa/method/totp", issuer="Acme", method_name=name)["method_id"] for name in "abc")
    entity = ann.read("auth/token/lookup-self")["entity_id"]
    assert own() == {}
    root.write("identity/mfa/method/totp/admin-generate", method_id=a, entity_id=entity)
    only_b = {"capabilities": ["update"], "allowed_parameters": {"method_id": [b]}}
    grant(root, {"identity/mfa/method/totp/generate": only_b})
    assert own() == {"a": True, "b": False}
    assert root.read("identity/mfa/enrolments")["entity_ids"] == {a: [entity], b: [], c: []}
    ann.is_refused("GET", "identity/mfa/enrolments")


def test_the_detailed_list_of_tokens_tells_what_lookups_tell(server, root, ann):
    def page(client, name=""):
        return client.read(f"auth/token/accessors?list=true&detailed=true&page={name}")

    grant(root, {"auth/token/accessors/": "list sudo"})
    assert page(ann)["keys"] and page(ann)["key_info"] == {}
    grant(root, {"auth/token/accessors/": "list sudo", "auth/token/lookup-accessor": "update"})
    own = ann.read("auth/token/lookup-self")
    creator = {"creator_entity_id": own["entity_id"]}
    assert page(ann)["key_info"][own["accessor"]] | {"ttl": 0} == own | {"id": "", "ttl": 0} | creator
    with contextlib.closing(server.connection()) as connection:
        for _ in range(1000):
            connection.request("POST", "/v1/auth/token/create", {})
    first = page(root)
    second = page(root, first["next"])
    assert second["next"] == ""
    assert sorted([*first["key_info"], *second["key_info"]]) == root.read("auth/token/accessors?list=true")["keys"]

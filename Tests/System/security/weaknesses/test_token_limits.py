"""Limits of token roles and logins, and second factors after a merge."""

from .test_second_factors import Enrolled, code_of


def make(bench, role, status=(200,), **fields):
    return bench.write("auth/token/create/" + role, fields, status).json.get("auth")


def test_batch_tokens_keep_the_limits(bench):
    """Neither a request nor a mount lifts a limit by choosing the type."""
    for field in ("token_explicit_max_ttl", "token_max_ttl", "token_period"):
        bench.write("auth/token/roles/" + field, {"allowed_policies": "dev", field: "5m"})
        assert make(bench, field, type="batch", ttl="1h")["lease_duration"] == 300
        assert make(bench, field, type="batch", ttl="1m")["lease_duration"] == 60
    counted = {"allowed_policies": "dev", "token_num_uses": 1, "orphan": True, "renewable": False}
    bench.write("auth/token/roles/once", {**counted, "token_type": "batch"}, (400,))
    bench.write("auth/token/roles/once", {**counted, "token_type": "default-batch"})
    make(bench, "once", (400,), type="batch")
    assert make(bench, "once")["token_type"] == "service"

    bench.login("ci", token_num_uses=1)
    bench.write("sys/auth/ci/tune", {"token_type": "default-batch"})
    assert bench.write("auth/ci/login/ci", {"password": "pw"}).json["auth"]["num_uses"] == 1
    bench.write("sys/auth/ci/tune", {"token_type": "batch"})
    bench.write("auth/ci/login/ci", {"password": "pw"}, (400,))


def test_all_fields_of_token_roles_have_an_effect(bench):
    """Also for root tokens and renewals. `token_policies` allows nothing. Names have no control characters."""
    limits = {"token_ttl": 60, "token_max_ttl": 300, "token_policies": ["dev"]}
    bench.write("auth/token/roles/r", {"allowed_policies": "dev,ops", **limits})
    assert bench.read("auth/token/roles/r").json["data"].items() >= limits.items()
    made = make(bench, "r")
    assert (made["lease_duration"], made["policies"]) == (60, ["default", "dev"])
    assert make(bench, "r", ttl="1h")["lease_duration"] == 300
    renewed = bench.write("auth/token/renew", {"token": made["client_token"], "increment": "1h"})
    assert renewed.json["auth"]["lease_duration"] <= 300
    make(bench, "r", (400,), policies=["ops"])
    bench.write("auth/token/roles/r", {"token_ttl": 301}, (400,))
    bench.write("auth/token/roles/r", {"token_policies": "admin"})
    make(bench, "r", (400,))
    # Terraform sends these values.
    bench.write("auth/token/roles/r", {"token_ttl": 0, "token_max_ttl": 0, "token_policies": []})
    assert make(bench, "r", ttl="1h", policies=["ops"])["lease_duration"] == 3600
    bench.write("auth/token/roles/root", {"token_max_ttl": 300})
    assert make(bench, "root")["lease_duration"] == 300

    for name in ("dev\0ops", "dev\nops", "dev\x7f", "dev\x9bops"):
        bench.write("auth/token/create", {"policies": [name]}, (400,))
        for field in ("allowed_policies", "allowed_policies_glob", "disallowed_policies", "token_policies"):
            bench.write("auth/token/roles/r", {field: [name]}, (400,))


def test_a_merge_keeps_the_second_factor(bench):
    """The enforcement moves to the remaining entity, and no alias that needs it is dropped."""
    enrolled = Enrolled(bench)
    enforcement = "identity/mfa/login-enforcement/trial"
    [entity] = bench.read(enforcement).json["data"]["identity_entity_ids"]
    bench.write("auth/userpass/users/eve", {"password": "pw"})
    other = bench.write("auth/userpass/login/eve", {"password": "pw"}).json["auth"]["entity_id"]
    [alias] = bench.read("identity/entity/id/" + other).json["data"]["aliases"]
    merge = {"from_entity_ids": [entity], "to_entity_id": other, "conflicting_alias_ids_to_keep": [alias["id"]]}
    bench.write("identity/entity/merge", merge, (400,))

    target = bench.write("identity/entity", {"name": "new"}).json["data"]["id"]
    bench.write("identity/entity/merge", {"from_entity_ids": [entity], "to_entity_id": target})
    assert not enrolled.login("bob").json["auth"]["client_token"]
    assert bench.read(enforcement).json["data"]["identity_entity_ids"] == [target]
    header = ("X-Vault-MFA", f"{enrolled.method}:{code_of(enrolled.url)}")
    assert enrolled.login("bob", [header]).json["auth"]["client_token"]

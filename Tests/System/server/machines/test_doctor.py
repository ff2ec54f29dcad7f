"""The server runs `coffer doctor` for its callers, with their rights."""

import json
import subprocess

import pytest

from harness.client import Client

ASKS = 'path "sys/doctor" { capabilities = ["read"] }\n'


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(dev=True)
    root = Client(server, server.root)
    root.write("sys/mounts/hidden", type="pki")
    root.write("hidden/root/generate/internal", common_name="Short", key_type="ec", ttl="48h")
    root.write("hidden/roles/any", allow_any_name=True, key_type="ec", ttl="1h")
    root.write("hidden/issue/any", common_name="leaf")
    return root


def caller(root, policy, path="auth/token/create", **fields):
    root.write("sys/policies/acl/caller", policy=policy)
    return root.login(path, policies=["caller"], **fields)


def test_the_route_has_the_findings_of_the_command(binary, root):
    environment = {"VAULT_ADDR": root.server.url, "VAULT_TOKEN": root.token}
    printed = subprocess.run([binary, "doctor", "-format=json"], env=environment, capture_output=True).stdout
    report = root.read("sys/doctor")
    assert report == {**json.loads(printed), "forbidden": []}
    worst = report["findings"][0]
    assert (worst["result"], worst["mount"]) == ("failure", "hidden/") and worst["details"]


def test_quick_checks_read_neither_certificates_nor_entities(root):
    whole, quick = (str(root.read(f"sys/doctor?quick={value}")) for value in ("false", "true"))
    for check in ("root_issued_leaves", "all rules mean what they say"):
        assert check in whole and check not in quick
    assert "ca_validity_period" in quick


def test_it_tells_only_what_the_caller_may_read_and_causes_no_refusal(root):
    def refusals():
        return root.answer("LIST", "sys/policies/explain").json.get("data", {}).get("keys")

    caller(root, "# Nothing.").is_refused("GET", "sys/doctor")
    before = refusals()
    report = caller(root, ASKS + 'path "sys/audit" { capabilities = ["read"] }').read("sys/doctor")
    assert "sys/audit" in report["forbidden"]
    assert "hidden" not in str(report) and "no audit device" not in str(report)
    assert before and refusals() == before


def test_it_works_for_a_token_that_is_bound_to_an_address(root):
    root.write("auth/token/roles/bound", token_bound_cidrs=["127.0.0.1/32"])
    bound = caller(root, ASKS + 'path "sys/audit" { capabilities = ["read", "sudo"] }', "auth/token/create/bound")
    assert "no audit device" in str(bound.read("sys/doctor"))


def test_it_does_not_use_up_a_token(root):
    limited = caller(root, ASKS, num_uses=5)
    limited.is_refused("GET", "sys/doctor", status=400, error="limited number of uses")
    assert root.write("auth/token/lookup", token=limited.token)["num_uses"] == 4

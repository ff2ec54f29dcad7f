"""Tokens, and the ceremony that creates a root token."""

import contextlib
import http.client
import os
import statistics
import time

import pytest

from harness.client import Client


def test_tokens_expire_on_time(bench):
    """CVE-2021-32923, CVE-2020-25816: renewals do not extend a token beyond its maximum TTL."""
    made = bench.write("auth/token/create", {"ttl": "1s", "explicit_max_ttl": "2s", "policies": ["default"]}).json[
        "auth"
    ]["client_token"]
    batch = bench.write("auth/token/create", {"type": "batch", "ttl": "2s", "policies": ["default"]}).json["auth"][
        "client_token"
    ]
    began = time.monotonic()
    while time.monotonic() - began < 1.6:
        bench.root.request("POST", "/v1/auth/token/renew-self", {"increment": "9000h"}, token=made)
        time.sleep(0.05)
    time.sleep(max(0, began + 2.6 - time.monotonic()))
    for token in (made, batch):
        assert bench.read("auth/token/lookup-self", token=token).status == 403, "a token outlived its maximum"


def test_a_renewal_adds_no_fraction_of_a_second_to_the_maximum(bench):
    made = bench.write("auth/token/create", {"explicit_max_ttl": "1h"}).json["auth"]["client_token"]
    latest = bench.read("auth/token/lookup-self", token=made).json["data"]["expire_time"]
    assert bench.root.request("POST", "/v1/auth/token/renew-self", {"increment": "2h"}, token=made).status == 200
    assert bench.read("auth/token/lookup-self", token=made).json["data"]["expire_time"] == latest


def test_children_end_with_their_parent(bench):
    """Revoking a token also revokes the tokens that it created."""
    parent = bench.token('path "auth/token/*" { capabilities = ["create", "read", "update", "sudo"] }')
    child = bench.write("auth/token/create", {}, token=parent).json["auth"]["client_token"]
    batch = bench.write("auth/token/create", {"type": "batch"}, token=parent).json["auth"]["client_token"]
    for token in (child, batch):
        assert bench.read("auth/token/lookup-self", token=token).status == 200
    bench.write("auth/token/revoke", {"token": parent})
    for token in (child, batch):
        assert bench.read("auth/token/lookup-self", token=token).status == 403


def test_disturbing_root_generation(servers):
    """CVE-2025-4656, CVE-2026-5807: strangers neither start nor cancel a ceremony, and wrong shares create no token."""
    # A development server lets everybody create a root token.
    server = servers.start()
    admin, stranger = Client(server, server.root), Client(server)
    shares = {"secret_shares": 1, "secret_threshold": 1}
    for path, fields in (("sys/rekey-recovery-key/init", shares), ("sys/generate-root/attempt", {})):
        stranger.is_refused("PUT", path, fields)
        nonce = admin.request("PUT", path, fields)["nonce"]
        stranger.is_refused("DELETE", path)
        assert admin.request("GET", path)["nonce"] == nonce
    wrong = {"key": os.urandom(len(server.recovery_key) // 2).hex(), "nonce": nonce}
    stranger.is_refused("PUT", "sys/generate-root/update", wrong, 400, "recovery key does not match")


def test_token_lookup_takes_constant_time(bench):
    """CVE-2025-6011, GHSA-34fc-gh42-pj53: the time of a lookup does not show how similar a token is."""
    made = bench.write("auth/token/create", {"policies": ["default"]}).json["auth"]["client_token"]
    nearly, wrong = made[:-1] + ("A" if made[-1] != "A" else "B"), "hvs." + "x" * (len(made) - 4)
    times, refusals = {nearly: [], wrong: []}, set()
    for _ in range(600):
        for token, taken in times.items():
            began = time.perf_counter()
            answer = bench.read("auth/token/lookup-self", token=token)
            taken.append(time.perf_counter() - began)
            assert answer.status == 403
            refusals.add(answer.body)
    assert len(refusals) == 1
    middle = [statistics.median(taken) for taken in times.values()]
    assert abs(middle[0] - middle[1]) < 0.3 * max(middle), f"{middle[0] * 1e6:.0f} and {middle[1] * 1e6:.0f} us"


MAKER = 'path "auth/token/create*" { capabilities = ["update", "sudo"] }'


@pytest.mark.parametrize("kind", ["service", "batch"])
def test_children_keep_the_addresses(bench, kind):
    """A child token works only where its parent does."""
    bench.token(MAKER)
    parent = bench.login("ci", token_bound_cidrs="127.0.0.1/32")["client_token"]
    child = bench.write("auth/token/create", {"type": kind}, token=parent).json["auth"]["client_token"]
    assert bench.read("auth/token/lookup-self", child).status == 200
    elsewhere = http.client.HTTPConnection("127.0.0.1", bench.program.port, 60, source_address=("127.0.0.2", 0))
    with contextlib.closing(elsewhere):
        elsewhere.request("GET", "/v1/auth/token/lookup-self", headers={"X-Vault-Token": child})
        assert elsewhere.getresponse().status == 403


@pytest.mark.parametrize(
    ("route", "fields", "inherits"),
    [
        ("create", {}, True),
        ("create/child", {}, True),
        ("create", {"no_parent": True}, False),
        ("create-orphan", {}, False),
        ("create/orphan", {}, False),
    ],
)
def test_orphans_have_no_entity(bench, route, fields, inherits):
    """Only a child has its maker's entity, and only if it names no policies does it get those of the entity."""
    bench.write("secret/data/hr", {"data": {"a": "b"}})
    bench.write("sys/policies/acl/hr", {"policy": 'path "secret/data/hr" { capabilities = ["read"] }'})
    bench.write("auth/token/roles/child", {"allowed_policies": "dev"})
    bench.write("auth/token/roles/orphan", {"allowed_policies": "dev", "orphan": True})
    bench.token(MAKER)
    boss = bench.login("boss")
    bench.write("identity/entity/id/" + boss["entity_id"], {"policies": ["hr"]})
    made = bench.write("auth/token/" + route, {"policies": ["dev"], **fields}, token=boss["client_token"]).json["auth"]
    assert made["entity_id"] == (boss["entity_id"] if inherits else "")
    assert "hr" not in made["policies"] and bench.read("secret/data/hr", made["client_token"]).status == 403
    made = bench.write("auth/token/" + route, fields, token=boss["client_token"]).json["auth"]
    has_all = route == "create" and inherits
    assert ("hr" in made["policies"]) == has_all
    assert bench.read("secret/data/hr", made["client_token"]).status == (200 if has_all else 403)


def wrap(bench, ttl):
    answer = bench.root.request("POST", "/v1/sys/wrapping/wrap", {"a": "b"}, [("X-Vault-Wrap-TTL", ttl)])
    return answer.json["wrap_info"]["token"]


@pytest.mark.parametrize(("asked", "granted"), [("87600h", 600), ("300", 300)])
def test_rewrap_keeps_the_limit(bench, asked, granted):
    fields = {"token": wrap(bench, "600")}
    answer = bench.root.request("POST", "/v1/sys/wrapping/rewrap", fields, [("X-Vault-Wrap-TTL", asked)])
    assert answer.json["wrap_info"]["ttl"] == granted


def test_wrapping_tokens_only_unwrap(bench):
    """Also on routes that every other token may use."""
    token = wrap(bench, "600")
    bench.write("sys/policies/check", {"policy": "x"}, token=bench.token('path "x" { capabilities = ["read"] }'))
    bench.write("sys/policies/check", {"policy": "x"}, token=token, status=(403,))
    assert bench.write("sys/wrapping/unwrap", {}, token=token).json["data"] == {"a": "b"}

"""`rotation` blocks, with the shipped examples."""

import contextlib
import itertools
import json
import time
import urllib.parse
import urllib.request

import pytest

from harness.faults import Clock
from harness.subscribers import Lines
from harness.waiting import HANG_LIMIT, eventually

from .owner import Owner
from .vendor import CHECKS, Vendor

FIELDS = {"openai": "key", "cloudflare": "token", "authentik": "client_secret"}


@pytest.fixture
def vendor(tmp_path):
    with Vendor(tmp_path) as started:
        yield started


def declare(owner, vendor, name="openai", changes=None):
    return owner.declare(name, vendor.server_port, vendor.certificate.authority, changes)


def prepare(owner, vendor, name="openai", changes=None):
    owner.write(f"secret/data/rotators/{name}", data={"token": "admin-token"})
    owner.write(f"secret/data/shop/{name}", data={"id": "first", FIELDS[name]: "sk-first", "other": "stays"})
    return declare(owner, vendor, name, changes)


@pytest.mark.parametrize("name", FIELDS)
def test_an_example_leaves_one_key_with_the_printed_policy(owner, vendor, name):
    prepare(owner, vendor, name)
    owner.write("sys/policies/acl/rotator", policy=owner.run(f"config rotate -output-policy {name}").stdout)
    token = owner.login("auth/token/create", policies=["rotator"]).token
    owner.run(f"config rotate {name}", variables={"VAULT_TOKEN": token})
    value = owner.value(f"shop/{name}")
    assert list(vendor.keys.values()) == [value[FIELDS[name]]] != ["sk-first"] and value["other"] == "stays"
    owner.run(f"kv rotation-status secret/shop/{name}", says=["90d"])
    assert owner.problems() == []


@pytest.mark.parametrize("rounds", [3, pytest.param(20, marks=pytest.mark.long)])
def test_no_call_fails_while_the_watch_rotates(owner, vendor, rounds):
    prepare(owner, vendor, changes={'"90d"': '"1s"', '"0s"': '"5s"'})
    seen, read_at = [], 0

    def call():
        nonlocal read_at
        if time.monotonic() > read_at + 0.5:
            read_at = time.monotonic()
            seen.append(owner.value("shop/openai")["key"])
        request = urllib.request.Request(vendor.url + "/v1/models", headers={"Authorization": f"Bearer {seen[-1]}"})
        urllib.request.urlopen(request, context=vendor.certificate.context, timeout=HANG_LIMIT).close()
        assert len(vendor.keys) <= 2
        return len(set(seen)) > rounds

    with owner.start("config apply -watch") as first, owner.start("config apply -watch") as second:
        eventually(call, "all rotations are over", within=280, every=0.1)
    assert "sk-" not in first.log + second.log and "RotationFailed" not in first.log + second.log


@pytest.mark.parametrize(("name", "steps"), [("openai", 5), ("authentik", 3)])
def test_the_next_run_finishes_after_a_kill_at_each_request(servers, tmp_path, vendor, name, steps):
    server = servers.prepare(dev=True)
    clock = Clock(server)
    server.start()
    owner = Owner(server, tmp_path)
    prepare(owner, vendor, name)
    for step in range(1, steps + 1):
        vendor.requests.clear()
        runs = []

        def kill(_, status, step=step, runs=runs):
            # The checks before the first change leave nothing to finish.
            sent = list(itertools.dropwhile(lambda request: request[1] in CHECKS, vendor.requests))
            return eventually(lambda: runs, "it runs")[0].process.kill() if len(sent) == step else status

        vendor.after = kill
        with owner.start(f"config rotate {name}") as run:
            runs.append(run)
            assert run.process.wait(HANG_LIMIT) == -9
        # Ends the lock.
        clock.shift(11 * step)
        # The last request of Authentik's example tries the old secret, after the rotation has ended.
        assert (name, step) == ("authentik", 3) or owner.problems() == [f"rotation_failed:secret/shop/{name}"]
        owner.run(f"config rotate {name}")
        value = owner.value(f"shop/{name}")
        if (name, step) == ("openai", 1):
            assert owner.problems() == ["rotation_leftover:secret/shop/openai"]
            (lost,) = set(vendor.keys) - {value["id"]}
            del vendor.keys[lost]
            owner.run("kv rotation-forget secret/shop/openai")
        assert list(vendor.keys.values()) == [value[FIELDS[name]]] and owner.problems() == []


def test_the_watch_reports_a_revoked_key_that_a_restore_has_brought_back(servers, tmp_path, vendor):
    owner = Owner(servers.start(), tmp_path)
    owner.write("sys/mounts/secret", type="kv-v2")
    prepare(owner, vendor)
    owner.run("config rotate openai")
    snapshot = owner.answer("GET", "sys/storage/raft/snapshot").body
    owner.run("config rotate openai")
    owner.request("POST", "sys/storage/raft/snapshot", snapshot)
    keys = dict(vendor.keys)
    with owner.start("config apply -watch"):
        eventually(lambda: "rotation_failed:secret/shop/openai" in owner.problems(), "it is a problem", every=0.5)
    assert vendor.keys == keys
    owner.run("kv rotation-status secret/shop/openai", says=["that the restore has brought back"])


def test_a_lost_key_causes_an_event_and_no_second_request(owner, vendor):
    prepare(owner, vendor)
    vendor.after = lambda method, status: None if method == "POST" else status
    with contextlib.closing(Lines(owner.server.port, owner.token, 60).subscribe("rotation/leftover")) as events:
        owner.run("config rotate openai", status=2, says=["was lost"])
        assert b"secret/metadata/shop/openai" in eventually(events.line, "the event comes")
    (created,) = (json.loads(body)["name"] for method, _, body in vendor.requests if method == "POST")
    owner.run("kv rotation-status secret/shop/openai", says=[f"(run {created[-8:]})"])
    assert owner.version("shop/openai") == 1


def test_mistakes_lose_nothing(owner, vendor):
    prepare(owner, vendor, "authentik", {"/o/revoke/": "/o/typo/"})
    owner.run("config rotate authentik", status=2, says=["Nothing was changed"])
    declare(owner, vendor, "authentik")
    owner.write("secret/data/shop/authentik", data={"typo": "sk-first"})
    owner.run("config rotate authentik", status=2, says=["has no client_secret"])
    assert vendor.keys == {"first": "sk-first"}
    prepare(owner, vendor, changes={"/api_key/value": "/typo"})
    owner.run("config rotate openai", status=2, says=["no value at /typo"])
    assert vendor.keys.popitem()[1] in owner.run("kv rotation-status -values secret/shop/openai").stdout
    owner.run("kv rotation-forget secret/shop/openai")
    declare(owner, vendor, changes={"/{{value.id}}": "/typo/{{value.id}}"})
    owner.run("config rotate openai", status=2, says=["is published, but the old key could not be revoked"])
    assert "rotation_failed:secret/shop/openai" in owner.problems()
    declare(owner, vendor)
    with owner.start("config apply -watch"):
        eventually(lambda: owner.problems() == ["rotation_failed:secret/shop/authentik"], "the watch finishes it")
    assert list(vendor.keys) == [owner.value("shop/openai")["id"]] and owner.version("shop/openai") == 2


def test_values_are_escaped_and_redirects_are_not_followed(owner, vendor):
    text = '../"a&b=?#\r\nX: y'
    prepare(owner, vendor, changes={"PROJECT": "{{secret.other}}", "shop-{{run.date}}-{{run.id}}": "{{secret.other}}"})
    owner.write("secret/data/shop/openai", data={"other": text})
    vendor.after = lambda method, status: 307 if method == "POST" else status
    owner.run("config rotate openai", status=2, says=["status 307"])
    ((_, path, body),) = (request for request in vendor.requests if request[1] not in CHECKS)
    assert urllib.parse.unquote(path.split("/")[4]) == text == json.loads(body)["name"]
    owner.write("secret/data/rotators/openai", data={"token": text})
    owner.run("config rotate openai", status=2, says=["{{input.admin}} cannot stand"])
    owner.write("secret/data/shop/openai", data={"other": ".."})
    owner.run("config rotate openai", status=2, says=["{{secret.other}} cannot stand"])
    assert [method for method, *_ in vendor.requests].count("POST") == 1


def test_a_rotation_reaches_only_the_secrets_of_its_owner(owner, vendor):
    text = prepare(owner, vendor)
    reference = "${kv.secret/rotators/openai#token}"
    for wrong, error in {
        text.replace(reference, "${env.VAULT_TOKEN}"): "each of the inputs",
        text.replace(reference, "${kv.../secret/a#token}"): "cannot be the path",
        text.replace("127.0.0.1", "a@127.0.0.1"): "HOST:PORT",
        text.replace("{{value.key}}", "{{input.admin}}"): "check must use",
        text.replace("{{value.id}}", "{{value.other}}"): "revoke has no {{value.other}}",
        f'app "wiki" {{\n{text}}}': "may not use secret/shop/openai",
        f'app "wiki" {{\n{text}}}'.replace("secret   =", "#"): "may not use secret/rotators/openai",
    }.items():
        owner.save("rotation.hcl", wrong)
        owner.run("config plan", status=1, says=[error])
    owner.save("rotation.hcl", text.replace(reference, "${kv.auth/token/lookup-self#id}"))
    owner.run("config rotate openai", status=2, says=["Nothing was changed"])
    owner.save("rotation.hcl", f'namespace "team" {{\nmount "secret" {{ type = "kv-v2" }}\n{text}}}')
    owner.run("config apply")
    owner.run("config rotate team/openai", status=2, says=["no such secret"])
    assert vendor.requests == []
    owner.write("team/secret/data/rotators/openai", data={"token": "admin-token"})
    owner.run("config rotate team/openai")
    assert owner.read("team/secret/data/shop/openai")["data"]["id"] in vendor.keys and owner.version("shop/openai") == 1


def test_a_rotation_is_unfinished_until_the_published_key_is_proven(owner, vendor):
    prepare(owner, vendor)
    vendor.after = lambda method, status: (
        503 if (method, status, len(vendor.keys)) == ("GET", 200, 1) and "first" not in vendor.keys else status
    )
    owner.run("config rotate openai", status=2, says=["since the revocation"])
    assert owner.problems()
    del vendor.after
    vendor.keys.clear()
    vendor.keys["first"] = "sk-first"
    vendor.requests.clear()
    owner.run("config rotate openai", says=["published value fails its check"])
    assert next(method for method, *_ in vendor.requests if method != "GET") == "POST"
    assert list(vendor.keys.values()) == [owner.value("shop/openai")["key"]]

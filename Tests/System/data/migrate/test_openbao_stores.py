"""A conversion reads OpenBao's data with OpenBao's meanings, and names what it cannot take over."""

import base64
import functools
import json
import os
import subprocess

import pytest

from harness.client import Client
from harness.waiting import HANG_LIMIT, eventually

from .openbao_stores import AUDIT, STATIC_KEY, STATIC_SEAL, Store
from .server import seal_stanza
from .test_volumes import join, refusal, warnings
from .vault_formats import Barrier, read_snapshot

XCHACHA = "transit/keys/xchacha20-poly1305"


@pytest.fixture
def store(binary, folder):
    return functools.partial(Store, binary, folder)


def command(store, server, *words):
    client = {
        "PATH": os.environ["PATH"],
        "HOME": store.folder,
        "VAULT_ADDR": server.address,
        "VAULT_TOKEN": store.token,
    }
    return subprocess.run([store.binary, *words], env=client, capture_output=True, text=True, timeout=HANG_LIMIT)


def test_of_three_nodes_that_were_joined_by_hand_only_the_first_converts(store):
    old = store("three-nodes")
    first, *others = (old.server(data=f"node-{n}/data", name=f"node-{n}") for n in range(3))
    with first, others[0], others[1]:
        for node in others:
            status, text = refusal(node, old.keys[0])
            assert status == 400 and "operator raft join" in text
            assert "OpenBao with several nodes" in warnings(node)
        first.unseal(old.keys)
        for node in others:
            node.require("PUT", "sys/storage/raft/join", {"leader_api_addr": first.address})
            join(node, old.keys[0])
        first.require("POST", "old/x", {"k": "new"}, old.token)
        assert [node.require("GET", "old/x", token=old.token)["data"] for node in others] == [{"k": "new"}] * 2
        assert (
            len(first.require("GET", "sys/storage/raft/configuration", token=old.token)["data"]["config"]["servers"])
            == 3
        )


def test_a_node_that_does_not_know_which_member_it_is_says_so(store):
    old = store("three-nodes")
    name = (old.folder / "node-0/data/node-id").read_text()
    (old.folder / "node-0/data/node-id").unlink()
    with old.server(data="node-0/data") as node:
        assert refusal(node, old.keys[0])[0] == 400
        assert name in warnings(node) and "set node_id" in warnings(node)


def test_roles_for_jwt_and_oidc_get_the_default_for_a_stored_zero(store):
    old = store("raft-jwt")
    with old.server() as server:
        assert "the data of OpenBao" in warnings(server)
        server.unseal(old.keys)
        assert old.wrong_answers(server) == []


@pytest.mark.parametrize(("name", "storage"), [("raft-self-init", "raft"), ("file-static", "file")])
def test_a_static_seal_converts_its_volume(store, name, storage):
    old = store(name)
    with old.server(STATIC_SEAL + AUDIT * (storage == "raft"), storage=storage) as server:
        server.wait({200})
        assert old.wrong_answers(server) == []


def test_a_previous_static_key_opens_a_snapshot_and_a_declared_audit_device_stays_declared(store):
    old = store("raft-static")
    new_key = {"current_key_id": "two", "current_key": "ab" * 32}
    refused = old.convert("-config=" + old.server(seal_stanza("static", new_key)).configuration)
    assert refused.returncode == 1 and 'the key "one"' in refused.stderr

    seal = seal_stanza("static", {**new_key, "previous_key_id": "one", "previous_key": STATIC_KEY})
    result = old.convert("-config=" + old.server(seal).configuration)
    assert result.returncode == 0 and "the data of OpenBao" in result.stdout, result.stderr
    assert "left" not in result.stdout
    # A stanza that was never there has not been removed.
    with old.server(seal, data="new") as server:
        server.wait({200})
        assert old.wrong_answers(server) == []
    with old.server(seal + AUDIT, data="new") as server:
        server.wait({200})
        assert server.approves(old.recovery_keys, old.token)
        status, answer = server.send("DELETE", "sys/audit/to-file", token=old.token)
        assert status == 400 and "declared" in str(answer)
        assert "[ERROR]" not in server.log_tail()
    with old.server(seal, data="new") as server:
        server.wait({200})
        assert server.require("GET", "sys/audit", token=old.token)["data"] == {}


def test_an_hmac_key_stays_one(store):
    old = store("raft-hmac")
    assert old.convert().returncode == 0
    with old.server(data="new") as server:
        server.unseal(old.keys)
        assert old.wrong_answers(server) == []
        assert server.send("GET", "sys/migration", token=old.token)[0] == 404


@pytest.mark.logs("was not converted")
def test_a_key_of_an_unknown_type_stops_the_conversion_until_it_is_dropped(store):
    old = store("raft-xchacha")
    with old.server() as server:
        *_, (status, text) = [refusal(server, key) for key in old.keys]
        assert status == 400 and f"-drop-key={XCHACHA}" in text
        assert "not converted" in warnings(server) and "xchacha" not in warnings(server)
    assert f"-drop-key={XCHACHA}" in old.convert(source="data").stderr
    result = old.convert(f"-drop-key={XCHACHA}", source="data")
    assert result.returncode == 0 and "the key xchacha20-poly1305 was left out" in result.stdout
    with old.server(data="new") as server:
        server.unseal(old.keys)
        assert server.send("GET", XCHACHA, token=old.token)[0] == 404
        assert all("xchacha" in path for path in old.wrong_answers(server))


def test_a_restored_backup_has_the_type_that_its_writer_meant(store, server):
    old, root = store("raft-hmac"), Client(server, server.root)
    barrier = Barrier(read_snapshot(old.folder / "snapshot.snap"), old.keys)
    stored = {path: json.loads(barrier.value(path)) for path in barrier.entries if "/policy/" in path}
    [(path, policy)] = [(path, key) for path, key in stored.items() if key.get("type") == 10]
    archive = json.loads(barrier.value(path.replace("/policy/", "/archive/")))

    def backup(**changes):
        text = json.dumps({"policy": {**policy, **changes}, "archived_keys": archive})
        return {"backup": base64.b64encode(text.encode()).decode()}

    root.write("sys/mounts/transit", type="transit")
    root.write("transit/restore/a", **backup())
    assert root.read("transit/keys/a")["type"] == "hmac"
    for changes, error in [
        ({"type": 11}, "xchacha20"),
        ({"type": 13}, "unsupported"),
        ({"soft_deleted": True}, "soft_deleted"),
    ]:
        root.is_refused("POST", "transit/restore/b", backup(**changes), 400, error)


def test_a_key_that_an_earlier_release_has_misread_keeps_the_way_back_open(store):
    old = store("misread")
    with old.server() as server:
        server.unseal(old.keys)
        # Keys that this release restores are beyond suspicion.
        settings = {"type": "hmac", "key_size": 32, "exportable": True, "allow_plaintext_backup": True}
        server.require("POST", "transit/keys/own", settings, old.token)
        server.require(
            "POST",
            "transit/restore/copy",
            server.require("GET", "transit/backup/own", token=old.token)["data"],
            old.token,
        )
        findings = json.loads(command(old, server, "doctor", "-quick", "-format=json").stdout)["findings"]
        [finding] = [finding for finding in findings if finding["check"] == "transit"]
        assert XCHACHA in finding["message"]

        refused = command(old, server, "migrate", "finish", "-force")
        assert refused.returncode == 2 and XCHACHA in refused.stderr
        assert (old.folder / "data/vault.db").exists()
        assert "OpenBao" in command(old, server, "migrate", "finish", "-force", f"-drop-key={XCHACHA}").stdout
        eventually(lambda: not (old.folder / "data/vault.db").exists(), "the old data is deleted")


def test_own_features_stop_the_conversion_or_are_mapped_or_reported(store):
    old = store("raft-own-features")
    names = [
        "identity/oidc_provider/client/machine/authorization_code",
        "secret/metadata/hr/pay/metadata_cas_required",
        "sys/policy/guarded/cas_required",
    ]
    refused = old.convert()
    assert refused.returncode == 1 and ", ".join(names) + "." in refused.stderr, refused.stderr
    result = old.convert(*(f"-drop-restriction={name}" for name in names))
    assert "client_credentials, so it left that out: identity/oidc_provider/client/machine" in result.stdout
    with old.server(AUDIT, data="new") as server:
        server.unseal(old.keys)
        [*_, with_slash] = [each for each in old.questions if each["path"] == "secret/data/hr/pay"]
        assert server.send("GET", with_slash["path"], token=with_slash["token"])[0] == 200

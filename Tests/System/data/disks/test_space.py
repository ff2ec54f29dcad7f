"""A node works on when its volume is full, or when it lacks file descriptors."""

import contextlib
import os
import re
import socket
from pathlib import Path

import pytest

from harness.client import Client
from harness.faults import Volume
from harness.programs import Missing, find
from harness.waiting import eventually

LARGE = {"value": "x" * 200_000}
MEGABYTES = 16


@pytest.fixture
def volume(servers):
    if os.geteuid() != 0:
        raise Missing("a small volume needs root")
    with Volume(servers.prepare(), MEGABYTES) as made:
        made.server.start()
        yield made


def used(server):
    return sum(path.stat().st_blocks * 512 for path in Path(server.store).rglob("*"))


def write_until_full(client, folder):
    """Returns the number of secrets."""
    for number in range(100):
        status = client.answer("PUT", f"{folder}/{number}", LARGE).status
        if status != 204:
            assert status == 507
            return number
    raise AssertionError("the volume never became full")


def test_deletions_and_revocations_work_on_a_volume_that_another_program_has_filled(volume):
    server = volume.server
    client = Client(server, server.root)
    for path, kind in {"one": "kv", "two": "kv-v2", "pki": "pki"}.items():
        client.write(f"sys/mounts/{path}", type=kind)
    client.write("pki/root/generate/internal", common_name="Root", key_type="ec", ttl="100h")
    client.write("pki/roles/leased", allow_any_name=True, key_type="ec", ttl="1h", generate_lease=True)
    issued = [client.request("POST", "pki/issue/leased", {"common_name": "a.example.com"}) for _ in range(2)]
    parent = client.login("auth/token/create", ttl="1h")
    child = parent.login("auth/token/create", ttl="1h")
    for number in range(3):
        client.write(f"one/{number}", **LARGE)
        client.write(f"two/data/{number}", data=LARGE)

    def is_full():
        volume.fill()
        return client.answer("PUT", f"one/{os.urandom(4).hex()}", {"value": "1"}).status == 507

    database = Path(server.store, "state/data.mdb")
    client.write("one/the-last-secret", value="1")
    eventually(lambda: b"the-last-secret" in database.read_bytes(), "the state has all secrets")
    eventually(is_full, "writes are refused")
    server.kill()
    server.start()
    eventually(is_full, "writes are refused after a restart")
    client.is_refused("POST", "two/data/0", {"data": {"a": "1"}}, status=507, error="full")
    for method, path, fields in [
        ("DELETE", "two/data/0", None),
        ("POST", "auth/token/revoke", {"token": parent.token}),
        ("POST", "pki/revoke", {"serial_number": issued[0]["data"]["serial_number"]}),
        ("PUT", "sys/leases/revoke", {"lease_id": issued[1]["lease_id"], "sync": True}),
        ("GET", "pki/cert/crl", None),
        ("POST", "two/destroy/1", {"versions": [1]}),
        ("DELETE", "two/metadata/2", None),
        ("DELETE", "one/0", None),
        ("DELETE", "sys/mounts/one", None),
    ]:
        volume.fill()
        client.request(method, path, fields)
    child.is_refused("GET", "auth/token/lookup-self")
    volume.free()
    eventually(lambda: client.answer("POST", "two/data/new", {"data": LARGE}).status == 200, "writes work again")


def test_deleted_secrets_give_their_space_back(volume):
    server = volume.server
    client = Client(server, server.root)
    client.write("sys/mounts/kv", type="kv")
    assert write_until_full(client, "kv") * len(LARGE["value"]) > (MEGABYTES << 20) * 0.6

    def free_bytes():
        text = client.answer("GET", "sys/metrics?format=prometheus").body.decode()
        return float(re.search(r"^vault_raft_volume_free_bytes\S* (\S+)", text, re.MULTILINE)[1])

    eventually(lambda: free_bytes() < 3 << 20, "the metric shows a full volume")
    client.request("DELETE", "sys/mounts/kv")
    eventually(lambda: used(server) < 5 << 20, "the space is free again")
    server.stop()
    server.start()
    assert Path(server.store, "state/data.mdb").stat().st_size < 1 << 20
    client.write("sys/mounts/kv", type="kv")
    client.write("kv/again", **LARGE)


def test_idle_connections_leave_descriptors_to_the_storage(servers):
    server = servers.prepare()
    server.prefix = [find("prlimit"), "--nofile=128:128"]
    server.start()
    client = Client(server, server.root)
    client.write("sys/mounts/kv", type="kv")
    with contextlib.ExitStack() as idle:
        for _ in range(150):
            idle.enter_context(socket.create_connection(("127.0.0.1", server.port)))
        client.write("kv/secret", value="1")
        assert server.descriptors() < 110

"""What many idle namespaces cost. `-s` shows the figures, which `make bench` measures with 10,000."""

import contextlib
import re
import statistics
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from harness.client import Client
from harness.program import Silence
from harness.programs import find
from harness.waiting import eventually

pytestmark = pytest.mark.timeout(3600)

CONTENTS = [
    ("sys/mounts/kv", {"type": "kv-v2"}),
    ("sys/mounts/transit", {"type": "transit"}),
    ("sys/auth/approle", {"type": "approle"}),
    ("kv/data/k", {"data": {"v": "x" * 100}}),
]


def fill(server, name=None):
    """Creates a namespace with three mounts and a secret. Without a name, the root gets them."""
    creation = [(f"sys/namespaces/{name}", {})] if name else []
    with contextlib.closing(server.connection()) as connection:
        for path, fields in creation + [(f"{name}/{path}" if name else path, fields) for path, fields in CONTENTS]:
            answer = connection.request("POST", "/v1/" + path, fields)
            assert answer.status in (200, 204), f"{path}: {answer}"


def idle_cost(server, count):
    """Bytes and threads after a restart, once the gauges show that all namespaces are in memory."""
    server.stop()
    print(f"start with {count} namespaces: {server.start():.2f} s")

    def is_counted():
        gauges = Client(server, server.root).request("GET", "sys/metrics")["Gauges"]
        return any(gauge["Name"].endswith(".namespace.count") and gauge["Value"] == count for gauge in gauges)

    eventually(is_counted, "all namespaces are loaded", within=600, every=1)
    time.sleep(12)  # Unused memory goes back to the system every ten seconds.
    status = Path(f"/proc/{server.process.pid}/status").read_text()
    return [int(re.search(rf"{name}:\s+(\d+)", status)[1]) * unit for name, unit in [("RssAnon", 1024), ("Threads", 1)]]


def read_rate(server, namespace):
    root = Client(server, server.root)
    root.write(namespace + "sys/policies/acl/reader", policy='path "kv/data/*" { capabilities = ["read"] }')
    token = root.login(namespace + "auth/token/create", policies=["reader"]).token
    command = [find("wrk"), "-t1", "-c32", "-d1s", "-H", f"X-Vault-Token: {token}"]
    report = subprocess.check_output([*command, f"{server.url}/v1/{namespace}kv/data/k"], text=True)
    assert "Non-2xx" not in report, report
    return float(re.search(r"Requests/sec:\s+(\S+)", report)[1])


def failover_seconds(servers, leader, path):
    """From killing the leader of three nodes to the next successful write."""
    standbys = [servers.start(node=name, joins=leader) for name in ("two", "three")]
    root = Client(leader, leader.root)
    eventually(lambda: root.read("sys/storage/raft/autopilot/state")["failure_tolerance"], "all vote", within=600)
    client = Client(standbys[0], leader.root)
    began = time.monotonic()
    leader.kill()
    eventually(
        lambda: client.answer("POST", path, {"data": {}}).status == 200, "a write works", tolerate=(OSError, Silence)
    )
    return time.monotonic() - began


@pytest.mark.parametrize(
    ("count", "rounds"),
    [pytest.param(1000, 1, marks=pytest.mark.long), pytest.param(10_000, 9, marks=pytest.mark.bench)],
)
def test_idle_namespaces_are_cheap(servers, count, rounds):
    plain, shared = servers.start(), servers.start()
    fill(plain)
    fill(shared)
    with ThreadPoolExecutor(16) as pool:
        list(pool.map(lambda number: fill(shared, f"team{number}"), range(count)))
    (base_bytes, base_threads), (all_bytes, all_threads) = idle_cost(plain, 0), idle_cost(shared, count)
    kilobytes = (all_bytes - base_bytes) / count / 1000
    print(f"memory of an idle namespace: {kilobytes:.1f} kB (goal: 30)")
    print(f"threads: {all_threads}, without namespaces {base_threads}")
    for name, namespace in [("the root", ""), ("a namespace", "team7/")]:
        share = statistics.median(read_rate(shared, namespace) / read_rate(plain, "") for _ in range(rounds))
        print(f"reads in {name}: {share:.1%} of a server without namespaces (goal: 95%)")
    plain.stop()
    print(f"failover: {failover_seconds(servers, shared, 'team7/kv/data/k'):.2f} s (goal: 3)")
    assert kilobytes <= 30
    assert all_threads < base_threads + 32

"""Each node has its own audit log, which tells who served a read."""

import subprocess
from pathlib import Path

import pytest

from harness.waiting import eventually

pytestmark = pytest.mark.optimised

READS = 20


@pytest.fixture(scope="module")
def standbys(cluster):
    leader = cluster.leader()
    device = {"type": "file", "options": {"file_path": "audit.log", "chain": "true"}}
    assert leader.call("PUT", "/v1/sys/audit/file", device) == (204, None)
    return [node for node in cluster.nodes if node is not leader]


def audit_log(node):
    return Path(node.folder, "audit.log")


def served(node):
    """The number of reads in the node's own audit log."""
    lines = audit_log(node).read_text().splitlines() if audit_log(node).exists() else []
    parts = ('"path":"kv/a"', '"type":"response"', '"operation":"read"')
    return sum(all(part in line for part in parts) for line in lines)


def read_through(node):
    """Reads newly written values through a node. Returns how many it served itself."""
    before = served(node)
    for number in range(READS):
        assert node.cluster.nodes[number % 3].call("PUT", "/v1/kv/a", {"n": number}) == (204, None)
        status, answer = node.call("GET", "/v1/kv/a")
        assert status == 200, answer
        assert answer["data"]["n"] == number
    return served(node) - before


def test_a_standby_serves_reads(standbys):
    eventually(lambda: read_through(standbys[0]) == READS, "the standby serves all reads", every=0.3)


def test_the_audit_logs_are_whole_after_a_change_of_the_leader(binary, cluster, standbys):
    cluster.leader().call("PUT", "/v1/sys/step-down")
    cluster.serving()
    for node in cluster.nodes:
        read_through(node)
    logs = [audit_log(node) for node in cluster.nodes]
    for words in (["verify", "-nodes=3"], ["query", "-sort", "-path=kv/a", "-format=json"]):
        result = subprocess.run([binary, "audit", *words, *logs], capture_output=True, text=True)
        assert result.returncode == 0, result.stdout + result.stderr

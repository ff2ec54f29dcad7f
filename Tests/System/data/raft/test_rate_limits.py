"""Standbys serve reads that a rate limit covers, and the limit holds for all nodes together."""

import collections
import concurrent.futures
from pathlib import Path

import pytest

from harness.waiting import eventually

from .test_members import call

pytestmark = pytest.mark.optimised

RATE = 30


def served(node, path):
    log = Path(node.folder, "audit.log")
    lines = log.read_text().splitlines() if log.exists() else []
    parts = (f'"path":"{path}"', '"type":"response"', '"operation":"read"')
    return sum(all(part in line for part in parts) for line in lines)


@pytest.fixture(scope="module")
def nodes(module_servers):
    # A read counts twice if the leader's answer takes half of this time.
    nodes = module_servers.start_three(storage='leader_timeout = "30s"')
    changes = {
        "sys/mounts/kv": {"type": "kv"},
        "sys/quotas/config": {"enable_rate_limit_response_headers": True},
        "sys/audit/file": {"type": "file", "options": {"file_path": "audit.log"}},
    }
    for name, rate in {"turns": RATE, "burst": RATE, "errors": RATE, "wide": 10**6}.items():
        changes[f"kv/{name}/a"] = {"a": "b"}
        changes[f"sys/quotas/rate-limit/{name}"] = {"path": f"kv/{name}/*", "rate": rate, "interval": "1h"}
    for path, body in changes.items():
        assert call(nodes[0], "PUT", path, body).status == 204
    for node in nodes:
        eventually(lambda node=node: call(node, "GET", "kv/wide/a") and served(node, "kv/wide/a"), "the node serves")
    return nodes


def remaining(answer):
    return int(answer.headers["x-ratelimit-remaining"])


def test_all_nodes_use_one_counter(nodes):
    answers = [call(nodes[number % 3], "GET", "kv/turns/a") for number in range(RATE + 6)]
    assert [answer.status for answer in answers] == [200] * RATE + [429] * 6
    assert [remaining(answer) for answer in answers[:RATE]] == list(reversed(range(RATE)))
    counts = [served(node, "kv/turns/a") for node in nodes]
    assert sum(counts) == RATE and all(counts)


def test_a_burst_on_all_nodes_gets_no_more_than_the_limit(nodes):
    with concurrent.futures.ThreadPoolExecutor(12) as pool:
        statuses = pool.map(lambda number: call(nodes[number % 3], "GET", "kv/burst/a").status, range(4 * RATE))
    assert collections.Counter(statuses) == {200: RATE, 429: 3 * RATE}


def test_a_request_that_is_passed_on_counts_once(nodes):
    stranger = nodes[1].connection(token="unknown")
    assert stranger.request("GET", "/v1/kv/errors/a").status == 403
    stranger.close()
    assert call(nodes[1], "GET", "kv/errors/missing").status == 404
    assert remaining(call(nodes[2], "GET", "kv/errors/a")) == RATE - 3

"""A rollout stops the next node as soon as one is ready, so a node must not be ready too early after its start."""

import contextlib
import time

from harness.ports import free_port
from harness.waiting import eventually

READINESS = "standbyok=true"
LIVENESS = "standbyok=true&sealedcode=204&uninitcode=204"


def get(node, path):
    with contextlib.closing(node.connection()) as connection:
        return connection.request("GET", "/v1/" + path)


def probe(node, query):
    return get(node, "sys/health?" + query).status


def stays_unready_but_alive(node):
    eventually(lambda: not get(node, "sys/seal-status").json["sealed"], "it unseals", tolerate=(OSError, KeyError))
    end = time.monotonic() + 3
    while time.monotonic() < end:
        assert (probe(node, READINESS), probe(node, "standbycode=200"), probe(node, LIVENESS)) == (474, 474, 204)
        time.sleep(0.05)


def test_a_node_is_ready_only_after_a_leader_has_reached_it(servers):
    first = servers.prepare(node="one")
    nodes = [first, *(servers.prepare(node=name, joins=first) for name in ("two", "three"))]
    for node in nodes:
        node.root = first.root
        node.start()
    state = "sys/storage/raft/autopilot/state"
    eventually(lambda: len(get(first, state).json["data"]["voters"]) == 3, "three nodes vote", tolerate=KeyError)

    def await_all():
        eventually(lambda: all(probe(node, READINESS) == 200 for node in nodes), "all are ready", tolerate=OSError)

    last = nodes[-1]
    last.kill()
    last.environment["VAULT_CLUSTER_ADDR"] = f"https://127.0.0.1:{free_port()}"
    last.start(wait=False)
    stays_unready_but_alive(last)
    last.kill()
    last.environment["VAULT_CLUSTER_ADDR"] = f"https://localhost:{last.port + 1}"
    last.start(wait=False)
    await_all()

    for node in nodes:
        node.kill()
    last.start(wait=False)
    stays_unready_but_alive(last)
    for node in nodes[:2]:
        node.start(wait=False)
    await_all()

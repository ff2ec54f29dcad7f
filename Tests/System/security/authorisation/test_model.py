"""The model and the program must give the same verdicts. COFFER_MODEL_SEED chooses other histories."""

import collections
import contextlib
import os
import socket

import pytest

from harness.client import Client
from harness.program import Connection
from harness.waiting import HANG_LIMIT, eventually

from .histories import AREAS, ELSEWHERE, HERE, History, prepare
from .tenants import TENANT_AREAS, TenantHistory, prepare_tenants

SEED = int(os.environ.get("COFFER_MODEL_SEED", "1"))

OF_BOTH = ["read", "list", "create", "update", "patch", "delete"]
OF_BOTH += ["policy of the token", "policy of the entity", "policy of a group", "nested group", "template"]
OF_BOTH += ["merged rules", "several rules match", "other spelling"]
DENIALS = ["no rule", "deny", "a capability is missing", "sudo is missing", "deny for a folder"]
DENIALS += ["no exception in another spelling", "another name of the route", "another way to the object"]
DENIALS += ["a required parameter is missing", "a parameter is denied", "a parameter is not allowed"]
DENIALS += ["a value is not allowed", "unsafe value in a template"]
DENIALS += ["revoked", "used up", "the parent has ended", "wrong address", "disabled entity"]
# Agreement says little unless the histories had each of these several times.
KINDS = [f"allowed: {kind}" for kind in [*OF_BOTH, "parameters fit"]]
KINDS += [f"denied: {kind}" for kind in OF_BOTH + DENIALS] + ["a child", "an orphan", "a token is refused"]
OF_NODES = ["allowed: leader", "denied: leader", "allowed: standby", "denied: standby"]
ACROSS_LEVELS = ["token from above", "policy of a group below", "nested group below", "other spelling", "template"]
OF_TENANTS = [f"{word}: {kind}" for word in ("allowed", "denied") for kind in ACROSS_LEVELS]
OF_TENANTS += ["denied: token from below or sideways", "a lookup with policies from below"]


class ConnectionFrom(Connection):
    def __init__(self, address, node):
        super().__init__(node.port, node.root, timeout=HANG_LIMIT)
        self.address = address

    def open(self):
        self.close()
        self.socket = socket.create_connection((HERE, self.port), self.timeout, source_address=(self.address, 0))


def compare(nodes, seeds, steps, tenants=False):
    """Returns how often each kind of verdict was given."""
    admin, verdicts, disagreements = Client(nodes["leader"], nodes["leader"].root), collections.Counter(), []
    setup, history, areas = (prepare_tenants, TenantHistory, TENANT_AREAS) if tenants else (prepare, History, AREAS)
    setup(admin)
    for seed in range(SEED, SEED + seeds):
        with contextlib.ExitStack() as stack:
            connections = {
                (name, address): stack.enter_context(contextlib.closing(ConnectionFrom(address, node)))
                for name, node in nodes.items()
                for address in (HERE, ELSEWHERE)
            }
            for area in areas:
                disagreements += history(seed, area, admin, connections, verdicts).run(steps)
    print(*(f"{count:7} {kind}" for kind, count in sorted(verdicts.items())), *disagreements, sep="\n")
    count = len(disagreements)
    assert count == 0, f"The first disagreement:\n{disagreements[0]}"
    return verdicts


def too_rare(verdicts, kinds, at_least):
    return {kind: verdicts[kind] for kind in kinds if verdicts[kind] < at_least}


def cluster_of_two(servers):
    leader = servers.start()
    standby = servers.start(node="two", joins=leader)

    def voters():
        members = Client(leader, leader.root).read("sys/storage/raft/configuration")["config"]["servers"]
        return sum(member["voter"] for member in members)

    eventually(lambda: voters() == 2, "both nodes vote")
    return {"leader": leader, "standby": standby}


def test_one_node_agrees_with_the_model(server):
    """A request costs a tenth of what it costs in a cluster, so the rare verdicts are here."""
    assert not too_rare(compare({"leader": server}, seeds=2, steps=150), KINDS, 3)


def test_a_leader_and_a_standby_agree_with_the_model(servers):
    kinds = [*OF_NODES, "denied: revoked", "denied: used up", "denied: disabled entity", "denied: wrong address"]
    assert not too_rare(compare(cluster_of_two(servers), seeds=1, steps=35), kinds, 3)


def test_tenants_agree_with_the_model(server):
    assert not too_rare(compare({"leader": server}, seeds=1, steps=200, tenants=True), OF_TENANTS, 3)


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_tenants_on_a_leader_and_a_standby_agree_with_the_model(servers):
    assert not too_rare(compare(cluster_of_two(servers), seeds=3, steps=250, tenants=True), OF_TENANTS + OF_NODES, 10)


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_a_leader_and_a_standby_agree_with_the_model_in_many_histories(servers):
    assert not too_rare(compare(cluster_of_two(servers), seeds=8, steps=250), KINDS + OF_NODES, 10)

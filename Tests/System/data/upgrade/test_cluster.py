"""Three nodes of an earlier release are upgraded one by one, while clients write to all of them."""

import contextlib
import itertools
import threading
import time

import pytest

from harness.program import Silence
from harness.releases import MARKS, PROTOCOLS, RECENT, RELEASES, program_of, replace_program

from ..raft.test_members import call, until

pytestmark = MARKS


class Load:
    """Writes to the nodes in turn, inside a `with` statement. At its end, each node must have all confirmed writes."""

    def __init__(self, nodes):
        self.nodes, self.confirmed = nodes, {}
        self.ended, self.writer = threading.Event(), threading.Thread(target=self.write)

    def __enter__(self):
        assert call(self.nodes[0], "POST", "sys/mounts/kv", {"type": "kv"}).status == 204
        self.writer.start()
        self.await_writes()
        return self

    def __exit__(self, error, *_):
        self.ended.set()
        self.writer.join()
        if error:
            return
        for node in self.nodes:
            assert set(self.confirmed) <= set(map(int, call(node, "LIST", "kv/").json["data"]["keys"]))
        gap = max(later - earlier for earlier, later in itertools.pairwise(self.confirmed.values()))
        print(f"{len(self.confirmed)} writes, longest gap {gap:.1f} s")

    def write(self):
        for number in itertools.takewhile(lambda _: not self.ended.wait(0.01), itertools.count()):
            with contextlib.suppress(OSError, Silence):
                if call(self.nodes[number % 3], "PUT", f"kv/{number}", {"value": number}).status == 204:
                    self.confirmed[number] = time.monotonic()

    def await_writes(self):
        count = len(self.confirmed)
        until(lambda: len(self.confirmed) > count + 50, "writes are confirmed")

    def install(self, node, binary):
        """Another node leads afterwards, so that old and new nodes both lead a mixed cluster."""
        replace_program(node, binary)
        until(lambda: call(node, "GET", "sys/mounts").status == 200, "the node serves again")
        self.await_writes()
        leader = until(
            lambda: next((n for n in self.nodes if call(n, "GET", "sys/health").status == 200), None), "one leads"
        )
        assert call(leader, "PUT", "sys/step-down").status == 204
        self.await_writes()


@pytest.mark.parametrize("release", RELEASES)
def test_an_upgrade_loses_no_confirmed_write(servers, binary, release):
    servers.binary = program_of(release)
    nodes = servers.start_three()
    with Load(nodes) as load:
        for node in nodes:
            load.install(node, binary)
    for node in nodes:
        until(lambda node=node: call(node, "GET", "sys/storage/raft/snapshot").status == 200, "it serves snapshots")


@pytest.mark.parametrize("release", RECENT)
@pytest.mark.parametrize("keeps_protocol", [False, True], ids=["one node is old", "protocol_version"])
def test_the_way_back_loses_no_confirmed_write(servers, binary, release, keeps_protocol):
    servers.binary = earlier = program_of(release)
    nodes = servers.start_three()
    upgraded = nodes if keeps_protocol else nodes[:2]
    if keeps_protocol:
        nodes[2].storage_settings = f"protocol_version = {PROTOCOLS[release]}"
        nodes[2].configure()
    with Load(nodes) as load:
        for program in (binary, earlier):
            for node in upgraded:
                load.install(node, program)

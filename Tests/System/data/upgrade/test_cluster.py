"""Three nodes of an earlier release are upgraded one by one."""

import contextlib
import itertools
import threading
import time

import pytest

from harness.program import Silence
from harness.releases import MARKS, RELEASES, program_of

from ..raft.test_members import call, until

pytestmark = MARKS


@pytest.mark.parametrize("release", RELEASES)
def test_an_upgrade_loses_no_confirmed_write(servers, binary, release):
    servers.binary = program_of(release)
    nodes = servers.start_three()
    assert call(nodes[0], "POST", "sys/mounts/kv", {"type": "kv"}).status == 204
    confirmed, ended = {}, threading.Event()

    def write():
        for number in itertools.takewhile(lambda _: not ended.wait(0.01), itertools.count()):
            with contextlib.suppress(OSError, Silence):
                if call(nodes[number % 3], "PUT", f"kv/{number}", {"value": number}).status == 204:
                    confirmed[number] = time.monotonic()

    def leader():
        return until(lambda: next((n for n in nodes if call(n, "GET", "sys/health").status == 200), None), "one leads")

    def await_writes():
        count = len(confirmed)
        until(lambda: len(confirmed) > count + 50, "writes are confirmed")

    writer = threading.Thread(target=write)
    writer.start()
    try:
        # The leader goes first, so that old and new nodes both lead a mixed cluster.
        for node in nodes:
            await_writes()
            node.stop()
            node.binary = binary
            node.start()
            until(lambda node=node: call(node, "GET", "sys/mounts").status == 200, "the upgraded node serves")
            await_writes()
            assert call(leader(), "PUT", "sys/step-down").status == 204
        await_writes()
    finally:
        ended.set()
        writer.join()
    for node in nodes:
        assert set(confirmed) <= set(map(int, call(node, "LIST", "kv/").json["data"]["keys"]))
        until(lambda node=node: call(node, "GET", "sys/storage/raft/snapshot").status == 200, "it serves snapshots")
    gap = max(later - earlier for earlier, later in itertools.pairwise(confirmed.values()))
    print(f"{len(confirmed)} writes, longest gap {gap:.1f} s")

"""Three nodes of the latest release are upgraded one by one, while clients write to all of them."""

import contextlib
import itertools
import shutil
import threading
import time

from harness.client import Client
from harness.program import Silence
from harness.releases import LATEST, MARKS, program_of, replace_program

from ..command_line import CommandLine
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


def test_an_upgrade_loses_no_confirmed_write(servers, binary):
    servers.binary = program_of(LATEST)
    nodes = servers.start_three()
    with Load(nodes) as load:
        for node in nodes:
            load.install(node, binary)
    for node in nodes:
        until(lambda node=node: call(node, "GET", "sys/storage/raft/snapshot").status == 200, "it serves snapshots")


def test_uses_are_counted_only_when_all_nodes_count_them(servers, binary):
    new = servers.start()
    servers.binary = program_of(LATEST)
    old = servers.start(node="old", joins=new)

    def counted_since():
        return Client(new, new.root).read("sys/unused?days=7")["counted_since"]

    until(lambda: counted_since() is None, "nothing counts")
    replace_program(old, binary)
    until(counted_since, "uses count")


class TestOlderProtocol:
    """With this setting, the latest release speaks as the one before it."""

    SETTING = "protocol_version = 6"
    ADVICE = "upgrade all nodes to 0.6.0 first"

    def await_advice(self, node):
        until(lambda: self.ADVICE in node.log_tail(200), f"{node.node} names the way forward")

    def test_such_a_node_cannot_join(self, servers):
        leader = servers.start()
        servers.binary = program_of(LATEST)
        old = servers.prepare(node="old", joins=leader, storage=self.SETTING)
        old.start(wait=False)
        self.await_advice(old)
        assert len(call(leader, "GET", "sys/storage/raft/configuration").json["data"]["config"]["servers"]) == 1

    def test_a_new_node_refuses_such_members_until_all_are_upgraded_together(self, servers, binary):
        servers.binary = program_of(LATEST)
        nodes = servers.start_three(storage=self.SETTING)
        assert call(nodes[0], "POST", "sys/mounts/kv", {"type": "kv"}).status == 204

        def upgrade(node):
            node.stop()
            node.binary, node.storage_settings = binary, ""
            node.configure()
            node.start(wait=False)

        upgrade(nodes[2])
        self.await_advice(nodes[2])
        assert call(nodes[2], "GET", "sys/health?standbyok=true").status != 200
        until(lambda: self.ADVICE in CommandLine(nodes[2]).run("doctor").stdout, "doctor names the cause")
        assert call(nodes[0], "PUT", "kv/a", {"value": "kept"}).status == 204

        upgrade(nodes[1])
        nodes[0].stop()
        until(lambda: call(nodes[1], "PUT", "kv/b", {"value": "new"}).status == 204, "the new nodes lead")
        nodes[0].start(wait=False)
        until(lambda: any("a node is refused" in node.log_tail(200) for node in nodes[1:]), "the leader refuses it")
        until(lambda: self.ADVICE in CommandLine(nodes[1]).run("doctor").stdout, "doctor names the way forward")
        state = call(nodes[1], "GET", "sys/storage/raft/autopilot/state").json["data"]
        assert not state["healthy"] and state["servers"][nodes[0].node]["condition"] == "failing"

        upgrade(nodes[0])
        for node in nodes:
            until(lambda node=node: call(node, "GET", "sys/health?standbyok=true").status == 200, "it is ready")
            assert call(node, "GET", "kv/a").json["data"] == {"value": "kept"}


def test_the_latest_release_starts_from_the_snapshot_before_the_upgrade(servers, binary, tmp_path):
    servers.binary = earlier = program_of(LATEST)
    server = servers.start()
    root = Client(server, server.root)
    root.write("sys/mounts/kv", type="kv")
    root.write("kv/key", value="before")
    CommandLine(server).output("operator", "raft", "snapshot", "save", f"{tmp_path}/before-upgrade.snap")
    replace_program(server, binary)
    root.write("kv/key", value="after")
    server.stop()
    shutil.move(server.store, tmp_path / "newer")
    server.binary = earlier
    server.configure()
    server.start(flags=[f"-restore={tmp_path}/before-upgrade.snap"])
    assert root.read("kv/key") == {"value": "before"}

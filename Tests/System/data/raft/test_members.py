"""Three nodes whose volumes get lost, are put back from old copies, or fill up. Each test begins with three voters."""

import contextlib
import os
import shutil
import signal
import time
from pathlib import Path

import pytest

from harness.faults import Volume
from harness.program import Silence
from harness.programs import Missing
from harness.waiting import eventually

LARGE = {"value": "x" * 900_000}


def call(node, method, path, body=None):
    with contextlib.closing(node.connection()) as connection:
        return connection.request(method, "/v1/" + path, body)


def until(condition, what):
    return eventually(condition, what, tolerate=(OSError, Silence, KeyError))


class Three:
    def __init__(self, servers):
        self.nodes = [servers.prepare(node="one")]
        self.nodes += [servers.prepare(node=name, joins=self.nodes[0]) for name in ("two", "three")]
        self.volumes = {node: servers.enter_context(Volume(node, 128)) for node in self.nodes}
        first, second, _ = self.nodes
        for node in self.nodes:
            node.root = first.root
            node.start()
        shutil.copy(Path(first.folder, "seal.key"), second.folder)
        first.joins = second
        first.configure()
        self.wait_for_all()
        assert call(first, "POST", "sys/mounts/kv", {"type": "kv"}).status == 204

    def leader(self):
        def active():
            return next(
                (node for node in self.nodes if node.alive and call(node, "GET", "sys/health").status == 200), None
            )

        return until(active, "there is a leader")

    def followers(self):
        leader = self.leader()
        return [node for node in self.nodes if node is not leader]

    def make_leader(self, node):
        """The third node is stopped meanwhile, so that the leader has no choice."""
        if (leader := self.leader()) is not node:
            (third,) = set(self.nodes) - {leader, node}
            third.kill()
            assert call(leader, "PUT", "sys/step-down").status == 204
            third.start()
        assert self.leader() is node

    def wait_for_all(self):
        """All nodes vote, are healthy, and have the same entries."""

        def is_complete():
            state = call(self.leader(), "GET", "sys/storage/raft/autopilot/state").json["data"]
            indexes = {server["last_index"] for server in state["servers"].values()}
            return state["healthy"] and len(state["voters"]) == 3 and len(indexes) == 1

        until(is_complete, "three nodes vote and have the same entries")

    def write(self, name):
        until(lambda: call(self.leader(), "PUT", f"kv/{name}", {"value": name}).status == 204, "a write succeeds")

    def copy(self, node):
        node.kill()
        copy = shutil.copytree(node.store, Path(node.folder, "copy"), ignore=shutil.ignore_patterns("*.sock"))
        node.start()
        return copy


def empty_volume(node, keeping=()):
    for entry in Path(node.store).iterdir():
        if entry.name not in keeping:
            shutil.rmtree(entry) if entry.is_dir() else entry.unlink()


def replace_volume(node, copy=None, keeping=()):
    node.kill()
    empty_volume(node, keeping)
    if copy:
        shutil.copytree(copy, node.store, dirs_exist_ok=True)
        shutil.rmtree(copy)
    node.start(wait=False)


@pytest.fixture(scope="module")
def three(module_servers):
    if os.geteuid() != 0:
        raise Missing("a small volume needs root")
    return Three(module_servers)


def test_each_member_loses_its_volume(three):
    """The last, the middle and the first one in the list of members, and then the leader. One keeps its identity."""
    first, second, third = three.nodes
    for number, node in enumerate([third, second, first, second]):
        if node is first:
            three.make_leader(second)
        three.write(f"before{number}")
        replace_volume(node, keeping=["raft"] if node is third else [])
        until(lambda node=node: call(node, "GET", "sys/health").status in (200, 429), f"node {node.node} serves")
        three.write(f"after{number}")
        three.wait_for_all()
    assert len(call(second, "LIST", "kv/").json["data"]["keys"]) == 8


def test_a_leader_whose_files_are_deleted_gives_way_and_joins_again(three):
    node = three.leader()
    three.write("kept")
    empty_volume(node)
    until(lambda: "starting again" in node.log_tail(100) and Path(node.store, "log").exists(), "the node starts again")
    three.write("new")
    until(lambda: call(node, "GET", "kv/kept").status == 200, "the node serves")
    three.wait_for_all()


def test_a_node_from_an_old_copy_catches_up(three):
    leader, node = three.leader(), three.followers()[0]
    copy = three.copy(node)
    three.write("lost")
    three.wait_for_all()
    replace_volume(node, copy)
    until(lambda: "this node has caught up" in node.log_tail(), "the node has noticed its loss, and has caught up")
    three.write("found")
    three.wait_for_all()
    assert three.leader() is leader


def test_an_old_copy_finds_a_leader_that_it_does_not_know(three):
    node, other = three.followers()
    copy = three.copy(node)
    replace_volume(other)
    until(lambda: call(other, "GET", "sys/health").status == 429, "the new node serves")
    three.wait_for_all()
    three.make_leader(other)
    replace_volume(node, copy)
    three.write("unknown")
    three.wait_for_all()


def test_a_paused_leader_blames_no_clock(three):
    leader = three.leader()
    leader.process.send_signal(signal.SIGSTOP)
    # After five seconds, the leader takes the reports that have waited for the first ones of a new contact.
    time.sleep(5.5)
    leader.process.send_signal(signal.SIGCONT)
    three.write("resumed")
    three.wait_for_all()
    assert "clocks of two nodes differ" not in Path(leader.log_path).read_text()


def test_a_full_leader_hands_over(three):
    leader, other = three.leader(), three.followers()[0]
    three.volumes[leader].fill()
    until(
        lambda: call(leader, "PUT", "kv/large", LARGE).status != 204 or three.leader() is not leader, "the log is full"
    )
    until(lambda: call(other, "PUT", "kv/small", {"a": "b"}).status == 204, "the other nodes take writes")
    assert three.leader() is not leader
    three.volumes[leader].free()
    three.wait_for_all()


def test_full_nodes_refuse_writes_and_serve_reads(three):
    three.write("kept")
    for volume in three.volumes.values():
        volume.fill()
    until(lambda: call(three.nodes[0], "PUT", "kv/large", LARGE).status == 507, "writes get 507")
    for node in three.nodes:
        until(lambda node=node: call(node, "GET", "kv/kept").status == 200, f"node {node.node} serves reads")
    for volume in three.volumes.values():
        volume.free()
    three.write("resumed")
    three.wait_for_all()


def test_a_leader_with_space_leaves_the_reserves_of_full_followers_to_deletions(three):
    three.write("deleted")
    leader, followers = three.leader(), three.followers()
    for node in followers:
        three.volumes[node].fill()
        until(lambda node=node: call(node, "GET", "sys/health").json["problems"] == ["volume_full"], "it is full")
    until(lambda: call(leader, "PUT", f"kv/{os.urandom(4).hex()}", {"a": "b"}).status == 507, "writes get 507")
    assert call(leader, "DELETE", "kv/deleted").status == 204
    assert [call(node, "GET", "sys/health?standbyok=true").status for node in three.nodes] == [200] * 3
    for node in followers:
        three.volumes[node].free()
    three.write("room")
    three.wait_for_all()


def test_a_removed_node_stays_out_with_an_old_copy(three):
    node = three.followers()[0]
    copy = three.copy(node)
    assert call(three.leader(), "PUT", "sys/storage/raft/remove-peer", {"server_id": node.node}).status == 204
    replace_volume(node, copy)
    until(lambda: call(node, "GET", "sys/health").status == 530, "the node knows that it was removed")
    servers = call(three.leader(), "GET", "sys/storage/raft/configuration").json["data"]["config"]["servers"]
    assert len(servers) == 2

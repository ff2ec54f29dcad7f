"""Damage in the data folder is noticed, never served, and repaired from the other nodes."""

import os
import re
import shutil
from pathlib import Path

import pytest

from harness.client import Client
from harness.waiting import eventually

from .folder import copy_of, database, diagnose, log, operator, refusal

NAMES = [f"key{number:04}" for number in range(60)]
# The node of the state's header with its checksum. With a size of 24 bytes, it is that of an older version.
HEADER = bytes([52, 0, 0, 0, 0, 0, 1, 0, 2])
# In the header of one of LMDB's pages.
PAGE_FLAGS, LEAF, FIRST_NODE = 10, 2, 14


def fill(server):
    client = Client(server, server.root)
    client.write("sys/mounts/kv", type="kv")
    for name in NAMES:
        client.write(f"kv/{name}", value=name)
    return client


def wait_for_state(server):
    eventually(lambda: NAMES[-1].encode() in database(server).read_bytes(), "the state has all secrets")


def overwrite(server, marker, offset, change, only_leaves=False):
    """Changes one byte after each `marker`. Free pages can have copies."""
    with database(server).open("r+b") as file:
        data = file.read()
        assert marker in data
        for match in re.finditer(re.escape(marker), data):
            page = match.start() - match.start() % os.sysconf("SC_PAGE_SIZE")
            # The free space before a page's nodes can have the rest of a key, and some other node follows it.
            is_in_node = match.start() - page >= int.from_bytes(
                data[page + FIRST_NODE : page + FIRST_NODE + 2], "little"
            )
            if only_leaves and not (data[page + PAGE_FLAGS] & LEAF and is_in_node):
                continue
            file.seek(match.start() + offset)
            file.write(bytes([change(data[match.start() + offset])]))


def flip_key(server):
    overwrite(server, b"key0040", 3, lambda byte: byte ^ 0x40)


def flip_value(server):
    # If the key begins a leaf, a branch page has it, too. There, another key follows it instead of its value.
    overwrite(server, b"key0040", 40, lambda byte: byte ^ 1, only_leaves=True)


def forget_checksum(server):
    overwrite(server, HEADER, 0, lambda _: 24)


def open_files(server):
    return [os.path.realpath(link) for link in server.private("fd").iterdir()]


@pytest.fixture(scope="module")
def original(module_servers):
    server = module_servers.start()
    fill(server).write(
        "sys/storage/raft/snapshot-auto/config/hourly",
        interval="1h",
        storage_type="local",
        path_prefix=f"{server.folder}/snapshots",
    )
    eventually(Path(server.store, "last-snapshot").exists, "the snapshot is noted")
    assert "[ ok ] data: " in diagnose(server)[1]
    server.stop()
    assert "[ ok ] data: the state database, the log and the term are intact" in diagnose(server)[1]
    return server


@pytest.fixture
def single(original, servers):
    """A stopped single node with secrets and a snapshot."""
    # A newer snapshot from another test would show that the copy's disk is old.
    snapshots, kept = Path(original.folder, "snapshots"), Path(original.folder, "original-snapshots")
    if not kept.exists():
        shutil.copytree(snapshots, kept)
    shutil.rmtree(snapshots)
    shutil.copytree(kept, snapshots)
    return copy_of(original, servers)


@pytest.mark.parametrize(
    ("damage", "named"),
    [
        (flip_key, "keyp040"),
        (flip_value, "key0040"),
        (lambda server: os.truncate(database(server), 16384), "data.mdb is damaged: its end is missing"),
        (lambda server: os.truncate(f"{server.store}/term", 0), "term and the vote of this node is damaged"),
    ],
    ids=["key", "value", "end", "term"],
)
def test_the_server_and_the_commands_name_the_damage_and_the_last_snapshot(single, damage, named):
    damage(single)
    for status, text in (diagnose(single), operator(single, "recover", single.store), (1, refusal(single))):
        assert status == 1 and named in text and "snapshots/coffer-snapshot-" in text, text
        assert "Give its folder to -restore" in text
    assert operator(single, "recover", "-rejoin", single.store)[0] == 1


def test_salvage_keeps_the_other_secrets(single):
    assert operator(single, "recover", "-salvage", single.store)[0] == 1
    flip_value(single)
    status, text = operator(single, "recover", "-salvage", single.store)
    assert status == 0 and 'key0040" is lost' in text, text
    single.start()
    assert Client(single, single.root).request("LIST", "kv/")["data"]["keys"] == NAMES[:40] + NAMES[41:]


@pytest.mark.logs("no snapshot was taken")
def test_the_runbook_removes_the_damaged_values_that_salvage_cannot_name(single):
    for name in (b"key0040", b"key0041"):
        overwrite(single, name, 40, lambda byte: byte ^ 1, only_leaves=True)
    status, text = operator(single, "recover", "-salvage", single.store)
    assert status == 2 and "Damaged values are still in the data" in text, text
    single.configure("raw_storage_endpoint = true")
    single.start()
    root = Client(single, single.root)
    (error,) = root.answer("GET", "sys/storage/raft/snapshot").json["errors"]
    keys = re.findall(r'"(.*?)"', error)
    assert keys == [f"logical/{root.read('sys/mounts')['kv/']['uuid']}/s/key004{number}" for number in (0, 1)]
    for key in keys:
        root.request("DELETE", f"sys/raw/{key}")
    assert root.answer("GET", "sys/storage/raft/snapshot").status == 200
    assert root.request("LIST", "kv/")["data"]["keys"] == NAMES[:40] + NAMES[42:]


def test_salvage_changes_nothing_if_the_term_is_damaged(single):
    os.truncate(f"{single.store}/term", 0)
    status, text = operator(single, "recover", "-salvage", single.store)
    assert status == 1 and "may delete it" in text, text
    assert not list(Path(single.store).glob("old-*"))


def test_the_loss_of_the_state_does_not_undo_a_restore(single):
    single.start()
    client = Client(single, single.root)
    snapshot = client.answer("GET", "sys/storage/raft/snapshot").body
    assert client.answer("POST", "sys/storage/raft/snapshot", snapshot).status == 204
    single.stop()
    database(single).unlink()
    assert "but the state database ends with entry 0" in refusal(single)


def test_a_running_node_finds_damage_and_stops_serving(single):
    single.start()
    client = Client(single, single.root)
    flip_value(single)
    eventually(lambda: re.search("stops serving.*key0040", log(single)), "the scan finds the damage")
    client.is_refused("GET", "kv/absent", status=503, error="damaged")
    client.is_refused("PUT", "kv/new", {"value": "1"}, status=503, error="damaged")
    assert single.stop() == 0


@pytest.mark.parametrize("folder", ["state", "log"])
def test_a_node_whose_files_are_deleted_refuses_writes_and_gives_a_snapshot(single, folder):
    single.start()
    client = Client(single, single.root)
    shutil.rmtree(Path(single.store, folder))
    eventually(lambda: "was deleted" in log(single), "the node notices it")
    client.is_refused("PUT", "kv/new", {"value": "1"}, status=503, error="save a snapshot")
    assert client.answer("GET", "sys/health").json["problems"] == ["damaged"]
    assert client.read("kv/key0040") == {"value": "key0040"}
    assert client.answer("GET", "sys/storage/raft/snapshot").status == 200


@pytest.mark.logs("stored data is damaged")
def test_a_snapshot_is_refused_for_damage_from_before_the_checksum(single):
    flip_value(single)
    forget_checksum(single)
    single.start()
    Client(single, single.root).is_refused("GET", "sys/storage/raft/snapshot", status=500, error="key0040")


def fill_cluster(leader, node, third):
    fill(leader)
    for server in (node, third):
        wait_for_state(server)
        eventually(
            lambda server=server: b"three" in Path(server.store, "raft/members").read_bytes(),
            "members",
            tolerate=OSError,
        )


def repaired(server):
    problems = Client(server, server.root).read("sys/problems")["problems"]
    return [problem["node"] for problem in problems if problem["kind"] == "repaired"]


def test_only_the_last_member_of_a_cluster_can_be_salvaged(three_nodes):
    fill_cluster(*three_nodes)
    _, node, last = three_nodes
    for server in three_nodes:
        server.kill()
    # A name in the stored list of members.
    overwrite(node, b"three@", 0, lambda byte: byte ^ 1)
    status, text = operator(node, "recover", "-salvage", node.store)
    assert status == 1 and "use -rejoin" in text, text

    shutil.rmtree(Path(last.store, "log"))
    last.start(wait=False)
    eventually(lambda: list(Path(last.store).glob("log/*.log")), "the server begins a new log")
    last.stop()
    assert operator(last, "recover", "-alone", last.store)[0] == 0
    last.start()
    eventually(lambda: Path(last.store, "raft/members").read_bytes()[1] == 1, "the node notes one member")
    last.stop()
    os.remove(f"{last.store}/term")
    status, text = operator(last, "recover", "-salvage", last.store)
    assert status == 0, text
    last.start()
    eventually(lambda: Client(last, last.root).answer("PUT", "kv/new", {"value": "1"}).status == 204, "it leads")
    assert Client(last, last.root).read("kv/key0040") == {"value": "key0040"}


def test_a_member_is_repaired_once_and_only_by_a_healthy_majority(three_nodes):
    leader, node, third = three_nodes
    fill_cluster(*three_nodes)
    identity = Path(node.store, "raft/node.pem").read_bytes()

    node.stop()
    third.stop()
    intact = database(node).read_bytes()
    flip_key(node)
    assert "too few other nodes are healthy" in refusal(node)
    assert Path(node.store, "raft/node.pem").read_bytes() == identity

    # Only the comparison with the others can find this.
    database(node).write_bytes(intact)
    flip_value(node)
    forget_checksum(node)
    node.start()
    # Two nodes cannot tell which one is right, so they ask again soon.
    eventually(lambda: "the data of other nodes differs" in log(node), "the two nodes compare their data")
    assert "stops serving" not in log(node)
    third.start()
    eventually(lambda: re.search("stops serving.*differs", log(node)), "the node finds the difference")
    eventually(lambda: log(node).count("joined the cluster") == 2, node.log_tail)
    wait_for_state(node)
    assert (
        Path(node.store, "damaged/raft/node.pem").read_bytes()
        == identity
        != Path(node.store, "raft/node.pem").read_bytes()
    )
    eventually(lambda: Client(node, node.root).answer("GET", "kv/key0040").status == 200, "the node serves again")
    assert "stops serving" not in log(leader) + log(third)
    assert not [path for path in open_files(node) if "/damaged/" in path]
    eventually(lambda: repaired(leader) == ["two"], "the repair is reported")
    moved = Path(node.store, "damaged").rename(Path(node.folder, "damaged"))
    eventually(lambda: not repaired(leader), "the warning ends")
    moved.rename(Path(node.store, "damaged"))

    eventually(Path(node.store, "raft/members").exists, "the members are noted")
    node.stop()
    os.remove(f"{node.store}/term")
    text = refusal(node)
    assert "term is missing" in text and "has repaired itself before" in text
    assert operator(node, "recover", "-rejoin", node.store)[0] == 0

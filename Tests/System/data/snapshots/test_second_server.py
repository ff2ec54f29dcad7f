"""Two servers of one cluster: the leader's marker in the bucket."""

import contextlib
import re
import time

import pytest

from harness.bucket import Bucket
from harness.client import Client
from harness.waiting import eventually

from .nodes import ask, value
from .schedules import FOLDER, Backup, problems, status

pytestmark = pytest.mark.independent


@pytest.fixture
def bucket():
    with contextlib.closing(Bucket()) as started:
        yield started


@pytest.fixture
def backup(servers, bucket):
    backup = Backup(servers.start(), bucket.address)
    eventually(lambda: any("/leader-" in key for key in bucket.objects), "the marker is there")
    return backup


def snapshots(bucket):
    return {key: body for key, body in bucket.objects.items() if key.endswith(".snap")}


def test_an_empty_server_restores_when_the_marker_has_expired(servers, bucket, backup):
    backup.root.write("kv/a", v="last")
    backup.await_saved()
    backup.node.kill()
    node = backup.successor(servers)
    node.start(flags=[f"-restore={FOLDER}"], wait=False)
    eventually(lambda: "is 90 seconds old" in node.log_tail(), "it waits")
    bucket.let_time_pass(90)
    eventually(lambda: value(node) == "last", "it restores", tolerate=OSError)

    root = Client(node, node.root)
    (problem,) = eventually(lambda: root.read("sys/problems")["problems"], "the owner is told")
    assert re.fullmatch(r"restored:\d{4}-.*Z", problem["id"])
    root.write("sys/problems/generated-values", values=["secret/shop/config#key"])
    root.write("sys/problems/accept", id=problem["id"], ttl="1s", reason="seen")
    eventually(lambda: list(problems(node)) == ["values_generated"], "only the new value is left", every=0.5)
    assert "secret/shop/config#key" in problems(node)["values_generated"]


def test_a_server_that_has_seen_the_original_needs_a_code(servers, bucket, backup):
    node, flags, before = backup.successor(servers), [f"-restore={FOLDER}"], snapshots(bucket)

    def refusal(*more):
        node.start(flags=[*flags, *more], wait=False)
        assert node.process.wait(100) == 1
        return re.search(r"was running while this node waited.* (restore-\w+)$", node.log_tail(1))[1]

    code = refusal()
    assert snapshots(bucket) == before and not problems(backup.node)
    backup.node.kill()
    bucket.let_time_pass(90)
    assert refusal() == refusal("-restore-confirm=restore-00000000") == code
    node.start(flags=[*flags, f"-restore-confirm={code}"])
    assert value(node) == "first"


def test_a_drill_writes_nothing_and_does_not_wait(servers, bucket, backup):
    backup.node.kill()
    bucket.requests.clear()
    node = backup.successor(servers)
    node.start(flags=[f"-restore={FOLDER}", "-drill"])
    Client(node, node.root).write("kv/a", v="changed")
    Client(node, node.root).write("sys/problems/check")
    assert not problems(node)
    assert node.stop() == 0 and {method for method, _ in bucket.requests} == {"GET"}


def test_of_two_servers_the_restored_one_stops_until_a_person_decides(servers, bucket, backup):
    node, before = backup.successor(servers), snapshots(bucket)
    node.start(flags=["-restore=" + backup.status()["last_snapshot_url"]])
    Client(node, node.root).write("kv/a", v="of the copy")
    for each in (node, backup.node):
        eventually(lambda each=each: "second_cluster" in problems(each), "it is a failure", within=150, every=1)
    assert snapshots(bucket) == before

    backup.node.kill()
    node.stop()
    node.start()
    save = "sys/storage/raft/snapshot-auto/save/nightly"
    assert ask(node, "POST", save).status == 400 and snapshots(bucket) == before
    assert ask(node, "POST", save, {"resume": True}).status == 200
    assert backup.opened("read", "-field=v", "kv/a").stdout == "of the copy"
    eventually(lambda: "second_cluster" not in problems(node), "the failure ends", every=0.5)


def test_an_original_that_returns_deletes_nothing_of_its_successor(servers, bucket, backup):
    def write(node):
        Client(node, node.root).write("kv/a", v=str(len(bucket.requests)))
        eventually(lambda: status(node)["has_unsaved_changes"] is False, "it is saved", every=0.1)

    backup.node.kill()
    bucket.let_time_pass(90)
    node, before = backup.successor(servers), snapshots(bucket)
    node.start(flags=[f"-restore={FOLDER}"])
    eventually(lambda: status(node)["last_snapshot_url"], "it saves its regular snapshot")
    write(node)
    node.kill()
    later = snapshots(bucket).keys() - before.keys()
    # Names have whole seconds.
    time.sleep(1)
    backup.node.start()
    assert eventually(lambda: problems(backup.node).get("second_cluster"), "it is a failure", within=25, every=0.2)
    for _ in range(4):
        write(backup.node)
    assert any("/recent/" in key for key in later) and later <= snapshots(bucket).keys()


def test_snapshots_do_not_depend_on_the_marker(servers, bucket):
    bucket.refuses = lambda _, key: "/leader-" in key
    backup = Backup(servers.start(), bucket.address)
    backup.root.write("kv/a", v="last")
    backup.await_saved()
    assert "403" in eventually(lambda: status(backup.node).get("marker_error"), "the status says why")
    assert backup.node.log_tail(1000).count("cannot renew the marker") == 1
    backup.node.kill()
    node = backup.successor(servers)
    node.start(flags=[f"-restore={FOLDER}"])
    assert value(node) == "last"

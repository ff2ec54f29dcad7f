"""Buckets that this release shares with earlier ones."""

import contextlib
import time

import pytest

from harness.bucket import Bucket
from harness.client import Client
from harness.releases import BEFORE_MARKER, MARKS, RECENT, WITH_MARKER, program_of, replace_program
from harness.waiting import HANG_LIMIT, eventually

from ..snapshots.nodes import value
from ..snapshots.schedules import FOLDER, RESUME, Backup, problems, write_and_save

pytestmark = [*MARKS, pytest.mark.independent]


@pytest.fixture
def bucket():
    with contextlib.closing(Bucket()) as started:
        yield started


def backup_of(commit, servers, bucket):
    node = servers.prepare()
    node.binary = program_of(commit)
    node.start()
    return Backup(node, bucket.address, retain=9)


def newest(backup, binary):
    backup.node.binary = binary
    return backup.opened("read", "-field=v", "kv/a").stdout


def save_with_new_schedule(backup, text):
    """0.3.0 neither saves nor reads the snapshots of changes, but a new schedule saves at once."""
    backup.root.write("kv/a", v=text)
    backup.root.request("DELETE", "sys/storage/raft/snapshot-auto/config/nightly")
    # Names have whole seconds.
    time.sleep(1)
    backup.create()


@pytest.mark.parametrize("commit", RECENT)
def test_the_folder_of_an_earlier_release_restores(servers, bucket, commit):
    backup = backup_of(commit, servers, bucket)
    backup.node.kill()
    node = backup.successor(servers)
    node.start(flags=[f"-restore={FOLDER}"], bound=100 + HANG_LIMIT)
    assert value(node) == "first"


@pytest.mark.parametrize("commit", RECENT)
def test_upgrades_and_downgrades_are_no_rollback(servers, bucket, binary, commit):
    backup = backup_of(commit, servers, bucket)
    node, earlier = backup.node, backup.node.binary
    for number, program in enumerate([binary, earlier, binary]):
        replace_program(node, program)
        if commit == BEFORE_MARKER:
            save_with_new_schedule(backup, str(number))
        else:
            write_and_save(node, str(number))
        assert newest(backup, earlier) == str(number)
    eventually(lambda: "withholds_work" not in backup.root.read("sys/data-state"), "it has looked")
    backup.root.write("sys/problems/check")
    assert "restore_id" not in backup.root.read("sys/data-state") and "data_diverged" not in problems(node)


def test_an_original_with_a_marker_stops_a_restore_and_pauses_a_copy(servers, bucket):
    backup = backup_of(WITH_MARKER, servers, bucket)
    empty, copy = backup.successor(servers), backup.successor(servers)
    copy.start(flags=["-restore=" + backup.status()["last_snapshot_url"]])
    empty.start(flags=[f"-restore={FOLDER}"], wait=False)
    assert empty.process.wait(HANG_LIMIT) == 1 and "was running while this node waited" in empty.log_tail()
    eventually(lambda: "second_cluster" in problems(copy), "the copy is paused", every=1)


def test_a_stopped_schedule_becomes_a_pause(servers, bucket, binary):
    backup = backup_of(WITH_MARKER, servers, bucket)
    copy = backup.successor(servers)
    copy.binary = backup.node.binary
    copy.start(flags=["-restore=" + backup.status()["last_snapshot_url"]])
    eventually(lambda: "has stopped" in problems(copy).get("second_cluster", ""), "it stops", within=240, every=1)
    backup.node.kill()
    replace_program(copy, binary)
    eventually(lambda: "is paused" in problems(copy).get("second_cluster", ""), "the stop stays", every=0.5)
    Client(copy, copy.root).write(RESUME)
    write_and_save(copy, "resumed")


def test_a_restore_prefers_a_downgraded_server_but_not_a_replaced_one(servers, bucket, binary):
    backup = backup_of(WITH_MARKER, servers, bucket)
    old, earlier, source = backup.node, backup.node.binary, "-restore=" + backup.status()["last_snapshot_url"]

    def save(node, text):
        # Names have whole seconds.
        time.sleep(1)
        write_and_save(node, text)
        node.kill()

    old.kill()
    new = backup.successor(servers)
    new.start(flags=[source])
    Client(new, new.root).write(RESUME, force=True)
    save(new, "of the successor")
    preferred = "s3:/" + max((key for key in bucket.objects if key.endswith(".snap")), key=bucket.times.get)
    old.start()
    save(old, "of the replaced one")
    backup.node.binary = binary
    stop = backup.opened("read", "-field=v", "kv/a").stderr
    assert f"the folder's choice would be {preferred}, but" in stop

    new.binary = earlier
    new.start()
    save(new, "downgraded in place")
    assert newest(backup, binary) == "downgraded in place"
    restored = backup.successor(servers)
    restored.binary = earlier
    restored.start(flags=[source])
    save(restored, "downgraded by a restore")
    assert newest(backup, binary) == "downgraded by a restore"

"""An error of one stored file concerns that file alone."""

import threading

import pytest

from harness.faults import Clock
from harness.waiting import HANG_LIMIT, eventually

from ..command_line import CommandLine
from .nodes import value
from .schedules import FOLDER, RESUME, Backup, problems, write_and_save
from .test_disks import assert_is_itself, await_problem, boot, image
from .test_recent import files
from .test_second_server import SAVE, claims

pytestmark = pytest.mark.independent

RESTORE = ["operator", "raft", "snapshot", "restore", FOLDER]
BROKEN_TRANSFER = 200


class Timeline:
    """A schedule whose snapshots get different names without a wait."""

    def __init__(self, servers, bucket, **settings):
        self.node, self.seconds = servers.prepare(), 0
        self.clock = Clock(self.node)
        self.node.start()
        self.backup = Backup(self.node, bucket.address, **{"follow_changes": False, "retain": 3, **settings})
        self.root = self.backup.root

    def advance(self, seconds=10):
        self.seconds += seconds
        self.clock.shift(self.seconds)

    def save(self, text):
        self.advance()
        self.root.write("kv/a", v=text)
        return self.root.write(SAVE)["url"].removeprefix("s3:/")

    def change(self, text):
        self.advance()
        write_and_save(self.node, text)

    def restart(self):
        self.node.kill()
        self.node.start()

    def trouble(self, key):
        """Waits for the warning about a file."""
        name = key.removeprefix("/backups/prod/")
        return eventually(lambda: [text for text in self.troubles() if name in text], self.troubles, every=0.5)[0]

    def troubles(self):
        found = self.root.read("sys/problems")["problems"]
        return [each["cause"] for each in found if each["kind"] == "snapshot_folder"]


@pytest.mark.parametrize("fault", [BROKEN_TRANSFER, 409, "cut"])
def test_saving_thinning_and_restoring_go_on(servers, bucket, fault):
    line = Timeline(servers, bucket)
    bad = line.save("second")
    line.save("third")
    if fault == "cut":
        bucket.objects[bad] = bucket.objects[bad][:100]
    else:
        bucket.faults[bad] = fault
    line.restart()
    assert_is_itself(line.node)
    assert "cannot be read" in line.trouble(bad)

    line.root.write("kv/a", v="unsaved")
    done = CommandLine(line.node).run(*RESTORE, **line.backup.variables)
    assert done.returncode == 0 and bad.rpartition("/")[2] in done.stderr and value(line.node) == "third", done
    kept = [line.save(str(number)) for number in range(3)]
    assert [key for key in files(bucket) if "before-restore" not in key] == kept
    eventually(lambda: not line.troubles(), line.troubles, every=0.5)


def test_a_download_that_hangs_holds_up_no_snapshot(servers, bucket):
    line, released = Timeline(servers, bucket, retain=9), threading.Event()
    bad = line.save("second")
    line.save("third")
    bucket.refuses = lambda _, key: key == bad and not released.wait(2 * HANG_LIMIT)
    try:
        line.restart()
        line.save("fourth")
        assert_is_itself(line.node)
        assert "has not sent it" in line.trouble(bad)
    finally:
        released.set()
    eventually(lambda: not line.troubles(), line.troubles, every=0.5)


def test_an_unreadable_newest_file_hides_no_rollback_and_stops_no_backup(servers, bucket, tmp_path):
    line = Timeline(servers, bucket)
    disk = image(line.node, tmp_path / "disk")
    bad = line.save("lost with the disk")
    line.node.kill()
    bucket.faults[bad] = BROKEN_TRANSFER
    done = CommandLine(line.node).run(*RESTORE, **line.backup.variables)
    assert done.returncode == 2 and all(key.rpartition("/")[2] in done.stderr for key in files(bucket)), done

    boot(line.node, disk)
    line.trouble(bad)
    line.save("after the rollback")
    assert line.root.read("sys/data-state")["withholds_work"] and "restored" not in problems(line.node)
    bucket.faults.clear()
    assert bad in await_problem(line.node, "restored") and bad in bucket.objects


def test_an_unreadable_record_of_the_owner_is_written_again(servers, bucket, tmp_path):
    line = Timeline(servers, bucket)
    disk = image(line.node, tmp_path / "disk")
    line.save("second")
    line.node.kill()
    await_problem(boot(line.node, disk), "restored")
    line.root.write(RESUME, force=True)
    (record,) = eventually(lambda: claims(bucket, "record"), "it takes over")
    written, bucket.faults[record] = bucket.times[record], BROKEN_TRANSFER
    line.restart()
    line.save("third")
    eventually(lambda: bucket.times[record] > written, "it writes the record")


def test_files_that_cannot_be_deleted_keep_no_others(servers, bucket):
    line = Timeline(servers, bucket, retain=1)
    locked = files(bucket)
    bucket.refuses = lambda method, key: method == "DELETE" and key in locked
    for number in range(3):
        locked.append(line.save(str(number)))
    last = [line.save(str(number)) for number in range(2)][-1]
    assert files(bucket) == [*locked, last]
    assert "could not be deleted" in line.trouble(locked[0])


def test_a_snapshot_of_a_change_that_cannot_be_deleted_keeps_no_others(servers, bucket):
    line = Timeline(servers, bucket, follow_changes=True, follow_retain_files=3)
    line.change("first")
    locked = files(bucket, "recent/")[0]
    bucket.refuses = lambda method, key: method == "DELETE" and key == locked
    for number in range(5):
        line.change(str(number))
    eventually(lambda: len(files(bucket, "recent/")) == 4, lambda: files(bucket, "recent/"))
    assert "could not be deleted" in line.trouble(locked)

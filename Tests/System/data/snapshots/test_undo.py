"""A restore into the running server saves the data that it replaces."""

import re
import threading

import pytest

from harness.waiting import HANG_LIMIT

from ..command_line import CommandLine
from .nodes import SNAPSHOT, ask, value
from .schedules import FOLDER, Backup

pytestmark = pytest.mark.independent

RESTORE = ["operator", "raft", "snapshot", "restore"]


@pytest.fixture
def backup(servers, bucket):
    return Backup(servers.start(), bucket.address, follow_changes=False, retain=1)


def test_a_restore_can_be_undone(bucket, backup):
    node, cli = backup.node, CommandLine(backup.node)
    backup.root.write("kv/a", v="in no snapshot")
    done = cli.run(*RESTORE, FOLDER, **backup.variables)
    assert (done.returncode, done.stdout, value(node)) == (0, "", "first"), done
    assert not [key for method, key in bucket.requests if method == "DELETE" and key.endswith(".snap")]
    backup.root.write("sys/storage/raft/snapshot-auto/save/nightly")
    cli.output(*RESTORE, re.search(r"before the restore is in\s+(\S+)", done.stderr)[1], **backup.variables)
    assert value(node) == "in no snapshot"


@pytest.mark.parametrize("hangs", [False, pytest.param(True, marks=pytest.mark.long)])
def test_a_failure_to_save_only_warns(bucket, backup, hangs):
    snapshot, released = ask(backup.node, "GET", SNAPSHOT).body, threading.Event()
    backup.root.write("kv/a", v="second")
    bucket.refuses = lambda method, _: method == "PUT" and (not hangs or released.wait(HANG_LIMIT))
    try:
        answer = ask(backup.node, "POST", SNAPSHOT, snapshot)
    finally:
        released.set()
    assert answer.status == 204 and "not saved by the schedule nightly" in answer.headers["x-coffer-warning"]
    assert value(backup.node) == "first"

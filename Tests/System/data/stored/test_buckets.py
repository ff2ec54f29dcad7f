"""What schedules have left in buckets. Each folder of an archive has the objects of one moment.

In `first`, one server has saved `kv/a`. In the others, a successor has taken over, and then a server that writes no
author into its snapshots has saved another value: the replaced one, the successor, or one that was restored later.
"""

import contextlib

import pytest

from harness.bucket import Bucket
from harness.client import Client
from harness.minio import KEY_ID, SECRET_KEY
from harness.waiting import HANG_LIMIT, eventually

from ..command_line import CommandLine
from ..snapshots.nodes import value
from ..snapshots.schedules import FOLDER, OPEN, RESUME, problems, write_and_save
from .archives import StoppedServer

pytestmark = [pytest.mark.long, pytest.mark.independent]


@pytest.fixture
def bucket():
    with contextlib.closing(Bucket()) as started:
        yield started


def fill(bucket, folder):
    """Returns the variables with which a server finds the bucket."""
    bucket.objects |= {
        f"/{file.relative_to(folder)}": file.read_bytes() for file in folder.rglob("*") if file.is_file()
    }
    return {
        "AWS_ENDPOINT_URL_S3": bucket.address,
        "AWS_EC2_METADATA_DISABLED": "true",
        "COFFER_RESTORE_S3_ENDPOINT": bucket.address,
        "COFFER_RESTORE_S3_ACCESS_KEY_ID": KEY_ID,
        "COFFER_RESTORE_S3_SECRET_ACCESS_KEY": SECRET_KEY,
    }


def open_newest(server, bucket, moment, folder):
    stopped = StoppedServer("42dc0df-bucket", folder)
    words = [*OPEN, f"-key-file={stopped.folder}/server/seal.key", FOLDER, "--", server.binary]
    return CommandLine(server).run(*words, "read", "-field=v", "kv/a", **fill(bucket, stopped.folder / moment))


@pytest.mark.parametrize("commit", ["a1c3387", "42dc0df", "9ea345a"])
def test_the_folder_restores(servers, bucket, commit, tmp_path):
    stopped = StoppedServer(f"{commit}-bucket", tmp_path)
    node = stopped.prepare(servers, environment=fill(bucket, stopped.folder / "first"))
    # In a drill, the stored schedule does not look for the bucket at its address of that time.
    node.start(flags=[f"-restore={FOLDER}", "-drill"], bound=100 + HANG_LIMIT)
    assert value(node) == "first"


@pytest.mark.parametrize("moment", ["in place", "after a restore"])
def test_a_restore_prefers_a_later_server_without_an_author(server, bucket, moment, tmp_path):
    assert open_newest(server, bucket, moment, tmp_path).stdout == moment


def test_a_restore_does_not_prefer_a_replaced_server(server, bucket, tmp_path):
    stop = open_newest(server, bucket, "replaced", tmp_path).stderr
    of_successor = f"{FOLDER}recent/coffer-snapshot-20270109T160022Z90682a30.snap"
    assert f"the folder's choice would be {of_successor}, but" in stop


def test_a_stopped_schedule_becomes_a_pause(servers, bucket, tmp_path):
    """The archive has a copy that has stopped its schedule, because its original was running."""
    stopped = StoppedServer("42dc0df-stopped", tmp_path)
    copy = stopped.start(servers, environment=fill(bucket, stopped.folder / "bucket"))
    eventually(lambda: "is paused" in problems(copy).get("second_cluster", ""), "the stop stays", every=0.5)
    Client(copy, copy.root).write(RESUME)
    write_and_save(copy, "resumed")

"""Buckets that are moved, emptied, locked, or have the same name."""

import contextlib

import pytest

from harness.bucket import Bucket
from harness.waiting import eventually

from .schedules import Backup, problems, write_and_save

pytestmark = pytest.mark.independent

CONFIG = "sys/storage/raft/snapshot-auto/config/"


def test_two_providers_may_have_the_same_bucket_and_folder(servers, bucket):
    backup = Backup(servers.start(), bucket.address)
    settings = {**backup.root.read(CONFIG + "nightly"), "aws_secret_access_key": "secret"}
    same = {**settings, "aws_s3_endpoint": bucket.address + "/backups"}
    assert backup.root.answer("POST", CONFIG + "offsite", same).status == 400
    with contextlib.closing(Bucket()) as other:
        backup.root.write(CONFIG + "offsite", **{**settings, "aws_s3_endpoint": other.address})
        eventually(lambda: other.objects, "the second provider gets a snapshot")


def test_thinned_files_that_come_back_are_deleted_again(servers, bucket):
    backup, replica = Backup(servers.start(), bucket.address, follow_retain_files=3), {}
    for number in range(5):
        write_and_save(backup.node, str(number))
        replica.update(bucket.objects)
    eventually(lambda: len(replica.keys() - bucket.objects.keys()) >= 2, "the status has forgotten a thinned file")
    bucket.objects.update(replica)
    backup.root.write("sys/problems/check")
    write_and_save(backup.node, "last")
    eventually(lambda: sum("/recent/" in key for key in list(bucket.objects)) == 3, "three files are left")
    assert "passed_over" not in backup.status() and not problems(backup.node)


def test_an_emptied_bucket_gets_a_snapshot_at_once(servers, bucket):
    backup = Backup(servers.start(), bucket.address, follow_changes=False)
    bucket.objects.clear()
    backup.root.write("sys/problems/check")
    eventually(lambda: bucket.objects, "a snapshot arrives")
    assert backup.opened("read", "-field=v", "kv/a").stdout == "first"


def test_object_lock_without_a_rule_locks_nothing(servers, bucket):
    bucket.has_object_lock, bucket.has_default_retention = True, False
    backup = Backup(servers.start(), bucket.address)
    backup.root.write("kv/a", v="second")
    assert eventually(lambda: backup.status().get("object_lock"), "it has asked") == "disabled"
    backup.await_saved()

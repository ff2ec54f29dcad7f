"""What a schedule that follows changes stores and asks for in a bucket."""

import hashlib
import subprocess
from types import SimpleNamespace

import pytest

from harness.minio import KEY_ID, SECRET_KEY
from harness.programs import find
from harness.waiting import eventually

from .test_recent import files
from .test_second_server import SAVE
from .test_unreadable_files import Timeline

pytestmark = pytest.mark.independent

# A leader looks for claims every 45 seconds, and snapshots of changes are at least five seconds apart.
LOOKS_FOR_CLAIMS, MAX_CHANGES = 86_400 // 45, 86_400 // 5


def following(servers, bucket, **settings):
    line = Timeline(servers, bucket, follow_changes=True, follow_retain_files=3, **settings)
    line.change("first")
    return line


def versions(bucket):
    return sum(len(each) for key, each in list(bucket.versions.items()) if "/recent/" in key)


def test_a_bucket_with_versioning_keeps_only_scheduled_snapshots(servers, bucket):
    bucket.has_versioning = True
    line = following(servers, bucket, retain=1)
    (scheduled,) = files(bucket)
    # The upload is repeated under the same name, after a probe.
    bucket.refuses = lambda method, key: method == "GET" and "/recent/" in key
    line.advance()
    line.root.write("kv/a", v="twice")
    eventually(lambda: line.backup.status().get("recent_snapshot_error"), "the upload fails")
    bucket.refuses = lambda *_: False
    line.backup.await_saved()
    for number in range(3):
        line.change(str(number))
    eventually(lambda: versions(bucket) == len(files(bucket, "recent/")) == 3, lambda: bucket.versions.keys())
    line.save("scheduled")
    assert scheduled not in bucket.objects and any(bucket.versions[scheduled].values()) and not line.troubles()


def test_versions_that_may_not_be_deleted_are_a_problem(servers, bucket):
    bucket.has_versioning, bucket.may_delete_versions = True, False
    line = following(servers, bucket)
    for number in range(3):
        line.change(str(number))
    assert "403" in line.trouble("s3:DeleteObjectVersion")
    eventually(lambda: len(files(bucket, "recent/")) == 3, "the oldest is deleted as usual")
    bucket.may_delete_versions = True
    line.change("allowed")
    eventually(lambda: not line.troubles(), line.troubles, every=0.5)


@pytest.mark.parametrize("host", ["127.0.0.1", "backups.localhost"])
def test_a_day_fits_2500_listings(servers, bucket, host):
    bucket.address = bucket.address.replace("127.0.0.1", host)
    line = following(servers, bucket)

    def listings(action):
        """A regular snapshot waits for all earlier work of the schedule, and lists the folder itself."""
        line.root.write(SAVE)
        before = len(bucket.listings)
        action()
        line.root.write(SAVE)
        return sum("claims/" not in prefix for prefix in bucket.listings[before:]) - 1

    def changes():
        for number in range(3):
            line.change(str(number))

    def an_hour():
        line.advance(3600)
        line.change("later")

    for_each_change, for_each_hour = listings(changes) / 3, listings(an_hour)
    assert for_each_hour > 0 and len(files(bucket, "recent/")) == 3
    assert LOOKS_FOR_CLAIMS + MAX_CHANGES * for_each_change + 24 * (for_each_hour + 1) <= 2500


@pytest.mark.long
def test_a_real_bucket_with_versioning_keeps_three_files(servers, minio):
    def send(query, *flags, body=""):
        signing = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"{KEY_ID}:{SECRET_KEY}"]
        digest = f"-Hx-amz-content-sha256: {hashlib.sha256(body.encode()).hexdigest()}"
        words = [find("curl"), "-sf", *signing, digest, *flags, f"{minio}/backups?{query}"]
        return subprocess.run(words, capture_output=True, text=True, check=True).stdout

    enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
    send("versioning=", "-XPUT", "--data-binary", enabled, body=enabled)
    line = following(servers, SimpleNamespace(address=minio))
    for number in range(5):
        line.change(str(number))
    eventually(lambda: send("versions=").count("<Key>prod/recent/") == 3, lambda: send("versions="))
    assert "<VersionId>null" not in send("versions=") and not line.troubles()

"""Schedules that follow changes."""

import contextlib
import os
import statistics
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.bucket import Bucket
from harness.client import Client
from harness.faults import Clock
from harness.waiting import HANG_LIMIT, eventually

from ..command_line import CommandLine
from .nodes import SNAPSHOT, ask, value
from .schedules import FOLDER, Backup, problems, status, write_and_save

pytestmark = pytest.mark.independent


def files(bucket, folder=""):
    start = "/backups/prod/" + folder
    return sorted(key for key in bucket.objects if key.startswith(start + "coffer-snapshot"))


def test_changes_are_saved_and_only_the_allowed_files_stay(servers, bucket):
    backup = Backup(servers.start(), bucket.address, follow_retain_files=3)
    nightly = files(bucket)
    for number in range(4):
        backup.root.write("kv/a", v=str(number))
        backup.await_saved()
    assert backup.opened("read", "-field=v", "kv/a").stdout == "3"
    eventually(lambda: len(files(bucket, "recent/")) == 3, "the oldest is deleted")
    assert files(bucket) == nightly and len(nightly) == 1

    # Logins wait, and the server's own notes cause no snapshot.
    stored = files(bucket, "recent/")
    token = backup.root.login("auth/token/create", policies=["default"]).token
    backup.root.write("sys/capabilities-self", paths=["kv/a"])
    eventually(lambda: backup.status()["oldest_unsaved_change_age"] >= 8, "the login waits", every=0.5)
    assert files(bucket, "recent/") == stored
    gauges = backup.root.request("GET", "sys/metrics")["Gauges"]
    assert any(each["Name"].endswith("autosnapshots.unsaved.age") and each["Value"] > 0 for each in gauges)
    backup.root.write("auth/token/revoke", token=token)
    backup.await_saved()
    assert backup.opened("token", "lookup", token).returncode == 2


def test_a_deleted_secret_stays_in_the_history(servers, bucket):
    backup = Backup(servers.start(), bucket.address)
    write_and_save(backup.node, "precious")
    (kept,) = files(bucket, "recent/")
    for number in range(3):
        write_and_save(backup.node, str(number))
    cli = CommandLine(backup.node)
    table = cli.output("read", "sys/storage/raft/snapshot-auto/files/nightly").splitlines()
    assert table[0].split() == ["Taken", "Age", "Cluster", "Snapshot"] and len(table) == 2 + 5
    assert any(line.endswith("s3:/" + kept) for line in table)
    assert len(cli.json("operator raft snapshot list")) == 5


def test_issued_credentials_wait_and_an_administrators_tokens_do_not(servers, bucket, database):
    backup = Backup(servers.start(), bucket.address)
    root, url = backup.root, f"postgresql://root:rootpw@127.0.0.1:{database.port}/postgres?sslmode=disable"
    root.write("sys/mounts/pki", type="pki")
    root.write("pki/root/generate/internal", common_name="ca", key_type="ec")
    root.write("pki/roles/app", allow_any_name=True, key_type="ec", ttl="1h")
    root.write("sys/mounts/db", type="database")
    root.write("db/config/main", plugin_name="postgresql-database-plugin", allowed_roles="*", connection_url=url)
    root.write("db/roles/app", db_name="main", creation_statements='CREATE ROLE "{{name}}"')
    backup.await_saved()
    stored = files(bucket, "recent/")
    root.write("pki/issue/app", common_name="app")
    root.read("db/creds/app")
    eventually(lambda: backup.status()["oldest_unsaved_change_age"] >= 7, "both wait", every=0.5)
    assert files(bucket, "recent/") == stored

    periodic = root.login("auth/token/create", policies=["default"], period="24h")
    backup.await_saved()
    assert backup.opened("token", "lookup", periodic.token).returncode == 0
    periodic.write("auth/token/revoke-self")
    backup.await_saved()
    assert backup.opened("token", "lookup", periodic.token).returncode == 2


def test_waiting_for_a_bucket_costs_no_budget_and_delays_no_other(servers, bucket):
    node, released = servers.prepare(), threading.Event()
    clock = Clock(node)
    node.start()
    backup = Backup(node, bucket.address)
    with contextlib.closing(Bucket()) as far:
        settings = backup.root.read("sys/storage/raft/snapshot-auto/config/nightly")
        settings |= {"aws_s3_endpoint": far.address, "aws_secret_access_key": "a", "path_prefix": "far"}
        far.refuses = lambda *_: not released.wait(2 * HANG_LIMIT)
        backup.root.write("sys/storage/raft/snapshot-auto/config/far", **settings)
        eventually(lambda: far.requests, "the other bucket hangs")
        try:
            write_and_save(node, "beside it")
        finally:
            released.set()

        def take_a_while(method, key):
            if method == "PUT":
                clock.shift(40)

        bucket.refuses = take_a_while
        write_and_save(node, "slow")
        write_and_save(node, "at once")


def test_failed_uploads_keep_to_the_limit_and_the_problem_names_it(servers, bucket):
    node = servers.prepare()
    clock = Clock(node)
    node.start()
    backup = Backup(node, bucket.address, follow_max_bytes_per_day=1_000_000)

    def uploads(ending):
        return sum(method == "PUT" and key.endswith(ending) for method, key in list(bucket.requests))

    bucket.refuses = lambda method, key: method == "GET" and "/prod/" in key
    bucket.requests.clear()
    backup.root.write("kv/a", v="small")
    eventually(lambda: uploads(".probe") >= 2, "it tries small files")
    assert uploads(".snap") == 1

    bucket.refuses = lambda *_: False
    write_and_save(node, os.urandom(100_000).hex())
    backup.root.write("kv/a", v="waits")
    clock.shift(301)
    cause = eventually(lambda: problems(node).get("backup_stale"), "the owner is told", every=0.5)
    assert "follow_max_bytes_per_day=1000000 allows its next snapshot only at" in cause
    backup.configure(follow_max_bytes_per_day=10**9)
    backup.await_saved()


def test_only_an_older_file_may_be_unreadable(servers, bucket):
    backup = Backup(servers.start(), bucket.address)
    # Names have whole seconds.
    time.sleep(1)
    write_and_save(backup.node, "last")
    backup.node.kill()
    for key, expected in ((files(bucket)[0], "last"), (files(bucket, "recent/")[-1], "")):
        bucket.refuses = lambda _, asked, key=key: asked == key
        opened = backup.opened("read", "-field=v", "kv/a")
        assert opened.stdout == expected and key.removeprefix("/backups/prod/") in opened.stderr


def test_a_leader_that_stops_saves_what_is_left(servers, bucket):
    backup = Backup(servers.start(), bucket.address)
    backup.await_saved()
    token = backup.root.login("auth/token/create", policies=["default"]).token
    assert backup.node.stop() == 0
    assert backup.opened("token", "lookup", token).returncode == 0


def test_writes_go_on_while_the_bucket_refuses_and_that_is_a_problem(servers, bucket):
    backup = Backup(servers.start(), bucket.address)
    bucket.refuses = lambda *_: True
    backup.root.write("kv/a", v="unsaved")
    cause = eventually(lambda: problems(backup.node).get("snapshot_failed"), "the owner is told", every=0.5)
    assert "has not saved the changes since" in cause and "403" in cause
    backup.root.write("sys/problems/check")
    assert "cannot be listed" in problems(backup.node)["snapshot_folder"]
    bucket.refuses = lambda *_: False
    backup.await_saved()
    assert backup.opened("read", "-field=v", "kv/a").stdout == "unsaved"
    eventually(lambda: "snapshot_failed" not in problems(backup.node), "the problem ends", every=0.5)


def test_a_bucket_with_object_lock_gets_changes_only_if_asked(servers, bucket):
    bucket.has_object_lock = True
    backup = Backup(servers.start(), bucket.address)
    backup.root.write("kv/a", v="second")
    eventually(lambda: backup.status()["follows_changes"] is False, "it notices the lock")
    assert backup.status()["object_lock"] == "enabled" and not files(bucket, "recent/")
    assert "has Object Lock" in CommandLine(backup.node).run("doctor").stdout
    backup.configure(follow_changes_if_locked=True)
    eventually(lambda: files(bucket, "recent/"), "it follows")


def test_one_command_saves_a_snapshot_now(servers, bucket):
    backup = Backup(servers.start(), bucket.address, follow_changes=False)
    backup.root.write("kv/a", v="second")
    saved = backup.root.write("sys/storage/raft/snapshot-auto/save/nightly")
    assert saved["url"] == backup.status()["last_snapshot_url"] and not files(bucket, "recent/")
    assert backup.opened("read", "-field=v", "kv/a").stdout == "second"
    bucket.refuses = lambda *_: True
    assert ask(backup.node, "POST", "sys/storage/raft/snapshot-auto/save/nightly").status == 500


def test_a_restore_of_older_data_keeps_the_last_changes(servers, bucket):
    backup = Backup(servers.start(), bucket.address, follow_retain_files=3)
    older = ask(backup.node, "GET", SNAPSHOT).body
    backup.root.write("kv/a", v="only in the bucket")
    backup.await_saved()
    (last,) = files(bucket, "recent/")
    assert ask(backup.node, "POST", SNAPSHOT, older).status in (200, 204)
    for number in range(3):
        backup.root.write("kv/a", v=str(number))
        backup.await_saved()
    eventually(lambda: len(files(bucket, "recent/")) == 4, "three more are stored")
    assert last in bucket.objects and backup.status()["passed_over"] == [last.removeprefix("/backups/prod/")]


def test_a_second_loss_passes_nothing_over(servers, bucket):
    backup = Backup(servers.start(), bucket.address, retain=5, follow_changes=False)
    node = backup.node
    for _ in range(2):
        node.kill()
        bucket.refuse_claims()
        known = files(bucket)
        # Names have whole seconds.
        time.sleep(1)
        node = backup.successor(servers)
        node.start(flags=[f"-restore={FOLDER}"])
        eventually(lambda node=node: status(node)["last_snapshot_url"], "it saves a snapshot")
        assert len(files(bucket)) == len(known) + 1 and "passed_over" not in status(node)


@pytest.mark.long
def test_a_killed_server_loses_nothing_in_a_real_bucket(servers, minio):
    backup = Backup(servers.start(), minio)
    backup.root.write("kv/a", v="last")
    backup.await_saved()
    assert backup.status()["object_lock"] == "disabled" and "marker_error" not in backup.status()
    backup.node.kill()
    node = backup.successor(servers)
    assert node.start(flags=[f"-restore={FOLDER}"], bound=100 + HANG_LIMIT) > 100 and value(node) == "last"


@pytest.mark.bench
@pytest.mark.timeout(3000)
@pytest.mark.parametrize("count", [1000, 100_000])
def test_the_time_from_a_write_to_the_bucket_and_of_a_restore(servers, minio, count):
    node = servers.start()
    Client(node, node.root).write("sys/mounts/secret", type="kv-v2")

    def fill(numbers):
        with contextlib.closing(node.connection()) as connection:
            for number in numbers:
                data = {"data": {"password": os.urandom(24).hex()}}
                assert connection.request("POST", f"/v1/secret/data/app{number}", data).status == 200

    with ThreadPoolExecutor(16) as pool:
        list(pool.map(fill, (range(first, count, 16) for first in range(16))))
    backup, times = Backup(node, minio), []
    for number in range(3):
        time.sleep(6)
        start = time.monotonic()
        backup.root.write("kv/a", v=str(number))
        backup.await_saved()
        times.append(time.monotonic() - start)
        # The default limit pays for 100 MB in a row. A further snapshot would measure how fast that refills.
        if (len(times) + 1) * backup.status()["recent_snapshot_size"] > 100e6:
            break
    start = time.monotonic()
    ask(node, "GET", SNAPSHOT)
    download = time.monotonic() - start
    size = backup.status()["recent_snapshot_size"] / 1e6
    source = backup.status()["recent_snapshot_url"]
    node.kill()
    restore = backup.successor(servers).start(flags=[f"-restore={source}"])
    print(
        f"{count} secrets: in the bucket after {statistics.median(times):.1f} s, at worst {max(times):.1f} s, "
        f"{len(times)} times {size:.2f} MB; saving a snapshot by hand takes {download:.1f} s, "
        f"and a restore {restore:.1f} s"
    )
    assert max(times) < 10

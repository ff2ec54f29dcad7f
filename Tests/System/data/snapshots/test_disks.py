"""Disks that a hypervisor or a storage system has rolled back or cloned."""

import gzip
import re
import shutil
import signal
import subprocess
import time

import pytest

from harness.client import Client
from harness.waiting import eventually

from ..command_line import CommandLine
from .nodes import ask, value
from .schedules import RESUME, Backup, problems, status, write_and_save
from .test_second_server import SAVE, accounts, await_pause, claims, manage, newest

pytestmark = pytest.mark.independent


@pytest.fixture
def backup(servers, bucket):
    started = Backup(servers.start(), bucket.address)
    started.await_saved()
    return started


def image(node, path):
    """The files of a running server at one instant."""
    node.process.send_signal(signal.SIGSTOP)
    try:
        subprocess.run(["cp", "-a", "--sparse=always", node.store, path], check=True)
    finally:
        node.process.send_signal(signal.SIGCONT)
    return path


def boot(node, disk, **options):
    shutil.rmtree(node.store, ignore_errors=True)
    subprocess.run(["cp", "-a", "--sparse=always", disk, node.store], check=True)
    node.start(**options)
    return node


def await_problem(node, kind):
    return eventually(lambda: problems(node).get(kind), f"the server reports {kind}", every=0.5)


def assert_is_itself(node):
    root = Client(node, node.root)
    eventually(lambda: "withholds_work" not in root.read("sys/data-state"), "it has looked, and goes on")
    assert "restore_id" not in root.read("sys/data-state")


def test_a_rolled_back_disk_is_a_restore_that_can_be_undone(bucket, backup, database, tmp_path):
    node, root = backup.node, backup.root
    manage(node, database)
    root.request("DELETE", "db/static-roles/fixed")
    backup.configure(follow_retain_files=3)
    write_and_save(node, "old")
    disk = image(node, tmp_path / "disk")
    root.write("db/rotate-role/unhurried")
    # The old disk does not know the key of the later snapshots.
    root.write("sys/rotate")
    write_and_save(node, "new")
    node.kill()
    last = newest(bucket)

    boot(node, disk)
    cause = await_problem(node, "restored")
    assert last in cause and value(node) == "old" and ask(node, "GET", "db/static-creds/unhurried").status == 500
    eventually(lambda: claims(bucket, "claim"), "it claims")
    root.write(RESUME, force=True)
    for number in range(4):
        write_and_save(node, str(number))
    assert any(last.endswith(name) for name in status(node)["passed_over"])

    CommandLine(node).output(*cause.split(": coffer ")[1].split(), **backup.variables)
    assert value(node) == "new"


@pytest.mark.parametrize("kind", ["restored", "second_cluster"])
def test_a_second_rollback_to_one_disk_names_the_work_in_between(bucket, backup, tmp_path, kind):
    node = backup.node
    write_and_save(node, "old")
    disk = image(node, tmp_path / "disk")
    write_and_save(node, "new")
    node.kill()
    await_problem(boot(node, disk), "restored")
    if kind == "second_cluster":
        backup.root.write(RESUME, force=True)
        eventually(lambda: claims(bucket, "record"), "it takes over")
    # Names have whole seconds.
    time.sleep(1)
    write_and_save(node, "latest")
    node.kill()
    last = newest(bucket)
    boot(node, disk)
    eventually(lambda: last in problems(node).get(kind, ""), lambda: problems(node), every=0.5)


def test_a_local_folder_shows_a_rollback_too(servers, tmp_path):
    node = servers.start()
    root = Client(node, node.root)
    settings = {"interval": "24h", "storage_type": "local", "path_prefix": str(tmp_path / "snapshots")}
    root.write("sys/storage/raft/snapshot-auto/config/nightly", **settings)
    eventually(lambda: status(node)["last_snapshot_url"], "the first snapshot is stored")
    disk = image(node, tmp_path / "disk")
    path = root.write(SAVE)["url"].removeprefix("file://")
    node.kill()
    assert await_problem(boot(node, disk), "restored").endswith(f"snapshot restore {path}")


def check_that_a_clone_does_no_harm(servers, backup, database, tmp_path, seconds):
    original, root = backup.node, backup.root
    lease = manage(original, database)
    root.write("sys/leases/renew", lease_id=lease["lease_id"], increment=10)
    disk = image(original, tmp_path / "disk")
    root.write("sys/leases/renew", lease_id=lease["lease_id"], increment="1h")
    root.write("db/static-roles/fixed", username="fixed", rotation_period="24h")
    root.write("db/rotate-role/fixed")
    write_and_save(original, "of production")
    before = accounts(database)

    clone = boot(backup.successor(servers), disk)
    await_problem(clone, "restored")
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        write_and_save(original, "of production")
        Client(clone, clone.root).write("kv/a", v="of the clone")
    # A write of the schedule makes the original look at once.
    backup.configure()
    await_pause(clone)
    assert accounts(database) == before and not {"second_cluster", "data_diverged"} & problems(original).keys()
    assert backup.opened("read", "-field=v", "kv/a").stdout == "of production"
    original.kill()
    original.start()
    assert_is_itself(original)


def test_a_clone_beside_its_original_is_paused(servers, backup, database, tmp_path):
    check_that_a_clone_does_no_harm(servers, backup, database, tmp_path, 10)


@pytest.mark.long
@pytest.mark.timeout(900)
def test_a_clone_changes_nothing_in_five_minutes(servers, minio, database, tmp_path):
    check_that_a_clone_does_no_harm(servers, Backup(servers.start(), minio), database, tmp_path, 300)


def test_a_running_server_reports_a_clone_and_goes_on(servers, bucket, backup, tmp_path):
    node = backup.node
    clone = boot(backup.successor(servers), image(node, tmp_path / "disk"))
    write_and_save(clone, "of the clone")
    clone.kill()
    backup.root.write("sys/problems/check")
    cause = await_problem(node, "data_diverged")
    assert "rolled back" in cause and "clone" in cause and CommandLine(node).run("doctor").returncode != 0
    node.kill()
    node.start()
    assert_is_itself(node)
    assert not claims(bucket, "claim") and await_problem(node, "data_diverged")

    backup.root.write(RESUME, force=True)
    eventually(lambda: claims(bucket, "record") and "data_diverged" not in problems(node), "it has taken over")
    clone.start()
    await_pause(clone)


def test_crashes_interrupted_uploads_and_forgeries_are_no_evidence(bucket, backup):
    node = backup.node
    # The file arrives, but the server does not learn that.
    bucket.refuses = lambda method, key: method == "GET" and key.endswith(".snap")
    backup.root.write("kv/a", v="second")
    eventually(lambda: backup.status().get("recent_snapshot_error"), "the upload fails")
    node.kill()
    bucket.refuses = lambda *_: False
    key = newest(bucket).removeprefix("s3:/")
    forged, count = re.subn(rb'"State":"\w{16}', b'"State":"' + b"0" * 16, gzip.decompress(bucket.objects[key]))
    bucket.objects[re.sub(r"-\d{8}T", "-20990101T", key)] = gzip.compress(forged)
    node.start()
    assert_is_itself(node)
    assert count == 1 and "data_diverged" not in problems(node)


def test_one_rolled_back_node_is_no_rollback_but_three_are(servers, bucket, tmp_path):
    nodes = servers.start_three()
    Backup(nodes[0], bucket.address).await_saved()
    disks = [image(node, tmp_path / node.node) for node in nodes]

    def restart(rolled_back):
        for node in nodes:
            node.kill()
        for index, node in enumerate(nodes):
            if index < rolled_back:
                boot(node, disks[index], wait=False)
            else:
                node.start(wait=False)

        def leader():
            return next((node for node in nodes if ask(node, "GET", "sys/health").status == 200), None)

        return eventually(leader, "a node leads", tolerate=OSError)

    write_and_save(nodes[0], "new")
    leader = restart(rolled_back=1)
    assert_is_itself(leader)
    assert value(leader) == "new" and "data_diverged" not in problems(leader)
    assert "rolled-back" in await_problem(restart(rolled_back=3), "restored")

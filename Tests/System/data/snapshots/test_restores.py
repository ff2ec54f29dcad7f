"""Restores refuse damaged snapshots, have their own settings for buckets, and begin one cluster only."""

import contextlib
import hashlib
import io
import os
import shutil
import socket
import struct
import tarfile
from pathlib import Path

import pytest

from harness.bucket import Bucket
from harness.waiting import HANG_LIMIT, eventually

from .nodes import SNAPSHOT, ask, command, fill, value


@pytest.fixture(scope="module")
def origin(module_servers):
    """A server with a snapshot that is too large to stay in memory."""
    server = module_servers.start(listener="max_request_size = 4000000")
    server.snapshot = fill(server, megabytes=3)
    return server


@pytest.fixture(scope="module")
def bucket(origin):
    with contextlib.closing(Bucket()) as bucket:
        bucket.objects["/backups/lab/a.snap"] = origin.snapshot
        bucket.variables = {
            "COFFER_RESTORE_S3_ENDPOINT": bucket.address,
            "COFFER_RESTORE_S3_REGION": "lab",
            "COFFER_RESTORE_S3_ACCESS_KEY_ID": "BUCKET",
            "COFFER_RESTORE_S3_SECRET_ACCESS_KEY": "secret",
            "AWS_ACCESS_KEY_ID": "SEAL",
            "AWS_SECRET_ACCESS_KEY": "other",
            "AWS_REGION": "eu-central-1",
        }
        yield bucket


def changed(snapshot, change):
    """The snapshot with other entries, and with checksums that match them."""
    with tarfile.open(fileobj=io.BytesIO(snapshot)) as archive:
        files = {member.name: archive.extractfile(member).read() for member in archive}
    state = io.BytesIO(files["state.bin"])
    first, entries = state.readline(), []
    while lengths := state.read(8):
        entries.append([state.read(length) for length in struct.unpack(">II", lengths)])
    change(entries, next(place for place, (key, _) in enumerate(entries) if key.endswith(b"/b")))
    files["state.bin"] = first + b"".join(struct.pack(">II", *map(len, entry)) + b"".join(entry) for entry in entries)
    sums = (f"{hashlib.sha256(files[name]).hexdigest()}  {name}\n" for name in ("meta.json", "state.bin"))
    files["SHA256SUMS"] = "".join(sums).encode()
    result = io.BytesIO()
    with tarfile.open(fileobj=result, mode="w:gz", compresslevel=0, format=tarfile.USTAR_FORMAT) as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return result.getvalue()


def swap_values(entries, place):
    entries[place][1], entries[place + 1][1] = entries[place + 1][1], entries[place][1]


def successor(servers, origin, **options):
    """An empty server with the same seal."""
    server = servers.prepare(**options)
    server.root = origin.root
    shutil.copy(Path(origin.folder, "seal.key"), server.folder)
    return server


@pytest.mark.parametrize(
    ("change", "reason", "needs_keys"),
    [
        (lambda entries, place: entries.insert(0, entries.pop(place)), "its keys are not in order", False),
        (lambda entries, place: entries.pop(place), "keys instead of", False),
        (swap_values, "it was changed after it was taken", True),
    ],
    ids=["order", "count", "values"],
)
def test_a_damaged_snapshot_changes_nothing(servers, origin, tmp_path, change, reason, needs_keys):
    file = tmp_path / "a.snap"
    file.write_bytes(changed(origin.snapshot, change))
    assert needs_keys or reason in command(origin, "operator", "raft", "snapshot", "inspect", file).stderr
    assert ask(origin, "POST", SNAPSHOT, file.read_bytes()).status == 400
    assert reason in command(origin, "operator", "raft", "snapshot", "restore", "-force", file).stderr
    assert value(origin) == "newer"
    new = successor(servers, origin)
    new.start(wait=False, flags=[f"-restore={file}"])
    assert new.process.wait(HANG_LIMIT) == 1
    assert reason in new.log_tail()
    if needs_keys:
        new.start(flags=[f"-restore={file}", "-restore-damaged"])
        assert value(new) == "saved"


def test_a_snapshot_of_vault_is_not_called_damaged(servers, origin):
    file = Path(__file__).parents[1] / "migrate/vault-2.0.1.snap"
    new = successor(servers, origin)
    new.start(wait=False, flags=[f"-restore={file}"])
    assert new.process.wait(HANG_LIMIT) == 1
    texts = [command(origin, "operator", "raft", "snapshot", verb, file).stderr for verb in ("inspect", "restore")]
    for text in [*texts, new.log_tail()]:
        assert "coffer migrate vault" in text and "damaged" not in text, text
    assert value(origin) == "newer"


def test_a_file_on_disk_needs_a_token(origin):
    assert ask(origin, "POST", SNAPSHOT, origin.snapshot, token=None).status == 403


def test_only_the_first_pod_restores_and_only_without_other_data(servers, origin, bucket):
    first = successor(servers, origin, node="pod-0")
    pods = [first, servers.prepare(node="pod-1", joins=first)]
    for pod in pods:
        urls = ",".join(f"http://{each.node}.localhost:{each.port}" for each in pods)
        pod.environment = {**bucket.variables, "HOSTNAME": pod.node, "COFFER_RESTORE_PODS": urls}
        pod.start(wait=False, flags=["-restore=s3://backups/lab/a.snap"])
    for pod in pods:
        eventually(lambda pod=pod: value(pod) == "saved", f"{pod.node} serves", tolerate=(OSError,))
    assert [ask(pod, "GET", "sys/health").json["standby"] for pod in pods] == [False, True]
    assert bucket.signers == [("BUCKET", "lab")]

    first.kill()
    shutil.rmtree(first.store)
    first.start(wait=False, flags=["-restore=s3://backups/lab/a.snap"])
    eventually(lambda: ask(first, "GET", "sys/health").status == 501, "the first pod is empty", tolerate=(OSError,))
    assert len(bucket.signers) == 1


def test_the_command_restores_from_a_bucket(origin, bucket):
    restore = ("operator", "raft", "snapshot", "restore")
    assert "NoSuchKey" in command(origin, *restore, "s3://backups/b.snap", **bucket.variables).stderr
    done = command(origin, *restore, "-s3-region=other", "s3://backups/lab/a.snap", **bucket.variables)
    assert done.returncode == 0, done.stderr
    assert bucket.signers[-1] == ("BUCKET", "other")
    assert value(origin) == "saved"


@pytest.mark.parametrize("token", [None, "hvs.unknown", "default"])
def test_only_who_may_restore_gets_a_file_on_the_data_volume(servers, token):
    server = servers.start()
    if token == "default":
        token = ask(server, "POST", "auth/token/create", {"policies": ["default"]}).json["auth"]["client_token"]

    def has_file():
        folder = server.private("fd")
        return any("/spool-" in os.path.realpath(f"{folder}/{name}") for name in os.listdir(folder))

    def begin_upload(token):
        """The server has read most of this when it returns, because sockets buffer less."""
        client = socket.create_connection(("127.0.0.1", server.port), timeout=HANG_LIMIT)
        client.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 16)
        head = f"POST /v1/sys/storage/raft/snapshot HTTP/1.1\r\nHost: h\r\nContent-Length: {30 << 20}\r\n"
        head += f"X-Vault-Token: {token}\r\n" if token else ""
        client.sendall(f"{head}\r\n".encode() + bytes(20 << 20))
        return client

    with begin_upload(token):
        assert not has_file()
    with begin_upload(server.root):
        eventually(has_file, "an operator's snapshot is in a file")

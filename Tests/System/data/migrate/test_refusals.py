"""What `coffer migrate vault` cannot convert gets a clear error and leaves nothing behind."""

import gzip
import json
import re
import subprocess

import pytest

from .recorded import KEYS, SNAPSHOT, WRONG_KEY
from .server import migrate
from .vault_formats import Barrier, read_snapshot, write_snapshot


def assert_refused(binary, folder, source, keys, error):
    before = set(folder.iterdir())
    result = migrate(binary, folder / "data", source, keys)
    assert result.returncode == 1
    assert re.search(error, result.stderr)
    assert set(folder.iterdir()) == before


@pytest.mark.parametrize(
    ("change", "error"),
    [
        pytest.param(lambda good: good[:-1000], "incomplete|damaged", id="cut"),
        pytest.param(lambda good: good[:5000] + bytes([good[5000] ^ 1]) + good[5001:], "damaged", id="changed"),
        pytest.param(lambda good: b"no snapshot", "not a snapshot", id="foreign"),
    ],
)
def test_a_bad_snapshot_is_refused(binary, folder, change, error):
    (folder / "source").write_bytes(change(SNAPSHOT.read_bytes()))
    assert_refused(binary, folder, folder / "source", KEYS, error)


def test_a_missing_snapshot_is_refused(binary, folder):
    assert_refused(binary, folder, folder / "missing", KEYS, "No such file")


@pytest.mark.parametrize(
    ("keys", "error"),
    [
        pytest.param([WRONG_KEY, KEYS[1]], "unseal keys are wrong", id="wrong"),
        pytest.param(KEYS[:1], "needs 2 of 3", id="too few"),
        pytest.param([KEYS[0], KEYS[0]], "entered twice", id="twice"),
    ],
)
def test_bad_keys_are_refused(binary, folder, keys, error):
    assert_refused(binary, folder, SNAPSHOT, keys, error)


def test_restrictions_of_vault_enterprise_stop_the_conversion_until_each_is_dropped_by_name(binary, folder):
    entries = read_snapshot(SNAPSHOT)
    barrier = Barrier(entries, KEYS)
    registration = f"logical/{barrier.mounts()['agent-registry/']['uuid']}/registration"
    auth = json.loads(gzip.decompress(barrier.value("core/auth")[1:]))
    auth["entries"].append({"path": "tls/", "type": "cert", "accessor": "auth_cert_1", "uuid": "tls"})
    added = {"sys/policy/office-hours": b'{"Type":2,"Raw":"main = false"}', registration: b"{}"}
    added |= {"core/auth": json.dumps(auth).encode(), "auth/tls/crls/stolen": b'{"serials":{"5":{}}}'}
    for path, value in added.items():
        entries[path] = barrier.encrypt(path, value)
    source, target = folder / "restricted.snap", folder / "data"
    write_snapshot(source, sorted(entries.items()))

    flags = []
    for name in ("office-hours", "agent-registry/", "auth/tls/crls/stolen"):
        result = migrate(binary, target, source, KEYS, *flags)
        assert result.returncode == 1
        assert name in result.stderr
        assert not target.exists()
        flags.append(f"-drop-restriction={name}")
    result = migrate(binary, target, source, KEYS, *flags)
    assert result.returncode == 0, result.stderr


@pytest.fixture
def migrate_to_disk(binary, folder, private_mounts):
    """Converts to a path on a new disk. The output ends with what the disk has afterwards."""

    def run(size, path, keys):
        script = 'mount -t tmpfs -o "size=$1" tmpfs "$0" || exit 9; shift; "$@"; status=$?; ls -A "$0"; exit $status'
        command = [binary, "migrate", "vault", f"-to={folder / path}", SNAPSHOT]
        typed = "".join(f"{key}\n" for key in keys)
        words = [*private_mounts, "sh", "-c", script, folder, size, *command]
        return subprocess.run(words, input=typed, capture_output=True, text=True)

    return run


@pytest.mark.parametrize("size", ["64k", "1m"], ids=["for the unpacked snapshot", "for the result"])
def test_a_disk_without_space_stays_empty(migrate_to_disk, size):
    result = migrate_to_disk(size, "data", KEYS)
    assert result.returncode == 1
    assert re.search("storage is full|No space left", result.stderr)
    assert result.stdout == ""


def test_a_mount_point_is_refused_before_the_keys_are_asked_for(migrate_to_disk):
    result = migrate_to_disk("1m", ".", [])
    assert result.returncode == 1
    assert "mount point" in result.stderr

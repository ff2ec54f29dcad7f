"""The conversion never loses a version of a secret in silence."""

import pytest

from .recorded import KEYS, SNAPSHOT
from .server import migrate
from .vault_formats import Barrier, fields, message, read_snapshot, write_snapshot

PATH, CURRENT_VERSION = 1, 3


@pytest.fixture
def barrier():
    return Barrier(read_snapshot(SNAPSHOT), KEYS)


def entries_of(barrier, kind):
    mount = barrier.mounts()["secret/"]["uuid"]
    return [name for name in barrier.entries if name.startswith(f"logical/{mount}/") and f"/{kind}/" in name]


def convert(binary, folder, barrier):
    write_snapshot(folder / "source", barrier.entries.items())
    return migrate(binary, folder / "data", folder / "source", KEYS)


@pytest.mark.parametrize("current", [0, 1, 1000, 2**32, 2**63])
def test_versions_that_do_not_fit_the_current_one_are_refused(binary, folder, barrier, current):
    records = ((name, barrier.value(name)) for name in entries_of(barrier, "metadata"))
    name, record = next(each for each in records if fields(each[1]).get(CURRENT_VERSION, 0) > 1)
    barrier.entries[name] = barrier.encrypt(name, record + message({CURRENT_VERSION: current}))
    result = convert(binary, folder, barrier)
    assert result.returncode == 1
    assert f"the secret {fields(record)[PATH].decode()} is damaged" in result.stderr
    assert not (folder / "data").exists()


def test_a_version_without_a_value_is_reported(binary, folder, barrier):
    del barrier.entries[entries_of(barrier, "versions")[0]]
    result = convert(binary, folder, barrier)
    assert result.returncode == 0
    assert result.stdout.count("has no value in the source") == 1
    assert "belong to no version" not in result.stdout


def test_values_without_a_secret_are_reported(binary, folder, barrier):
    for name in entries_of(barrier, "metadata"):
        del barrier.entries[name]
    result = convert(binary, folder, barrier)
    assert result.returncode == 0
    assert f"belong to no version of a secret were left out: {len(entries_of(barrier, 'versions'))}" in result.stdout


def test_values_without_their_salt_are_refused(binary, folder, barrier):
    del barrier.entries[entries_of(barrier, "versions")[0].partition("/versions/")[0] + "/salt"]
    result = convert(binary, folder, barrier)
    assert result.returncode == 1 and "salt is missing" in result.stderr
    assert not (folder / "data").exists()

"""Converts damaged data of a Vault. The program must succeed, or end with an error and leave nothing behind.

Checksums and encryption would stop most damage early. So entries are decrypted, changed and encrypted again, and
snapshots get the right checksums.
"""

import gzip
import itertools
import json
import os
import random
import re
import shutil
import time

import pytest

from .recorded import HERE, KEYS, SNAPSHOT
from .server import migrate
from .vault_formats import Barrier, read_snapshot, varint, write_snapshot

NUMBERS = [0, -1, 2**31, 2**32, 2**63 - 1, -(2**63), 2**63 // 10**9 + 1]
TEXTS = ["", "/", "..", "\0", "ü" * 300, "0001-01-01T00:00:00Z", "1000-01-01T00:00:00Z", "9999-12-31T23:59:59Z"]
OTHERS = [None, True, [], {}, [None], 1.5, 2**64]


def changed_bytes(data, chance):
    """Replaces a few bytes, often by a large number of protobuf."""
    start = chance.randrange(len(data) + 1)
    new = chance.choice([b"", chance.randbytes(1), b"\xff" * 4, varint(chance.choice(NUMBERS) % 2**64)])
    return data[:start] + new + data[start + chance.choice([len(new), 1, len(data)]) :]


def changed_json(value, chance):
    """Most changes keep the type, so that the conversion goes on."""
    if isinstance(value, dict):
        return {name: changed_json(member, chance) for name, member in value.items()}
    if isinstance(value, list):
        return [changed_json(element, chance) for element in value]
    if type(value) is int and chance.random() < 0.3:
        return chance.choice(NUMBERS)
    return chance.choice(TEXTS + OTHERS) if chance.random() < 0.05 else value


def changed_value(value, chance):
    if value.startswith(b"G\x1f\x8b"):
        return b"G" + gzip.compress(changed_value(gzip.decompress(value[1:]), chance))
    try:
        return json.dumps(changed_json(json.loads(value), chance)).encode()
    except ValueError:
        return changed_bytes(value, chance)


def write_source(path, barrier, database, chance):
    entries = dict(barrier.entries)
    if chance.random() < 0.1:
        damaged = bytearray(database)
        for _ in range(5):
            # The heads and elements of pages are at their beginning.
            damaged[chance.randrange(0, len(damaged), 4096) + chance.randrange(64)] = chance.randrange(256)
        with open(path, "wb") as file:
            return file.write(damaged)
    # By folders, because most entries are versions of secrets.
    folders = {}
    for name in entries:
        folders.setdefault(os.path.dirname(name.split("/versions/")[0].split("/metadata/")[0]), []).append(name)
    for folder in chance.sample(sorted(folders), 6):
        name = chance.choice(folders[folder])
        if entries[name][:4] in barrier.terms and name != "core/keyring":
            entries[name] = barrier.encrypt(name, changed_value(barrier.value(name), chance))
        else:
            entries[name] = changed_bytes(entries[name], chance)
    write_snapshot(path, entries.items())


@pytest.fixture(scope="module")
def originals():
    return Barrier(read_snapshot(SNAPSHOT), KEYS), gzip.decompress((HERE / "vault.db.gz").read_bytes())


def convert_damaged(binary, folder, originals, seed):
    write_source(folder / "source", *originals, random.Random(seed))
    result = migrate(binary, folder / "data", folder / "source", KEYS)
    # A damaged transit key stops the conversion, with advice on how to go on without it.
    if flags := re.findall(r"(-drop-key=.*?)(?:\. Coffer cannot|$)", result.stderr):
        assert (result.returncode, os.listdir(folder)) == (1, ["source"]), f"COFFER_SEED={seed}"
        result = migrate(binary, folder / "data", folder / "source", KEYS, *flags)
    if result.returncode == 0:
        shutil.rmtree(folder / "data")
    else:
        assert result.returncode == 1 and "Error" in result.stderr, f"COFFER_SEED={seed}: {result.stderr[-1000:]}"
    assert os.listdir(folder) == ["source"], f"COFFER_SEED={seed}"


@pytest.mark.parametrize("damage", [*range(1, 11), *(pytest.param(n, marks=pytest.mark.long) for n in range(11, 31))])
def test_damaged_data_is_converted_or_refused(binary, folder, originals, damage):
    convert_damaged(binary, folder, originals, damage)


@pytest.mark.long
@pytest.mark.timeout(1200)
def test_ten_minutes_of_new_damage_is_converted_or_refused(binary, folder, originals, seed):
    end = time.monotonic() + 600
    for damage in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count(seed)):
        convert_damaged(binary, folder, originals, damage)

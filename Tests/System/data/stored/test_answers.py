"""Data that earlier versions stored gives the same answers as it did then.

An archive is named by the commit that wrote it and the version of the storage format (`LogFormat.swift`). Beside it
lies a JSON file with the answers. An answer may have more members than it had; lists must be the same. `record.py`
writes a new archive.
"""

import json
import tarfile

import pytest

from .archives import HERE
from .record import reading

STORED = {path.stem: json.loads(path.read_bytes()) for path in sorted(HERE.glob("*-format*.json"))}
CASES = [
    pytest.param(name, read, answer, id=f"{name} {read[0]} {read[1]} ({read[3] or 'no token'})")
    for name, stored in STORED.items()
    for read, answer in zip(stored["reads"], stored["answers"], strict=True)
]


def differences(expected, got, place=""):
    if isinstance(expected, dict) and isinstance(got, dict):
        for key, value in expected.items():
            if key in got:
                yield from differences(value, got[key], f"{place}.{key}" if place else key)
            else:
                yield f"{place}.{key} is missing"
    elif expected != got:
        yield f"{place}: expected {json.dumps(expected)[:300]}, got {json.dumps(got)[:300]}"


@pytest.fixture(scope="module")
def opened(module_servers, tmp_path_factory):
    """A server for each archive."""
    servers = {}
    for name, stored in STORED.items():
        folder = tmp_path_factory.mktemp(name)
        with tarfile.open(HERE / f"{name}.tar.gz") as tar:
            tar.extractall(folder)
        servers[name] = server = module_servers.prepare(folder=str(folder), key_id=stored["key_id"])
        server.root = stored["values"]["root_token"]
        server.start()
    return servers


@pytest.mark.parametrize(("name", "read", "expected"), CASES)
def test_an_answer_is_as_stored(opened, name, read, expected):
    assert list(differences(expected, reading(opened[name], STORED[name]["values"], read))) == []

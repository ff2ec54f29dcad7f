"""The stored data of real Vaults."""

import gzip
import json
from pathlib import Path

HERE = Path(__file__).parent
SNAPSHOT = HERE / "vault-2.0.1.snap"


def facts(name):
    return json.loads((HERE / f"{name}.json").read_bytes())


FACTS = facts("facts")
# Two of the three unseal keys are enough.
KEYS = FACTS["keys"][:2]
WRONG_KEY = KEYS[0][:5] + ("A" if KEYS[0][5] != "A" else "B") + KEYS[0][6:]


def volume(folder, database="vault.db.gz"):
    """Makes a new folder with the database of a Raft node."""
    folder.mkdir()
    (folder / "vault.db").write_bytes(gzip.decompress((HERE / database).read_bytes()))
    return folder

"""Keys and data on the disk."""

import base64
import os
import re
import subprocess
from pathlib import Path

import pytest

from harness.client import Client
from harness.waiting import eventually

from .bench import CANARY


def test_configuration_hides_keys(servers):
    """CVE-2026-115363: the API, the log and `-test` do not show keys of the configuration."""
    key = os.urandom(32).hex()
    server = servers.start(seal=f'seal "static" {{\n  current_key_id = "trial"\n  current_key = "{key}"\n}}')
    answer = Client(server, server.root).answer("GET", "sys/config/state/sanitized")
    assert answer.status == 200
    assert key.encode() not in answer.body
    assert key.encode() not in Path(server.log_path).read_bytes()

    file = Path(server.folder, "server.hcl")
    file.write_text(file.read_text().replace(key, key[:-2] + "zz"))
    checked = subprocess.run(
        [server.binary, "server", f"-config={file}", "-test"], capture_output=True, cwd=server.folder
    )
    assert checked.returncode == 1
    assert key[:16].encode() not in checked.stdout + checked.stderr


def test_key_files_readable_by_others(servers):
    """The server refuses a seal key file that other users can read."""
    server = servers.prepare()
    Path(server.folder, "seal.key").chmod(0o644)
    server.start(wait=False)
    eventually(lambda: not server.alive, "the server ends")
    assert "0600" in server.log_tail()


def test_data_at_rest(servers):
    """The storage contains no plaintext, and other users cannot read its files."""
    server = servers.start(audit=True)
    admin = Client(server, server.root)
    admin.write("sys/mounts/kv", type="kv", options={"version": "2"})
    admin.write("kv/data/a", data={"password": CANARY})
    token = admin.login("auth/token/create", policies=["default"]).token
    server.stop()
    key = base64.b64decode(Path(server.folder, "seal.key").read_bytes())
    stored = list(Path(server.store).rglob("*"))
    for path in Path(server.store), *stored, Path(server.folder, "audit.log"):
        assert path.stat().st_mode & 0o077 == 0, f"{path} is open to others"
    for file in filter(Path.is_file, stored):
        data = file.read_bytes()
        found = [secret for secret in (CANARY.encode(), token.encode(), server.root.encode(), key) if secret in data]
        assert found == [], file


@pytest.mark.logs("stored data is damaged")
def test_changed_data_is_detected(servers):
    """The server does not return values that were changed in the storage."""
    server = servers.start()
    admin = Client(server, server.root)
    admin.write("sys/mounts/kv", type="kv")
    for name in ("changed", "kept"):
        admin.write("kv/" + name, value="x" * 600)
    server.stop()
    file = Path(server.store, "state", "data.mdb")
    data = bytearray(file.read_bytes())
    # A value follows its key. Older copies of the page can remain in the file.
    for key in list(re.finditer(b"/changed", bytes(data))):
        data[key.end() + 300] ^= 1
    # The state's checksum finds accidents. Whoever does it on purpose can cut it off the header, as in older data.
    header = bytes([52, 0, 0, 0, 0, 0, 1, 0, 2])
    assert header in data
    file.write_bytes(data.replace(header, bytes([24]) + header[1:]))
    server.start()
    assert admin.answer("GET", "kv/changed").status == 500
    assert admin.read("kv/kept") == {"value": "x" * 600}

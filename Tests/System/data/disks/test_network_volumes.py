"""A new data folder is refused on NFS and SMB. One that has data only gets a warning."""

import os
import subprocess

import pytest

from harness.preloading import preload
from harness.waiting import HANG_LIMIT

TYPES = {"NFS": "6969", "SMB": "FE534D42"}


def move_to(server, name):
    preload(server.environment, "network_volume")
    server.environment["FILE_SYSTEM_TYPE"] = TYPES[name]


def check(server):
    words = [server.binary, "server", "-test", f"-config={server.folder}/server.hcl"]
    return subprocess.run(words, env=server.environment, capture_output=True, text=True, timeout=HANG_LIMIT)


@pytest.mark.parametrize(("name", "exists"), [("NFS", True), ("SMB", False)])
def test_a_new_folder_is_refused(servers, name, exists):
    server = servers.prepare()
    move_to(server, name)
    if not exists:
        os.rmdir(server.store)
    checked = check(server)
    assert checked.returncode == 1 and f"is on {name}" in checked.stdout + checked.stderr, checked
    server.start(wait=False)
    assert server.process.wait(HANG_LIMIT) == 1 and f"is on {name}" in server.log_tail()
    assert os.listdir(server.store) == [] if exists else not os.path.exists(server.store)


def test_a_folder_with_data_starts(servers):
    server = servers.start()
    server.stop()
    move_to(server, "NFS")
    assert check(server).returncode != 1
    server.start()
    assert "is on NFS" in server.log_tail(100)

"""A server's data folder, and what the server and the commands say about it."""

import os
import shutil
import subprocess
from pathlib import Path

from harness.waiting import HANG_LIMIT


def database(server):
    return Path(server.store, "state/data.mdb")


def log(server):
    return Path(server.log_path).read_text()


def refusal(server):
    """What a server says that does not start."""
    before = len(log(server)) if os.path.exists(server.log_path) else 0
    server.start(wait=False)
    assert server.process.wait(HANG_LIMIT) == 1, server.log_tail()
    return log(server)[before:]


def operator(server, *words):
    done = subprocess.run([server.binary, "operator", *words], capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


def diagnose(server):
    return operator(server, "diagnose", "-skip=listener", f"-config={server.folder}/server.hcl")


def copy_of(original, servers):
    """A server that is not started, with the data of a stopped one."""
    server = servers.prepare()
    shutil.copytree(original.store, server.store, dirs_exist_ok=True, ignore=shutil.ignore_patterns("*.sock"))
    shutil.copy(Path(original.folder, "seal.key"), server.folder)
    server.root = original.root
    return server

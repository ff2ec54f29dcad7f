"""Runs the commands that pages offer."""

import os
import subprocess
import tempfile
from pathlib import Path


def run_pasted(client, command):
    """The output of a shell in which `coffer` is the program under test, with the client's token."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "coffer").symlink_to(client.server.binary)
        environment = {
            "PATH": f"{folder}:{os.environ['PATH']}",
            "HOME": folder,
            "VAULT_ADDR": client.server.url,
            "VAULT_TOKEN": client.token,
        }
        done = subprocess.run(["sh", "-ec", command], env=environment, capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stderr
    return done.stdout

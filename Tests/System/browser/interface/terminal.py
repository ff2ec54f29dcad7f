"""Runs the commands that pages offer."""

import os
import subprocess
import tempfile
from pathlib import Path

from harness.waiting import HANG_LIMIT


def run_pasted(client, command, **variables):
    """The output of a shell in which `coffer` is the program under test, with the client's token."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "coffer").symlink_to(client.server.binary)
        environment = {
            "PATH": f"{folder}:{os.environ['PATH']}",
            "HOME": folder,
            "VAULT_ADDR": client.server.url,
            "VAULT_TOKEN": client.token,
            **variables,
        }
        done = subprocess.run(
            ["sh", "-ec", command], env=environment, capture_output=True, text=True, timeout=HANG_LIMIT
        )
    assert done.returncode == 0, done.stderr
    return done.stdout


def apply_block(client, block, **variables):
    run_pasted(client, f"cd\ncat > form.hcl <<'FILE'\n{block}\nFILE\ncoffer config apply form.hcl", **variables)

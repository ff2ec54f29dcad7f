"""Somebody who configures a server, by hand and with files."""

import os
import subprocess

from harness.client import Client
from harness.waiting import HANG_LIMIT


class Administrator(Client):
    """The root user of a server, who runs commands in a folder."""

    def __init__(self, server, folder):
        super().__init__(server, server.root)
        self.folder = folder

    def save(self, name, text):
        file = self.folder / name
        file.parent.mkdir(exist_ok=True)
        file.write_text(text)

    def run(self, command, *, status=0, says=(), variables=None):
        """Runs Coffer with these words. It must end with the status and print all texts of `says`."""
        __tracebackhide__ = True
        environment = {**os.environ, "VAULT_ADDR": self.server.url, "VAULT_TOKEN": self.token, "HOME": str(self.folder)}
        done = subprocess.run(
            [self.server.binary, *command.split()],
            capture_output=True,
            text=True,
            env=environment | (variables or {}),
            cwd=self.folder,
            timeout=HANG_LIMIT,
        )
        output = f"{done.stdout[-6000:]}{done.stderr[-3000:]}"
        assert done.returncode == status, f"{command}: status {done.returncode} instead of {status}\n{output}"
        for text in says:
            assert text in done.stdout + done.stderr, f"{command} does not say {text!r}\n{output}"
        return done

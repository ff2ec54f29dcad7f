"""A server whose audit devices are declared in its configuration."""

import json
import os
import signal
import subprocess
from pathlib import Path

from harness.client import Client
from harness.waiting import HANG_LIMIT, eventually


def stanza(kind, path, **options):
    lines = "\n".join(f"    {name} = {json.dumps(str(value))}" for name, value in options.items())
    return f'audit "{kind}" "{path}" {{\n  description = "declared"\n  options {{\n{lines}\n  }}\n}}\n'


class Audited(Client):
    """The root user of a server that is not started yet."""

    def __init__(self, servers):
        super().__init__(servers.prepare())
        self.folder = Path(self.server.folder)

    def start(self, *stanzas):
        self.server.configure(extra="\n".join(stanzas))
        self.server.start()
        self.token = self.server.root

    def reload(self, *stanzas):
        def reloads():
            log = self.log()
            return log.count("reloaded") + log.count("reloading failed")

        self.server.configure(extra="\n".join(stanzas))
        before = reloads()
        self.server.process.send_signal(signal.SIGHUP)
        eventually(lambda: reloads() > before, "the server reloads")

    def devices(self):
        return sorted(self.read("sys/audit"))

    def log(self):
        return self.server.log_tail(10000)

    def command(self, *words, given="", status=0):
        """What the command prints."""
        environment = {**os.environ, "VAULT_ADDR": self.server.url, "VAULT_TOKEN": self.token}
        done = subprocess.run(
            [self.server.binary, *words],
            input=given,
            capture_output=True,
            text=True,
            timeout=HANG_LIMIT,
            env=environment,
        )
        assert done.returncode == status, f"{words}: {done.returncode}: {done.stdout[-2000:]} {done.stderr[-2000:]}"
        return done.stdout

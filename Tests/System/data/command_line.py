"""The program as a client of one server."""

import json
import os
import subprocess

from harness.waiting import HANG_LIMIT


class CommandLine:
    def __init__(self, server):
        self.binary = server.binary
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": server.folder,
            "VAULT_ADDR": server.url,
            "VAULT_TOKEN": server.root,
            "VAULT_MAX_RETRIES": "0",
        }

    def run(self, *words, input="", **environment):
        return subprocess.run(
            [self.binary, *words],
            input=input,
            env={**self.environment, **environment},
            capture_output=True,
            encoding="utf-8",
            timeout=HANG_LIMIT,
        )

    def output(self, *words, **options):
        """What a command prints. It must succeed."""
        result = self.run(*words, **options)
        assert result.returncode == 0, result
        return result.stdout

    def json(self, command, *words, **options):
        """The same as JSON. `command` has the words before the flags."""
        return json.loads(self.output(*command.split(), "-format=json", *words, **options))

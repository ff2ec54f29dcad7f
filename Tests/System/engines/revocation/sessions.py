"""Clients that keep their connection open."""

import contextlib
import os
import subprocess


class Shell(contextlib.AbstractContextManager):
    """A database's own client. It must end at an error, and must not connect again."""

    def __init__(self, *command, **variables):
        self.process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0, env=os.environ | variables
        )

    def ask(self, statements):
        """The first line of the result. Empty if the session has ended."""
        with contextlib.suppress(BrokenPipeError):
            self.process.stdin.write(f"{statements};\n".encode())
        return self.process.stdout.readline().decode().strip()

    def works(self):
        return self.ask("select 1") == "1"

    def __exit__(self, *_):
        with self.process:
            self.process.kill()

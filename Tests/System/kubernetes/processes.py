"""Operators and agents that run beside a test."""

import subprocess
import tempfile
from pathlib import Path

from harness import server_logs
from harness.waiting import HANG_LIMIT, eventually


class Background:
    """A command of Coffer that runs until its `with` ends. Then `log` has its output."""

    def __init__(self, command, environment, folder=None):
        self.file = tempfile.NamedTemporaryFile(prefix="coffer-", suffix=".log")  # noqa: SIM115
        server_logs.watch(self.file.name)
        self.process = subprocess.Popen(
            command, env=environment, cwd=folder, stdin=subprocess.DEVNULL, stdout=self.file, stderr=self.file
        )

    def __enter__(self):
        return self

    def __exit__(self, *error):
        self.process.kill()
        self.process.wait()
        self.log = Path(self.file.name).read_text(errors="replace")
        print(self.log[-3000:])  # pytest shows this if the test fails.
        server_logs.release(self.file.name)
        self.file.close()

    def stop(self):
        """Asks it to end, and returns its exit status."""
        self.process.terminate()
        return self.process.wait(HANG_LIMIT)


def await_operator(cluster, namespace):
    """It takes the lease when the API server serves all its definitions."""
    query = ["get", "lease", "coffer-operator", "-n", namespace, "--ignore-not-found"]
    eventually(lambda: cluster.kubectl(*query), "the operator leads", every=0.5)

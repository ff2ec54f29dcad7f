"""What `make run` starts after the build."""

import contextlib
import os
import signal
import subprocess

from harness import server_logs
from harness.paths import ROOT
from harness.ports import free_port
from harness.waiting import HANG_LIMIT, eventually

READY = "Ctrl-C stops it"


class Node:
    """Scripts/run-node in `home`, on a port of its own."""

    def __init__(self, binary, home):
        self.home, self.folder, self.log = home, home / ".coffer", home / "run-node.log"
        self.port, self.process = free_port(), None
        self.environment = {
            **{name: value for name, value in os.environ.items() if not name.startswith("COFFER_")},
            "HOME": str(home),
            "LC_ALL": "C.UTF-8",
            "COFFER_BINARY": binary,
            "COFFER_FOLDER": str(self.folder),
            "COFFER_PORT": str(self.port),
        }

    @property
    def said(self):
        """Everything since the last start."""
        return self.log.read_text()

    def start(self, until=READY):
        """Returns when the script has said this."""
        self.close()
        # Tests that run in the background ignore SIGINT, and a script cannot trap a signal that it inherits as ignored.
        command = ["env", "--default-signal=INT", ROOT / "Scripts/run-node"]
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                command,
                cwd=self.home,
                env=self.environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        server_logs.watch(self.log)
        eventually(lambda: until in self.said or self.process.poll() is not None, lambda: self.said)
        assert until in self.said

    def press_ctrl_c(self):
        """A terminal sends the signal to the script and to all that it started."""
        os.killpg(self.process.pid, signal.SIGINT)
        self.process.wait(HANG_LIMIT)

    def stop(self):
        """Returns the exit status."""
        self.process.terminate()
        return self.process.wait(HANG_LIMIT)

    def close(self):
        if self.process:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
        server_logs.release(self.log)

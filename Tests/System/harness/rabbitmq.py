"""A RabbitMQ server with its management API on a free port of this machine."""

import base64
import contextlib
import json
import os
import shutil
import signal
import subprocess
import tempfile
import urllib.error
import urllib.request

from harness.paths import TRANSCRIPTS
from harness.ports import free_port
from harness.programs import find
from harness.waiting import HANG_LIMIT, eventually

START = TRANSCRIPTS / "rabbitmq/start-rabbitmq"


class Broker:
    """The administrator is `admin` with the password `admin-pw`."""

    def __init__(self):
        find("rabbitmq-server")
        self.folder = tempfile.mkdtemp(prefix="coffer-rabbitmq-")
        self.port, self.other_port = free_port(), free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.process = None
        self.start()

    def start(self, bound=180):
        # A group of its own, so that the script's children end with it.
        with open(os.path.join(self.folder, "log"), "ab") as log:
            self.process = subprocess.Popen(
                ["bash", START, str(self.port), str(self.other_port)],
                cwd=self.folder,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

        def serves():
            assert self.process.poll() is None, f"RabbitMQ ended with {self.process.returncode}"
            return self.users() is not None

        try:
            eventually(serves, "RabbitMQ serves", within=bound, every=0.2, tolerate=OSError)
        except BaseException:
            self.remove()
            raise

    def get(self, path):
        request = urllib.request.Request(
            f"{self.url}/api/{path}", headers={"Authorization": "Basic " + base64.b64encode(b"admin:admin-pw").decode()}
        )
        with urllib.request.urlopen(request, timeout=HANG_LIMIT) as answer:
            return json.load(answer)

    def users(self):
        """The names of all users but the administrator."""

        def listed():
            try:
                return {user["name"] for user in self.get("users")}
            except urllib.error.HTTPError as error:
                # RabbitMQ can fail to list its users while one of them is deleted.
                if error.code != 500:
                    raise

        return eventually(listed, "RabbitMQ lists its users", every=0.1) - {"admin"}

    def kill(self):
        if self.process:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
            self.process = None

    def remove(self):
        self.kill()
        shutil.rmtree(self.folder, ignore_errors=True)

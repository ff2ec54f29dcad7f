"""A RabbitMQ server with its management API on a free port of this machine."""

import base64
import json
import os
import shutil
import signal
import subprocess
import tempfile
import time
import urllib.error
import urllib.request

from harness.ports import free_port

START = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "Conformance", "rabbitmq", "start-rabbitmq")


class Broker:
    """The administrator is `admin` with the password `admin-pw`."""

    def __init__(self):
        self.folder = tempfile.mkdtemp(prefix="coffer-rabbitmq-")
        self.port, self.other_port = free_port(), free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.process = None
        self.start()

    def start(self, bound=90):
        # A group of its own, so that the script's children end with it.
        with open(os.path.join(self.folder, "log"), "ab") as log:
            self.process = subprocess.Popen(
                ["bash", START, str(self.port), str(self.other_port)], cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log,
                stderr=log, start_new_session=True)
        end = time.monotonic() + bound
        while True:
            try:
                self.users()
                return
            except OSError:
                if time.monotonic() > end or self.process.poll() is not None:
                    self.remove()
                    raise RuntimeError("RabbitMQ does not start")
                time.sleep(0.2)

    def users(self):
        """The names of all users but the administrator."""
        request = urllib.request.Request(
            self.url + "/api/users", headers={"Authorization": "Basic " + base64.b64encode(b"admin:admin-pw").decode()})
        end = time.monotonic() + 30
        while True:
            try:
                with urllib.request.urlopen(request, timeout=30) as answer:
                    return {user["name"] for user in json.load(answer)} - {"admin"}
            except urllib.error.HTTPError as error:
                # RabbitMQ can fail to list its users while one of them is deleted.
                if error.code != 500 or time.monotonic() > end:
                    raise
                time.sleep(0.1)

    def kill(self):
        if self.process:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
            self.process = None

    def remove(self):
        self.kill()
        shutil.rmtree(self.folder, ignore_errors=True)

"""An OpenLDAP server on a free port of this machine."""

import os
import shutil
import signal
import subprocess
import tempfile
import time

from harness.ports import free_port

START = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "Conformance", "ldap-secrets", "start-directory")
ROOT = "dc=example,dc=com"


class Directory:
    """The account `cn=vault` with the password `vault-pw` may change everything."""

    def __init__(self):
        self.folder = tempfile.mkdtemp(prefix="coffer-directory-")
        self.port = free_port()
        self.url = f"ldap://127.0.0.1:{self.port}"
        environment = {**os.environ, "PATH": os.environ["PATH"] + ":/usr/sbin"}
        with open(os.path.join(self.folder, "log"), "wb") as log:
            self.process = subprocess.Popen(
                ["bash", START, str(self.port)], cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment,
                start_new_session=True)
        end = time.monotonic() + 30
        while True:
            try:
                self.users()
                return
            except subprocess.CalledProcessError:
                if time.monotonic() > end or self.process.poll() is not None:
                    self.remove()
                    raise RuntimeError("slapd does not start")
                time.sleep(0.1)

    def users(self):
        """The names of the accounts that were created on demand."""
        found = subprocess.run(
            ["ldapsearch", "-x", "-LLL", "-o", "ldif-wrap=no", "-H", self.url, "-D", f"cn=admin,{ROOT}", "-w", "admin-pw", "-b", ROOT,
             "(cn=v_*)", "cn"], capture_output=True, text=True, check=True, timeout=30)
        return {line[4:] for line in found.stdout.splitlines() if line.startswith("cn: ")}

    def remove(self):
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)

"""An OpenLDAP server on a free port of this machine."""

import contextlib
import os
import shutil
import signal
import subprocess
import tempfile

from harness.paths import TRANSCRIPTS
from harness.ports import free_port
from harness.programs import find, search_path
from harness.waiting import HANG_LIMIT, eventually

START = TRANSCRIPTS / "ldap-secrets/start-directory"
ROOT = "dc=example,dc=com"


class Directory:
    """The account `cn=vault` with the password `vault-pw` may change everything."""

    def __init__(self, log_level="0"):
        find("slapd")
        self.folder = tempfile.mkdtemp(prefix="coffer-directory-")
        self.port = free_port()
        self.url = f"ldap://127.0.0.1:{self.port}"
        environment = {**os.environ, "PATH": search_path(), "SLAPD_LOG_LEVEL": log_level}
        with open(os.path.join(self.folder, "log"), "wb") as log:
            self.process = subprocess.Popen(
                ["bash", START, str(self.port)],
                cwd=self.folder,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=environment,
                start_new_session=True,
            )

        def serves():
            assert self.process.poll() is None, f"slapd ended with {self.process.returncode}"
            return self.users() is not None

        try:
            eventually(serves, "slapd serves", every=0.1, tolerate=subprocess.CalledProcessError)
        except BaseException:
            self.remove()
            raise

    def users(self):
        """The names of the accounts that were created on demand."""
        found = subprocess.run(
            [
                "ldapsearch",
                "-x",
                "-LLL",
                "-o",
                "ldif-wrap=no",
                "-H",
                self.url,
                "-D",
                f"cn=admin,{ROOT}",
                "-w",
                "admin-pw",
                "-b",
                ROOT,
                "(cn=v_*)",
                "cn",
            ],
            capture_output=True,
            text=True,
            check=True,
            timeout=HANG_LIMIT,
        )
        return {line[4:] for line in found.stdout.splitlines() if line.startswith("cn: ")}

    def remove(self):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)

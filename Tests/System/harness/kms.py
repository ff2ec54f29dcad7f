"""An emulation of AWS KMS with one key. It is the one of the transcripts, and checks each request's signature."""

import os
import socket
import subprocess
import sys
import tempfile

from harness.paths import TRANSCRIPTS
from harness.ports import free_port
from harness.waiting import eventually

SCRIPT = TRANSCRIPTS / "seals/kms.py"
ACCESS_KEY, SECRET_KEY = "AKIAEXAMPLE", "not-a-secret"


class KMS:
    def __init__(self):
        self.folder, self.port = tempfile.TemporaryDirectory(), free_port()
        self.process = subprocess.Popen(
            [sys.executable, SCRIPT, str(self.port)],
            cwd=self.folder.name,
            env={"AWS_ACCESS_KEY_ID": ACCESS_KEY, "AWS_SECRET_ACCESS_KEY": SECRET_KEY},
        )
        try:
            eventually(self._listens, "the emulation of KMS listens")
        except BaseException:
            self.close()
            raise

    def _listens(self):
        assert self.process.poll() is None, "the emulation of KMS has ended"
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    @property
    def stanza(self):
        """With these keys and this address, a server has no reason to ask anybody else."""
        return f'''seal "awskms" {{
  region = "eu-central-1"
  kms_key_id = "alias/vault"
  endpoint = "http://127.0.0.1:{self.port}"
  access_key = "{ACCESS_KEY}"
  secret_key = "{SECRET_KEY}"
}}'''

    def count(self, operation):
        """How often it was asked for this operation."""
        with open(os.path.join(self.folder.name, "kms.log")) as log:
            return sum(line.startswith(operation + " ") for line in log)

    def close(self):
        self.process.kill()
        self.process.wait()
        self.folder.cleanup()

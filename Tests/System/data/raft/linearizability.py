"""Builds and runs the Go program in the folder `checker`, which decides whether histories are linearizable."""

import json
import subprocess
from pathlib import Path

from harness.programs import Missing, find

SOURCE = Path(__file__).with_name("checker")


class Checker:
    def __init__(self, folder):
        """Go may have to download Porcupine, so this cannot run in a private network."""
        go, self.program = find("go"), folder / "checker"
        download = subprocess.run([go, "mod", "download"], cwd=SOURCE, capture_output=True, text=True)
        if download.returncode != 0:
            raise Missing(f"Go cannot get Porcupine: {download.stderr.strip()}")
        # Git refuses to describe a checkout of another user, as in a container.
        subprocess.run([go, "build", "-buildvcs=false", "-o", self.program, "."], cwd=SOURCE, check=True)

    def run(self, histories, *flags):
        return subprocess.run([self.program, *flags], input=json.dumps(histories), capture_output=True, text=True)

    def verdicts(self, histories, *flags):
        """For each history, "legal", "illegal" or "undecided"."""
        done = self.run(histories, *flags)
        assert done.returncode in (0, 1), done.stderr
        return json.loads(done.stdout)

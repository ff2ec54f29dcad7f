"""The compilers and runtimes that tests use. Scripts/language knows their versions."""

import functools
import subprocess
from pathlib import Path

from gate import ROOT

# Each program, and the one whose version and folder count for it.
PROGRAMS: dict[str, str] = {
    "cc": "cc",
    "go": "go",
    "gofmt": "go",
    "java": "java",
    "mvn": "mvn",
    "node": "node",
    "npm": "node",
}


class MissingLanguage(Exception):
    """The machine lacks it, or has a version that is too old."""


@functools.cache
def folder_of(program: str) -> Path:
    done = subprocess.run([ROOT / "Scripts/language", PROGRAMS[program]], capture_output=True, text=True)
    if done.returncode != 0:
        raise MissingLanguage(done.stderr.strip())
    return Path(done.stdout.strip())

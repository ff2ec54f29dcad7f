"""Where things are."""

import functools
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
TRANSCRIPTS = ROOT / "Tests/Conformance"
QUICK_BUILD = ROOT / ".build/quick/release"


@functools.cache
def cache():
    return Path(subprocess.check_output([ROOT / "Scripts/cache-folder"], text=True).strip())

"""The steps of `make check`, `make test` and `make test-long`."""

import functools
import subprocess
from pathlib import Path

ROOT: Path = Path(__file__).resolve().parents[2]


@functools.cache
def cache() -> Path:
    return Path(subprocess.check_output([ROOT / "Scripts/cache-folder"], text=True).strip())

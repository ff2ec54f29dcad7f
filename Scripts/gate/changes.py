"""Which files have changed since a step last passed."""

import os
import time
from pathlib import Path

from gate import ROOT

IGNORED: frozenset[str] = frozenset({".build", ".coffer", ".git", ".ruff_cache", "__pycache__", "node_modules"})


def all_paths() -> list[Path]:
    """Folders are included, because only its folder shows that a file was deleted."""
    found = []
    for parent, folders, files in os.walk(ROOT):
        folders[:] = [folder for folder in folders if folder not in IGNORED]
        found += [Path(parent, name).relative_to(ROOT) for name in folders + files if name not in IGNORED]
    return sorted(found)


class Stamp:
    def __init__(self, name: str) -> None:
        self.file = ROOT / ".build/stamps" / name
        # What is edited while the step runs counts as changed the next time.
        self.began = time.time_ns()

    def changed(self) -> list[Path]:
        since = int(self.file.read_text()) if self.file.exists() else 0
        # Unlike the time of modification, this one also changes when a file is moved.
        return [path for path in all_paths() if (ROOT / path).lstat().st_ctime_ns >= since]

    def passed(self) -> None:
        self.file.parent.mkdir(parents=True, exist_ok=True)
        self.file.write_text(str(self.began))

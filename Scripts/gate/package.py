"""The targets of Package.swift."""

import dataclasses
import functools
import json
import os
import subprocess
from pathlib import Path

from gate import ROOT


@dataclasses.dataclass(frozen=True)
class Target:
    name: str
    path: Path
    is_test: bool
    dependencies: frozenset[str]


@functools.cache
def targets() -> dict[str, Target]:
    command = ["Scripts/toolchain", "swift", "package", "--scratch-path", ".build/manifest", "dump-package"]
    environment = {**os.environ, "COFFER_DECLARED_IMPORTS": "1"}
    found = {}
    for target in json.loads(subprocess.check_output(command, cwd=ROOT, env=environment))["targets"]:
        # A dependency looks like {"target": ["Kernel", null]}.
        names = frozenset(next(iter(dependency.values()))[0] for dependency in target["dependencies"])
        found[target["name"]] = Target(target["name"], Path(target["path"]), target["type"] == "test", names)
    return found


@functools.cache
def reachable(name: str) -> frozenset[str]:
    """The target and everything that it depends on, also indirectly."""
    return frozenset({name}).union(*map(reachable, targets()[name].dependencies))

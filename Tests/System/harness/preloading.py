"""The C files of this folder, as libraries for LD_PRELOAD."""

import atexit
import functools
import shutil
import tempfile
from pathlib import Path

from harness.programs import compile_library


def preload(environment, name):
    environment["LD_PRELOAD"] = f"{environment.get('LD_PRELOAD', '')} {_library(name)}".strip()


@functools.cache
def _library(name):
    folder = Path(tempfile.mkdtemp(prefix="coffer-preload-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    return compile_library(Path(__file__).with_name(f"{name}.c"), folder / f"{name}.so")

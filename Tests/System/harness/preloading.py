"""The C files of this folder, as libraries for LD_PRELOAD."""

import atexit
import functools
import shutil
import subprocess
import tempfile
from pathlib import Path

from harness.programs import find


def preload(environment, name):
    environment["LD_PRELOAD"] = f"{environment.get('LD_PRELOAD', '')} {_library(name)}".strip()


@functools.cache
def _library(name):
    compiler, library = find("cc"), Path(tempfile.mkdtemp(prefix="coffer-preload-"), f"{name}.so")
    atexit.register(shutil.rmtree, library.parent, ignore_errors=True)
    subprocess.run([compiler, "-shared", "-fPIC", "-o", library, Path(__file__).with_name(f"{name}.c")], check=True)
    return library

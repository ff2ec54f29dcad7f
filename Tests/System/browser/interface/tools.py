"""The npm packages that check the pages. They are installed once, into the cache."""

import fcntl
import shutil
import subprocess

from harness.paths import cache
from harness.programs import Missing, find

VERSIONS = {"axe-core": "4.14.2", "typescript": "7.1.2"}


def file_of(package, name):
    """The path of a file in the package."""
    wanted = f"{package}@{VERSIONS[package]}"
    prefix = cache() / "web-tools" / wanted
    prefix.parent.mkdir(parents=True, exist_ok=True)
    # Tests in other processes may want it at the same time.
    with open(f"{prefix}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not prefix.is_dir():
            install(wanted, prefix)
    return prefix / "node_modules" / package / name


def install(wanted, prefix):
    """The folder gets its name only when it is complete."""
    partial = prefix.with_name(prefix.name + ".partial")
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir()
    options = ["--prefix", partial, "--ignore-scripts", "--no-audit", "--no-fund", "--fetch-retries=0"]
    command = [find("npm"), "install", *options, "--fetch-timeout=60000", wanted]
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    if result.returncode:
        raise Missing(f"npm cannot install {wanted}: " + result.stderr.strip().partition("\n")[0])
    partial.rename(prefix)

"""The npm packages that check the pages. They are installed once, below `.build`."""

import os
import shutil
import subprocess

FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", ".build", "web-tools")
# Debian has no axe-core, and its TypeScript is too old for the pages.
VERSIONS = {"axe-core": "4.14.1", "typescript": "5.9.3"}


def file_of(package, name):
    """The path of a file in the package. If the package cannot be installed, this says so and returns None."""
    wanted = f"{package}@{VERSIONS[package]}"
    prefix = os.path.join(FOLDER, wanted)
    if not os.path.isdir(prefix) and (problem := install(wanted, prefix)):
        print(f"skipped: the checks with {wanted}, because {problem}", flush=True)
        return None
    return os.path.join(prefix, "node_modules", package, name)


def install(wanted, prefix):
    """Returns what went wrong, if anything did. The folder gets its name only when it is complete."""
    if not shutil.which("npm"):
        return "there is no npm"
    partial = prefix + ".partial"
    shutil.rmtree(partial, ignore_errors=True)
    os.makedirs(partial)
    command = ["npm", "install", "--prefix", partial, "--ignore-scripts", "--no-audit", "--no-fund", "--fetch-retries=0", wanted]
    try:
        result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60)
    except subprocess.TimeoutExpired:
        return "the registry does not answer"
    if result.returncode:
        return "npm failed: " + result.stderr.strip().partition("\n")[0]
    os.rename(partial, prefix)
    return None

"""The program and the files of the latest release."""

import shutil
import subprocess

import pytest

from harness.paths import ROOT

# Coffer 0.6.0, from which a cluster upgrades node by node. Its chart serves plain HTTP by default.
LATEST = "98e6e4b3"
# The first test of a release waits for the compiler.
MARKS = [pytest.mark.long, pytest.mark.timeout(3600)]


def program_of(commit):
    return subprocess.check_output([ROOT / "Scripts/earlier-release", commit], text=True).strip()


def files_of(commit, folder):
    """Unpacks what that release's chart and image are made of into `folder`, and returns it."""
    archive = subprocess.check_output(["git", "-C", ROOT, "archive", commit, "Deploy", "Sources", "LICENSE"])
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)
    # The scripts of that commit could replace the toolchain in the cache.
    shutil.copytree(ROOT / "Scripts", folder / "Scripts")
    return folder


def replace_program(server, binary):
    server.stop()
    server.binary = binary
    server.start()

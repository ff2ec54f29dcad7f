"""The programs and files of earlier releases, by their commits."""

import shutil
import subprocess

import pytest

from harness.paths import ROOT

BEFORE_NAMESPACES = "4075a59"
# Coffer 0.3.0, the last with the first format of rotation journals.
BEFORE_MARKER = "a1c33878"
# Coffer 0.4.0, whose leaders renew a marker in their bucket.
WITH_MARKER = "42dc0df2"
# Coffer 0.5.0, in which variables override each of several seals of one type.
OVERRIDES_SEALS = "9ea345a9"
LATEST = OVERRIDES_SEALS
# Coffer 0.6.0, the last whose chart serves plain HTTP by default.
PLAIN_BY_DEFAULT = "98e6e4b3"
# The protocol versions of the recent releases, which docs/operate/upgrade.md lists.
PROTOCOLS = {LATEST: 6, WITH_MARKER: 6, BEFORE_MARKER: 5}
RECENT = list(PROTOCOLS)
RELEASES = [*RECENT, "e5b7f8f2", BEFORE_NAMESPACES]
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

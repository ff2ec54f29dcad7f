"""Debian 13 with its own Swift and C libraries builds Coffer like any other package."""

import pytest

from harness.paths import ROOT

from ..debian import new_debian
from .checkout import copy_checkout

# The test waits for the downloads and the compiler.
pytestmark = [pytest.mark.long, pytest.mark.timeout(2 * 3600)]


def test_a_plain_swift_build_works():
    lines = (ROOT / "Scripts/Debian/packages.txt").read_text().splitlines()
    packages = " ".join(line for line in lines if not line.startswith("#"))
    with new_debian("trixie") as debian:
        debian.run(f"apt-get update -q; apt-get install -y -q --no-install-recommends {packages}")
        copy_checkout(debian.root / "root/coffer")
        debian.run("cd coffer; swift build")
        assert "(Coffer)" in debian.run("coffer/.build/debug/coffer version")
        assert not (debian.root / "root/.cache/coffer").exists()

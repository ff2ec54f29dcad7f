"""The programs that the gates test."""

import subprocess
from collections.abc import Sequence
from pathlib import Path

from gate import ROOT
from gate.summary import Summary

QUICK: Path = ROOT / ".build/quick/release"
OPTIMISED: Path = ROOT / ".build/release/coffer"


def program(summary: Summary) -> bool:
    return summary.command("build the program", ["Scripts/quick-build", "--product", "coffer"])


def unit_tests(summary: Summary, *options: str) -> bool:
    return summary.command("build the program and the unit tests", ["Scripts/quick-build", "--build-tests", *options])


def test_targets(summary: Summary, names: Sequence[str]) -> bool:
    """Without the program and the other test targets."""
    build = ["Scripts/quick-build", "--product", "cofferPackageTests"]
    return summary.command("build the selected unit tests", ["env", f"COFFER_TEST_TARGET={','.join(names)}", *build])


def optimised(summary: Summary, in_checkout: bool = False) -> bool:
    settings = ["COFFER_BUILD_CACHE=off"] if in_checkout else []
    return summary.command("build the optimised program", ["env", *settings, "Scripts/optimised-build"])


def test_plugin(summary: Summary) -> bool:
    """Without Go, the tests of plugins are skipped, and say why."""
    return summary.command("build the test plugin", ["Scripts/test-plugin", "--if-possible", "puppet"])


def static() -> Path:
    return ROOT / subprocess.check_output([ROOT / "Scripts/Release/static-program"], text=True).strip()

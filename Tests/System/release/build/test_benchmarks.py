"""No suite runs the benchmarks, so a change of the harness could break them unnoticed."""

import sys

from harness.paths import ROOT

from ..commands import output_of


def test_each_benchmark_starts():
    scripts = sorted(ROOT.glob("Benchmarks/*/run"))
    assert scripts
    for script in scripts:
        assert "usage:" in output_of(sys.executable, script, "--help"), script

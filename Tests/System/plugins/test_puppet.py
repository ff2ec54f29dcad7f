"""The source of the test plugin."""

import subprocess
from pathlib import Path

from harness.programs import find


def test_it_passes_gofmt():
    assert subprocess.check_output([find("gofmt"), "-l", Path(__file__).with_name("puppet")], text=True) == ""

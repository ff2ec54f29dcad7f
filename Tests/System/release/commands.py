"""Commands that must succeed."""

import subprocess

from harness.paths import ROOT


def output_of(*command, **settings):
    __tracebackhide__ = True
    done = subprocess.run(command, capture_output=True, text=True, errors="replace", **settings)
    assert done.returncode == 0, f"{command} ended with {done.returncode}:\n{done.stdout[-4000:]}{done.stderr[-4000:]}"
    return done.stdout


def readelf(*arguments):
    return output_of(ROOT / "Scripts/toolchain", "readelf", "--wide", *arguments)

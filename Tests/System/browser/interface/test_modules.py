"""The modules that need no page, and the types of all of them."""

import subprocess
from pathlib import Path

import pytest

from harness.programs import find

from . import tools

pytestmark = pytest.mark.independent

HERE = Path(__file__).parent


def node(*arguments):
    """Its exit status. The report of a failure has its output."""
    return subprocess.run([find("node"), *arguments]).returncode


@pytest.mark.parametrize("file", sorted(HERE.glob("modules/*.test.mjs")), ids=lambda file: file.name.split(".")[0])
def test_modules_pass_their_tests_in_node(file):
    assert node("--test", file) == 0


def test_the_types_are_right():
    assert node(tools.file_of("typescript", "lib/tsc.js"), "-p", HERE) == 0

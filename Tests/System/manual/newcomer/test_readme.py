"""Walks through the README as a newcomer would: runs the commands of its marked blocks and compares what they print.

A block is marked by a comment on the line before it:
  <!-- walk: start -->     the block's `make run` is started and stays
  <!-- walk -->            commands, run one after the other in one shell
  <!-- walk: restart -->   the same, after Ctrl-C and `make run` again
harness/console.py describes the blocks.

The walk takes place in a folder and on a port of its own; port 8200 in the README is read as that port. Of `make run`,
it leaves out the build.
"""

import contextlib
import re

import pytest

from harness.console import Shell, commands, difference, matches, squeezed
from harness.paths import QUICK_BUILD, ROOT

BLOCK = re.compile(r"<!-- walk(?:: (\w+))? -->\n```console\n(.*?)```", re.S)


@pytest.fixture
def shell(node, binary):
    """In a folder that has the program where `make run` leaves it."""
    built = node.home / QUICK_BUILD.relative_to(ROOT)
    built.mkdir(parents=True)
    (built / "coffer").symlink_to(binary)
    with contextlib.closing(Shell(node.home, node.environment)) as started:
        yield started


def test_the_commands_print_what_the_readme_shows(node, shell):
    def compare(command, wanted, printed):
        wanted, got = squeezed(wanted), squeezed(printed)
        is_as_shown = matches(wanted, got)
        assert is_as_shown, difference(command, wanted, got)

    blocks = BLOCK.findall((ROOT / "README.md").read_text().replace("8200", str(node.port)))
    (first_kind, first_block), *others = blocks
    [(command, wanted)] = commands(first_block)
    assert (first_kind, command) == ("start", "make run")
    node.start()
    compare(command, wanted, node.said.splitlines())

    for kind, block in others:
        if kind == "restart":
            node.press_ctrl_c()
            node.start()
        for command, wanted in commands(block):
            compare(command, wanted, shell.run(command)[0])
    node.press_ctrl_c()

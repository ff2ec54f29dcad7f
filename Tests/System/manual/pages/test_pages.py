"""Runs the commands of the pages in docs, each page with servers of its own. settings.py prepares what a page needs.

One shell runs all `console` blocks of a page; harness/console.py describes them. Each command must end with status 0,
or with another one if the page shows an error below it. If the page shows output, the command must print the same. A
block whose first line is a comment with a file name becomes that file. Other blocks must not contain commands of this
program, unless they need a terminal and begin with `$ `.
"""

import contextlib
import re
import signal

import pytest

from harness.console import Shell, commands, difference, matches, squeezed
from harness.paths import ROOT

from . import access, delivery, first_steps, operation, secrets_engines
from .k3s import K3s
from .real_plugin import RealPlugin
from .settings import PAGES
from .terraform import Terraform

pytestmark = pytest.mark.independent

BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$", re.S | re.M)
# The shell reports a failure anywhere in a pipeline. It is none if `head` ends before the writer has written the rest.
SUCCESS = (0, 128 + signal.SIGPIPE)
LONG = [pytest.mark.long, pytest.mark.timeout(1800)]
SETTINGS = first_steps.SETTINGS | operation.SETTINGS | delivery.SETTINGS | access.SETTINGS | secrets_engines.SETTINGS
SETTINGS["terraform"] = Terraform
LONG_SETTINGS = {"k3s": K3s, "plugins": RealPlugin}
ALL_SETTINGS = SETTINGS | LONG_SETTINGS


def run_page(name, setting, shell):
    for kind, block in BLOCK.findall(PAGES[name].read_text()):
        if kind != "console":
            setting.write(block)
            continue
        for shown, wanted in commands(block):
            if command := setting.command(shown):
                # The report of a test that hangs then ends with the command.
                print("$", command)
                check(command, squeezed(map(setting.placed, wanted)), setting, shell)


def check(command, wanted, setting, shell):
    printed, status = shell.run(command)
    got = squeezed(printed)
    is_refused = any(line.startswith("Code: ") for line in wanted)
    has_right_status = (status not in SUCCESS) == is_refused or command.startswith(setting.any_status)
    is_as_shown = has_right_status and (not wanted or matches(wanted, got))
    assert is_as_shown, f"{difference(command, wanted, got)}\nstatus {status}; end of the log:\n{setting.log()}"


@pytest.mark.parametrize("name", [*SETTINGS, *(pytest.param(name, marks=LONG) for name in LONG_SETTINGS)])
def test_page(name, binary):
    with ALL_SETTINGS[name](binary) as setting:
        setting.prepare()
        with contextlib.closing(Shell(setting.home, setting.environment)) as shell:
            for page in [*setting.previous_pages, name]:
                run_page(page, setting, shell)


@pytest.mark.parametrize("name", ["audit-logs", "recipes"])
def test_the_machine_can_run_all_commands(name):
    """`test_page` leaves out the few commands for which the machine lacks something. This shows that as a skip."""
    SETTINGS[name].require_everything()


def test_no_command_is_outside_of_console_blocks():
    def untested(name):
        plain = BLOCK.sub(lambda found: "" if found[1] == "console" else found[0], PAGES[name].read_text())
        return [f"{name}: {line}" for line in plain.splitlines() if re.match(r" *coffer [a-z]", line)]

    assert [line for name in ALL_SETTINGS for line in untested(name)] == []


def test_each_page_with_console_blocks_has_a_setting():
    assert {name for name, path in PAGES.items() if "```console\n" in path.read_text()} == set(ALL_SETTINGS)


def test_no_page_hides_another_one_of_its_name():
    assert sorted(PAGES.values()) == sorted((ROOT / "docs").rglob("*.md"))

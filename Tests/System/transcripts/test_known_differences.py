"""known-differences.txt has no stale or unexplained entries. The transcripts' tests check that each still differs."""

import pytest

from harness.paths import TRANSCRIPTS

from . import known_differences, runner

pytestmark = pytest.mark.parametrize(
    "file", [known_differences.FILE, known_differences.NESTED_FILE], ids=["root", "nested"]
)


def test_each_entry_names_the_first_line_of_an_exchange(file):
    for name, reasons in known_differences.read(file).items():
        path = TRANSCRIPTS / name
        assert path.is_file() and path.suffix in (".wire", ".cli"), f"{name} is no transcript"
        stale = reasons.keys() - {exchange.line for exchange in runner.exchanges(path)}
        assert not stale, f"no exchange of {name} begins at these lines"


def test_each_entry_gives_a_reason(file):
    for name, reasons in known_differences.read(file).items():
        for line, reason in reasons.items():
            assert reason not in ("", "unexplained"), f"{name}:{line} has no reason"

"""known-differences.txt has no stale or unexplained entries. The transcripts' tests check that each still differs."""

from harness.paths import TRANSCRIPTS

from . import known_differences, runner


def test_each_entry_names_the_first_line_of_an_exchange():
    for name, reasons in known_differences.read().items():
        path = TRANSCRIPTS / name
        assert path.is_file() and path.suffix in (".wire", ".cli"), f"{name} is no transcript"
        stale = reasons.keys() - {exchange.line for exchange in runner.exchanges(path)}
        assert not stale, f"no exchange of {name} begins at these lines"


def test_each_entry_gives_a_reason():
    for name, reasons in known_differences.read().items():
        for line, reason in reasons.items():
            assert reason not in ("", "unexplained"), f"{name}:{line} has no reason"

"""Which tests `make test`, `make test-extended` and FILTER run, and what their summary says."""

import runpy
import sys

import pytest

from gate import builds, costs, lint, selection, suites
from gate.summary import Summary
from harness.paths import ROOT

from ..commands import output_of


def collected(markers):
    paths = [selection.SYSTEM / path for path in (selection.REPLAY, "browser/interface/test_secrets.py", "data/stored")]
    printed = output_of(sys.executable, "-m", "pytest", "--collect-only", "--quiet", "-m", markers, *paths)
    return {line for line in printed.splitlines() if "::" in line}


def test_a_test_is_in_exactly_one_suite():
    core, extended, both = map(collected, (suites.CORE, suites.EXTENDED, suites.BOTH))
    assert core | extended == both and not core & extended
    for area in ("[vso/", "[eso/", "[injector/", "browser/"):
        assert len([name for name in core if area in name]) == 1, area
    assert [name for name in extended if "[kv2/" in name or "data/stored" in name] == []


def test_the_paths_of_the_extended_suite_exist():
    paths = (path.replace("transcripts/", "../Conformance/") for path in suites.EXTENDED_PATHS)
    assert [path for path in paths if not (selection.SYSTEM / path).exists()] == []


def test_tests_that_wait_start_between_those_that_compute():
    expected = {"new": costs.Cost()}
    for seconds in (20, 30, 50):
        expected[f"waits {seconds}"] = costs.Cost(processor=1, wall=seconds)
    for seconds in (1, 2, 3):
        expected[f"computes {seconds}"] = costs.Cost(processor=seconds, wall=3 * seconds)
    order = ["waits 50", "computes 3", "waits 30", "computes 2", "waits 20", "computes 1", "new"]
    assert costs.starting_order(expected) == order
    assert costs.starting_order({"b": costs.Cost(), "a": costs.Cost()}) == ["b", "a"]


def test_ci_runs_both_suites():
    assert (ROOT / ".ci/run").read_text().splitlines()[-2:] == ["make test", "make test-extended"]


@pytest.mark.parametrize(
    ("text", "paths", "has_extended"),
    [
        ("release/test_version", ["release/test_version.py"], True),
        ("Tests/System/data/stored/test_users.py::test_everything", ["data/stored/test_users.py"], False),
        ("no_route_field_command_or_flag", ["data/stored/test_surface.py"], False),
        ("kv2/", [selection.REPLAY], False),
        ("test_transcript[vso/pki.wire]", [selection.REPLAY], True),
        ("42dc0df-users", [""], False),
        (f"{ROOT}/Tests/System/release/test_version.py ", ["release/test_version.py"], True),
        ("Tests/Conformance/vso/pki.wire", [selection.REPLAY], True),
    ],
    ids=["file", "test", "function", "transcripts", "one transcript", "parameter", "full path", "path of a transcript"],
)
def test_a_filter_collects_only_what_it_names(text, paths, has_extended):
    selected = selection.system_tests(selection.normalized(text))
    assert (selected.paths, selected.has_extended) == (paths, has_extended)


def test_a_filter_builds_only_the_targets_that_it_names():
    assert selection.unit_targets("KVEngineTests") == ["KVEngineTests"]
    assert selection.unit_targets("slowHeadersAreCutOff()") == ["NetworkTests"]
    assert selection.unit_targets("BaseTests.StringComparison") == ["BaseTests"]
    assert selection.unit_targets("nothingHasThisName") == []


def test_nothing_is_built_if_lint_fails(monkeypatch):
    monkeypatch.setattr(lint, "run", lambda summary: summary.fail("lint"))
    monkeypatch.setattr(builds, "unit_tests", lambda _: pytest.fail("the build has begun"))
    summary = Summary(None)
    runpy.run_path(str(ROOT / "Scripts/test"))["run_test"](summary, "")
    assert "lint has failed" in summary.closing_note


def test_skips_get_a_line_for_each_cause_and_fail_in_ci(monkeypatch, capsys):
    monkeypatch.setattr(Summary, "report_costs", lambda *_: None)
    at_home, in_ci = Summary(None), Summary(["c"])
    for summary in (at_home, in_ci):
        for name, reason in (("a", "etcd is missing"), ("b", "etcd is missing"), ("c", "a cluster needs root")):
            summary.skip(name, reason)
    assert at_home.finish("test") == 0
    assert capsys.readouterr().out.splitlines() == [
        "SKIPPED 2: etcd is missing. Install it, or put micromamba on PATH. The first is a",
        "SKIPPED 1: a cluster needs root. The first is c",
        "0 passed, 0 failed, 3 skipped",
    ]
    assert in_ci.finish("test") == 1
    assert capsys.readouterr().out.endswith("0 passed, 2 failed, 1 skipped\n")

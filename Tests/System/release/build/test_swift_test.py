"""`swift test` works as in any other package."""

import re

import pytest

from harness.paths import ROOT

from ..commands import output_of

# The first test waits for the compiler.
pytestmark = [pytest.mark.long, pytest.mark.timeout(2 * 3600)]


def swift_test(pattern):
    return output_of("env", "NO_COLOR=1", ROOT / "Scripts/toolchain", "swift", "test", "--filter", pattern, cwd=ROOT)


def test_a_filter_runs_the_tests_of_one_target():
    passed = re.search(r"Test run with (\d+) tests passed", swift_test("KVEngineTests"))
    assert 20 < int(passed[1]) < 1000


def test_the_tests_that_need_an_api_server_are_skipped():
    printed = swift_test("KubernetesClusterTests")
    assert "Suite ClientTests skipped" in printed
    assert not re.search(r"Test (?!run with).* passed after", printed)

"""Runs the program that contains all unit tests."""

import collections
import re
import subprocess
from collections.abc import Iterable, Sequence
from pathlib import Path

from gate import ROOT, package
from gate.summary import Summary

# A target that needs an API server, and the system test that runs it.
WITH_API_SERVER: str = "KubernetesClusterTests"
API_SERVER_TEST: str = "kubernetes/api/test_client.py"
PROGRESS_STEP: int = 250
RESULT: re.Pattern[str] = re.compile(r"\S+ Test (?!run with)(.*?) (passed after|failed after|skipped)(.*)")
PROBLEM: re.Pattern[str] = re.compile(r"✘ (?!(?:Test|Suite) \S+ skipped)|↳ (?!Testing Library)")


def targets() -> list[package.Target]:
    return [target for target in package.targets().values() if target.is_test and target.name != WITH_API_SERVER]


def affected_by(changed: Sequence[Path]) -> list[str]:
    """The test targets that use one of these files."""
    touched = {t.name for t in package.targets().values() if any(path.is_relative_to(t.path) for path in changed)}
    return [t.name for t in targets() if Path("Package.swift") in changed or package.reachable(t.name) & touched]


def run(
    summary: Summary, name: str, build: Path, pattern: str = "", minutes: int = 30, all_rounds: bool = False
) -> None:
    """`pattern` is a regular expression for names such as `KVEngineTests.VersionTests/rollback()`."""
    # The library writes colours into a pipe, too.
    command = ["env", "NO_COLOR=1", *(["COFFER_ALL_ROUNDS=1"] if all_rounds else [])]
    command += ["timeout", f"{minutes}m", "Scripts/toolchain", f"{build}/cofferPackageTests.xctest"]
    command += ["--testing-library", "swift-testing", "--skip", WITH_API_SERVER]
    command += ["--filter", pattern] if pattern else []
    failures = len(summary.failures)
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with summary.step(name), subprocess.Popen(command, cwd=ROOT, text=True, errors="replace", **pipes) as tests:
        is_complete = count(summary, name, tests.stdout)
    # A crash leaves no test to blame. Status 69 means that no test matches the pattern.
    if len(summary.failures) == failures and (tests.returncode not in (0, 69) or not is_complete):
        summary.fail(name, f"ended with status {tests.returncode}" + ("" if is_complete else ", before the last test"))


def count(summary: Summary, name: str, lines: Iterable[str]) -> bool:
    """Returns whether the run came to its end."""
    is_complete = False
    # The report of a crash or of a sanitizer is at the end.
    last: collections.deque[str] = collections.deque(maxlen=300)
    for line in lines:
        last.append(line)
        is_complete = is_complete or " Test run with " in line
        if PROBLEM.match(line):
            print(line, end="", flush=True)
        result = RESULT.match(line)
        if result is None:
            continue
        test, outcome, rest = result.groups()
        # Tests of Unicode names report a known issue if the runtime is not that of Scripts/test-runtime.
        if outcome == "passed after" and "known issue" not in rest:
            summary.passed += 1
            summary.figures[name] += 1
            if summary.figures[name] % PROGRESS_STEP == 0:
                print(f"{summary.figures[name]} passed", flush=True)
        elif outcome == "skipped":
            summary.skip(test, rest.strip(':." ') or "its condition is not met")
        else:
            summary.fail(test)
    if not is_complete:
        print(*last, sep="", flush=True)
    return is_complete

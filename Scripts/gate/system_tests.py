"""Runs the pytest project in Tests/System."""

import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from xml.etree import ElementTree

from gate import ROOT, costs
from gate.summary import Summary

NO_TESTS_SELECTED: int = 5
MAX_WORKERS: int = 16


def run(
    summary: Summary,
    name: str,
    binary: Path,
    markers: str,
    only: str = "",
    max_workers: int = MAX_WORKERS,
    folders: Sequence[str] = ("",),
    without: Sequence[str] = (),
    workers_per_processor: int = 3,
) -> None:
    arguments = [*(f"Tests/System/{folder}" for folder in folders), f"--bin={binary}", f"--only={only}", "-m", markers]
    arguments += [f"--ignore=Tests/System/{path}" for path in without]
    if max_workers > 1:
        # Tests wait for much of their time, so there are more of them than processors.
        workers = min(workers_per_processor * len(os.sched_getaffinity(0)), max_workers, MAX_WORKERS)
        arguments += ["--numprocesses", str(workers), "--dist", "loadgroup"]
    failures = len(summary.failures)
    with summary.step(name), tempfile.TemporaryDirectory() as folder:
        results = Path(folder, "results.xml")
        command = [sys.executable, "-m", "pytest", "--quiet", f"--junitxml={results}", *arguments]
        with subprocess.Popen(command, cwd=ROOT) as pytest:
            try:
                status = pytest.wait()
            except KeyboardInterrupt:
                # pytest has got the signal, too. It still stops its servers, and reports the failures so far.
                pytest.wait(timeout=120)
                raise
        if results.exists():
            count(summary, name, ElementTree.parse(results).getroot())
    if status not in (0, NO_TESTS_SELECTED) and len(summary.failures) == failures:
        summary.fail(name, f"pytest ended with status {status}")


def count(summary: Summary, name: str, results: ElementTree.Element) -> None:
    for case in results.iter("testcase"):
        # Such as data.migrate.test_live_vault.TestAccounts. pytest-xdist appends the test's group to its name.
        file = re.sub(r"\.Test\w*$", "", case.get("classname", "")).replace(".", "/")
        test = re.sub(r"@[\w.-]+$", "", case.get("name", ""))
        title = f"{file}.py::{test}"
        figures = {figure.get("name"): figure.get("value", "0") for figure in case.iter("property")}
        processor = float(figures.pop("processor_seconds", 0))
        summary.costs[costs.row_of(f"{file}.py", test)].add(processor, float(case.get("time", 0)), 1)
        for kind, value in figures.items():
            summary.figures[f"{kind} of transcripts".replace("_", " ")] += int(value)
        problem, skip = next(iter(case.findall("failure") + case.findall("error")), None), case.find("skipped")
        if problem is not None:
            summary.fail(title, problem.get("message", ""))
        elif skip is not None:
            summary.skip(title, skip.get("message", ""))
        else:
            summary.passed += 1
            summary.figures[name] += 1

"""What each step and each file of system tests costs."""

import dataclasses
import re
from collections.abc import Hashable, Mapping
from pathlib import Path

from gate import ROOT

LAST_RUNS: Path = ROOT / ".build/costs"
# A copy of an earlier run of both suites, by which the system tests are ordered.
RECORDED: Path = ROOT / "Tests/costs.txt"
HEADING: str = "processor    wall  tests  step or file (times in seconds)"


@dataclasses.dataclass
class Cost:
    processor: float = 0
    wall: float = 0
    tests: int = 0

    def add(self, processor: float, wall: float, tests: int) -> None:
        self.processor += processor
        self.wall += wall
        self.tests += tests

    @property
    def mostly_waits(self) -> bool:
        """Up to four processes share a processor, so even a test that never waits can take four times as long."""
        return self.wall > 5 * self.processor


def row_of(file: str, test: str) -> str:
    """The name in the table for a test in this file of Tests/System. Transcripts count by their folders."""
    folder = re.match(r"test_(?:transcript|nested)\[([\w-]+)/", test)
    return f"transcripts/{folder[1]}" if folder else file


def table(costs: Mapping[str, Cost]) -> list[str]:
    """The heading, and then the dearest first."""
    rows = sorted(costs.items(), key=lambda row: -row[1].processor)
    return [HEADING, *(f"{cost.processor:9.1f} {cost.wall:7.1f} {cost.tests:6}  {name}" for name, cost in rows)]


def read(path: Path) -> dict[str, Cost]:
    rows = (line.split(maxsplit=3) for line in path.read_text().splitlines() if line != HEADING)
    found: dict[str, Cost] = {}
    for processor, wall, tests, name in rows:
        found.setdefault(name, Cost()).add(float(processor), float(wall), int(tests))
    return found


def starting_order[Unit: Hashable](expected: Mapping[Unit, Cost]) -> list[Unit]:
    """Spreads the units that mostly wait evenly between the others, so that the processors have work meanwhile.

    Of each kind, the longest start first. Otherwise one process is left with a long unit when the others are done.
    """
    longest_first = sorted(expected, key=lambda unit: -expected[unit].wall)
    waiting = {unit: expected[unit].wall for unit in longest_first if expected[unit].mostly_waits}
    working = {unit: expected[unit].processor for unit in longest_first if unit not in waiting}
    progress: dict[Unit, float] = {}
    for kind in (waiting, working):
        done, total = 0.0, sum(kind.values())
        for unit, seconds in kind.items():
            progress[unit] = done / total if total else 1
            done += seconds
    return sorted(progress, key=progress.__getitem__)

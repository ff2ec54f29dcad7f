"""Counts the results of all steps, and prints them at the end. A long log is often shown without its middle."""

import collections
import contextlib
import os
import subprocess
import time
from collections.abc import Iterator, Sequence

from gate import ROOT, costs, remedies
from gate.costs import Cost
from gate.processor_time import ProcessorClock

ALLOWED_SKIPS: str = "Tests/allowed-skips.txt"
DEAREST: int = 20


def allowed_skips() -> list[str]:
    """A line has the beginning of a test's name, two blanks, and the reason."""
    lines = [line for line in (ROOT / ALLOWED_SKIPS).read_text().splitlines() if line and not line.startswith("#")]
    for line in lines:
        if not line.partition("  ")[2].strip():
            raise SystemExit(f"{ALLOWED_SKIPS}: this line gives no reason: {line}")
    return [line.partition("  ")[0] for line in lines]


class Summary:
    def __init__(self, allowed: Sequence[str] | None) -> None:
        """`allowed` lists the tests that may be skipped. With None, all may."""
        self.allowed = allowed
        self.passed = 0
        self.failures: list[str] = []
        # The names of the tests, by the reason.
        self.skips: dict[str, list[str]] = {}
        self.closing_note: str = ""
        self.costs: dict[str, Cost] = collections.defaultdict(Cost)
        self.began: float = time.monotonic()
        self.clock: ProcessorClock = ProcessorClock()
        self.figures: collections.Counter[str] = collections.Counter()

    def fail(self, name: str, reason: str = "") -> None:
        self.failures.append(f"{name}: {reason[:400]}" if reason else name)

    def skip(self, name: str, reason: str) -> None:
        if self.allowed is None or name.startswith(tuple(self.allowed)):
            self.skips.setdefault(reason, []).append(name)
        else:
            self.fail(name, f"skipped ({reason}), and {ALLOWED_SKIPS} does not list it")

    @contextlib.contextmanager
    def step(self, name: str) -> Iterator[None]:
        """Its own row in the table of costs has what it has not given to other rows."""
        print(f"== {name}", flush=True)
        began, passed, before = time.monotonic(), self.figures[name], self.counted()
        with contextlib.closing(ProcessorClock()) as clock:
            yield
            processor, wall = clock.lap(), time.monotonic() - began
        in_other_rows = self.counted() - before
        self.costs[name].add(processor - in_other_rows, wall, self.figures[name] - passed)
        print(f"== {name} took {wall:.0f} s, and {processor:.0f} s of processor time", flush=True)

    def counted(self) -> float:
        return sum(cost.processor for cost in self.costs.values())

    def command(self, name: str, command: Sequence[str]) -> bool:
        """A step that counts as one test."""
        with self.step(name):
            status = subprocess.run(command, cwd=ROOT).returncode
        if status == 0:
            self.passed += 1
        else:
            self.fail(name, f"ended with status {status}")
        return status == 0

    def report_costs(self, gate: str) -> None:
        total = Cost(self.clock.lap(), time.monotonic() - self.began, self.passed + len(self.failures))
        table = costs.table({"in all": total, **self.costs})
        file = costs.LAST_RUNS / f"{gate}.txt"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text("".join(f"{line}\n" for line in table))
        print("", *table[: 2 + DEAREST], sep="\n")
        count = len(os.sched_getaffinity(0))
        print(f"That used {total.processor / total.wall / count:.0%} of {count} processors.")
        if not self.clock.is_complete:
            print("The kernel refuses its counter to this user, so the time of daemons and browsers is missing.")
        print(f"The whole table is in {file.relative_to(ROOT)}.\n")

    def finish(self, gate: str) -> int:
        """Prints the summary, and returns the exit status."""
        self.report_costs(gate)
        for name, count in self.figures.items():
            print(f"{name}: {count}")
        for reason, names in self.skips.items():
            print(f"SKIPPED {len(names)}: {remedies.with_remedy(reason)}. The first is {names[0]}")
        for failure in self.failures:
            print(f"FAILED {failure}")
        if self.closing_note:
            print(self.closing_note)
        print(f"{self.passed} passed, {len(self.failures)} failed, {sum(map(len, self.skips.values()))} skipped")
        return 1 if self.failures else 0

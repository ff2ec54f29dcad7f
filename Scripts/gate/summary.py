"""Counts the results of all steps, and prints them at the end. A long log is often shown without its middle."""

import collections
import contextlib
import subprocess
import time
from collections.abc import Iterator, Sequence

from gate import ROOT

ALLOWED_SKIPS: str = "Tests/allowed-skips.txt"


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
        self.skips: list[str] = []
        self.seconds: dict[str, float] = collections.defaultdict(float)
        self.figures: collections.Counter[str] = collections.Counter()

    def fail(self, name: str, reason: str = "") -> None:
        self.failures.append(f"{name}: {reason[:400]}" if reason else name)

    def skip(self, name: str, reason: str) -> None:
        if self.allowed is None or name.startswith(tuple(self.allowed)):
            self.skips.append(f"{name}: {reason}")
        else:
            self.fail(name, f"skipped ({reason}), and {ALLOWED_SKIPS} does not list it")

    @contextlib.contextmanager
    def step(self, name: str, is_suite: bool = True) -> Iterator[None]:
        print(f"== {name}", flush=True)
        began = time.monotonic()
        yield
        seconds = time.monotonic() - began
        if is_suite:
            self.seconds[name] += seconds
        print(f"== {name} took {seconds:.0f} s", flush=True)

    def command(self, name: str, command: Sequence[str], is_suite: bool = True) -> bool:
        """A step that counts as one test."""
        with self.step(name, is_suite):
            status = subprocess.run(command, cwd=ROOT).returncode
        if status == 0:
            self.passed += 1
        else:
            self.fail(name, f"ended with status {status}")
        return status == 0

    def finish(self) -> int:
        """Prints the summary, and returns the exit status."""
        print("\nThe slowest suites:")
        for name, seconds in sorted(self.seconds.items(), key=lambda pair: -pair[1])[:10]:
            print(f"{seconds:6.0f} s  {name}")
        for name, count in self.figures.items():
            print(f"{name}: {count}")
        for skip in self.skips:
            print(f"SKIPPED {skip}")
        for failure in self.failures:
            print(f"FAILED {failure}")
        print(f"{self.passed} passed, {len(self.failures)} failed, {len(self.skips)} skipped")
        return 1 if self.failures else 0

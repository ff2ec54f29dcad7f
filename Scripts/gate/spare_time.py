"""Runs a command only while a processor has nothing else to do."""

import contextlib
import os
import signal
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from gate import ROOT

# Seconds. A machine that has other work may never have time to spare.
PATIENCE: int = 600


@contextlib.contextmanager
def running(command: Sequence[str], log: Path) -> Iterator[None]:
    """Waits for the command at the end, and ignores its status. It is for work that a later step would do otherwise."""
    with log.open("w") as file:
        process: subprocess.Popen[bytes] = subprocess.Popen(
            command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=file, stderr=file, preexec_fn=lower_priority
        )
    try:
        yield
        print(f"Waiting for {' '.join(command)}, which writes to {log}", flush=True)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(PATIENCE)
    finally:
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGINT)


def lower_priority() -> None:
    # With autogroups, Linux first shares the processors between sessions, and tests start sessions of their own.
    os.setsid()
    with contextlib.suppress(OSError):
        Path("/proc/self/autogroup").write_text("19")
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))

"""The processor time and the memory that one piece of work takes."""

import os
import re
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from work import Command, Request, Site, Work

BATCHES: int = 3
MOST_REPEATS: int = 100


@dataclass
class Cost:
    seconds: float
    megabytes: float


def cost(site: Site, work: Work | Callable[[], Work], seconds: float) -> Cost:
    """Does the work once to fill the caches, and then as often as fits into the time.

    The result is the median of some batches, because a server also works in the background on what came before.
    """
    make = work if callable(work) else lambda: work
    begin = time.monotonic()
    of_all(site, [make()])
    repeats = min(max(int(seconds / BATCHES / (time.monotonic() - begin)), 1), MOST_REPEATS)
    batches = [of_all(site, [make() for _ in range(repeats)]) for _ in range(BATCHES)]
    return Cost(statistics.median(cost.seconds for cost in batches) / repeats, max(cost.megabytes for cost in batches))


def of_all(site: Site, works: list[Work]) -> Cost:
    requests = [work for work in works if isinstance(work, Request)]
    costs = [of_command(site, work) for work in works if isinstance(work, Command)] or [of_requests(site, requests)]
    return Cost(sum(cost.seconds for cost in costs), max(cost.megabytes for cost in costs))


def of_requests(site: Site, requests: list[Request]) -> Cost:
    """All threads of the server count."""
    pid = site.node.process.pid
    # The processor clock of another process, as `clock_getcpuclockid` names it.
    clock = (~pid << 3) | 2
    with site.connect() as connection:
        connection.connect()
        # Resets the peak.
        Path(f"/proc/{pid}/clear_refs").write_text("5")
        begin = time.clock_gettime(clock)
        for request in requests:
            site.exchange(connection, request)
        seconds = time.clock_gettime(clock) - begin
    return Cost(seconds, int(re.findall(r"VmHWM:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) * 1024 / 1e6)


def of_command(site: Site, command: Command) -> Cost:
    """Only the command's own process counts."""
    variables = {"HOME": str(site.node.folder), "VAULT_ADDR": site.node.url, "VAULT_TOKEN": site.token}
    # A process inherits the peak memory of its parent, so a small program must start it.
    peak = site.node.folder / "peak"
    words = ["/usr/bin/time", "--format=%M", f"--output={peak}", str(site.node.program), *command.words]
    with tempfile.TemporaryFile("w+") as output:
        process = subprocess.Popen(words, env=variables, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode:
            output.seek(0)
            raise ConnectionError(f"{command.words[:2]} ended with {process.returncode}: {output.read()[-300:]}")
    return Cost(usage.ru_utime + usage.ru_stime, int(peak.read_text()) * 1024 / 1e6)

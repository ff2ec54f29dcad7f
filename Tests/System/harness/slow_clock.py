"""For tests with lifetimes of a few seconds, which a slow machine would use up between two requests."""

import ctypes
import mmap
import time
from pathlib import Path

from harness.preloading import preload


class _State(ctypes.Structure):
    """In nanoseconds. At the true uptime t, the server's is the lesser of `t - lag` and `allowance + t / slowdown`."""

    _fields_ = tuple((name, ctypes.c_int64) for name in ("slowdown", "lag", "allowance", "epoch"))


class SlowClock:
    """The wall clock and the uptime of a server, which almost stand still except during `sleep`.

    They still advance, so that later events have later times. A static program ignores this, and keeps the true time.
    """

    SLOWDOWN = 1000

    def __init__(self, folder, environment):
        """Adds to the `environment` of a server that has not started."""
        preload(environment, "slow_clock")
        file, now = Path(folder, "slow-clock"), time.monotonic_ns()
        epoch = time.time_ns() - now
        file.write_bytes(_State(self.SLOWDOWN, 0, now - now // self.SLOWDOWN, epoch))
        environment["SLOW_CLOCK_FILE"] = str(file)
        with file.open("r+b") as opened:
            self.state = _State.from_buffer(mmap.mmap(opened.fileno(), 0))

    def sleep(self, seconds):
        """The server's time passes at its usual pace, so its timers fire. Waking up late adds nothing to it."""
        now = time.monotonic_ns()
        self.state.lag = now - (self.state.allowance + now // self.SLOWDOWN)
        self.state.allowance += int(seconds * 10**9)
        time.sleep(seconds)

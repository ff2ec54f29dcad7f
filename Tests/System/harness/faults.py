"""Faults of real machines for a `Program`: a wrong clock and a small volume."""

import contextlib
import os
import struct
import subprocess
from pathlib import Path

from harness.program import Program

SHIFTED_CLOCK = Path(__file__).with_name("shifted_clock.c")


class Clock:
    """The wall clock of one server. Make it before the server starts; it can be moved at any time."""

    def __init__(self, server: Program) -> None:
        library = Path(server.folder, "shifted_clock.so")
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, SHIFTED_CLOCK], check=True)
        self.file = Path(server.folder, "clock-shift")
        self.file.write_bytes(struct.pack("q", 0))
        server.environment |= {"LD_PRELOAD": str(library), "CLOCK_SHIFT_FILE": str(self.file)}

    def shift(self, seconds: int) -> None:
        """Sets the difference to the true time."""
        with self.file.open("r+b") as file:
            file.write(struct.pack("q", seconds))


class Volume:
    """A small volume on the server's data folder, for a `with` statement. It needs root."""

    def __init__(self, server: Program, megabytes: int) -> None:
        self.server, self.megabytes = server, megabytes
        self.filler = Path(server.store, "filler")

    def __enter__(self) -> "Volume":
        options = f"size={self.megabytes}m,mode=700"
        subprocess.run(["mount", "-t", "tmpfs", "-o", options, "tmpfs", self.server.store], check=True)
        return self

    def __exit__(self, *_: object) -> None:
        self.server.kill()
        subprocess.run(["umount", "--lazy", self.server.store], check=True)

    def fill(self) -> None:
        """Takes all free space, as another program would."""
        with self.filler.open("ab", buffering=0) as file, contextlib.suppress(OSError):
            while True:
                file.write(bytes(1 << 16))

    def free(self) -> None:
        os.remove(self.filler)

"""Faults of real machines for a `Program`: a wrong clock, and volumes that are small, read-only or hanging."""

import contextlib
import os
import struct
import subprocess
from pathlib import Path

from harness.preloading import preload
from harness.program import Program


class Clock:
    """The wall clock of one server. Make it before the server starts; it can be moved at any time."""

    def __init__(self, server: Program) -> None:
        preload(server.environment, "shifted_clock")
        self.file = Path(server.folder, "clock-shift")
        self.file.write_bytes(struct.pack("q", 0))
        server.environment["CLOCK_SHIFT_FILE"] = str(self.file)

    def shift(self, seconds: int) -> None:
        """Sets the difference to the true time."""
        with self.file.open("r+b") as file:
            file.write(struct.pack("q", seconds))


class WriteProtection:
    """Make it before the server starts."""

    def __init__(self, server: Program) -> None:
        preload(server.environment, "read_only")
        self.flag = Path(server.folder, "read-only")
        server.environment["READ_ONLY_FLAG"] = str(self.flag)

    def begin(self, folder: str) -> None:
        self.flag.symlink_to(folder)

    def end(self) -> None:
        self.flag.unlink()


class Volume:
    """A small volume on the server's data folder or on another one, for a `with` statement. It needs root."""

    def __init__(self, server: Program, megabytes: int, folder: str | None = None) -> None:
        self.server, self.megabytes, self.folder = server, megabytes, folder or server.store
        self.filler = Path(self.folder, "filler")

    def __enter__(self) -> Volume:
        options = f"size={self.megabytes}m,mode=700"
        subprocess.run(["mount", "-t", "tmpfs", "-o", options, "tmpfs", self.folder], check=True)
        return self

    def __exit__(self, *_: object) -> None:
        self.server.kill()
        subprocess.run(["umount", "--lazy", self.folder], check=True)

    def fill(self) -> None:
        """Takes all free space, as another program would."""
        with self.filler.open("ab", buffering=0) as file, contextlib.suppress(OSError):
            while True:
                file.write(bytes(1 << 16))

    def free(self) -> None:
        os.remove(self.filler)


class HangingDisk:
    """Make it before the server starts."""

    def __init__(self, server: Program) -> None:
        preload(server.environment, "hanging_disk")
        self.flag = Path(server.folder, "hanging-disk")
        server.environment["HANGING_DISK_FLAG"] = str(self.flag)

    def begin(self) -> None:
        self.flag.touch()

    def end(self) -> None:
        self.flag.unlink()

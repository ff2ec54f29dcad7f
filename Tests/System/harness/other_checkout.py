"""What may differ between two people who pack the same program."""

import contextlib
import os
import shutil
import tempfile
import time

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "..")


@contextlib.contextmanager
def other_checkout():
    """Yields the folder of a newer checkout that only its owner can read, if possible on another kind of file system, and
    arguments for `subprocess.run` with another umask, time zone and language."""
    memory = "/dev/shm"
    usable = os.access(memory, os.W_OK) and not os.statvfs(memory).f_flag & os.ST_NOEXEC
    with tempfile.TemporaryDirectory(
        dir=memory if usable and shutil.disk_usage(memory).free > 1 << 30 else None
    ) as folder:
        for name in ("Scripts", "Deploy"):
            shutil.copytree(
                os.path.join(ROOT, name), os.path.join(folder, name), symlinks=True, copy_function=shutil.copy
            )
        shutil.copy(os.path.join(ROOT, "LICENSE"), folder)
        for parent, folders, files in os.walk(folder):
            for path in (os.path.join(parent, name) for name in folders + files):
                if not os.path.islink(path):
                    os.chmod(path, os.stat(path).st_mode & 0o700)
        for name in ("Sources", "docs", ".git"):
            os.symlink(os.path.join(ROOT, name), os.path.join(folder, name))
        time.sleep(1)  # Archives count whole seconds.
        yield folder, {"umask": 0o077, "env": {**os.environ, "TZ": "Asia/Tokyo", "LC_ALL": "C.UTF-8"}}

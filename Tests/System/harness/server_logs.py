"""Finds lines in the logs of Coffer's processes that show a fault, even if every response was right."""

import threading

FAULTS = (
    "waited while it held a lock",
    "a request failed",
    "stored data is damaged",
    "internal error",
    # From the Swift runtime: a failed assertion, and a fatal signal.
    "Fatal error",
    "Program crashed",
    "the server has crashed",
    "ThreadSanitizer",
    "AddressSanitizer",
)

_lock = threading.Lock()
_offsets = {}
_found = []


def watch(path):
    """From now on, a fault in this file fails the test that is running."""
    with _lock:
        _offsets.setdefault(str(path), 0)


def release(path):
    """Reads the rest of a file. Call this before the file is deleted."""
    with _lock:
        if str(path) in _offsets:
            _read(str(path), is_complete=True)
            del _offsets[str(path)]


def inspect(text, source):
    """For a log that is not in a file, such as that of a pod."""
    with _lock:
        _inspect(text, source)


def take_faults():
    """The faults since the last call."""
    with _lock:
        for path in _offsets:
            _read(path, is_complete=False)
        found, _found[:] = _found[:], []
        return found


def _read(path, is_complete):
    try:
        with open(path, "rb") as file:
            file.seek(_offsets[path])
            data = file.read()
    except FileNotFoundError:
        return
    if not is_complete:
        data = data[: data.rfind(b"\n") + 1]
    _offsets[path] += len(data)
    _inspect(data.decode(errors="replace"), path)


def _inspect(text, source):
    _found.extend(f"{source}: {line}" for line in text.splitlines() if any(fault in line for fault in FAULTS))

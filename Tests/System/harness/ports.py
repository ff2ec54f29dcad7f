"""Ports for servers that a test starts.

A port that is merely free now can be taken before its server listens, or while the server restarts: by a test in
another process, or by an outgoing connection. So each process reserves blocks of ports, below the range that the kernel
uses for outgoing connections.
"""

import collections
import random
import socket
import threading

# Chromium refuses the port 10080.
FIRST, END = 10200, 32000
BLOCK = 200
NEIGHBOURS = 4
# A long run gives its oldest block back. By then, the servers that used it have ended.
MOST_BLOCKS = 8

_lock = threading.Lock()
_reservations = collections.deque()
_unused = collections.deque()


def free_port():
    """A port that nobody else uses. The next three belong to it."""
    with _lock:
        while True:
            if not _unused:
                _reserve_block()
            port = _unused.popleft()
            if all(_is_free(port + offset) for offset in range(NEIGHBOURS)):
                return port


def _reserve_block():
    if len(_reservations) == MOST_BLOCKS:
        _reservations.popleft().close()
    starts = range(FIRST, END, BLOCK)
    for start in random.SystemRandom().sample(starts, len(starts)):
        # The kernel frees an abstract socket's name with its process, so a killed run leaves no reservation behind.
        reservation = socket.socket(socket.AF_UNIX)
        try:
            reservation.bind(f"\0coffer-test-ports-{start}")
        except OSError:
            reservation.close()
            continue
        _reservations.append(reservation)
        _unused.extend(range(start, start + BLOCK, NEIGHBOURS))
        return
    raise RuntimeError("other test runs have reserved all ports")


def _is_free(port):
    with socket.socket() as probe:
        try:
            probe.bind(("0.0.0.0", port))
        except OSError:
            return False
    return True


def forget_unused():
    """For a process that returns from another network. What it reserved there is not reserved here."""
    with _lock:
        _unused.clear()

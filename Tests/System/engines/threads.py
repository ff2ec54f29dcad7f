"""Clients that work at the same time."""

import contextlib
from concurrent.futures import ThreadPoolExecutor


@contextlib.contextmanager
def in_threads(count, work):
    """Calls `work` in so many threads, and yields their futures. The end of the block waits for them and raises their
    errors. A block that fails does not wait, because the threads may only end with the server."""
    pool = ThreadPoolExecutor(count)
    futures = [pool.submit(work) for _ in range(count)]
    pool.shutdown(wait=False)
    yield futures
    for future in futures:
        future.result()

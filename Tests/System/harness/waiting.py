"""The one way to wait for a condition."""

import time


def eventually(condition, what, *, within=60.0, every=0.05, tolerate=()):
    """Calls `condition` until it returns something true, and returns that.

    `what` describes the condition, or is a function that does so after the time is up. Exceptions of the types in
    `tolerate` mean "not yet". `within` only ends a test that hangs, so it is generous: tests share the processors.
    """
    __tracebackhide__ = True
    deadline = time.monotonic() + within
    while True:
        is_last = time.monotonic() >= deadline
        try:
            last = condition()
            if last:
                return last
        except tolerate as error:
            last = error
        if is_last:
            raise AssertionError(f"waited {within:g} s in vain: {what() if callable(what) else what}; last: {last!r}")
        time.sleep(every)

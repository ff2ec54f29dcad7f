"""The one way to wait for a condition."""

import time

USUAL_PAUSE = 0.05
# Seconds after which a wait counts as a hang. It says nothing about speed, so it is long enough for a busy machine.
HANG_LIMIT = 120


def eventually(condition, what, *, within=HANG_LIMIT, every=USUAL_PAUSE, tolerate=()):
    """Calls `condition` until it returns something true, and returns that.

    `what` describes the condition, or is a function that does so after the time is up. Exceptions of the types in
    `tolerate` mean "not yet". `within` only ends a test that hangs, so it is generous: tests share the processors.
    A condition that is dear, because it starts a program, is asked less often than `every` says.
    """
    __tracebackhide__ = True
    deadline = time.monotonic() + within
    while True:
        asked = time.monotonic()
        is_last = asked >= deadline
        try:
            last = condition()
            if last:
                return last
        except tolerate as error:
            last = error
        if is_last:
            raise AssertionError(f"waited {within:g} s in vain: {what() if callable(what) else what}; last: {last!r}")
        # Whoever asks for a shorter pause wants to catch a moment.
        time.sleep(every if every < USUAL_PAUSE else max(every, min(3 * (time.monotonic() - asked), 1)))

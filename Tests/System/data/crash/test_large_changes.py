"""Large changes that SIGKILL interrupts: each has happened or has not, and is never found half done.

Each round prepares a change, asks for it, kills the server at a random moment of it, starts and unseals it again, and
looks for what belongs to the state before and to the state after. A change that was answered must have happened.
"""

import concurrent.futures
import random
import time

import pytest

from harness.program import Silence

from .changes import CHANGES, ShamirProgram

pytestmark = [pytest.mark.optimised, pytest.mark.independent]


@pytest.fixture
def program(binary, servers):
    program = ShamirProgram(binary)
    servers.callback(program.remove)
    program.start_sealed()
    program.initialise()
    return program


def perform_and_kill(change, delay):
    """Whether the change was answered before the kill."""
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        request = pool.submit(change.perform)
        time.sleep(delay)
        change.program.kill()
    try:
        request.result()
    except OSError, Silence:
        return False
    return True


def restart_and_check(change, was_answered):
    """Whether the change has happened."""
    change.program.start_sealed()
    change.restarted()
    happened = change.happened()
    assert happened or not was_answered, "the change was answered, and is gone"
    (change.after if happened else change.before)()
    change.afterwards()
    return happened


@pytest.mark.parametrize("kind", CHANGES)
@pytest.mark.parametrize("rounds", [4, pytest.param(60, marks=pytest.mark.long)])
def test_a_change_is_never_half_done(program, kind, rounds, seed):
    generator, change = random.Random(seed), kind(program)
    # Once without an interruption, to learn how long it takes.
    change.prepare()
    began = time.monotonic()
    change.perform()
    delay = (time.monotonic() - began) / 2
    program.kill()
    restart_and_check(change, was_answered=True)

    for _ in range(rounds):
        change.prepare()
        was_answered = perform_and_kill(change, delay * (0.5 + generator.random()))
        # Towards the moment at which it happens.
        delay *= 0.7 if restart_and_check(change, was_answered) else 1.4

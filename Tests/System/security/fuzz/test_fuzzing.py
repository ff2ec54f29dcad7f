"""Mutation fuzzing of a running server and of the commands that read files: no crash, no hang, no growth.

Each input derives from the seed and its number. One that fails is kept and named. The long run takes its seconds from
COFFER_FUZZ_SECONDS, and its seed from COFFER_FUZZ_SEED or by chance.
"""

import collections
import itertools
import os
import random
import subprocess
import tempfile
import time
from pathlib import Path

import pytest

from harness.hostility import Hostility
from harness.program import Silence

from .targets import Targets

# Damaged addresses must not lead the server to another machine.
pytestmark = pytest.mark.usefixtures("private_network")

LONG_SECONDS = float(os.environ.get("COFFER_FUZZ_SECONDS") or 1800)
# Bytes from the end of the first third of the time to its end.
GROWTH = 16 << 20
MOST_FINDINGS = 30


@pytest.fixture
def targets(postgresql, server):
    with Targets(server, postgresql) as prepared:
        yield prepared


def turns(targets):
    """Commands are rare, because each needs a process."""
    for command in itertools.cycle(targets.commands):
        yield from targets.requests
        yield command


def try_input(targets, target, seed, number):
    """Returns what went wrong, if anything."""
    steps = target(Hostility(random.Random(f"{seed}/{number}")))
    data = next(steps)
    try:
        next(steps, None)
        if number % 10 == 0:
            assert targets.send("GET", "/v1/sys/health", None) == 200, "health does not answer 200 afterwards"
        assert targets.program.alive, "the server ended"
    except (AssertionError, Silence, OSError, subprocess.TimeoutExpired) as problem:
        kept = Path(tempfile.gettempdir(), f"coffer-fuzz-{target.__name__}-{seed}-{number}")
        kept.write_bytes(data)
        return f"{target.__name__} (kept as {kept}): {problem}\n    {data[:300]!r}"
    return None


def fuzz(targets, seed, seconds):
    server, counts, findings, early = targets.program, collections.Counter(), [], None
    began = time.monotonic()
    for number, target in enumerate(turns(targets)):
        if number % 500 == 0:
            targets.restore()
        if finding := try_input(targets, target, seed, number):
            findings.append(finding)
            assert server.alive, "\n".join([f"seed {seed}", *findings, server.log_tail(30)])
        counts[target.__name__] += 1
        taken = time.monotonic() - began
        if early is None and taken > seconds / 3:
            early = server.resident()
        has_tried_all = targets.commands[-1].__name__ in counts
        if (taken > seconds and has_tried_all) or len(findings) == MOST_FINDINGS:
            break
    assert not findings, "\n".join([f"seed {seed}", *findings])
    late = server.resident()
    print(f"inputs: {dict(counts)}")
    print(f"resident memory after a third of the time {early >> 20} MB, at the end {late >> 20} MB")
    print(f"{server.threads()} threads, {server.descriptors()} descriptors")
    assert late - early <= GROWTH, f"seed {seed}"


def test_the_inputs_of_a_fixed_seed_do_no_harm(targets):
    fuzz(targets, seed=1, seconds=30)


@pytest.mark.long
@pytest.mark.timeout(LONG_SECONDS + 300)
def test_the_inputs_of_a_random_seed_do_no_harm(targets, capsys):
    seed = os.environ.get("COFFER_FUZZ_SEED") or random.SystemRandom().randrange(1 << 32)
    with capsys.disabled():
        print(f"\nfuzzing for {LONG_SECONDS:g} s with COFFER_FUZZ_SEED={seed}", flush=True)
    fuzz(targets, seed, LONG_SECONDS)

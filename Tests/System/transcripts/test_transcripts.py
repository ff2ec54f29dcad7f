"""Coffer answers as each transcript says, except where known-differences.txt gives a reason."""

import collections
import contextlib
import functools
import random
import time

import pytest

from gate import selection, suites
from harness import network
from harness.paths import TRANSCRIPTS
from harness.programs import Missing

from . import known_differences, nesting, runner
from .control_plane import SharedControlPlane

pytestmark = [pytest.mark.independent, pytest.mark.optimised]

# Only `make test-long` replays these inside a namespace.
SLOW_FOLDERS = ("eso/", "vso/", "rabbitmq/", "kubernetes-secrets/", "cluster/", "agent/", "seals/", "injector/")
SMOKE = ("eso/users-manifests.wire", "injector/rendered-file.wire", "vso/standard-pattern.wire")


def transcripts():
    return sorted(selection.transcripts())


def suite_marks(name):
    if name in SMOKE:
        return [pytest.mark.smoke]
    return [pytest.mark.extended] if suites.is_extended(f"transcripts/{name}") else []


@pytest.fixture(scope="module", autouse=True)
def only_loopback():
    """Transcripts name hosts and fixed ports where nothing may answer. Without root, they use the machine's network."""
    with contextlib.ExitStack() as stack:
        with contextlib.suppress(Missing):
            stack.enter_context(network.private_network())
        yield


@pytest.fixture(scope="module")
def control_plane(only_loopback):
    with contextlib.closing(SharedControlPlane()) as shared:
        yield shared


def grouped(names):
    """Transcripts that can share a control plane run in one process. They wait a lot, so a group has at most eleven."""
    counts = collections.Counter()
    for name in names:
        kinds = runner.owner_kinds(TRANSCRIPTS / name)
        group = f"control-plane-{(kinds or 'plain').split()[0]}-{counts[kinds] // 11}"
        counts[kinds] += 1
        yield pytest.param(name, marks=suite_marks(name) + ([] if kinds is None else [pytest.mark.xdist_group(group)]))


@pytest.mark.parametrize("name", list(grouped(transcripts())))
def test_transcript(name, binary, control_plane, record_property, pytestconfig):
    reasons = known_differences.read().get(name, {})
    replay(name, binary, control_plane, runner.Transcript, reasons, record_property, pytestconfig.option.delay)


def nested_runs():
    """One run of each folder is not long. A seed for each folder keeps the choice when others get new files."""
    everything = transcripts()
    for folder in nesting.FOLDERS:
        names = [name for name in everything if name.startswith(folder) and name not in nesting.EXCLUDED]
        runs = [(name, way) for name in names for way in ("header", "path")]
        sample = None if folder in SLOW_FOLDERS else random.Random(folder).choice(runs)
        yield from (
            pytest.param(*run, marks=suite_marks(run[0]) if run == sample else [pytest.mark.long]) for run in runs
        )


@pytest.mark.parametrize(("name", "way"), list(nested_runs()))
def test_nested(name, way, binary, control_plane, record_property, pytestconfig):
    reasons = known_differences.read().get(name, {}) | known_differences.read(known_differences.NESTED_FILE).get(
        name, {}
    )
    replay(
        name,
        binary,
        control_plane,
        functools.partial(nesting.Transcript, way=way),
        reasons,
        record_property,
        pytestconfig.option.delay,
    )


def replay(name, binary, control_plane, start, reasons, record_property, delay):
    passing, differing, failures = [], [], []
    try:
        for exchange, problems in runner.differences(TRANSCRIPTS / name, binary, start, control_plane):
            time.sleep(delay)
            place = f"{name}:{exchange.line} {exchange.head[:110]}"
            description = "\n    ".join([place, *problems[:6]])
            if exchange.line not in reasons:
                (failures if problems else passing).append(description)
            elif problems:
                differing.append(description)
            else:
                failures.append(f"{place}\n    passes now: take it out of the known differences")
    finally:
        # An exception is often the result of an earlier wrong answer.
        print(*(f"known difference: {text}" for text in differing), *(f"wrong: {text}" for text in failures), sep="\n")
        record_property("exchanges", len(passing))
        record_property("known_differences", len(differing))
    if failures:
        pytest.fail("\n".join(failures), pytrace=False)
    assert passing, "the transcript checks nothing"

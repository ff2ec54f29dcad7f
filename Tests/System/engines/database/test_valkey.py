"""Runs the transcripts of Redis against Valkey."""

import pytest

from harness.paths import TRANSCRIPTS
from harness.programs import find
from transcripts import known_differences, runner

pytestmark = pytest.mark.independent

NAMES = sorted(str(path.relative_to(TRANSCRIPTS)) for path in TRANSCRIPTS.rglob("*.wire"))


@pytest.mark.parametrize("name", [name for name in NAMES if "redis" in name])
def test_valkey_gives_the_same_answers_as_redis(name, binary, monkeypatch):
    monkeypatch.setenv("REDIS_SERVER", find("valkey-server"))
    problems = {exchange.line: found for exchange, found in runner.differences(TRANSCRIPTS / name, binary)}
    assert problems, "the transcript checks nothing"
    differing = {line: found for line, found in problems.items() if found}
    assert differing.keys() == known_differences.read().get(name, {}).keys(), differing

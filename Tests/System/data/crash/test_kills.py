"""A durable server that is killed again and again under load: what it acknowledged is there when it comes back.

The tests share one server, so the later ones work with a log that has a long history.
"""

import contextlib
import copy
import statistics
import time
from pathlib import Path

import pytest

from harness.client import Client
from harness.program import NO_SHUTDOWN_TIMEOUT, Silence
from harness.speed import takes_at_most
from harness.waiting import eventually

from ..disks.folder import copy_of
from . import damage
from .load import Load, check

pytestmark = [pytest.mark.optimised, pytest.mark.usefixtures("seed")]

# How many acknowledged values of a key may be missing after each kind of damage.
SLACK = {"all": 0, "missing": 1, "any": 1 << 30}


@pytest.fixture(scope="module", params=[20, pytest.param(2000, marks=[pytest.mark.long, pytest.mark.timeout(7200)])])
def rounds(request):
    return request.param


@pytest.fixture(scope="module")
def load(module_servers, session_seed, rounds):
    load = Load(module_servers.start(audit=True, environment=NO_SHUTDOWN_TIMEOUT), session_seed)
    # A clean stop writes the state. Otherwise a log that is cut before the initialisation is that of a new server.
    assert load.server.stop() == 0
    load.server.start()
    return load


def test_acknowledged_writes_and_tokens_survive_kills(load, rounds):
    server, comebacks = load.server, []
    for number in range(1, rounds + 1):
        load.write_and_kill(load.random.choice([0.02, 0.1, 0.2, 0.3]) * (0.5 + load.random.random()))
        if number % 5 == 0:
            # Once more while it starts.
            server.start(wait=False)
            time.sleep(load.random.random() * statistics.median(comebacks))
            server.kill()
        comebacks.append(server.start())
        load.check(everything=number % 20 == 0)
    print(f"back after {statistics.median(comebacks):.3f} s (median), {max(comebacks):.3f} s (longest)")
    assert load.tokens and any(expected.acknowledged for expected in load.expected.values())


@pytest.mark.bench
def test_the_server_comes_back_and_ends_within_five_seconds(servers, seed):
    load = Load(servers.start(audit=True), seed)
    for _ in range(20):
        load.write_and_kill(0.3)
        assert load.server.start() <= 5
        load.check()
    with contextlib.closing(follow_log(load.server)), takes_at_most(5):
        assert load.server.stop() == 0


@pytest.fixture
def killed_copy(load, servers):
    """A server that is not started, with a copy of the data that a kill under load has left."""
    server = load.server
    load.write_and_kill(0.15)
    # A segment that has just begun has no middle to damage.
    while len(damage.last_segment(server.store)[2]) < 2:
        server.start()
        load.check()
        load.write_and_kill(0.15)
    other = copy_of(server, servers)
    yield other
    other.kill()
    server.start()
    load.check()


def serves_or_ends(server):
    if not server.alive:
        return True
    with contextlib.closing(server.connection()) as connection:
        return connection.request("GET", "/v1/sys/health").status == 200


@pytest.mark.parametrize("kind", damage.KINDS)
@pytest.mark.parametrize("place", range(3))
def test_a_damaged_log_is_served_or_clearly_refused(load, killed_copy, kind, place):
    server = killed_copy
    what, outcome = kind(load.random, *damage.last_segment(server.store))
    print(what)
    server.start(wait=False)
    eventually(lambda: serves_or_ends(server), server.log_tail, tolerate=(OSError, Silence))

    if not server.alive:
        said = Path(server.log_path).read_text(errors="replace")
        assert outcome != "all", f"refused, though nothing acknowledged was touched:\n{said}"
        assert server.process.returncode == 1, said
        assert "damaged" in said and "snapshot" in said
        return

    assert outcome != "refused", "served a log that is damaged in its middle"
    with contextlib.closing(server.connection()) as connection:
        for key, expected in load.expected.items():
            check(connection, key, copy.copy(expected), SLACK[outcome])
    # It goes on from there, and what it takes now lasts.
    client = Client(server, server.root)
    assert client.answer("POST", "kv/data/after", {"data": {"n": 1}}).status == 200
    server.kill()
    server.start()
    assert client.read("kv/data/after")["data"] == {"n": 1}


def follow_log(server):
    """A client that reads the server's log and does not leave by itself."""
    connection = server.connection()
    request = f"GET /v1/sys/monitor HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Vault-Token: {server.root}\r\n\r\n"
    assert connection.raw(request.encode(), head_only=True).status == 200
    return connection


def test_sigterm_ends_the_server_while_a_client_follows_its_log(load):
    load.check(everything=True)
    with contextlib.closing(follow_log(load.server)):
        assert load.server.stop() == 0
    load.server.start()
    load.check(everything=True)

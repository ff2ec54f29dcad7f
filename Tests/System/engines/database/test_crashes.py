"""Kills the server while it creates and revokes users of databases.

Afterwards, each user has a lease, and each lease has a user.
"""

import signal
import time

import pytest

from harness.engines import DATABASES
from harness.speed import speed_limit, takes_at_most
from harness.waiting import eventually

from ..ledger import Ledger
from ..threads import in_threads

pytestmark = pytest.mark.independent

CLIENTS = 8
EVERYDAY = ["mysql", "redis"]
LONG = [pytest.mark.long, pytest.mark.timeout(1800)]


@pytest.mark.parametrize(
    ("engine", "count"),
    [pytest.param(DATABASES[name], 100, id=f"{name}-100") for name in EVERYDAY]
    + [pytest.param(start, 1000, id=f"{name}-1000", marks=LONG) for name, start in DATABASES.items()],
    indirect=["engine"],
)
def test_users_and_leases_agree_after_crashes(engine, count, servers):
    ledger = Ledger(servers.start(), engine)
    for fifths in (1, 2, 3, 4):
        crash_during_creation(ledger, count, at=count * fifths // 5)
        ledger.await_agreement()
    with in_threads(CLIENTS, lambda: ledger.create_accounts(until=count)):
        pass
    assert len(ledger.acknowledged) >= count
    ledger.await_agreement()

    for quarters in (3, 2, 1):
        ledger.api.ask("PUT", f"sys/leases/revoke-prefix/{engine.path}", {"sync": False}, expected=[202])
        ledger.await_revocation(left=count * quarters // 4)
        ledger.server.kill()
        ledger.server.start()
    ledger.await_emptiness()


def crash_during_creation(ledger, count, at):
    with in_threads(CLIENTS, lambda: ledger.create_accounts(until=count)) as clients:
        eventually(
            lambda: len(ledger.acknowledged) >= at or all(client.done() for client in clients),
            f"{at} users are created",
            within=240,
            every=0.002,
        )
        created = len(ledger.acknowledged)
        ledger.server.kill()
    assert created >= at
    ledger.server.start()


# PostgreSQL has no single process to stop. Its test is in test_postgresql.py.
@speed_limit(1)
@pytest.mark.parametrize(
    "engine",
    [
        pytest.param(DATABASES[name], id=name, marks=() if name in EVERYDAY else pytest.mark.long)
        for name in ("mysql", "redis", "valkey", "mongodb")
    ],
    indirect=True,
)
def test_other_requests_do_not_wait_for_a_stopped_database(engine, limit, servers):
    ledger = Ledger(servers.start(), engine)
    engine.system.process.send_signal(signal.SIGSTOP)
    with in_threads(CLIENTS, lambda: ledger.create_accounts(until=1)) as waiting:
        for _ in range(50):
            with takes_at_most(limit):
                ledger.api.read(f"{engine.name}/roles/app")
            time.sleep(0.02)
        assert not any(client.done() for client in waiting)
        engine.system.process.send_signal(signal.SIGCONT)
    ledger.await_agreement()

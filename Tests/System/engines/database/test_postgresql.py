"""The server's connections to PostgreSQL, and what it sends through them."""

import time
from pathlib import Path

import pytest

from harness.speed import speed_limit, takes_at_most
from harness.waiting import eventually

from ..threads import in_threads
from .lab import CREATION, connection

pytestmark = pytest.mark.independent


@speed_limit(1)
def test_fifty_clients_get_logins_and_delay_nobody(lab, limit):
    def others_are_served():
        with takes_at_most(limit):
            lab.ask("GET", "sys/health")
        return all(client.done() for client in clients)

    with in_threads(50, lab.credentials) as clients:
        eventually(others_are_served, "all clients have an answer", every=0.01)
    assert len({client.result().username for client in clients if client.result()}) == 50

    # Not even when the database says nothing.
    lab.way.flowing.clear()
    with in_threads(50, lab.credentials) as waiting:
        for _ in range(50):
            with takes_at_most(limit):
                lab.ask("GET", "sys/health")
                lab.read("db/roles/app")
            time.sleep(0.04)
        assert not any(client.done() for client in waiting)
        lab.way.flowing.set()
    lab.await_agreement()
    lab.revoke_all()


def test_logins_and_connections_go_with_their_mount(lab):
    def has_sessions():
        return lab.database.query("select count(*) from pg_stat_activity where application_name = 'other'") != ["0"]

    lab.write("sys/mounts/other", type="database")
    lab.write("other/config/lab", **connection(lab.database.port, "?sslmode=disable&application_name=other"))
    lab.write("other/roles/app", db_name="lab", creation_statements=CREATION)
    for _ in range(3):
        lab.read("other/creds/app")
    assert has_sessions(), "no connection is kept"

    lab.ask("DELETE", "sys/mounts/other")
    lab.await_agreement()
    eventually(lambda: not has_sessions(), "the mount's connections end", every=0.1)


def test_with_scram_the_database_gets_a_verifier_instead_of_the_password(lab):
    lab.database.query("alter system set log_statement = 'all'")
    lab.database.query("select pg_reload_conf()")
    eventually(lambda: lab.database.query("show log_statement") == ["all"], "the database logs statements")
    lab.write("db/config/direct", password_authentication="scram-sha-256")
    made = lab.credentials("fast")
    assert lab.log_in(made.username, made.password)
    log = Path(lab.database.folder, "log").read_text()
    assert made.username in log
    assert "SCRAM-SHA-256$" in log
    assert made.password not in log

"""The database is gone for a while, behind PgBouncer or without a word."""

import contextlib
import os
import socket
import subprocess
from pathlib import Path

import pytest

from harness import engines
from harness.databases import PostgreSQL
from harness.ports import free_port
from harness.programs import find
from harness.relay import Relay
from harness.waiting import eventually
from server.problems.lab import Lab

pytestmark = [pytest.mark.extended, pytest.mark.independent]

POOLER = """[databases]
* = host=127.0.0.1 port={database}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = {port}
unix_socket_dir =
pool_mode = transaction
auth_type = scram-sha-256
auth_file = users.txt
server_login_retry = 1
"""


@contextlib.contextmanager
def pgbouncer(database, port):
    def listens():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    Path(database.folder, "users.txt").write_text('"root" "rootpw"\n')
    Path(database.folder, "pooler.ini").write_text(POOLER.format(database=database.port, port=port))
    command = [find("pgbouncer"), "--quiet", "pooler.ini"]
    with subprocess.Popen(command, cwd=database.folder, **database.user) as process:
        try:
            eventually(listens, "PgBouncer listens")
            yield
        finally:
            process.kill()


def through(engine, port, parameters=""):
    connection = engine.settings["postgresql/config/lab"]
    connection["connection_url"] = connection["connection_url"].replace(str(engine.system.port), str(port)) + parameters


def failure(lab):
    return next(
        (each for each in lab.root.read("sys/problems")["problems"] if each["kind"] == "connection_failed"), None
    )


def test_only_a_wrong_password_is_a_lasting_failure_behind_pgbouncer(servers, tmp_path):
    lab, engine, port = Lab(servers, tmp_path), engines.database(PostgreSQL), free_port()
    database = engine.system
    through(engine, port)
    with pgbouncer(database, port):
        request = lab.engine(engine)
    database.kill()
    # Such a standby refuses all logins, as a database does that recovers from a power cut.
    Path(database.data, "standby.signal").touch()
    with open(os.path.join(database.data, "postgresql.conf"), "a") as settings:
        settings.write("hot_standby = off\n")
    database.start()
    with pgbouncer(database, port):
        assert lab.root.answer(*request).status == 500
        assert "No check sends this password again" not in eventually(lambda: failure(lab), "it is listed")["cause"]
        database.run("pg_ctl", "-D", database.data, "-w", "promote")
        eventually(lambda: not failure(lab), "a probe ends the failure", every=0.5)

        lab.root.write("postgresql/config/lab", password="wrong", verify_connection=False)
        assert lab.root.answer(*request).status == 500
        assert "No check sends this password again" in eventually(lambda: failure(lab), "it is listed")["cause"]


def test_a_pooled_connection_to_a_lost_machine_gets_the_time_of_a_connect(servers, tmp_path):
    lab, engine = Lab(servers, tmp_path), engines.database(PostgreSQL)
    with Relay(engine.system.port) as relay:
        through(engine, relay.port, "&connect_timeout=2")
        request = lab.engine(engine)
        relay.hang()
        # A statement may take a minute, which is longer than this client waits.
        done = subprocess.run(
            [lab.server.binary, "read", request[1]],
            env={
                "VAULT_ADDR": lab.server.url,
                "VAULT_TOKEN": lab.server.root,
                "VAULT_CLIENT_TIMEOUT": "55s",
                "VAULT_MAX_RETRIES": "0",
            },
            capture_output=True,
            text=True,
        )
        assert done.returncode == 0, done.stderr

"""Real requests decide what is a failure, and a short fault of another system ends with it."""

import contextlib
import json
import socket
import socketserver
import struct
import threading
import time

import pytest

from harness import engines
from harness.authentik import Authentik
from harness.aws import AWS
from harness.databases import MongoDB, PostgreSQL
from harness.waiting import eventually

from .lab import Lab, psql

pytestmark = pytest.mark.independent
DAY = 24 * 3600
WARNING, FAILURE = "probe_failed:postgresql/lab", "connection_failed:postgresql/lab"


def database_with_an_account(lab):
    """Returns the database, and a request for credentials."""
    engine = engines.database(PostgreSQL)
    psql(engine.system, "create role engine login superuser password 'first'")
    engine.settings["postgresql/config/lab"] |= {"username": "engine", "password": "first"}
    engine.settings["postgresql/roles/app"]["default_ttl"] = "700h"
    return engine.system, lab.engine(engine)


def await_problems(lab, *expected):
    eventually(lambda: lab.problems() == list(expected), lambda: f"{lab.problems()} are {expected}", every=0.3)


def restart(lab):
    lab.server.stop()
    lab.server.start()


def test_a_probe_warns_and_a_real_request_makes_that_a_failure(servers, tmp_path):
    lab = Lab(servers, tmp_path)
    database, request = database_with_an_account(lab)
    database.kill()
    lab.clock.shift(3700)
    await_problems(lab, WARNING)
    eventually(lambda: lab.receiver.events(WARNING), "the warning is sent")
    lab.receiver.await_heartbeat()
    restart(lab)
    await_problems(lab, WARNING)
    assert lab.root.answer(*request).status == 500
    await_problems(lab, FAILURE)
    restart(lab)
    assert "lasts" in lab.root.request("POST", "sys/problems/check", {"id": FAILURE})["warnings"][0]
    await_problems(lab, FAILURE)
    database.start()
    lab.root.request(*request)
    await_problems(lab)


def test_a_failed_revocation_is_a_real_request(servers, tmp_path):
    lab = Lab(servers, tmp_path)
    database, request = database_with_an_account(lab)
    lease = lab.root.request(*request)["lease_id"]
    database.kill()
    assert lab.root.answer("POST", "sys/leases/revoke", {"lease_id": lease, "sync": False}).status == 202
    eventually(lambda: FAILURE in lab.problems(), lab.problems)


def test_a_real_success_leaves_only_a_warning_of_a_refused_probe(servers, tmp_path):
    lab = Lab(servers, tmp_path)
    database, request = database_with_an_account(lab)
    lab.root.write("postgresql/roles/typo", db_name="lab", creation_statements="create rol x")
    psql(database, "alter role engine password 'other'")
    assert lab.root.answer("GET", "postgresql/creds/typo").status == 500
    await_problems(lab, FAILURE)
    # The open connection still works, but the next login would not.
    lab.root.request(*request)
    await_problems(lab, WARNING)
    lab.root.request(*request)
    assert lab.problems() == [WARNING]
    psql(database, "alter role engine password 'first'")
    lab.root.write("sys/problems/check", id=WARNING)
    await_problems(lab)


class LoginBreaker(socketserver.BaseRequestHandler):
    """Relays MongoDB's messages. While its server `breaks`, it closes the connection in the middle of each login."""

    def handle(self):
        def message(stream):
            head = stream.read(4)
            return head and head + stream.read(struct.unpack("<i", head)[0] - 4)

        with contextlib.suppress(OSError), socket.create_connection(self.server.target) as far:
            requests, responses = self.request.makefile("rb"), far.makefile("rb")
            while (request := message(requests)) and not (self.server.breaks and b"saslContinue" in request):
                far.sendall(request)
                self.request.sendall(message(responses))


@pytest.mark.extended
def test_a_connection_that_breaks_during_the_login_is_no_refusal(servers, tmp_path):
    lab, engine = Lab(servers, tmp_path), engines.database(MongoDB)
    relay = lab.keep(socketserver.ThreadingTCPServer(("127.0.0.1", 0), LoginBreaker))
    servers.callback(relay.shutdown)
    relay.daemon_threads, relay.breaks, relay.target = True, False, ("127.0.0.1", engine.system.port)
    threading.Thread(target=relay.serve_forever, daemon=True).start()
    connection = engine.settings["mongodb/config/lab"]
    connection["connection_url"] = connection["connection_url"].replace(
        f":{engine.system.port}/", f":{relay.server_address[1]}/"
    )
    request = lab.engine(engine)
    relay.breaks = True
    lab.root.write("mongodb/reset/lab")
    assert lab.root.answer(*request).status == 500
    await_problems(lab, "connection_failed:mongodb/lab")
    relay.breaks = False
    await_problems(lab)


def test_a_healthy_week_sends_no_failure_that_outlasts_its_cause(servers, tmp_path):
    account, shift = AWS(), 0
    lab = Lab(servers, tmp_path, environment=account.role_environment())
    lab.keep(account)
    lab.root.write("sys/mounts/aws", type="aws")
    lab.root.write("aws/config/root", region="eu-central-1", iam_endpoint=account.url, sts_endpoint=account.url)
    lab.root.write("aws/roles/app", credential_type="iam_user", policy_arns="arn:aws:iam::aws:policy/ReadOnlyAccess")
    authentik = lab.keep(Authentik(tmp_path, now=lambda: time.time() + shift))
    authentik.configure(lab.server)
    database, request = database_with_an_account(lab)
    psql(database, "create role shop login")
    lab.root.write("postgresql/static-roles/shop", db_name="lab", username="shop", rotation_period="700h")
    password = lab.root.read("postgresql/static-creds/shop")["password"]

    def begin(day):
        nonlocal shift
        probes, shift = account.actions.count("GetUser"), day * (DAY + 60)
        # A step of more than a day is a real fault of the clock, which the server may send before the reset arrives.
        for step in (shift - DAY + 60, shift):
            lab.clock.shift(step)
            lab.root.write("sys/clock/reset")
        eventually(lambda: account.actions.count("GetUser") > probes, f"the probes of day {day} run")

    for day in range(1, 8):
        if day == 3:
            # During an upgrade by dump and restore, the new server runs before it has its accounts.
            psql(database, "alter role engine rename to old_engine; alter role shop rename to old_shop")
            database.restart()
            begin(day)
            assert {lab.root.answer(*request).status for _ in range(5)} == {500}
            eventually(lambda: lab.receiver.events(FAILURE), "the outage is sent")
            psql(database, "alter role old_engine rename to engine; alter role old_shop rename to shop")
        else:
            begin(day)
        lab.root.request(*request)
        lab.root.request("GET", "aws/creds/app")
        assert authentik.log_in(lab.server).status == 200
        await_problems(lab)
    lab.receiver.await_heartbeat()
    messages = [json.loads(body) for _, body in lab.receiver.messages]
    assert {each["id"] for each in messages} - {WARNING} == {FAILURE}
    assert lab.receiver.events(FAILURE) == ["begin", "end"]
    assert lab.root.read("postgresql/static-creds/shop")["password"] == password
    assert authentik.alerts == []

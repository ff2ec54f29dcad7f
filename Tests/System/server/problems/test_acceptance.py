"""Accepted warnings in the list, in `doctor`, in the audit log and at the heartbeat."""

import json

import pytest

from harness.client import Client
from harness.waiting import eventually

from .site import Receiver, run
from .test_notifications import BROKEN, SCHEDULE, listed

pytestmark = pytest.mark.independent
ACCEPT, QUOTA, LOW = "sys/problems/accept", "sys/quotas/lease-count/all", "lease_quota_low:all"


def nearly_fill_quota(root):
    root.write(QUOTA, max_leases=10)
    for _ in range(9):
        root.write("auth/token/create", policies=["default"], ttl="1h")


def test_a_listed_warning_stays_accepted_only_while_it_lasts(servers, tmp_path):
    receiver = servers.enter_context(Receiver())
    server = servers.start(extra=receiver.stanza("text"))
    root = Client(server, server.root)
    root.write("sys/audit/file", type="file", options={"file_path": str(tmp_path / "audit")})
    fields = {"id": LOW, "ttl": "30d", "reason": "grows in March"}
    root.is_refused("POST", ACCEPT, fields, 400, "no warning has this ID")
    nearly_fill_quota(root)
    eventually(lambda: receiver.messages, "the warning is told")
    for wrong in ({"reason": " "}, {"reason": "a\nb"}, {"ttl": "0"}, {"ttl": "366d"}):
        assert root.answer("POST", ACCEPT, fields | wrong).status == 400
    root.write(ACCEPT, **fields)
    receiver.await_heartbeat()
    assert listed(root)[LOW]["accepted"]["reason"] == "grows in March"
    assert "[accepted] leases:" in run(server, server.root, "doctor").stdout
    assert fields in [json.loads(line)["request"].get("data") for line in (tmp_path / "audit").read_text().splitlines()]

    root.write(QUOTA, max_leases=100)
    eventually(lambda: receiver.messages[-1][1].startswith("[ended]"), "the end is told")
    receiver.await_heartbeat()
    root.write(QUOTA, max_leases=10)
    assert "accepted" not in listed(root)[LOW]
    root.write(SCHEDULE, **BROKEN)
    eventually(lambda: "snapshot_failed:nightly" in listed(root), "the snapshot fails")
    root.is_refused("POST", ACCEPT, fields | {"id": "snapshot_failed:nightly"}, 400, "only warnings")


def test_a_new_warning_stays_accepted_over_a_restart(servers):
    server = servers.start()
    root = Client(server, server.root)
    nearly_fill_quota(root)
    eventually(lambda: LOW in listed(root), "the warning is listed")
    root.write(ACCEPT, id=LOW, ttl="30d", reason="grows in March")
    server.kill()
    server.start()
    assert "accepted" in eventually(lambda: listed(root).get(LOW), "the warning is listed again")


def test_a_warning_of_doctor_stays_accepted_over_a_restart_and_returns_in_time(servers):
    server = servers.start()
    root = Client(server, server.root)

    def finding():
        findings = json.loads(run(server, server.root, "doctor", "-format=json").stdout)["findings"]
        return next(each for each in findings if each["check"] == "audit")

    assert f"    ID: {finding()['id']}\n" in run(server, server.root, "doctor").stdout
    root.write(ACCEPT, id=finding()["id"], ttl="1h", reason="a lab")
    server.kill()
    server.start()
    assert (finding()["result"], finding()["accepted"]["reason"]) == ("info", "a lab")
    root.write(ACCEPT, id=finding()["id"], ttl="1s", reason="a lab")
    eventually(lambda: finding()["result"] == "warning", "the time is over")

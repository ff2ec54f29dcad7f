"""`max_request_duration` ends a request, whatever it waits for."""

import contextlib
from pathlib import Path

from harness.client import Client
from harness.faults import HangingDisk
from harness.ports import free_port
from harness.program import Connection
from harness.waiting import eventually


def test_a_write_that_waits_for_its_commit_is_answered_and_takes_effect_later(servers):
    port = free_port()
    hasty = f'listener "tcp" {{\n address = "127.0.0.1:{port}"\n tls_disable = true\n max_request_duration = "1s"\n}}'
    leader = servers.prepare(extra=hasty)
    follower = servers.prepare(node="two", joins=leader)
    disk = HangingDisk(follower)
    for node in (leader, follower):
        # The leader must not give up before the request's time is over.
        file = Path(node.folder, "server.hcl")
        file.write_text(file.read_text().replace("node_id", 'leader_timeout = "30s"\n  node_id'))
        node.root = leader.root
        node.start()
    admin = Client(leader, leader.root)

    def voters():
        return sum(member["voter"] for member in admin.read("sys/storage/raft/configuration")["config"]["servers"])

    eventually(lambda: voters() == 2, "both nodes vote")
    # The follower still confirms the leader, but stores nothing.
    disk.begin()
    try:
        with contextlib.closing(Connection(port, leader.root, timeout=30)) as connection:
            answer = connection.request("PUT", "/v1/sys/policies/acl/late", {"policy": "# Nothing."})
    finally:
        disk.end()
    assert answer.status == 503
    assert answer.json["errors"] == [
        "the request took longer than max_request_duration allows; it may still take effect"
    ]
    eventually(lambda: admin.answer("GET", "sys/policies/acl/late").status == 200, "the write is committed")

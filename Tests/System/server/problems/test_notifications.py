"""What reaches the owner when the receiver, the server or the leader changes."""

import json
import socket
from pathlib import Path

import pytest

from harness.client import Client
from harness.ports import free_port
from harness.program import Silence
from harness.waiting import eventually

from .site import Receiver, run

pytestmark = pytest.mark.independent
SCHEDULE = "sys/storage/raft/snapshot-auto/config/nightly"
BROKEN = {"interval": "24h", "storage_type": "local", "path_prefix": "/dev/null/private-folder"}


@pytest.fixture
def receiver():
    with Receiver() as started:
        yield started


def listed(root):
    return {each["id"]: each for each in root.read("sys/problems")["problems"]}


def test_a_message_waits_for_its_receiver_and_a_restart_repeats_nothing(servers, receiver, tmp_path):
    server = servers.start(extra=receiver.stanza("text") + "\nraw_storage_endpoint = true")
    root = Client(server, server.root)
    receiver.status = 500
    assert "status 500" in run(server, server.root, "write", "-f", "sys/problems/test").stderr
    root.write(SCHEDULE, **BROKEN)
    eventually(lambda: "notification_failed:message" in listed(root), "the failure is a problem")
    receiver.status = 200
    eventually(lambda: list(listed(root)) == ["snapshot_failed:nightly"], "the message arrives")
    ((headers, text),) = receiver.messages
    assert headers["Priority"] == "high" and text.startswith('[failure] snapshot_failed "nightly" on one: ')
    assert "private-folder" not in text and "private-folder" in listed(root)["snapshot_failed:nightly"]["cause"]
    since = listed(root)["snapshot_failed:nightly"]["since"]

    eventually(
        lambda: '"told":true' in root.read("sys/raw/core/raft/problems")["value"],
        "the delivery is stored",
        tolerate=AssertionError,
    )
    server.kill()
    server.start()
    assert listed(root)["snapshot_failed:nightly"]["since"] == since
    root.write(SCHEDULE, **BROKEN | {"path_prefix": str(tmp_path)})
    eventually(lambda: receiver.messages[-1][1].startswith('[ended] snapshot_failed "nightly"'), "the end is told")
    assert sum("snapshot_failed" in text for _, text in receiver.messages) == 2
    assert "secret-topic" not in server.log_tail(999) + json.dumps(root.read("sys/config/state/sanitized"))


def test_a_restart_does_not_turn_a_node_green_that_cannot_audit(servers, receiver):
    server, port = servers.start(extra=receiver.stanza()), free_port()
    root = Client(server, server.root)
    root.write("sys/audit/remote", type="socket", options={"address": f"127.0.0.1:{port}", "skip_test": "true"})
    assert root.answer("GET", "sys/mounts").status == 500
    record = Path(server.store, "raft/problems")
    eventually(lambda: '"told":true' in record.read_text(), "it is stored", tolerate=FileNotFoundError)
    server.kill()
    server.start(wait=False)
    eventually(lambda: not root.request("GET", "sys/seal-status")["sealed"], "it unseals", tolerate=(OSError, Silence))
    assert root.answer("GET", "sys/health").status == 503
    with socket.create_server(("127.0.0.1", port)):
        eventually(lambda: receiver.events("audit_blocked:remote/") == ["begin", "end"], "it ends without a request")
        assert root.answer("GET", "sys/health").status == 200


@pytest.mark.parametrize(("format", "field"), [("discord", "content"), ("slack", "text")])
def test_chats_get_their_form(servers, receiver, format, field):
    server = servers.start(extra=receiver.stanza(format))
    Client(server, server.root).write("sys/problems/test")
    assert "[test]" in json.loads(receiver.messages[-1][1])[field]


def test_a_stanza_without_a_url_is_a_problem(servers):
    server = servers.start(extra="notifications {}")
    eventually(lambda: "notification_failed" in listed(Client(server, server.root)), "it is listed")


def test_the_test_covers_the_heartbeat(servers, receiver):
    stanza = receiver.stanza().replace(f"{receiver.url}/alive", f"http://127.0.0.1:{free_port()}/alive")
    server = servers.start(extra=stanza)
    assert "heartbeat" in run(server, server.root, "write", "-f", "sys/problems/test").stderr


def test_a_receiver_gets_the_pause_that_it_asks_for(servers, receiver):
    receiver.status, receiver.reply_headers = 429, {"Retry-After": "6"}
    server = servers.start(extra=receiver.stanza())
    Client(server, server.root).write(SCHEDULE, **BROKEN)
    eventually(lambda: len(receiver.attempts) > 1, "the message is sent again")
    assert receiver.attempts[1] - receiver.attempts[0] >= 6

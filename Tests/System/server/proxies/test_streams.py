"""A standby passes on snapshots, logs and events. It redirects them only if it has to."""

import base64
import contextlib
import http.client
import json
import os
import struct
import time

import pytest

from harness.client import Client
from harness.program import Silence
from harness.subscribers import Lines, WebSocket
from harness.waiting import HANG_LIMIT, eventually

from .nodes import CommandLine, await_agreement, event_path, start_cluster

pytestmark = pytest.mark.optimised

SNAPSHOT, MONITOR, EVENTS = STREAMS = ["sys/storage/raft/snapshot", "sys/monitor", "sys/events/subscribe/kv*"]
TEXT, CLOSE, PING, PONG = 1, 8, 9, 10
GOING_AWAY = struct.pack(">H", 1001)
LEADER_LOST = "the connection to the leader broke"


@pytest.fixture(scope="module")
def nodes(module_servers):
    return start_cluster(module_servers, {}, {}, {})


@pytest.fixture(scope="module")
def leader(nodes):
    return nodes[0]


@pytest.fixture(scope="module")
def standby(nodes):
    return nodes[1]


@pytest.fixture(scope="module")
def root(leader):
    return Client(leader, leader.root)


@pytest.fixture
def subscribe():
    with contextlib.ExitStack() as clients:

        def subscribe(kind, node, token=None):
            client = clients.enter_context(contextlib.closing(kind(node.port, token or node.root, timeout=HANG_LIMIT)))
            return client.subscribe("kv*?json=true")

        yield subscribe


@contextlib.contextmanager
def opened(node, path, headers=()):
    """The response, before its body is read."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.port, timeout=HANG_LIMIT)) as connection:
        connection.request("GET", "/v1/" + path, headers={"X-Vault-Token": node.root, **dict(headers)})
        with connection.getresponse() as response:
            yield response


def status(node, path):
    with opened(node, path) as response:
        return response.status


def assert_redirected(node, leader, path, headers=()):
    with opened(node, path, headers) as response:
        assert (response.status, response.headers["Location"]) == (307, f"{leader.api_address}/v1/{path}")


def close_frame(websocket):
    while (frame := websocket.frame())[0] != CLOSE:
        pass
    return frame[1]


def last_line(lines):
    received = []
    with pytest.raises(Silence, match="^closed$"):
        while True:
            received.append(lines.line())
    return json.loads(received[-1])


def restart(node, storage="", listener="", prefix=()):
    assert node.stop() == 0
    node.storage_settings, node.prefix = storage, prefix
    node.configure(listener=listener)
    node.start()
    eventually(lambda: Client(node, node.root).answer("GET", "sys/mounts").status == 200, "the node knows the leader")


@pytest.mark.parametrize("path", STREAMS)
@pytest.mark.parametrize("number", [0, 1], ids=["leader", "standby"])
def test_a_stream_tells_proxies_not_to_buffer(nodes, number, path):
    with opened(nodes[number], path) as response:
        assert (response.status, response.headers.get_all("X-Accel-Buffering")) == (200, ["no"])
        assert [name for name in response.headers if name.lower().startswith("coffer-peer")] == []


@pytest.mark.parametrize("path", STREAMS)
def test_a_stream_needs_a_valid_token(standby, path):
    Client(standby, "unknown").is_refused("GET", path)


def test_a_snapshot_arrives_whole(standby, tmp_path):
    answer = Client(standby, standby.root).answer("GET", SNAPSHOT)
    assert answer.status == 200, answer
    (tmp_path / "backup.snap").write_bytes(answer.body)
    commands = CommandLine(standby, standby.url)
    commands.run("operator", "raft", "snapshot", "inspect", tmp_path / "backup.snap")
    commands.saves_a_snapshot()


def test_the_leaders_log_arrives(standby, root):
    with opened(standby, MONITOR) as response:
        assert response.status == 200
        root.write("sys/mounts/monitored", type="kv")
        assert any(b"monitored" in line for line in response)


def test_events_arrive_in_order_as_lines_and_by_websocket(standby, root, subscribe):
    lines, websocket = subscribe(Lines, standby), subscribe(WebSocket, standby)
    paths = [f"kv/ordered/{number}" for number in range(20)]
    for path in paths:
        root.write(path, a="b")
    frames = [websocket.frame() for _ in paths]
    assert [(kind, event_path(message)) for kind, message in frames] == [(TEXT, path) for path in paths]
    assert [json.loads(lines.line()) for _ in paths] == [json.loads(message) for _, message in frames]
    websocket.send(PING, b"hello")
    assert websocket.frame() == (PONG, b"hello")


def test_a_stream_ends_with_the_leaders_code_and_reason(leader, standby, root, subscribe):
    token = root.login("auth/token/create").token
    websockets, lines = ([subscribe(kind, node, token) for node in (leader, standby)] for kind in (WebSocket, Lines))
    root.write("auth/token/revoke", token=token)
    root.write("kv/a", a="b")
    direct, relayed = map(close_frame, websockets)
    assert relayed == direct and not direct.startswith(GOING_AWAY)
    assert list(map(last_line, lines)) == [{"errors": [direct[2:].decode()]}] * 2


@pytest.mark.parametrize(
    "path", ["sys/metrics", "sys/host-info", "sys/in-flight-req", "sys/config/state/sanitized", "sys/pprof/heap"]
)
def test_what_concerns_the_leaders_process_is_redirected(leader, standby, path):
    assert_redirected(standby, leader, path)


@pytest.mark.parametrize("path", STREAMS)
def test_a_client_that_wants_no_forwarding_is_redirected(leader, standby, path):
    assert_redirected(standby, leader, path, {"X-Vault-No-Request-Forwarding": "true"})


def test_streams_outlast_the_request_duration_and_are_limited_in_number(nodes, leader, root, subscribe):
    # A standby has one stream for every 32 descriptors.
    node = nodes[2]
    restart(node, listener='max_request_duration = "1s"', prefix=["prlimit", "--nofile=256"])
    await_agreement(node)
    streams = [subscribe(Lines, node) for _ in range(8)]
    for path in STREAMS:
        assert_redirected(node, leader, path)
    time.sleep(1.5)
    root.write("kv/late", a="b")
    assert [event_path(stream.line()) for stream in streams] == ["kv/late"] * 8
    streams[0].close()
    eventually(lambda: status(node, EVENTS) == 200, "a client that has left makes room")


def test_streams_end_visibly_when_the_leader_dies(leader, standby, subscribe):
    lines, websocket = subscribe(Lines, standby), subscribe(WebSocket, standby)
    with opened(standby, MONITOR) as log:
        leader.kill()
        with pytest.raises((http.client.IncompleteRead, ConnectionResetError)):
            log.read()
    assert last_line(lines) == {"errors": [LEADER_LOST]}
    assert close_frame(websocket) == GOING_AWAY + LEADER_LOST.encode()
    eventually(lambda: status(standby, EVENTS) == 200, "a client can subscribe again")


def test_a_member_that_is_down_since_the_start_does_not_bring_redirects_back(nodes):
    for node in nodes:
        node.kill()
    for node in nodes[1:]:
        node.start(wait=False)

    def statuses():
        return [status(node, MONITOR) for node in nodes[1:]]

    eventually(lambda: statuses() == [200, 200], "both nodes serve a stream", tolerate=(OSError,))


@pytest.mark.long
def test_a_large_snapshot_waits_for_its_reader_and_is_cut_off_when_the_leader_dies(servers):
    leader, standby = start_cluster(servers, {}, {})
    # The snapshot must not fit into the buffers of the two connections.
    for number in range(64):
        Client(leader, leader.root).write(f"kv/{number}", a=base64.b64encode(os.urandom(750_000)).decode())
    CommandLine(standby, standby.url).saves_a_snapshot()
    with opened(standby, SNAPSHOT) as response:
        assert response.status == 200 and response.read(1 << 20)
        # In this time, a standby without a limit for its buffer would fetch the whole snapshot.
        time.sleep(5)
        leader.kill()
        with pytest.raises((http.client.IncompleteRead, ConnectionResetError)):
            response.read()

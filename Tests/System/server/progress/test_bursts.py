"""Bursts of large writes end, within a budget of memory, and small requests go on beside them."""

import collections
import contextlib
import json
import re
import select
import socket
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from harness.client import Client
from harness.programs import find
from harness.server_certificate import ServerCertificate
from harness.waiting import eventually

pytestmark = pytest.mark.independent

# Every limit that makes a request wait for another one, at or near its lowest value.
LOW_LIMITS = {
    "extra": "max_in_flight_request_size = 65536\nmax_outbound_requests = 1",
    "storage": "max_pending_size = 1\nsnapshot_threshold = 1\ntrailing_logs = 0",
}


def prepared(server):
    root = Client(server, server.root)
    root.write("sys/mounts/kv", type="kv")
    root.write("kv/small", a="b")
    return root


def burst(nodes, clients, rounds, size):
    """Returns how often each status came. A request without a response raises an error."""
    body = json.dumps({"value": "x" * size}).encode()

    def write(number):
        with contextlib.closing(nodes[number % len(nodes)].connection()) as connection:
            return [connection.request("POST", f"/v1/kv/{number}", body).status for _ in range(rounds)]

    with ThreadPoolExecutor(clients) as pool:
        return collections.Counter(status for statuses in pool.map(write, range(clients)) for status in statuses)


@contextlib.contextmanager
def watched(server):
    """Reads a small secret again and again, and gives the statuses and the server's anonymous memory in bytes."""
    statuses, memory, ended = [], [], threading.Event()

    def watch():
        with contextlib.closing(server.connection()) as connection:
            while not ended.wait(0.02):
                text = Path(f"/proc/{server.process.pid}/status").read_text()
                memory.append(int(re.search(r"RssAnon:\s+(\d+)", text)[1]) << 10)
                statuses.append(connection.request("GET", "/v1/kv/small").status)

    with ThreadPoolExecutor(1) as pool:
        watcher = pool.submit(watch)
        try:
            yield statuses, memory
        finally:
            ended.set()
        watcher.result()


@pytest.mark.optimised
@pytest.mark.parametrize("count", [1, 3])
def test_all_requests_end_with_the_lowest_limits(servers, count):
    nodes = [servers.start(audit=True, **LOW_LIMITS)] if count == 1 else servers.start_three(**LOW_LIMITS)
    root = prepared(nodes[0])
    with watched(nodes[0]) as (reads, _), ThreadPoolExecutor(2) as pool:
        large, small = pool.submit(burst, nodes, 12, 2, 200_000), pool.submit(burst, nodes, 24, 3, 100)
        assert set(large.result()) <= {204, 503} and large.result()[204] > 0, "\n".join(n.log_tail() for n in nodes)
        assert small.result() == {204: 72}, "\n".join(node.log_tail() for node in nodes)
    assert set(reads) == {200}
    root.write("auth/token/create")


def test_a_change_of_the_leader_fails_no_request_for_lack_of_outbound_ones(servers):
    nodes = servers.start_three(**LOW_LIMITS)
    root = prepared(nodes[0])
    with ThreadPoolExecutor(1) as pool:
        writes = pool.submit(burst, nodes, 12, 12, 100)
        eventually(lambda: root.answer("GET", "kv/0").status == 200, "the writes have begun", every=0.01)
        root.write("sys/step-down")
    # A write that the former leader had begun has an unknown outcome.
    assert set(writes.result()) <= {204, 503}


@pytest.mark.parametrize("count", [1, 3])
@pytest.mark.parametrize("rounds", [pytest.param(2, marks=pytest.mark.long), pytest.param(4, marks=pytest.mark.bench)])
def test_128_clients_write_a_megabyte_each(servers, count, rounds):
    nodes = [servers.start()] if count == 1 else servers.start_three()
    root = prepared(nodes[0])
    peaks = {}
    for clients in (8, 128):
        with watched(nodes[0]) as (reads, memory):
            statuses = burst(nodes[:1], clients, rounds, 1_000_000)
        assert set(statuses) <= {204, 503} and statuses[204] > 0 and set(reads) == {200}
        peaks[clients] = f"{max(memory) / 1e6:.0f} MB ({statuses[204]} written, {statuses[503]} refused)"
    root.write("auth/token/create")
    print(f"\npeak anonymous memory of the leader of {count}, by clients that write 1 MB: {peaks}")


def begin_slow_write(server, token):
    connection = socket.create_connection(("127.0.0.1", server.port), 60)
    head = f"POST /v1/kv/slow HTTP/1.1\r\nHost: h\r\nX-Vault-Token: {token}\r\nContent-Length: 1000000\r\n\r\n"
    connection.sendall(head.encode() + b" " * 40_000)
    return connection


def test_slow_senders_keep_nobody_out(servers):
    server = servers.start(extra="max_in_flight_request_size = 4000000")
    root = prepared(server)
    with contextlib.ExitStack() as stack:
        for _ in range(50):
            stack.enter_context(begin_slow_write(server, "not-a-token"))
        root.write("kv/beside-unauthenticated", value="x" * 500_000)
        slow = [stack.enter_context(begin_slow_write(server, server.root)) for _ in range(4)]
        root.write("kv/beside-own", value="x" * 60_000)
        # One sender waits for the reservation of another. The server's threads take their connections in any order.
        displaced, _, _ = select.select(slow, [], [], 60)
        response = displaced[0].recv(4096)
        assert response.startswith(b"HTTP/1.1 503 ") and b"Retry-After: 1\r\n" in response
    eventually(lambda: root.answer("POST", "kv/after", {"value": "x" * 500_000}).status == 204, "the budget is free")


@pytest.mark.parametrize(
    "framing",
    ["Content-Length: 3000000\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\n300000\r\n"],
    ids=["length", "chunks"],
)
def test_oversized_bodies_of_all_mounts_take_turns_and_keep_no_other_waiting(servers, framing):
    server = servers.start(extra="max_in_flight_request_size = 200000")
    root = prepared(server)
    with contextlib.ExitStack() as stack:
        slow = [stack.enter_context(socket.create_connection(("127.0.0.1", server.port), 60)) for _ in range(2)]
        for connection, path in zip(slow, ["cubbyhole/slow", "sys/wrapping/wrap"], strict=True):
            head = f"POST /v1/{path} HTTP/1.1\r\nHost: h\r\nX-Vault-Token: {server.root}\r\n{framing}"
            connection.sendall(head.encode() + b" " * 80_000)
        root.write("kv/beside", value="x" * 70_000)
        displaced, _, _ = select.select(slow, [], [], 60)
        assert displaced[0].recv(4096).startswith(b"HTTP/1.1 503 ")
    root.write("kv/after", value="x" * 500_000)


def test_a_body_that_has_turned_out_oversized_leaves_its_share_to_others(servers):
    server = servers.start(extra="max_in_flight_request_size = 200000")
    root = prepared(server)
    head = f"POST /v1/kv/slow HTTP/1.1\r\nHost: h\r\nX-Vault-Token: {server.root}\r\n".encode()
    with contextlib.ExitStack() as stack:
        slow = [stack.enter_context(socket.create_connection(("127.0.0.1", server.port), 60)) for _ in range(2)]
        slow[0].sendall(head + b"Transfer-Encoding: chunked\r\n\r\n30000\r\n" + b" " * 0x30000)
        slow[1].sendall(head + b"Content-Length: 70009\r\n\r\n" + b" " * 70_000)
        for _ in range(3):
            root.write("kv/beside", value="x" * 70_000)
        slow[0].sendall(b'\r\n9\r\n{"a":"b"}\r\n0\r\n\r\n')
        slow[1].sendall(b'{"a":"b"}')
        assert [connection.recv(12) for connection in slow] == [b"HTTP/1.1 204"] * 2


@pytest.mark.parametrize("version", ["--http1.1", "--http2"])
def test_bodies_without_a_length_go_on_after_they_have_turned_out_oversized(servers, tmp_path, version):
    tls = ServerCertificate(tmp_path, ["127.0.0.1"])
    server = servers.start(tls=tls, extra="max_in_flight_request_size = 1000000")
    root = prepared(server)
    (tmp_path / "body").write_text('{"a":' + " " * 3_000_000 + '"b"}')
    command = [find("curl"), "--silent", version, "--parallel", "--cacert", tls.authority, "--max-time", "120"]
    command += ["--header", f"X-Vault-Token: {server.root}", "--header", "Transfer-Encoding: chunked"]
    command += ["--data-binary", f"@{tmp_path}/body", "--write-out", "%{http_code}\n", f"{server.url}/v1/kv/[1-4]"]
    assert subprocess.run(command, capture_output=True, text=True).stdout.splitlines() == ["204"] * 4
    assert root.read("kv/4") == {"a": "b"}


def test_what_no_entry_can_hold_is_refused_before_its_handler_runs(servers):
    root = prepared(servers.start(storage="max_entry_size = 20000"))
    root.write("sys/mounts/versioned", type="kv-v2")
    large = {"a": "x" * 15_000, "b": ["x" * 15_000]}
    # The handlers would refuse each of these for another reason.
    for path, body in [
        ("sys/wrapping/wrap", large),
        ("cubbyhole/a", large | {"number": 10**400}),
        ("kv/a", {"data": large, "options": {"cas": 1}}),
        ("versioned/data/a", {"data": large, "options": {"cas": 1}}),
    ]:
        assert root.answer("POST", path, body).json["errors"] == ["the key or value is too large for the storage"], path
    root.write("versioned/data/a", history=[{"a": "x" * 15_000}] * 2)


def test_bodies_of_one_http2_connection_take_turns(servers, tmp_path):
    tls = ServerCertificate(tmp_path, ["127.0.0.1"])
    server = servers.start(tls=tls, extra="max_in_flight_request_size = 65536")
    root = prepared(server)
    value = "".join(f"{number:08}" for number in range(40_000))
    (tmp_path / "body").write_text(json.dumps({"value": value}))
    command = [find("curl"), "--silent", "--http2", "--parallel", "--cacert", tls.authority, "--max-time", "120"]
    command += ["--header", f"X-Vault-Token: {server.root}", "--data-binary", f"@{tmp_path}/body"]
    command += ["--write-out", "%{http_version} %{http_code}\n", f"{server.url}/v1/kv/[1-10]"]
    assert subprocess.run(command, capture_output=True, text=True).stdout.splitlines() == ["2 204"] * 10
    assert root.read("kv/10")["value"] == value

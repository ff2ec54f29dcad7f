"""Subscribes to events as clients do: by WebSocket and by plain HTTP, a thousand at a time, and too slowly."""

import contextlib
import json
import struct
import time

import pytest

from harness.client import Client
from harness.program import NO_SHUTDOWN_TIMEOUT, Silence
from harness.speed import speed_limit
from harness.subscribers import Lines, WebSocket
from harness.waiting import HANG_LIMIT, eventually

pytestmark = [pytest.mark.independent, pytest.mark.usefixtures("many_descriptors")]

IDLE = 1000
PER_TOKEN = 32
TEXT, CLOSE, PING, PONG = 1, 8, 9, 10


@pytest.fixture
def server(servers):
    return servers.start(dev=True, environment=NO_SHUTDOWN_TIMEOUT)


@pytest.fixture
def subscribe(server):
    with contextlib.ExitStack() as clients:

        def subscribe(kind, path, token=server.root):
            client = clients.enter_context(contextlib.closing(kind(server.port, token, timeout=HANG_LIMIT)))
            return client.subscribe(path)

        yield subscribe


def subscribe_many(server, subscribe):
    """Half of the clients use WebSocket."""
    admin, clients = Client(server, server.root), []
    for number in range(IDLE):
        if number % PER_TOKEN == 0:
            token = admin.login("auth/token/create", policies=["default"]).token
        clients.append(subscribe(WebSocket if number % 2 else Lines, "*", token))
    return clients


def read_lines(client):
    """All lines until the server closes the connection."""
    lines = []
    with pytest.raises(Silence, match="^closed$"):
        while True:
            lines.append(client.line())
    return lines


def last_words(client):
    if isinstance(client, Lines):
        return b"".join(read_lines(client)) + client.buffer
    while (frame := client.frame())[0] != CLOSE:
        pass
    return frame[1]


def test_both_kinds_of_clients_get_the_same_event_without_the_secret(server, subscribe):
    websocket, lines = subscribe(WebSocket, "kv-v2/*?json=true"), subscribe(Lines, "kv-v2/*")
    Client(server, server.root).request("PUT", "secret/data/shop", {"data": {"color": "red"}})
    kind, payload = websocket.frame()
    event = json.loads(payload)
    assert kind == TEXT
    assert event["data"]["event"]["metadata"]["path"] == "secret/data/shop"
    assert b"red" not in payload
    assert json.loads(lines.line()) == event


def test_a_websocket_answers_a_ping_and_the_end(subscribe):
    websocket = subscribe(WebSocket, "kv-v2/*?json=true")
    websocket.send(PING, b"hello")
    assert websocket.frame() == (PONG, b"hello")
    websocket.send(CLOSE, struct.pack(">H", 1000))
    assert websocket.frame() == (CLOSE, struct.pack(">H", 1000))


def test_the_stream_of_a_client_that_does_not_read_ends(server, subscribe):
    """Otherwise it would fill the server's memory."""
    # Its buffer keeps the usual size. One that shrinks drops segments, and TCP then pauses for up to two minutes.
    slow = subscribe(Lines, "kv-v2/*")
    count, body = 6000, '{"data":{}}'
    request = (
        f"PUT /v1/secret/data/{'x' * 400} HTTP/1.1\r\nHost: h\r\nX-Vault-Token: {server.root}\r\n"
        f"Content-Length: {len(body)}\r\n\r\n{body}"
    ).encode()
    with contextlib.closing(server.connection()) as writer:
        writer.open()
        for _ in range(count // 100):
            writer.socket.sendall(request * 100)
            for _ in range(100):
                writer.answer()
    # A fast server tells the reason. A slow one takes the client for dead before that.
    assert len(read_lines(slow)) < count


@speed_limit(5)
def test_idle_streams_need_little_and_end_when_the_server_is_sealed(server, subscribe, limit):
    # The server responds to requests before it has started its own threads.
    eventually(lambda: "server started!" in server.log_tail(1000), "the start is complete")
    before, threads = server.resident(), server.threads()
    clients = subscribe_many(server, subscribe)
    each = (server.resident() - before) / IDLE
    print(f"an idle stream needs {each / 1024:.1f} KiB")
    assert each < 16 << 10
    assert server.threads() <= threads + 8

    began = time.monotonic()
    assert Client(server, server.root).answer("PUT", "sys/seal").status == 204
    said = [last_words(client) for client in clients]
    seconds = time.monotonic() - began
    print(f"sealing took {seconds:.2f} s")
    assert limit is None or seconds < limit
    assert sum(b"the server was sealed" in text for text in said) == IDLE


@speed_limit(5)
def test_idle_streams_do_not_delay_the_end_of_the_server(server, subscribe, limit):
    subscribe_many(server, subscribe)
    began = time.monotonic()
    assert server.stop() == 0
    seconds = time.monotonic() - began
    print(f"stopping took {seconds:.2f} s")
    assert limit is None or seconds < limit

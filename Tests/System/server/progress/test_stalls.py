"""A node whose commits do not end says so, and SIGTERM still ends it."""

import contextlib
import signal
import socket

import pytest

from harness.client import Client
from harness.faults import HangingDisk
from harness.waiting import HANG_LIMIT, eventually

pytestmark = pytest.mark.independent

LIVENESS = "sys/health?standbyok=true&sealedcode=204&uninitcode=204"


@contextlib.contextmanager
def hanging_write(server):
    disk = HangingDisk(server)
    server.start()
    disk.begin()
    with socket.create_connection(("127.0.0.1", server.port), 60) as connection:
        head = f"POST /v1/cubbyhole/a HTTP/1.1\r\nHost: h\r\nX-Vault-Token: {server.root}\r\nContent-Length: 7\r\n\r\n"
        connection.sendall(head.encode() + b'{"a":1}')
        yield disk, connection


def test_a_hanging_disk_fails_readiness_but_not_liveness(servers):
    server = servers.prepare()
    with hanging_write(server) as (disk, write):
        root = Client(server, server.root)
        eventually(lambda: root.answer("GET", "sys/health").status == 503, "the node is not ready")
        assert "stalled" in root.answer("GET", "sys/health").json["problems"]
        assert root.answer("GET", LIVENESS).status == 204
        disk.end()
        assert write.recv(4096).startswith(b"HTTP/1.1 204 ")
    eventually(lambda: root.answer("GET", "sys/health").status == 200, "the node is ready again")


def test_sigterm_ends_a_node_that_cannot_close_its_storage(servers):
    server = servers.prepare()
    server.environment["COFFER_SHUTDOWN_TIMEOUT"] = "0s"
    with hanging_write(server):
        root = Client(server, server.root)
        eventually(lambda: "cubbyhole/a" in str(root.request("GET", "sys/in-flight-req")), "the write runs")
        server.process.send_signal(signal.SIGTERM)
        assert server.process.wait(HANG_LIMIT) == 1
    assert "the shutdown has not finished in time" in server.log_tail()

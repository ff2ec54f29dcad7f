"""MySQL with TLS behind a load balancer, where each node has its own certificate."""

import contextlib
import itertools
import socket
import socketserver
import ssl
import struct
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from engines.api import API
from harness.fixtures import Servers
from harness.server_certificate import ServerCertificate

# Version, connection, salt; capabilities with TLS, charset, status; more salt, and the method of the login.
GREETING = (
    b"\x0a8.0.0\0"
    + bytes(4)
    + b"s" * 8
    + b"\0"
    + struct.pack("<HBHHB", 0x8A01, 45, 2, 8, 21)
    + bytes(10)
    + b"s" * 12
    + b"\0mysql_native_password\0"
)
OK = bytes([0, 0, 0, 2, 0, 0, 0])


def send(stream: socket.socket, number: int, payload: bytes) -> None:
    stream.sendall(len(payload).to_bytes(3, "little") + bytes([number]) + payload)


def receive(stream: socket.socket) -> int:
    """Reads a packet and returns its number."""

    def exactly(count: int) -> bytes:
        data = b""
        while len(data) < count:
            if not (more := stream.recv(count - len(data))):
                raise ConnectionError
            data += more
        return data

    head = exactly(4)
    exactly(int.from_bytes(head[:3], "little"))
    return head[3]


@contextlib.contextmanager
def balancer(nodes: list[ServerCertificate]) -> Iterator[tuple[int, set[ServerCertificate]]]:
    """Nodes that take turns and confirm everything. Yields the port, and the nodes that have got a login."""
    turns, informed = itertools.cycle(nodes), set()

    class Node(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            node, context = next(turns), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(node.certificate, node.key)
            with contextlib.suppress(OSError):
                send(self.request, 0, GREETING)
                receive(self.request)
                with context.wrap_socket(self.request, server_side=True) as stream:
                    while True:
                        number = receive(stream)
                        informed.add(node)
                        send(stream, number + 1, OK)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Node) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield server.server_address[1], informed
        finally:
            server.shutdown()


@pytest.mark.parametrize(("count", "trusted", "status"), [(1, 1, 204), (2, 2, 204), (3, 3, 204), (2, 1, 400)])
def test_only_nodes_with_a_trusted_certificate_get_the_login(
    servers: Servers, tmp_path_factory: pytest.TempPathFactory, count: int, trusted: int, status: int
) -> None:
    nodes = [ServerCertificate(tmp_path_factory.mktemp("node"), ["127.0.0.1"]) for _ in range(count)]
    api = API(servers.start(dev=True))
    api.write("sys/mounts/db", type="database")
    with balancer(nodes) as (port, informed):
        api.ask(
            "POST",
            "db/config/m",
            {
                "plugin_name": "mysql-database-plugin",
                "connection_url": f"{{{{username}}}}:{{{{password}}}}@tcp(127.0.0.1:{port})/",
                "username": "root",
                "password": "pw",
                "tls_ca": "".join(Path(node.authority).read_text() for node in nodes[:trusted]),
            },
            expected=(status,),
        )
    assert informed <= set(nodes[:trusted])
    assert bool(informed) == (status == 204)

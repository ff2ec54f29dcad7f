"""Which listeners open a port for the other nodes."""

import re
import socket
from pathlib import Path

from harness.client import Client
from harness.waiting import eventually

from .nodes import voters

HOSTS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]


def start(servers, **options):
    """A node with a listener on each of the hosts. `cluster_addr` belongs to the last."""
    node = servers.prepare(**options)
    stanzas = (f'listener "tcp" {{\n  address = "{host}:{node.port}"\n  tls_disable = true\n}}\n' for host in HOSTS[1:])
    node.configure(extra="".join(stanzas))
    node.environment["VAULT_CLUSTER_ADDR"] = f"https://{HOSTS[-1]}:{node.port + 1}"
    node.start()
    return node


def is_open(host, port):
    with socket.socket() as probe:
        return probe.connect_ex((host, port)) == 0


def test_the_first_listener_and_that_of_cluster_addr_open_their_ports(servers):
    first = start(servers)
    second = start(servers, node="two", joins=first)
    eventually(lambda: voters(Client(second, first.root)) == 2, "both nodes vote")
    port = first.port + 1
    assert [is_open(host, port) for host in HOSTS] == [True, False, True]
    assert dict(re.findall(r"Cluster (Address|Listeners): +(.*)", Path(first.log_path).read_text())) == {
        "Address": f"https://127.0.0.3:{port}",
        "Listeners": f"127.0.0.1:{port}, 127.0.0.3:{port}",
    }

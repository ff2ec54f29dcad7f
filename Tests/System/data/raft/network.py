"""Three nodes in network namespaces of their own, with one link to the clients and one to the other nodes.

The namespaces belong to processes, so nothing stays behind, and the machine's own network is never changed. The test's
thread must already be in a private network.
"""

import os
import subprocess

from harness.network import require_isolation
from harness.waiting import eventually

CLIENTS, PEERS = "10.77.1", "10.77.2"


def ip(*words):
    subprocess.run(["ip", *words], check=True)


class Link:
    """A cable between the test's namespace and a node."""

    def __init__(self, name, bridge, node, address):
        self.name = name
        ip("link", "add", name, "type", "veth", "peer", "name", "eth-" + name)
        ip("link", "set", name, "master", bridge, "up")
        ip("link", "set", "eth-" + name, "netns", str(node.pid))
        node.run("ip", "address", "add", address + "/24", "dev", "eth-" + name)
        node.run("ip", "link", "set", "eth-" + name, "up")

    def cut(self, is_cut):
        ip("link", "set", self.name, "down" if is_cut else "up")


class Namespace:
    def __init__(self, number):
        self.holder = subprocess.Popen(["unshare", "--net", "sleep", "infinity"])
        self.pid = self.holder.pid
        own = os.readlink("/proc/thread-self/ns/net")
        eventually(lambda: os.readlink(f"/proc/{self.pid}/ns/net") != own, "the node has a network", every=0.005)
        self.run("ip", "link", "set", "lo", "up")
        self.clients = Link(f"c{number}", "clients", self, f"{CLIENTS}.{number}")
        self.peers = Link(f"p{number}", "peers", self, f"{PEERS}.{number}")

    def command(self, *words):
        return ["nsenter", "--net", "--target", str(self.pid), *words]

    def run(self, *words):
        subprocess.run(self.command(*words), check=True)

    def hasten_arp(self):
        """Linux looks for a lost neighbour once a second, so a partition would outlast its cut by up to that time."""
        device = "eth-" + self.peers.name
        self.run("ip", "ntable", "change", "name", "arp_cache", "dev", device, "retrans", "30", "mcast_probes", "100")

    def close(self):
        self.holder.kill()
        self.holder.wait()


def bridges():
    require_isolation()
    for name, address in ("clients", f"{CLIENTS}.100"), ("peers", f"{PEERS}.100"):
        ip("link", "add", name, "type", "bridge")
        ip("address", "add", address + "/24", "dev", name)
        ip("link", "set", name, "up")

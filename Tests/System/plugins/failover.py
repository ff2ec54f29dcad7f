"""Three nodes with a plugin, and clients that take secrets from all of them."""

import contextlib
import threading

from harness.program import Silence
from harness.waiting import eventually

from .puppets import has_lease, root_of


def leader_of(nodes):
    def find():
        return next(
            (node for node in nodes if node.alive and root_of(node).answer("GET", "sys/health").status == 200), None
        )

    return eventually(find, "a node leads")


class Load:
    """Takes secrets inside a `with` statement. `leases` has all that a client has received."""

    def __init__(self, nodes, puppet):
        self.nodes, self.puppet, self.leases, self.ended = nodes, puppet, [], threading.Event()
        self.clients = [threading.Thread(target=self.take, args=(node,)) for node in nodes]

    def __enter__(self):
        for client in self.clients:
            client.start()
        return self

    def __exit__(self, *_):
        self.ended.set()
        for client in self.clients:
            client.join()

    def take(self, node):
        while not self.ended.wait(0.01):
            with contextlib.suppress(OSError, Silence):
                answer = root_of(node).answer("GET", f"{self.puppet.path}/credentials/load")
                if answer.status == 200:
                    self.leases.append(answer.json)

    def await_leases(self, count):
        count += len(self.leases)
        eventually(lambda: len(self.leases) >= count, "clients get secrets")

    def lost_leases(self):
        root = root_of(leader_of(self.nodes))
        return [lease["lease_id"] for lease in self.leases if not has_lease(root, lease)]

    def secrets_left_by_revoking_all(self):
        root_of(leader_of(self.nodes)).write(f"sys/leases/revoke-prefix/{self.puppet.path}", sync=True)
        revoked = {report["data"]["password"] for report in self.puppet.calls("revoke")}
        return {lease["data"]["password"] for lease in self.leases} - revoked

"""Three nodes with a plugin, and clients that take secrets from all of them."""

import concurrent.futures
import contextlib
import threading
import uuid

from harness.program import Silence
from harness.waiting import eventually

from .databases import PuppetDatabase
from .puppets import has_lease, root_of


def leader_of(nodes):
    def find():
        return next(
            (node for node in nodes if node.alive and root_of(node).answer("GET", "sys/health").status == 200), None
        )

    return eventually(find, "a node leads")


def step_down(node):
    root_of(node).write("sys/step-down")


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


class SlowWork:
    """A slow engine and a slow database plugin, whose clients take and rotate credentials without a pause."""

    def __init__(self, site, nodes):
        self.nodes, self.ended, self.rotations = nodes, threading.Event(), 0
        self.engine = site.puppet(leader_of(nodes)).enable()
        self.database = PuppetDatabase(site, leader_of(nodes)).register().connect()
        self.engine.write("entries/token", value="first")
        self.engine.write("entries/token", value="second")
        self.database.write("static-roles/service", db_name="main", username="service", rotation_period="24h")
        self.engine.delays = {"issue": 0.7, "update": 0.5}
        self.database.delays = {"create user": 0.6, "set password": 0.4}

    def ask(self, method, path, fields=None):
        """The response of the first node that has one."""
        for node in self.nodes:
            with contextlib.suppress(OSError, Silence):
                return root_of(node).answer(method, path, fields)
        return None

    def served(self, path, field):
        answer = self.ask("GET", path)
        return answer and answer.status == 200 and answer.json["data"][field]

    def take(self, path):
        while not self.ended.wait(0.05):
            self.ask("GET", path)

    def rotate_token(self):
        """The service has the new token from the plugin's report on, and the plugin stores it afterwards."""
        path = f"{self.engine.path}/entries/token"
        while not self.ended.wait(0.05):
            answer = self.ask("POST", path, {"value": str(uuid.uuid4())})
            eventually(
                lambda: self.served(path, "value") == self.engine.calls("update")[-1]["data"]["value"],
                "the token that is served works",
            )
            self.rotations += bool(answer and answer.status == 204)

    def rotate_password(self):
        path = self.database.path
        while not self.ended.wait(0.05):
            self.ask("POST", f"{path}/rotate-role/service")
            eventually(
                lambda: self.served(f"{path}/static-creds/service", "password") == self.database.accounts["service"],
                "the password that is served works",
            )

    def check_with(self, step_downs):
        """Also restarts each node, while it is the leader if it becomes that."""
        with concurrent.futures.ThreadPoolExecutor() as threads:
            paths = [f"{self.engine.path}/credentials/slow", f"{self.database.path}/creds/app"]
            clients = [threads.submit(self.take, path) for path in paths]
            clients += [threads.submit(self.rotate_token), threads.submit(self.rotate_password)]
            try:
                for _ in range(step_downs):
                    self.await_rotation(clients)
                    step_down(leader_of(self.nodes))
                remaining = list(self.nodes)
                while remaining:
                    self.await_rotation(clients)
                    node = leader if (leader := leader_of(self.nodes)) in remaining else remaining[0]
                    remaining.remove(node)
                    assert node.stop() == 0
                    node.start()
                self.await_rotation(clients)
            finally:
                self.ended.set()
        for client in clients:
            client.result()
        self.check_leases()

    def await_rotation(self, clients):
        count = self.rotations
        eventually(lambda: self.rotations > count or any(each.done() for each in clients), "a token is rotated")

    def check_leases(self):
        """Revoking all leases leaves no credential, so each had one."""
        root = self.engine.root = self.database.root = root_of(leader_of(self.nodes))

        def left():
            for puppet in (self.engine, self.database):
                root.write(f"sys/leases/revoke-prefix/{puppet.path}", sync=True)
            revoked = {report["data"]["password"] for report in self.engine.calls("revoke")}
            issued = {report["password"] for report in self.engine.calls("issue")}
            return (issued - revoked) | (self.database.accounts.keys() - {"admin", "service"})

        assert self.engine.calls("issue") and self.database.calls("create user")
        eventually(lambda: not left(), "no credential is left")
        assert self.engine.interruptions() + self.database.interruptions() == []

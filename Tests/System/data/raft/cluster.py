"""A cluster of three servers, and clients that remember what was acknowledged."""

import contextlib
import http.client
import json
import os
import random
import signal
import threading
import time

from harness import server_logs
from harness.server_process import launch
from harness.waiting import eventually

from .network import CLIENTS, PEERS, Namespace, bridges


class Node:
    def __init__(self, cluster, number):
        self.cluster, self.number = cluster, number
        self.namespace = Namespace(number)
        self.address = f"{CLIENTS}.{number}"
        self.folder = os.path.join(cluster.folder, f"node{number}")
        os.makedirs(os.path.join(self.folder, "data"))
        self.log = os.path.join(self.folder, "log")
        self.process = None
        self.configure("")
        self.start()

    def configure(self, storage):
        """The next start has these lines in its storage stanza."""
        number = self.number
        join = "" if number == 1 else f'retry_join {{ leader_api_addr = "http://{CLIENTS}.1:8200" }}'
        with open(os.path.join(self.folder, "server.hcl"), "w") as file:
            file.write(f"""
storage "raft" {{
  path    = "{self.folder}/data"
  node_id = "node{number}"
  {join}
  {storage}
}}
listener "tcp" {{
  address         = "0.0.0.0:8200"
  cluster_address = "{PEERS}.{number}:8201"
  tls_disable     = true
}}
api_addr     = "http://{self.address}:8200"
cluster_addr = "https://{PEERS}.{number}:8201"
disable_mlock = true
""")

    def start(self):
        command = self.namespace.command(self.cluster.binary, "server", f"-config={self.folder}/server.hcl")
        self.process = launch(command, self.log, cwd=self.folder)

    def signal(self, number):
        self.process.send_signal(number)
        if number == signal.SIGKILL:
            self.process.wait()

    def close(self):
        self.signal(signal.SIGKILL)
        self.namespace.close()
        server_logs.release(self.log)

    def call(self, method, path, body=None, timeout=30.0, token=None, headers=None):
        """Status and body; status 0 if there is no answer."""
        connection = http.client.HTTPConnection(self.address, 8200, timeout=timeout)
        try:
            headers = {"X-Vault-Token": token or self.cluster.token, **(headers or {})}
            connection.request(method, path, json.dumps(body) if body is not None else None, headers)
            response = connection.getresponse()
            content = response.read()
            return response.status, json.loads(content) if content else None
        except OSError, http.client.HTTPException, ValueError:
            return 0, None
        finally:
            connection.close()


class Cluster(contextlib.ExitStack):
    def __init__(self, binary, folder):
        super().__init__()
        self.binary, self.folder, self.token, self.key = binary, folder, "", ""
        self.stopped = threading.Event()

    def start(self):
        bridges()
        self.nodes = [self.enter_context(contextlib.closing(Node(self, number))) for number in (1, 2, 3)]
        first = self.nodes[0]
        eventually(lambda: first.call("GET", "/v1/sys/init")[0] == 200, "the first node answers")
        status, answer = first.call("PUT", "/v1/sys/init", {"secret_shares": 1, "secret_threshold": 1}, timeout=30)
        assert status == 200, answer
        self.token, self.key = answer["root_token"], answer["keys"][0]
        unsealer = threading.Thread(target=self.unseal, daemon=True)
        unsealer.start()
        self.callback(unsealer.join)
        self.callback(self.stopped.set)
        eventually(lambda: self.voters() == 3, "three nodes vote")
        # Certificates are the secrets with leases that need no other system.
        for path, body in {
            "sys/mounts/kv": {"type": "kv"},
            "sys/mounts/pki": {"type": "pki"},
            "pki/root/generate/internal": {"common_name": "Root", "key_type": "ec"},
            "pki/roles/leased": {"allow_any_name": True, "key_type": "ec", "ttl": "5h", "generate_lease": True},
        }.items():
            status, answer = first.call("POST", "/v1/" + path, body, timeout=30)
            assert status in (200, 204), f"{path}: {answer}"

    def unseal(self):
        """Unseals every node at once, as an automatic seal would."""
        while not self.stopped.wait(0.02):
            for node in self.nodes:
                status, answer = node.call("GET", "/v1/sys/seal-status", timeout=0.5)
                if status == 200 and answer["initialized"] and answer["sealed"]:
                    node.call("PUT", "/v1/sys/unseal", {"key": self.key}, timeout=20)

    def voters(self):
        status, answer = self.nodes[0].call("GET", "/v1/sys/storage/raft/configuration")
        return sum(server["voter"] for server in answer["data"]["config"]["servers"]) if status == 200 else 0

    def leader(self, without=None):
        """The node `without` is not asked, because a paused one would make each attempt wait."""
        nodes = [node for node in self.nodes if node is not without]

        def active():
            return next((node for node in nodes if node.call("GET", "/v1/sys/health", timeout=1)[0] == 200), None)

        return eventually(active, "there is a leader")

    def serving(self):
        """Waits until every node answers requests about data."""
        for node in self.nodes:
            eventually(
                lambda node=node: node.call("GET", "/v1/auth/token/lookup-self", timeout=5)[0] == 200,
                f"node {node.number} serves",
            )


class Client(threading.Thread):
    """Writes growing numbers to a key of its own, and reads them from any node. After an error it goes to the next node,
    and on with another key, because a write without an answer can still take effect later."""

    def __init__(self, cluster, number, seed):
        super().__init__(daemon=True)
        self.cluster, self.number, self.seed, self.random = cluster, number, seed, random.Random(f"{seed}/{number}")
        self.keys, self.leases = [], []
        self.acknowledged, self.sent, self.times, self.tokens, self.complaints = 0, 0, [], [], []
        self.stopped = threading.Event()

    def begin_key(self):
        if self.keys:
            self.keys[-1][1:] = [self.acknowledged, self.sent]
        self.path = f"/v1/kv/{self.seed}/client{self.number}/{len(self.keys)}"
        self.keys.append([self.path, 0, 0])
        self.acknowledged = self.sent = 0

    def run(self):
        place = self.number
        self.begin_key()
        while not self.stopped.is_set():
            node = self.cluster.nodes[place % 3]
            if self.random.random() < 0.02:
                status, answer = node.call(
                    "POST", "/v1/auth/token/create", {"ttl": "5h", "policies": ["default"]}, timeout=1
                )
                if status == 200:
                    self.tokens.append(answer["auth"]["client_token"])
            if self.random.random() < 0.01:
                status, answer = node.call(
                    "POST", "/v1/pki/issue/leased", {"common_name": "shop.example.com"}, timeout=1
                )
                if status == 200:
                    self.leases.append(answer["lease_id"])
            self.sent += 1
            number = self.sent
            status, _ = node.call("PUT", self.path, {"n": number}, timeout=1)
            if status == 204:
                self.acknowledged = number
                self.times.append(time.monotonic())
                self.read(self.random.choice(self.cluster.nodes))
            else:
                place += 1
                self.begin_key()
                # A node that is down refuses thousands of connections a second, and each key is checked later.
                time.sleep(0.02)
        self.begin_key()

    def read(self, node):
        expected = self.acknowledged
        status, answer = node.call("GET", self.path, timeout=1)
        if status == 200 and answer["data"]["n"] < expected:
            self.complaints.append(
                f"node {node.number} returned {answer['data']['n']} after {expected} was acknowledged"
            )
        if status == 404:
            self.complaints.append(f"node {node.number} had nothing after {expected} was acknowledged")

    def check(self):
        """At the end, every node has what was acknowledged."""
        for node in self.cluster.nodes:
            for path, acknowledged, sent in self.keys:
                status, answer = node.call("GET", path)
                found = answer["data"]["n"] if status == 200 else 0 if status == 404 else -1
                if not acknowledged <= found <= sent:
                    self.complaints.append(f"node {node.number} has {found} at {path} instead of {acknowledged}")
            for token in self.tokens:
                status, _ = node.call("GET", "/v1/auth/token/lookup-self", token=token)
                if status != 200:
                    self.complaints.append(f"node {node.number} does not know a token: {status}")
            for lease in self.leases:
                status, _ = node.call("PUT", "/v1/sys/leases/lookup", {"lease_id": lease})
                if status != 200:
                    self.complaints.append(f"node {node.number} does not know the lease {lease}: {status}")
        return self.complaints

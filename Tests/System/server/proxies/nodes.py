"""Clusters in which a client gets nowhere with a redirect, and commands that use them."""

import json
import subprocess
import tempfile
from pathlib import Path

from harness.client import Client
from harness.ports import free_port
from harness.waiting import eventually
from kubernetes.processes import Background


def start_cluster(servers, *nodes):
    """Starts a node for each dictionary of options for `Program`. The first leads, and has KV mounts `kv` and `secret`.

    Nothing listens at the nodes' `api_addr`, as for clients that reach only a proxy.
    """
    started = []
    for number, options in enumerate(nodes):
        node = servers.prepare(node=f"node{number}", joins=started[0] if started else None, **options)
        node.api_address = node.environment["VAULT_API_ADDR"] = f"http://127.0.0.1:{free_port()}"
        node.start()
        started.append(node)
    root = Client(started[0], started[0].root)
    eventually(lambda: voters(root) == len(nodes), "all nodes vote")
    root.write("sys/mounts/kv", type="kv")
    root.write("sys/mounts/secret", type="kv-v2")
    for node in started[1:]:
        await_agreement(node)
    return started


def await_agreement(standby):
    """A standby hears with its next report to the leader that all members know protocol 6. Until then it redirects."""
    unknown = Client(standby, "unknown")
    eventually(lambda: unknown.answer("GET", "sys/monitor").status == 403, "the standby passes requests for streams on")


def voters(root):
    return sum(member["voter"] for member in root.read("sys/storage/raft/configuration")["config"]["servers"])


def enable_audit(leader):
    Client(leader, leader.root).write("sys/audit/file", type="file", options={"file_path": "audit.log"})


def audited_addresses(leader, path):
    """The clients that the leader's audit log names for this path."""
    entries = map(json.loads, Path(leader.folder, "audit.log").read_text().splitlines())
    requests = (entry.get("request", {}) for entry in entries)
    return {request["remote_address"] for request in requests if request.get("path") == path}


def event_path(message):
    return json.loads(message)["data"]["event"]["metadata"]["path"]


def output(command):
    """What a `Background` has printed so far."""
    return Path(command.file.name).read_text()


class CommandLine:
    """The command line with a node's root token, at any address."""

    def __init__(self, node, url):
        self.binary = node.binary
        self.environment = {"VAULT_ADDR": url, "VAULT_TOKEN": node.root, "HOME": node.folder}
        if node.tls:
            self.environment["VAULT_CACERT"] = node.tls.authority

    def run(self, *words):
        done = subprocess.run([self.binary, *words], env=self.environment, capture_output=True, text=True)
        assert done.returncode == 0, f"{words}: {done.stdout}{done.stderr}"
        return done.stdout

    def start(self, *words):
        return Background([self.binary, *words], self.environment)

    def saves_a_snapshot(self):
        with tempfile.TemporaryDirectory() as folder:
            self.run("operator", "raft", "snapshot", "save", f"{folder}/backup.snap")
            self.run("operator", "raft", "snapshot", "inspect", f"{folder}/backup.snap")

    def receives_an_event(self):
        # The command does not say when it has subscribed.
        with self.start("events", "subscribe", "kv-v1/write") as subscriber:

            def has_printed():
                self.run("write", "kv/announced", "a=b")
                assert subscriber.process.poll() is None, output(subscriber)
                return "kv/announced" in output(subscriber)

            eventually(has_printed, "the command prints an event", every=0.3)

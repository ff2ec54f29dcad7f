"""A server with a secret and a schedule of snapshots, as its owner sees it."""

import time

from harness.client import Client
from harness.waiting import HANG_LIMIT, eventually

from ..command_line import CommandLine

SCHEDULES = ("hourly", "nightly")


class Installation:
    def __init__(self, servers, system, seal=None, variables=()):
        self.servers, self.system = servers, system
        self.server = servers.prepare(
            seal=seal or system.stanza(), environment={**system.environment, **dict(variables)}
        )
        self.server.start()
        self.root, self.cli = Client(self.server, self.server.root), CommandLine(self.server)
        self.root.write("sys/mounts/kv", type="kv")
        self.root.write("kv/app", password="s3cret")
        for name in SCHEDULES:
            self.root.write(
                f"sys/storage/raft/snapshot-auto/config/{name}",
                interval="24h",
                storage_type="local",
                path_prefix=f"{self.server.folder}/{name}",
                local_max_space=1 << 30,
                retain=10,
            )
        self.snapshots = {}
        self.await_new_snapshots()

    def await_new_snapshots(self):
        def newest(name):
            status = self.root.read(f"sys/storage/raft/snapshot-auto/status/{name}")
            return status["last_snapshot_url"] and (status["last_snapshot_url"], status["last_snapshot_sha256"])

        for name in SCHEDULES:
            known = self.snapshots.get(name)
            eventually(lambda: newest(name) not in ("", None, known), f"{name} takes a snapshot")  # noqa: B023
            self.snapshots[name] = newest(name)

    @property
    def newest_snapshot(self):
        return self.snapshots[SCHEDULES[0]][0].removeprefix("file://")

    def check(self):
        """Runs one check of the seals, and returns what it says about each."""
        return self.root.write("sys/verify-seal")["seals"]

    def problems(self, kind):
        """Their causes."""
        return [each["cause"] for each in self.root.read("sys/problems")["problems"] if each["kind"] == kind]

    def warnings(self):
        return " ".join(self.root.request("GET", "sys/seal-status").get("warnings") or [])

    def restart(self, seal=None):
        self.server.stop()
        self.server.seal = seal or self.server.seal
        self.server.configure()
        self.server.start()
        assert self.root.read("kv/app") == {"password": "s3cret"}

    def migrate(self, seal):
        self.server.stop()
        self.server.seal = seal
        self.server.configure()
        self.server.start(wait=False)
        self.server.await_health(time.monotonic(), HANG_LIMIT, {503})
        self.cli.output("operator", "unseal", "-migrate", self.server.recovery_key)

    def restore(self, snapshot):
        """Starts another server from the snapshot."""
        copy = self.servers.prepare(seal=self.server.seal, environment=self.server.environment)
        copy.root = self.server.root
        copy.start(flags=["-restore=" + snapshot])
        assert Client(copy, copy.root).read("kv/app") == {"password": "s3cret"}
        copy.stop()

    def rekey(self):
        """The response to the last share."""
        nonce = self.root.request("POST", "sys/rekey/init", {"secret_shares": 1, "secret_threshold": 1})["nonce"]
        return self.root.answer("POST", "sys/rekey/update", {"nonce": nonce, "key": self.server.recovery_key})

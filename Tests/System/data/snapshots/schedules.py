"""A schedule to a bucket, and the servers that restore from it."""

from pathlib import Path

from harness.client import Client
from harness.minio import KEY_ID, SECRET_KEY
from harness.waiting import eventually

from ..command_line import CommandLine

FOLDER = "s3://backups/prod/"
RESUME = "sys/storage/raft/snapshot-auto/resume"
OPEN = ["operator", "raft", "snapshot", "open"]


class Backup:
    def __init__(self, node, endpoint, **settings):
        self.node, self.root = node, Client(node, node.root)
        self.variables = {
            "COFFER_RESTORE_S3_ENDPOINT": endpoint,
            "COFFER_RESTORE_S3_ACCESS_KEY_ID": KEY_ID,
            "COFFER_RESTORE_S3_SECRET_ACCESS_KEY": SECRET_KEY,
            "AWS_EC2_METADATA_DISABLED": "true",
        }
        self.root.write("sys/mounts/kv", type="kv")
        self.root.write("kv/a", v="first")
        bucket = {"aws_s3_bucket": "backups", "aws_s3_endpoint": endpoint, "path_prefix": "prod"}
        keys = {"aws_access_key_id": KEY_ID, "aws_secret_access_key": SECRET_KEY}
        self.settings = {"follow_changes": True, **settings, **bucket, **keys}
        self.create()

    def create(self):
        self.configure(**self.settings, interval="24h", storage_type="aws-s3")
        eventually(lambda: self.status()["last_snapshot_url"], "the first snapshot is stored")

    def configure(self, **settings):
        self.root.write("sys/storage/raft/snapshot-auto/config/nightly", **settings)

    def status(self):
        return status(self.node)

    def await_saved(self):
        eventually(lambda: self.status()["has_unsaved_changes"] is False, "all changes are saved", every=0.1)

    def opened(self, *words):
        """Runs a command with a copy of the newest snapshot."""
        key = f"-key-file={self.node.folder}/seal.key"
        return CommandLine(self.node).run(*OPEN, key, FOLDER, "--", self.node.binary, *words, **self.variables)

    def successor(self, servers):
        """An empty server with the same seal, not started yet."""
        node = servers.prepare()
        Path(node.folder, "seal.key").write_bytes(Path(self.node.folder, "seal.key").read_bytes())
        node.root, node.environment = self.node.root, self.variables
        return node


def status(node):
    return Client(node, node.root).read("sys/storage/raft/snapshot-auto/status/nightly")


def write_and_save(node, text):
    Client(node, node.root).write("kv/a", v=text)
    eventually(lambda: status(node).get("has_unsaved_changes") is False, "the change is saved", every=0.1)


def problems(node):
    """Their causes, by their kind."""
    return {each["kind"]: each["cause"] for each in Client(node, node.root).read("sys/problems")["problems"]}

"""Nodes of Coffer or Vault as users run them: Raft storage on disk, an unseal key and an audit file."""

import contextlib
import http.client
import json
import re
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from harness.ports import free_port
from harness.waiting import eventually

CONFIGURATION: str = """
storage "raft" {{
  path    = "{folder}/data"
  node_id = "{folder.name}"
  # With its default, Vault waits five times as long for an election.
  performance_multiplier = 1
}}
listener "tcp" {{
  address         = "127.0.0.1:{port}"
  cluster_address = "127.0.0.1:{cluster_port}"
  tls_disable     = true
}}
api_addr      = "http://127.0.0.1:{port}"
cluster_addr  = "https://127.0.0.1:{cluster_port}"
disable_mlock = true
"""


class Node:
    def __init__(self, program: Path, folder: Path, launcher: Sequence[str] = (), settings: str = "") -> None:
        """`launcher` is a command that runs the program, such as a profiler. `settings` adds to the configuration."""
        self.launcher: Sequence[str] = launcher
        self.program, self.folder, self.port = program, folder, free_port()
        self.url, self.token, self.key = f"http://127.0.0.1:{self.port}", "", ""
        (folder / "data").mkdir(0o700, parents=True)
        (folder / "server.hcl").write_text(
            CONFIGURATION.format(folder=folder, port=self.port, cluster_port=free_port()) + settings
        )
        self.start()

    def start(self) -> None:
        command = [*self.launcher, self.program, "server", "-config=server.hcl", "-log-level=error"]
        # Vault logs an error for each request that is open when wrk stops.
        self.process = subprocess.Popen(command, cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.STDOUT)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()

    def send(self, method: str, path: str, body: Any = None) -> Any:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)) as connection:
            content = None if body is None else json.dumps(body)
            connection.request(method, f"/v1/{path}", content, {"X-Vault-Token": self.token})
            response = connection.getresponse()
            text = response.read()
        if response.status >= 300:
            raise ConnectionError(f"{path}: {response.status} {text!r}")
        return json.loads(text or "{}")

    def await_answer(self, path: str) -> None:
        """Asks often, because a start is timed with it."""
        deadline = time.monotonic() + 60
        while True:
            try:
                self.send("GET", path)
                return
            except ConnectionError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.005)

    def restart(self, path: str) -> float:
        """The seconds from the start until the path can be read."""
        self.process.terminate()
        self.process.wait(60)
        begin = time.monotonic()
        self.start()
        self.await_answer("sys/seal-status")
        self.send("PUT", "sys/unseal", {"key": self.key})
        self.await_answer(path)
        return time.monotonic() - begin

    def megabytes(self) -> float:
        return int(re.findall(r"VmRSS:\s+(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[0]) * 1024 / 1e6

    def voters(self) -> int:
        return sum(
            node["voter"] for node in self.send("GET", "sys/storage/raft/configuration")["data"]["config"]["servers"]
        )


@contextlib.contextmanager
def cluster(program: Path, count: int, launcher: Sequence[str] = (), settings: str = "") -> Iterator[Node]:
    """Yields the leader when all nodes vote, so that a write waits for a second node."""
    # /tmp can be in memory, where a durable write costs nothing.
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder, contextlib.ExitStack() as stack:
        leader, *others = (
            stack.enter_context(contextlib.closing(Node(program, Path(folder, f"node{number}"), launcher, settings)))
            for number in range(count)
        )
        leader.await_answer("sys/seal-status")
        keys = leader.send("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
        leader.token, leader.key = keys["root_token"], keys["keys"][0]
        leader.send("PUT", "sys/unseal", {"key": leader.key})
        leader.await_answer("sys/health")
        for node in others:
            node.await_answer("sys/seal-status")
            node.send("PUT", "sys/storage/raft/join", {"leader_api_addr": leader.url})
            node.send("PUT", "sys/unseal", {"key": leader.key})
        eventually(lambda: leader.voters() == count, "all nodes vote")
        # Relative, so that each node has its own.
        leader.send("PUT", "sys/audit/file", {"type": "file", "options": {"file_path": "audit.log"}})
        yield leader

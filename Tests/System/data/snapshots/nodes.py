"""What the tests of restores do with servers."""

import contextlib
import os
import re
import subprocess
import threading
from pathlib import Path

SNAPSHOT = "/v1/sys/storage/raft/snapshot"


def ask(node, method, path, body=None, **options):
    with contextlib.closing(node.connection()) as connection:
        return connection.request(method, path if path.startswith("/") else "/v1/" + path, body, **options)


def command(node, *words, **variables):
    environment = {"PATH": os.environ["PATH"], "VAULT_ADDR": node.url, "VAULT_TOKEN": node.root, **variables}
    if node.tls:
        environment["VAULT_CACERT"] = str(node.tls.authority)
    return subprocess.run([node.binary, *map(str, words)], env=environment, capture_output=True, text=True)


def fill(node, megabytes=0):
    """Writes some secrets, and returns a snapshot."""
    assert ask(node, "POST", "sys/mounts/kv", {"type": "kv"}).status == 204
    for name in "abc":
        assert ask(node, "PUT", f"kv/{name}", {"v": "saved"}).status == 204
    for number in range(megabytes * 2):
        assert ask(node, "PUT", f"kv/large/{number}", {"v": "x" * 500_000}).status == 204
    snapshot = ask(node, "GET", SNAPSHOT)
    assert snapshot.status == 200
    assert ask(node, "PUT", "kv/a", {"v": "newer"}).status == 204
    return snapshot.body


def value(node):
    answer = ask(node, "GET", "kv/a")
    return answer.json["data"]["v"] if answer.status == 200 else answer.status


def key_of(node):
    return f"-key-file={node.folder}/seal.key"


def successor(servers, lost, source, flags=(), **options):
    """An empty server with the seal of another one."""
    node = servers.prepare()
    Path(node.folder, "seal.key").write_bytes(Path(lost.folder, "seal.key").read_bytes())
    node.root = lost.root
    node.environment = options.pop("environment", {})
    node.start(flags=[f"-restore={source}", *flags], **options)
    return node


def private_memory(node):
    """In megabytes."""
    with open(f"/proc/{node.process.pid}/status") as file:
        return int(re.search(r"RssAnon:\s+(\d+)", file.read())[1]) >> 10


@contextlib.contextmanager
def growth(nodes):
    """Gives a list that has afterwards how much the private memory of each node grew at its peak."""
    before, grown, done = [private_memory(node) for node in nodes], [0] * len(nodes), threading.Event()

    def watch():
        while not done.wait(0.01):
            grown[:] = [
                max(most, private_memory(node) - first) for node, first, most in zip(nodes, before, grown, strict=True)
            ]

    watcher = threading.Thread(target=watch)
    watcher.start()
    try:
        yield grown
    finally:
        done.set()
        watcher.join()

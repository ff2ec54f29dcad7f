"""Commands stream large files, or refuse them at one limit."""

import gzip
import json
import subprocess

import pytest

from harness.client import Client
from harness.waiting import HANG_LIMIT, eventually

LIMIT = 64 << 20
ENTRY = json.dumps({"type": "response", "time": "2026-01-01T00:00:00Z", "request": {"path": "a"}}) + "\n"


@pytest.fixture
def large(terminal):
    """The file `large` has one byte too many."""
    with (terminal.folder / "large").open("wb") as file:
        file.truncate(LIMIT + 1)
    return terminal.folder / "large"


def piped(terminal, data, *words):
    server = terminal.root.server
    environment = {"VAULT_ADDR": server.url, "VAULT_TOKEN": terminal.root.token, "TMPDIR": str(terminal.folder)}
    return subprocess.run(
        [server.binary, *words], input=data, env=environment, capture_output=True, timeout=HANG_LIMIT, check=False
    )


@pytest.mark.parametrize(
    ("command", "status"),
    [("kv put secret/a v=@large", 1), ("policy write a large", 2), ("migrate file secret/a large", 1)],
)
def test_a_file_above_the_limit_is_refused(terminal, large, command, status):
    assert "large is larger than 64 MiB" in terminal.run(*command.split(), status=status).stderr


@pytest.mark.parametrize("command", ["write secret/a -", "policy write a -"])
def test_standard_input_has_the_same_limit(terminal, large, command):
    done = piped(terminal, large.read_bytes(), *command.split())
    assert done.returncode == 1
    assert b"standard input is larger than 64 MiB" in done.stderr


def test_inspect_stops_at_the_first_damage(terminal, servers):
    """The pipe stays open, so a command that reads to its end would not return."""
    process = subprocess.Popen(
        [terminal.root.server.binary, "operator", "raft", "snapshot", "inspect", "/dev/stdin"],
        stdin=subprocess.PIPE,
        stderr=subprocess.PIPE,
        bufsize=0,
    )
    servers.enter_context(process)
    servers.callback(process.kill)
    process.stdin.write(bytes(1000))
    assert process.wait(HANG_LIMIT) == 1
    assert b"not a snapshot" in process.stderr.read()


def test_a_snapshot_is_restored_from_standard_input(terminal, servers):
    server = servers.start()
    terminal.root = Client(server, server.root)
    terminal.run("operator", "raft", "snapshot", "save", "before.snap")
    terminal.root.write("sys/policies/acl/later", policy="# later")
    snapshot = (terminal.folder / "before.snap").read_bytes()
    done = piped(terminal, snapshot, "operator", "raft", "snapshot", "restore", "-")
    assert done.returncode == 0, done.stderr
    eventually(lambda: terminal.root.answer("GET", "sys/policies/acl/later").status == 404, "the policy is gone")


def test_a_compressed_log_is_read_only_as_far_as_necessary(terminal):
    (terminal.folder / "cut.gz").write_bytes(gzip.compress(ENTRY.encode() * 100)[:-8])
    assert len(json.loads(terminal.run("audit", "query", "-limit=2", "-format=json", "cut.gz").stdout)) == 2
    assert "is cut off" in terminal.run("audit", "query", "cut.gz", status=1).stderr


@pytest.mark.long
def test_sorting_refuses_more_entries_than_it_can_keep(terminal):
    # A device can write a prefix before each entry, which needs no parsing.
    terminal.put("audit.log", (" " * (1 << 20) + ENTRY) * 64)
    assert "larger than 64 MiB" in terminal.run("audit", "query", "-sort", "audit.log", status=1).stderr

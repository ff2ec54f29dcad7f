"""No command takes the response of a proxy for the server's success."""

import os
import subprocess

import pytest

from harness.http_mock import MockHandler, MockServer
from harness.waiting import HANG_LIMIT

PAGE = "<!doctype html><title>Sign in</title>"
RESPONSES = {
    "page": (200, PAGE, {"Content-Type": "text/html"}),
    "untyped page": (200, PAGE, {}),
    "redirect": (302, "", {"Location": "/login?next=/v1/sys/seal"}),
    "redirect without a target": (302, "", {}),
    "empty": (200, "", {}),
    "json": (200, '{"message":"please sign in"}', {"Content-Type": "application/json"}),
}
ACTIONS = """
    operator seal | operator step-down | operator rotate | operator unseal abcd | operator init | status
    operator rekey -cancel | operator rekey -cancel -verify | operator generate-root -cancel
    operator raft snapshot save new.snap | operator raft snapshot restore some.txt | operator raft remove-peer a
    operator raft join http://leader | operator raft autopilot set-config -min-quorum=3
    token revoke t | token revoke -self | token renew | lease revoke a/b | lease revoke -prefix a
    policy write p some.txt | policy delete p | secrets enable kv | secrets disable kv | secrets tune -description=a kv
    auth enable approle | auth disable approle | audit disable file | namespace create a | delete a/b
    kv put kv/a a=b | kv delete kv/a | kv destroy -versions=1 kv/a | kv metadata delete kv/a
"""
# These print whatever JSON or text a route returns.
READS = "write a/b a=b | unwrap t | read a/b | read -format=raw a/b | monitor | events subscribe kv*"


class Proxy(MockHandler):
    def do_GET(self):
        self.read_body()
        self.server.paths.append(self.path)
        self.reply(*self.server.response)

    do_PUT = do_POST = do_DELETE = do_PATCH = do_GET


def commands(table):
    return [command.split() for line in table.splitlines() for command in line.split("|") if command.strip()]


@pytest.mark.parametrize("kind", RESPONSES)
def test_every_command_fails(binary, tmp_path, kind):
    (tmp_path / "some.txt").write_text('path "a" { capabilities = ["read"] }')
    with MockServer(Proxy, response=RESPONSES[kind], paths=[]) as proxy:
        environment = {"PATH": os.environ["PATH"], "HOME": tmp_path, "VAULT_ADDR": proxy.url, "VAULT_TOKEN": "t"}
        for words in commands(ACTIONS) + ([] if kind in ("empty", "json") else commands(READS)):
            before = len(proxy.paths)
            result = subprocess.run(
                [binary, *words], env=environment, cwd=tmp_path, capture_output=True, timeout=HANG_LIMIT
            )
            assert result.returncode != 0 and b"Success" not in result.stdout, result
            assert len(proxy.paths) > before, result
    assert not any(path.startswith("/login") for path in proxy.paths), "the login page would get the token"
    assert not (tmp_path / "new.snap").exists()

"""The configurations of docs/operate/reverse-proxies.md, with the real programs before three nodes."""

import base64
import contextlib
import http.client
import json
import os
import re

import pytest

from harness.client import Client
from harness.fixtures import Servers
from harness.paths import ROOT
from harness.ports import free_port
from harness.program import Connection, Silence
from harness.server_certificate import ServerCertificate
from harness.subscribers import Lines, WebSocket
from harness.waiting import HANG_LIMIT, eventually

from .nodes import CommandLine, audited_addresses, enable_audit, event_path, start_cluster
from .programs import nginx, traefik

PAGE = (ROOT / "docs/operate/reverse-proxies.md").read_text()
# The proxies take the nodes in turn, so this many requests reach each of them.
TURNS = range(3)


def block(language, replacements):
    """The page's only block in this language, with local addresses and files."""
    (text,) = re.findall(rf"^```{language}\n(.*?)^```$", PAGE, re.S | re.M)
    for shown, local in replacements.items():
        assert shown in text, shown
        text = text.replace(shown, local)
    return text


class Proxy:
    """A `Client` can use it in place of a node."""

    def __init__(self, nodes):
        self.nodes, self.leader, self.tls, self.port = nodes, nodes[0], nodes[0].tls, free_port()
        self.root = Client(self, self.leader.root)
        self.commands = CommandLine(self.leader, f"https://127.0.0.1:{self.port}")

    def connection(self, token, timeout):
        return Connection(self.port, token, timeout, self.tls)

    def running(self, program, folder):
        local = {f"node{place}.example.com:8200": f"127.0.0.1:{node.port}" for place, node in enumerate(self.nodes, 1)}
        files = {"proxy.pem": self.tls.certificate, "proxy.key": self.tls.key, "coffer-ca.pem": self.tls.authority}
        local |= {f"/etc/{program}/tls/{name}": path for name, path in files.items()}
        if program == "nginx":
            return nginx(folder, self.port, block("nginx", local | {"listen 443": f"listen 127.0.0.1:{self.port}"}))
        return traefik(folder, self.port, block("yaml", local | {"`coffer.example.com`": "`127.0.0.1`"}))


@pytest.fixture(scope="module", params=["nginx", pytest.param("traefik", marks=pytest.mark.long)])
def proxy(request, binary, tmp_path_factory):
    folder = tmp_path_factory.mktemp(request.param)
    tls = ServerCertificate(folder, ["127.0.0.1"], ["coffer.example.com"])
    trust = "\n".join(re.findall("x_forwarded_for.*", block("hcl", {"10.0.0.5": "127.0.0.1"})))
    with Servers(binary) as servers:
        proxy = Proxy(start_cluster(servers, *[{"tls": tls, "listener": trust}] * 3))
        enable_audit(proxy.leader)
        with proxy.running(request.param, folder):
            eventually(
                lambda: {proxy.root.answer("GET", "sys/health").status for _ in TURNS} == {200, 429},
                "the proxy uses the leader and the standbys",
                tolerate=(OSError, Silence),
            )
            yield proxy


def test_writes_are_read_back(proxy):
    for turn in TURNS:
        proxy.root.write(f"kv/{turn}", turn=turn)
    assert [proxy.root.read(f"kv/{turn}") for turn in TURNS] == [{"turn": turn} for turn in TURNS]


def test_the_audit_log_names_the_client_whatever_it_claims(proxy):
    headers = {"X-Vault-Token": proxy.root.token, "X-Forwarded-For": "203.0.113.7"}
    for _ in TURNS:
        connection = http.client.HTTPSConnection(
            "127.0.0.1", proxy.port, timeout=HANG_LIMIT, context=proxy.tls.context, source_address=("127.0.0.7", 0)
        )
        with contextlib.closing(connection):
            connection.request("POST", "/v1/kv/audited", json.dumps({"a": "b"}), headers)
            assert connection.getresponse().status == 204
    assert audited_addresses(proxy.leader, "kv/audited") == {"127.0.0.7"}


@pytest.mark.parametrize("kind", [Lines, WebSocket])
def test_events_arrive(proxy, kind):
    with contextlib.ExitStack() as stack:
        clients = [kind(proxy.port, proxy.root.token, timeout=HANG_LIMIT, tls=proxy.tls) for _ in TURNS]
        for client in clients:
            stack.enter_context(contextlib.closing(client)).subscribe("kv*?json=true")
        proxy.root.write("kv/changed", a="b")
        for client in clients:
            assert event_path(client.line() if kind is Lines else client.frame()[1]) == "kv/changed"


def test_the_command_line_receives_events(proxy):
    proxy.commands.receives_an_event()


def test_snapshots_are_saved_and_restored(proxy, tmp_path):
    # By default, nginx refuses bodies above one megabyte.
    for number in range(2):
        proxy.root.write(f"kv/large/{number}", a=base64.b64encode(os.urandom(600_000)).decode())
    for turn in TURNS:
        proxy.commands.run("operator", "raft", "snapshot", "save", tmp_path / f"{turn}.snap")
        proxy.commands.run("operator", "raft", "snapshot", "inspect", tmp_path / f"{turn}.snap")
    assert (tmp_path / "0.snap").stat().st_size > 1 << 20
    proxy.root.write("kv/later", a="b")
    proxy.commands.run("operator", "raft", "snapshot", "restore", tmp_path / "0.snap")
    eventually(lambda: {proxy.root.answer("GET", "kv/later").status for _ in TURNS} == {404}, "all have the old data")


def test_the_proxy_avoids_a_node_that_is_sealed_or_down(proxy):
    def writes_pass():
        return {proxy.root.answer("PUT", "kv/a", {"a": "b"}).status for _ in [*TURNS, *TURNS]} == {204}

    leader = Client(proxy.leader, proxy.leader.root)
    leader.request("PUT", "sys/seal")
    eventually(writes_pass, "the proxy avoids the sealed node")
    proxy.leader.kill()
    eventually(writes_pass, "the proxy avoids the node that is down")

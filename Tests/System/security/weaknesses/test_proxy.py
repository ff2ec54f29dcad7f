"""Weaknesses of `coffer proxy`."""

import contextlib
import socket
import subprocess

import pytest

from harness import server_logs
from harness.ports import free_port
from harness.program import Connection, Silence
from harness.waiting import HANG_LIMIT, eventually

from .bench import CANARY
from .test_second_factors import Enrolled, code_of


@pytest.fixture
def start_proxy(bench, binary, tmp_path):
    """Starts a proxy, and returns a connection to it. The proxy's own token is the root token."""

    def configure(settings, listener):
        port = free_port()
        (tmp_path / "token").write_text(bench.program.root)
        (tmp_path / "proxy.hcl").write_text(f"""
            vault {{ address = "{bench.program.url}" }}
            auto_auth {{
              method "token_file" {{ config = {{ token_file_path = "{tmp_path}/token" }} }}
              sink "file" {{ config = {{ path = "{tmp_path}/sink" }} }}
            }}
            listener "tcp" {{
              address = "127.0.0.1:{port}"
              tls_disable = true
              {listener}
            }}
            {settings}""")
        return port

    def start(settings="", listener=""):
        connection = stack.enter_context(
            contextlib.closing(Connection(configure(settings, listener), timeout=HANG_LIMIT))
        )
        log = stack.enter_context((tmp_path / "proxy.log").open("w"))
        server_logs.watch(log.name)
        proxy = subprocess.Popen([binary, "proxy", f"-config={tmp_path}/proxy.hcl"], stdout=log, stderr=log)
        stack.enter_context(proxy)
        stack.callback(proxy.kill)

        def answers():
            assert proxy.poll() is None, (tmp_path / "proxy.log").read_text()
            return connection.request("GET", "/v1/sys/health")

        eventually(answers, "the proxy answers", tolerate=(OSError, Silence))
        return connection

    with contextlib.ExitStack() as stack:
        yield start


def test_proxy_targets(start_proxy):
    """The proxy's token goes only to the server, and never comes back in a response."""
    proxy = start_proxy('api_proxy { use_auto_auth_token = "force" }')
    eventually(lambda: proxy.request("GET", "/v1/auth/token/lookup-self").status == 200, "the proxy has its token")
    assert {"id", "accessor"}.isdisjoint(proxy.request("GET", "/v1/auth/token/lookup-self").json["data"])
    assert proxy.request("GET", "/v1/auth/token/lookup-self#x").status == 400
    with socket.create_server(("127.0.0.1", free_port())) as receiver:
        proxy.timeout = 10
        proxy.close()
        assert proxy.request("CONNECT", f"@127.0.0.1:{receiver.getsockname()[1]}/x").status == 400
        receiver.setblocking(False)
        with pytest.raises(BlockingIOError):
            receiver.accept()


def test_proxy_cache_and_headers(bench, start_proxy):
    """A client gets no response that another one got with other headers."""
    proxy = start_proxy("cache {}")
    bearer = [("X-Vault-Token", ""), ("Authorization", f"Bearer {bench.program.root}")]
    assert proxy.request("POST", "/v1/auth/token/create", {"ttl": "1h"}, bearer).status == 200
    assert proxy.request("POST", "/v1/auth/token/create", {"ttl": "1h"}).status == 403

    def log_in(*headers):
        return proxy.request("POST", "/v1/auth/ann/login/ann", {"password": "pw"}, headers).headers["x-cache"]

    bench.login("ann")
    first, second = ("X-First", "a"), ("X-Second", "b")
    assert [log_in(first, second), log_in(second, first), log_in(first), log_in()] == ["MISS", "HIT", "MISS", "MISS"]

    code = ("X-Vault-MFA", "phone:" + code_of(Enrolled(bench).url))
    path, fields = "/v1/auth/userpass/login/bob", {"password": CANARY}
    assert proxy.request("POST", path, fields, [code]).json["auth"]["client_token"]
    assert not proxy.request("POST", path, fields).json["auth"]["client_token"]
    assert proxy.request("POST", path, fields, [code]).status == 403


def test_proxy_cache_and_wrapping_tokens(bench, start_proxy):
    proxy = start_proxy("cache {}\napi_proxy { use_auto_auth_token = true }")
    eventually(lambda: proxy.request("GET", "/v1/auth/token/lookup-self").status == 200, "the proxy has its token")
    wrapped = bench.root.request("POST", "/v1/auth/token/create", {"ttl": "1h"}, headers=[("X-Vault-Wrap-TTL", "60")])
    fields = {"token": wrapped.json["wrap_info"]["token"]}
    assert [proxy.request("POST", "/v1/sys/wrapping/unwrap", fields).status for _ in range(2)] == [200, 400]


@pytest.mark.parametrize(("setting", "metrics", "api"), [("metrics_only", 200, 404), ("disallow_metrics", 404, 200)])
def test_proxy_listeners_enforce_their_settings(start_proxy, setting, metrics, api):
    proxy = start_proxy("cache {}", f"telemetry {{ {setting} = true }}")
    assert proxy.request("GET", "/proxy/v1/metrics").status == metrics
    assert proxy.request("GET", "/v1/sys/health").status == api


def test_proxy_listeners_refuse_other_restrictions(start_proxy):
    with pytest.raises(AssertionError, match="only a server has this setting"):
        start_proxy("cache {}", 'x_forwarded_for_authorized_addrs = "127.0.0.1"')

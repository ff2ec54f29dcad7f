"""The clients in servers and agents leave connections that hang. Except between nodes, these are HTTP/2."""

import contextlib
import os
import urllib.parse
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from harness import server_logs
from harness.bucket import Bucket
from harness.client import Client
from harness.issuer import Issuer
from harness.ports import free_port
from harness.program import Connection, Silence
from harness.relay import Relay
from harness.server_certificate import ServerCertificate
from harness.server_process import launch
from harness.waiting import HANG_LIMIT, eventually

from ..proxies.programs import nginx

pytestmark = pytest.mark.independent

AGENT = """
vault {{
  address = "https://127.0.0.1:{port}"
  ca_cert = "{authority}"
}}
auto_auth {{
  method "token_file" {{
    config = {{ token_file_path = "token" }}
  }}
}}
"""
PROXY = """
api_proxy { use_auto_auth_token = true }
listener "tcp" {
  address = "127.0.0.1:PORT"
  tls_disable = true
}
"""
TEMPLATE = """
template {
  contents = "{{ with secret \\"secret/data/web\\" }}{{ .Data.data.password }}{{ end }}"
  destination = "password"
}
"""


@pytest.fixture
def tls(tmp_path):
    return ServerCertificate(tmp_path, ["127.0.0.1"])


@pytest.fixture
def far(servers, tls):
    """A server with TLS, as its root user sees it."""
    server = servers.start(tls=tls)
    return Client(server, server.root)


@pytest.fixture
def relay(far):
    with Relay(far.server.port) as relay:
        yield relay


@contextlib.contextmanager
def relay_with_http2(url, tls, folder):
    """A relay to a mock that speaks only HTTP/1.1 itself."""
    port = free_port()
    site = f"""server {{
      listen 127.0.0.1:{port} ssl http2;
      ssl_certificate {tls.certificate};
      ssl_certificate_key {tls.key};
      location / {{ proxy_pass http://127.0.0.1:{urllib.parse.urlsplit(url).port}; proxy_request_buffering off; }}
    }}"""
    with nginx(folder, port, site), Relay(port) as relay:
        yield relay


@contextlib.contextmanager
def agent(far, relay, folder, stanzas, **variables):
    (folder / "token").write_text(far.token)
    (folder / "agent.hcl").write_text(AGENT.format(port=relay.port, authority=far.server.tls.authority) + stanzas)
    command = [far.server.binary, "agent", "-config=agent.hcl"]
    process = launch(command, folder / "agent.log", cwd=folder, env=os.environ | variables)
    try:
        yield
    finally:
        process.kill()
        process.wait()
        server_logs.release(folder / "agent.log")


def test_a_transit_seal(servers, far, relay, tls):
    def verdicts():
        return [seal["usable"] for seal in root.write("sys/verify-seal")["seals"]]

    far.write("sys/mounts/transit", type="transit")
    far.write("transit/keys/unseal")
    settings = {"address": f"https://127.0.0.1:{relay.port}", "tls_ca_cert": tls.authority, "token": far.token}
    settings |= {"mount_path": "transit", "key_name": "unseal"}
    lines = "".join(f'  {name} = "{value}"\n' for name, value in settings.items())
    server = servers.start(seal=f'seal "transit" {{\n{lines}}}')
    root = Client(server, server.root)
    relay.hang()
    eventually(lambda: verdicts() == [True], "the seal works", every=0.5)
    assert relay.accepted > relay.hung


def test_a_standby_does_not_try_each_idle_connection_to_the_leader(servers):
    def writes(timeout=HANG_LIMIT):
        with contextlib.closing(standby.connection(timeout=timeout)) as connection:
            return connection.request("POST", "/v1/cubbyhole/a", {"a": "b"}).status == 204

    def has_many_connections():
        with ThreadPoolExecutor(32) as pool:
            return all(pool.map(lambda _: writes(), range(32))) and relay.accepted >= 16

    leader = servers.prepare()
    relay = servers.enter_context(Relay(leader.port + 1))
    file = Path(leader.folder, "server.hcl")
    file.write_text(file.read_text().replace(f':{leader.port + 1}"', f':{relay.port}"'))
    leader.start()
    standby = servers.start(node="two", joins=leader)
    eventually(has_many_connections, "the standby has many connections")
    relay.hang()
    eventually(lambda: writes(timeout=3), "the standby forwards a write", tolerate=Silence)
    # Raft's messages, a heartbeat and a write were under way before the first timeout.
    assert len(relay.tried) < 8


def test_the_requests_of_an_agent(far, relay, tmp_path):
    def is_answered():
        with contextlib.closing(Connection(port, far.token)) as connection:
            return connection.request("GET", "/v1/sys/mounts").status == 200

    port = free_port()
    stanzas = PROXY.replace("PORT", str(port))
    with agent(far, relay, tmp_path, stanzas, VAULT_CLIENT_TIMEOUT="2s"):
        eventually(is_answered, "the agent passes requests on", tolerate=(OSError, Silence))
        relay.hang()
        eventually(is_answered, "the agent passes requests on again")


@pytest.mark.long
def test_the_event_stream_of_an_agent(far, relay, tmp_path):
    def deliver(password):
        far.write("secret/data/web", data={"password": password})
        eventually(lambda: (tmp_path / "password").read_text() == password, password, tolerate=FileNotFoundError)

    far.write("sys/mounts/secret", type="kv-v2")
    far.write("secret/data/web", data={"password": "first"})
    # No timeout of another request must discard the connection.
    with agent(far, relay, tmp_path, TEMPLATE, VAULT_CLIENT_TIMEOUT="10m"):
        deliver("second")
        deliver("third")
        relay.hang()
        deliver("fourth")


@pytest.mark.long
def test_an_identity_provider(server, tls, tmp_path):
    root = Client(server, server.root)
    root.write("sys/auth/jwt", type="jwt")
    with contextlib.closing(Issuer(tmp_path)) as issuer, relay_with_http2(issuer.url, tls, tmp_path) as relay:
        settings = {"jwks_url": f"https://127.0.0.1:{relay.port}/keys", "jwks_ca_pem": Path(tls.authority).read_text()}
        root.write("auth/jwt/config", **settings)
        relay.hang()
        # Each write fetches the keys.
        eventually(lambda: root.answer("POST", "auth/jwt/config", settings).status < 300, "the keys arrive")
        assert relay.accepted > relay.hung


@pytest.mark.long
def test_a_bucket(servers, tls, tmp_path):
    server = servers.start(environment={"SSL_CERT_FILE": tls.authority})
    root, schedules = Client(server, server.root), "sys/storage/raft/snapshot-auto"
    with contextlib.closing(Bucket()) as bucket, relay_with_http2(bucket.address, tls, tmp_path) as relay:
        settings = {"storage_type": "aws-s3", "aws_s3_bucket": "backups", "aws_s3_region": "eu", "path_prefix": "lab"}
        settings |= {"aws_access_key_id": "a", "aws_secret_access_key": "b", "aws_s3_force_path_style": True}
        settings |= {"aws_s3_endpoint": f"https://127.0.0.1:{relay.port}", "interval": "24h"}
        root.write(f"{schedules}/config/daily", **settings)
        eventually(lambda: root.read(f"{schedules}/status/daily")["last_snapshot_url"], "the first snapshot is stored")
        relay.hang()
        root.write(f"{schedules}/save/daily")
        assert relay.accepted > relay.hung

"""The listener that receives a request judges it, whatever the leader's listeners say."""

import base64
import ssl
import time
from pathlib import Path

import pytest

from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.ports import free_port
from harness.program import Connection
from harness.server_certificate import ServerCertificate

from .nodes import audited_addresses, enable_audit, start_cluster

TRUSTING = 'x_forwarded_for_authorized_addrs = "127.0.0.1"'
CERTIFICATES = f"""{TRUSTING}
  x_forwarded_for_client_cert_header = "X-Client-Cert"
"""
STRICT = """
  max_json_string_value_length = 100
  max_token_header_size = 200
  max_request_duration = "1s"
  require_request_header = true
  custom_response_headers { "default" = { "X-Listener" = ["strict"] } }
"""
# The settings of the standby's listener, and of the leader's listener in the same position.
LISTENERS = {
    "leader has only metrics": ("", "telemetry { metrics_only = true }"),
    "standby trusts": (TRUSTING, ""),
    "leader trusts": ("", TRUSTING),
    "standby takes certificates": (CERTIFICATES, ""),
    "leader takes certificates": ("", CERTIFICATES),
    "standby is strict": (STRICT, ""),
    "leader is strict": ("", STRICT),
}
OUTSIDE = ("X-Forwarded-For", "203.0.113.7")
MARKED = ("X-Vault-Request", "true")


class Listener:
    """A further listener of a node. A `Client` can use it in place of the node."""

    def __init__(self, settings, tls):
        self.port, self.tls = free_port(), tls
        self.stanza = f'listener "tcp" {{\n  address = "127.0.0.1:{self.port}"\n  {tls.settings}\n  {settings}\n}}\n'

    def connection(self, token, timeout):
        return Connection(self.port, token, timeout, self.tls)


@pytest.fixture(scope="module")
def tls(tmp_path_factory):
    return ServerCertificate(tmp_path_factory.mktemp("tls"), ["127.0.0.1"])


@pytest.fixture(scope="module")
def standby(tls):
    """The standby's listeners by their names."""
    return {name: Listener(settings, tls) for name, (settings, _) in LISTENERS.items()}


@pytest.fixture(scope="module")
def leader(module_servers, standby, tls):
    own = [Listener(settings, tls) for _, settings in LISTENERS.values()]
    stanzas = ("".join(listener.stanza for listener in listeners) for listeners in (own, standby.values()))
    leader, _ = start_cluster(module_servers, *({"extra": text} for text in stanzas))
    enable_audit(leader)
    return leader


@pytest.fixture(scope="module")
def root(leader):
    root = Client(leader, leader.root)
    root.write("sys/policies/acl/writer", policy='path "kv/*" { capabilities = ["create", "read", "update"] }')
    return root


def bound_token(root, block):
    root.write("auth/token/roles/bound", token_bound_cidrs=block, allowed_policies="writer")
    return root.login("auth/token/create/bound", policies=["writer"]).token


def write(listener, token, *headers, path="kv/a", value="b"):
    return Client(listener, token).answer("POST", path, {"a": value}, headers)


def test_a_write_passes_although_the_leaders_second_listener_has_only_metrics(standby, root):
    assert write(standby["leader has only metrics"], root.token).status == 204


@pytest.mark.parametrize(
    ("name", "client", "other"),
    [("standby trusts", "203.0.113.7", "127.0.0.1"), ("leader trusts", "127.0.0.1", "203.0.113.7")],
)
def test_only_a_proxy_that_the_standby_trusts_names_the_client(leader, standby, root, name, client, other):
    path = f"kv/from/{client}"
    assert write(standby[name], bound_token(root, other), OUTSIDE, path=path).status == 403
    assert write(standby[name], bound_token(root, client), OUTSIDE, path=path).status == 204
    assert audited_addresses(leader, path) == {client}


def test_the_standby_refuses_a_request_that_did_not_pass_its_proxy(standby, root):
    Client(standby["standby trusts"], root.token).is_refused("POST", "kv/a", {"a": "b"}, 400, "missing x-forwarded-for")


@pytest.mark.parametrize(
    ("entry", "address"),
    [("203.0.113.7:4711", "203.0.113.7"), ("[2001:db8::7]:4711", "2001:db8::7"), ("2001:db8::7", "2001:db8::7")],
)
def test_an_entry_counts_as_its_address(leader, standby, root, entry, address):
    client, path = Client(standby["standby trusts"], bound_token(root, address)), f"kv/entries/{entry.encode().hex()}"
    headers = [("X-Forwarded-For", f"unknown, {entry}")]
    client.request("POST", path, {"a": "b"}, headers)
    client.request("GET", path, headers=headers)
    assert audited_addresses(leader, path) == {address}


@pytest.mark.parametrize("entry", ["unknown", "proxy.example.com", "203.0.113.7:65536", "203.0.113.7:", "203.0.113"])
@pytest.mark.parametrize("method", ["GET", "POST"])
def test_an_entry_that_is_not_an_address_is_refused(standby, root, method, entry):
    answer = Client(standby["standby trusts"], root.token).answer(method, "kv/a", {}, [("X-Forwarded-For", entry)])
    assert answer.status == 400 and b"not a valid IP address" in answer.body, answer


def test_only_a_proxy_that_the_standby_trusts_presents_a_certificate(standby, root, tmp_path):
    client = ServerCertificate(tmp_path, [], ["shop.example.com"], ["extendedKeyUsage=clientAuth"])
    root.write("sys/auth/cert", type="cert")
    root.write("auth/cert/certs/shop", certificate=Path(client.authority).read_text(), token_policies="writer")
    certificate = base64.b64encode(ssl.PEM_cert_to_DER_cert(Path(client.certificate).read_text())).decode()

    def login(name):
        return Client(standby[name]).answer("POST", "auth/cert/login", {}, [OUTSIDE, ("X-Client-Cert", certificate)])

    accepted, refused = login("standby takes certificates"), login("leader takes certificates")
    assert accepted.status == 200 and "writer" in accepted.json["auth"]["policies"], accepted
    assert refused.status == 400, refused
    root.write("auth/cert/certs/shop", allowed_common_names="other")
    headers = [OUTSIDE, ("X-Client-Cert", certificate)]
    Client(standby["standby takes certificates"]).answer("POST", "auth/cert/login", {"name": "shop"}, headers)
    refusal = root.read("sys/policies/roles/auth/cert/certs/shop")["last_refusal"]
    assert (refusal["subject_kind"], refusal["subject_verified"]) == ("certificate", True), refusal


@pytest.mark.parametrize(
    ("headers", "token", "value", "strict", "lenient"),
    [
        pytest.param([], None, "b", b"missing 'X-Vault-Request' header", 204, id="request header"),
        pytest.param([MARKED], None, "b" * 101, b"exceeds", 204, id="JSON"),
        pytest.param([MARKED], "t" * 201, "b", b"exceeds", 403, id="token size"),
    ],
)
def test_only_the_standbys_limits_apply(standby, root, headers, token, value, strict, lenient):
    assert strict in write(standby["standby is strict"], token or root.token, *headers, value=value).body
    assert write(standby["leader is strict"], token or root.token, *headers, value=value).status == lenient


def test_only_the_standbys_response_headers_appear(standby, root):
    answers = [write(standby[name], root.token, MARKED) for name in ("standby is strict", "leader is strict")]
    assert [(answer.status, answer.headers.get("x-listener")) for answer in answers] == [(204, "strict"), (204, None)]


def test_only_the_standbys_request_duration_applies(standby, root):
    class SlowIssuer(MockHandler):
        def do_GET(self):
            time.sleep(1.5)
            self.reply(404, b"")

    root.write("sys/auth/jwt", type="jwt")
    with MockServer(SlowIssuer) as issuer:
        fields = {"jwks_url": f"http://127.0.0.1:{issuer.server_port}/keys"}
        strict, lenient = (
            Client(standby[name], root.token).answer("POST", "auth/jwt/config", fields, [MARKED])
            for name in ("standby is strict", "leader is strict")
        )
    assert strict.status == 503 and b"max_request_duration" in strict.body, strict
    assert lenient.status == 400 and b"404" in lenient.body, lenient


@pytest.mark.parametrize(("sent", "stored"), [("x#y", "x#y"), ("x%23z", "x#z"), ("x%2541", "x%41"), ("x%3Fy", "x?y")])
def test_the_leader_gets_the_exact_path(standby, root, sent, stored):
    folder = f"kv/paths/{sent.encode().hex()}/"
    assert write(standby["leader trusts"], root.token, OUTSIDE, path=folder + sent).status == 204
    assert root.request("LIST", folder)["data"]["keys"] == [stored]

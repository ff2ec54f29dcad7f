"""Logins and the operator leave connections that hang, to the API server and to Coffer."""

import base64
import contextlib
import json
import urllib.parse
from pathlib import Path

import pytest

from harness.api_server import APIServer
from harness.client import Client
from harness.relay import Relay
from harness.server_certificate import ServerCertificate
from harness.waiting import eventually

from ..processes import Background, await_operator
from .test_proxy import RESOURCES

pytestmark = [pytest.mark.long, pytest.mark.independent]


@pytest.fixture
def cluster():
    with contextlib.closing(APIServer()) as started:
        yield started


@pytest.fixture
def api_relay(cluster):
    with Relay(urllib.parse.urlsplit(cluster.url).port) as relay:
        yield relay


class Site:
    """An operator that reaches its server through a relay, and delivers the Secret `web`."""

    def __init__(self, cluster, servers, api_relay, folder):
        tls = ServerCertificate(folder, ["127.0.0.1"])
        server = servers.start(tls=tls)
        self.cluster, self.root = cluster, Client(server, server.root)
        self.relay = servers.enter_context(Relay(server.port))
        self.root.write("sys/mounts/secret", type="kv-v2")
        self.root.write("secret/data/web", data={"password": "first"})
        cluster.write("relayed", cluster.text("kubeconfig").replace(cluster.url, f"https://127.0.0.1:{api_relay.port}"))
        variables = {"KUBECONFIG": cluster.path("relayed"), "OPERATOR_NAMESPACE": "operator"}
        command = [server.binary, "kubernetes", "operator", "-install-crds", "-serve=eso"]
        servers.enter_context(Background(command, cluster.environment | variables))
        await_operator(cluster, "operator")
        authority = base64.b64encode(Path(tls.authority).read_bytes()).decode()
        resources = RESOURCES.replace("TOKEN", server.root).replace("refreshInterval: 1s", "refreshInterval: 1h")
        resources = resources.replace('"URL"', f'"https://127.0.0.1:{self.relay.port}", caBundle: "{authority}"')
        cluster.kubectl("create", "-f", "-", input=resources)
        self.await_password("first")

    def await_password(self, password):
        query = ["get", "secret", "web", "--ignore-not-found", "-o=jsonpath={.data.password}"]
        eventually(lambda: base64.b64decode(self.cluster.kubectl(*query)).decode() == password, password, every=0.5)

    def deliver(self, password):
        self.root.write("secret/data/web", data={"password": password})
        self.await_password(password)

    def deliver_by_another_key(self, password):
        """Only a watch of the API server tells the operator about it."""
        self.root.write("secret/data/other", data={"password": password})
        patch = {"spec": {"dataFrom": [{"extract": {"key": "other"}}]}}
        self.cluster.kubectl("patch", "externalsecret", "web", "--type=merge", "-p", json.dumps(patch))
        self.await_password(password)


@pytest.fixture
def site(cluster, api_relay, servers, tmp_path):
    return Site(cluster, servers, api_relay, tmp_path)


def test_a_login_costs_one_timeout(cluster, api_relay, server):
    root = Client(server, server.root)
    cluster.kubectl("create", "serviceaccount", "web")
    root.write("sys/auth/kubernetes", type="kubernetes")
    root.write(
        "auth/kubernetes/config",
        kubernetes_host=f"https://127.0.0.1:{api_relay.port}",
        kubernetes_ca_cert=cluster.text("ca.crt"),
        token_reviewer_jwt=cluster.token("web", "default"),
        disable_local_ca_jwt=True,
    )
    cluster.allow_reviews("web", "default")
    root.write("auth/kubernetes/role/web", bound_service_account_names="web", bound_service_account_namespaces="*")
    login = {"role": "web", "jwt": cluster.token("web", "default")}
    Client(server).login("auth/kubernetes/login", **login)
    api_relay.hang()
    Client(server).answer("POST", "auth/kubernetes/login", login)
    Client(server).login("auth/kubernetes/login", **login)


def test_the_operator_and_its_server(site):
    site.deliver("second")
    site.relay.hang()
    site.deliver("third")
    site.deliver("fourth")


def test_the_operator_and_the_api_server(site, api_relay):
    api_relay.hang()
    site.deliver_by_another_key("second")

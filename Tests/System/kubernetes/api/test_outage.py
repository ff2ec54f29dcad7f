"""The operator while its server is away for minutes."""

import base64
import contextlib
import time

import pytest

from harness.client import Client
from harness.ports import free_port
from harness.program import Connection
from harness.waiting import eventually

from ..processes import Background, await_operator
from .test_proxy import RESOURCES


@pytest.mark.long
@pytest.mark.independent
def test_a_server_counts_as_unavailable_until_it_returns(binary, api_server, servers):
    """A gap in the metric would reset the alert SecretServerUnavailable."""

    def deliver(password):
        Client(server, server.root).write("secret/data/web", data={"password": password})
        query = ["-n", "shop", "get", "secret", "web", "--ignore-not-found", "-o=jsonpath={.data.password}"]
        eventually(lambda: base64.b64decode(api_server.kubectl(*query)).decode() == password, password, every=0.5)

    def is_unavailable():
        with contextlib.closing(Connection(port)) as connection:
            return b"vault_operator_servers_unavailable 1" in connection.request("GET", "/metrics").body.splitlines()

    server, port = servers.start(), free_port()
    Client(server, server.root).write("sys/mounts/secret", type="kv-v2")
    api_server.kubectl("create", "namespace", "shop")
    resources = RESOURCES.replace("URL", server.url).replace("TOKEN", server.root)
    command = [binary, "kubernetes", "operator", "-install-crds", "-serve=eso", f"-metrics-address=127.0.0.1:{port}"]
    with Background(command, {**api_server.environment, "OPERATOR_NAMESPACE": "operator"}):
        await_operator(api_server, "operator")
        api_server.kubectl("-n", "shop", "create", "-f", "-", input=resources)
        deliver("first")
        server.stop()
        eventually(is_unavailable, "the operator notices", every=0.5)
        # Resources try again once a minute.
        for second in range(150):
            assert is_unavailable(), f"after {second} s"
            time.sleep(1)
        server.start()
        deliver("second")
        eventually(lambda: not is_unavailable(), "the server counts as available", every=0.5)

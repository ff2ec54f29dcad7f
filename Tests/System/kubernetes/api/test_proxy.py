"""The operator with a reverse proxy before its server."""

import pytest

from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.waiting import eventually

from ..processes import Background

RESOURCES = """
apiVersion: v1
kind: Secret
metadata: {name: token}
stringData: {token: "TOKEN"}
---
apiVersion: external-secrets.io/v1
kind: SecretStore
metadata: {name: vault}
spec: {provider: {vault: {server: "URL", path: secret, auth: {tokenSecretRef: {name: token, key: token}}}}}
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: web}
spec:
  refreshInterval: 1s
  secretStoreRef: {name: vault}
  target: {deletionPolicy: Delete}
  dataFrom: [{extract: {key: web}}]
"""


class Proxy(MockHandler):
    """Passes requests on, unless its server has an answer of its own. It passes on no events."""

    def do_GET(self):
        answer = self.server.answer
        if answer or "/events/" in self.path:
            self.reply(*answer or (404, b""))
        else:
            self.relay(self.server.target)


@pytest.fixture
def proxy(server):
    with MockServer(Proxy, target=server.url, answer=None) as proxy:
        yield proxy


@pytest.mark.long
def test_only_the_server_makes_the_operator_delete_a_secret(binary, api_server, server, proxy):
    def get(kind, path):
        return api_server.kubectl("-n", "shop", "get", kind, "web", "--ignore-not-found", f"-o=jsonpath={{{path}}}")

    def await_reason(reason):
        eventually(lambda: get("externalsecret", ".status.conditions[0].reason") == reason, reason, every=0.3)

    root = Client(server, server.root)
    root.write("secret/data/web", data={"password": "first"})
    api_server.kubectl("create", "namespace", "shop")
    resources = RESOURCES.replace("TOKEN", server.root).replace("URL", f"http://127.0.0.1:{proxy.server_port}")
    command = [binary, "kubernetes", "operator", "-install-crds", "-serve=eso"]
    with Background(command, api_server.environment):
        eventually(
            lambda: api_server.kubectl("-n", "shop", "apply", "-f", "-", input=resources),
            "the definitions exist",
            every=0.5,
            tolerate=AssertionError,
        )
        await_reason("SecretSynced")
        uid = get("secret", ".metadata.uid")
        for answer in (404, b"404 page not found"), (200, b"<html>Log in</html>"), (404, b'{"message": "no route"}'):
            proxy.answer = answer
            await_reason("SecretSyncedError")
            proxy.answer = None
            await_reason("SecretSynced")
            assert get("secret", ".metadata.uid") == uid
        root.request("DELETE", "secret/data/web")
        await_reason("SecretDeleted")
        assert not get("secret", ".metadata.uid")

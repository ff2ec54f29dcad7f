"""Outdated and dead pods with a real API server. It has no kubelet, so the test reports the starts of containers."""

import json
import subprocess
import time

import pytest

from harness.client import Client
from harness.waiting import eventually

from ..processes import Background, await_operator
from .test_causes import resource


class Site:
    def __init__(self, binary, api_server, server):
        self.binary, self.api_server, self.root = binary, api_server, Client(server, server.root)

    def kubectl(self, *words, **options):
        return self.api_server.kubectl("-n", "shop", *words, **options)

    def create(self, *objects):
        self.kubectl("create", "-f", "-", input="".join(map(json.dumps, objects)))

    def get(self, kind, name):
        return json.loads(self.kubectl("get", kind, name, "--ignore-not-found", "-o=json") or "{}")

    def coffer(self, *words):
        variables = self.api_server.environment | {"VAULT_ADDR": self.root.server.url, "VAULT_TOKEN": self.root.token}
        return subprocess.run([self.binary, *words], env=variables, capture_output=True, text=True)

    def deliver(self, name):
        self.root.write(f"secret/data/{name}", data={"key": "old", "host": "db"})
        secret = resource("VaultStaticSecret", name, vaultAuthRef="shop", mount="secret", type="kv-v2", path=name)
        secret["spec"]["destination"] = {"name": name, "create": True}
        self.create(secret)
        eventually(lambda: self.get("secret", name), "the Secret is there", every=0.3)

    def start(self, name, secret, key):
        pod = resource("Pod", name, "v1", **pod_spec(secret, key))
        self.create(pod)
        state = {"running": {"startedAt": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}}
        container = {"name": "a", "image": "none", "imageID": "", "ready": True, "restartCount": 0, "state": state}
        status = {
            "phase": "Running",
            "conditions": [{"type": "Ready", "status": "True"}],
            "containerStatuses": [container],
        }
        self.kubectl("patch", "pod", name, "--subresource=status", "--type=merge", "-p", json.dumps({"status": status}))


def pod_spec(secret, key):
    variable = {"name": "A", "valueFrom": {"secretKeyRef": {"name": secret, "key": key}}}
    return {"containers": [{"name": "a", "image": "none", "env": [variable]}], "automountServiceAccountToken": False}


@pytest.fixture(scope="module")
def site(binary, api_server, module_servers):
    site = Site(binary, api_server, module_servers.start(dev=True))
    root = site.root
    root.write("sys/audit/file", type="file", options={"file_path": "audit.log"})
    root.write("sys/policies/acl/shop", policy='path "secret/data/*" { capabilities = ["read"] }')
    root.write("sys/auth/approle", type="approle")
    root.write("auth/approle/role/shop", token_policies="shop", role_id="shop")
    api_server.kubectl("create", "namespace", "shop")
    site.kubectl(
        "create",
        "secret",
        "generic",
        "approle",
        f"--from-literal=id={root.write('auth/approle/role/shop/secret-id')['secret_id']}",
    )
    if not site.get("serviceaccount", "default"):
        site.kubectl("create", "serviceaccount", "default")
    variables = api_server.environment | {"OPERATOR_NAMESPACE": "operator"}
    with Background([binary, "kubernetes", "operator", "-install-crds", "-address=" + root.server.url], variables):
        await_operator(api_server, "operator")
        login = {"roleId": "shop", "secretRef": "approle"}
        site.create(
            resource("VaultConnection", "server", address=root.server.url),
            resource(
                "VaultAuth", "shop", vaultConnectionRef="server", method="appRole", mount="approle", appRole=login
            ),
        )
        yield site


def test_an_emergency_ends_with_the_pods_that_have_the_leaked_value(site):
    site.deliver("vendor")
    site.start("leaky", "vendor", "key")
    site.start("harmless", "vendor", "host")
    # Times of pods have whole seconds.
    time.sleep(2)
    done = site.coffer("emergency", "revoke", "-field=key", "secret/vendor", "--", "echo", "new")
    assert done.returncode == 0, done
    assert "The pod shop/leaky still has the leaked value" in done.stdout and "harmless" not in done.stdout

    status = eventually(
        lambda: (done := site.coffer("kubernetes", "status")).returncode == 2 and done, "the status fails"
    )
    assert "the pod shop/leaky still has a value whose version is destroyed" in status.stdout
    assert "VaultAuth" not in status.stdout
    site.kubectl("delete", "pod", "leaky")
    assert site.coffer("kubernetes", "status").returncode == 0

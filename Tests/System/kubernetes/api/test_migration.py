"""`coffer migrate kubernetes` copies the Secrets of a real API server, and the operator delivers them again."""

import base64
import json
import subprocess

import pytest

from harness.client import Client
from harness.ports import free_port
from harness.waiting import eventually

from ..processes import Background, await_operator

BINARY = bytes(range(256))
LOGIN = """
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultConnection
metadata: {name: server, namespace: NAMESPACE}
spec: {address: "URL"}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: {name: app, namespace: NAMESPACE}
spec:
  vaultConnectionRef: server
  method: kubernetes
  mount: kubernetes
  kubernetes: {role: NAMESPACE, serviceAccount: app}
---
apiVersion: external-secrets.io/v1
kind: SecretStore
metadata: {name: vault, namespace: NAMESPACE}
spec:
  provider:
    vault: {server: "URL", path: secret, auth: {kubernetes: {role: NAMESPACE, serviceAccountRef: {name: app}}}}
"""


class Migration:
    def __init__(self, cluster, server):
        self.cluster, self.server = cluster, server

    def coffer(self, *words, status=0):
        environment = {
            **self.cluster.environment,
            "VAULT_ADDR": self.server.url,
            "VAULT_TOKEN": self.server.root,
            "HOME": self.cluster.folder,
        }
        done = subprocess.run([self.server.binary, *words], env=environment, capture_output=True, text=True)
        assert done.returncode == status, done.stdout + done.stderr
        return done.stdout

    def create_secret(self, namespace, name, data, manager="kubectl-create", type="Opaque", **metadata):
        """Creates a Secret as another program would."""
        self.cluster.kubectl(
            "create",
            "--field-manager=" + manager,
            "-f",
            "-",
            input=json.dumps(
                {
                    "apiVersion": "v1",
                    "kind": "Secret",
                    "type": type,
                    "metadata": {"namespace": namespace, "name": name, **metadata},
                    "data": {key: base64.b64encode(value).decode() for key, value in data.items()},
                }
            ),
        )

    def secrets(self, *namespaces):
        found = [
            item
            for namespace in namespaces
            for item in json.loads(self.cluster.kubectl("get", "secrets", "-n", namespace, "-o", "json"))["items"]
        ]
        return {f"{item['metadata']['namespace']}/{item['metadata']['name']}": item for item in found}

    def migrate(self, folder, *words):
        report = self.coffer("migrate", "kubernetes", f"-to={folder}", *words, "secret/")
        report += "".join(path.read_text() for path in folder.rglob("*") if path.is_file())
        for value in ("correct horse", base64.b64encode(b"correct horse").decode(), "hunter2"):
            assert value not in report, "a secret value was shown"

    def allow(self, folder, *namespaces):
        """What the documentation asks for: a login for each namespace with the written policy."""
        for namespace in namespaces:
            self.cluster.kubectl("create", "serviceaccount", "app", "-n", namespace)
            self.coffer("policy", "write", namespace, folder / namespace / "policy.hcl")
            self.coffer(
                "write",
                "auth/kubernetes/role/" + namespace,
                "bound_service_account_names=app",
                "bound_service_account_namespaces=" + namespace,
                "token_policies=" + namespace,
            )
            self.cluster.kubectl(
                "apply", "-f", "-", input=LOGIN.replace("URL", self.server.url).replace("NAMESPACE", namespace)
            )

    def taken_over(self, before, kind, *namespaces):
        """Waits until the resources own the Secrets, and compares those with what was there."""

        def owners():
            return {
                name: [owner["kind"] for owner in item["metadata"].get("ownerReferences", [])]
                for name, item in self.secrets(*namespaces).items()
            }

        wanted = {name: [kind] for name in before}
        eventually(lambda: owners() == wanted, lambda: f"each owner is a {kind}: {owners()}", every=0.3)
        after = self.secrets(*namespaces)
        for name, old in before.items():
            new = after[name]
            assert (new["type"], new["data"]) == (old["type"], old["data"]), f"{name} changed"
            assert new["metadata"]["uid"] == old["metadata"]["uid"], f"{name} was created again"
            assert old["metadata"].get("labels", {}).items() <= new["metadata"]["labels"].items(), name


@pytest.fixture(scope="module")
def migration(binary, api_server, module_servers):
    """A server that accepts the cluster's ServiceAccounts, and an operator."""
    server = module_servers.start(dev=True)
    api_server.kubectl("create", "namespace", "work")
    api_server.kubectl("create", "serviceaccount", "reviewer", "-n", "work")
    api_server.allow_reviews("reviewer", "work")
    root = Client(server, server.root)
    root.write("sys/auth/kubernetes", type="kubernetes")
    root.write(
        "auth/kubernetes/config",
        kubernetes_host=api_server.url,
        kubernetes_ca_cert=api_server.text("ca.crt"),
        token_reviewer_jwt=api_server.token("reviewer", "work"),
        disable_local_ca_jwt=True,
    )
    flags = ["-install-crds", "-serve=vso,eso", "-address=" + server.url, f"-metrics-address=127.0.0.1:{free_port()}"]
    with Background(
        [binary, "kubernetes", "operator", *flags], {**api_server.environment, "OPERATOR_NAMESPACE": "work"}
    ):
        await_operator(api_server, "work")
        yield Migration(api_server, server)


def test_vault_static_secrets_take_the_secrets_over(migration, api_server, tmp_path):
    for namespace in ("shop", "web"):
        api_server.kubectl("create", "namespace", namespace)
    # This annotation contains the values.
    api_server.kubectl(
        "apply",
        "-f",
        "-",
        input=json.dumps(
            {
                "apiVersion": "v1",
                "kind": "Secret",
                "metadata": {"name": "db", "namespace": "shop", "labels": {"app": "shop"}},
                "stringData": {"password": "correct horse", "empty": "", "lines": "a\r\nb\n"},
            }
        ),
    )
    migration.create_secret("shop", "keystore", {"store.jks": BINARY, "password": b"hunter2"})
    migration.create_secret(
        "shop", "pull", {".dockerconfigjson": b'{"auths": {}}'}, type="kubernetes.io/dockerconfigjson"
    )
    migration.create_secret(
        "shop",
        "stripe",
        {"key": b"hunter2"},
        manager="controller",
        ownerReferences=[
            {
                "apiVersion": "bitnami.com/v1alpha1",
                "kind": "SealedSecret",
                "name": "stripe",
                "uid": "1",
                "controller": True,
            }
        ],
    )
    migration.create_secret("shop", "registry", {"password": b"hunter2"})
    migration.create_secret(
        "web",
        "registry",
        {"password": b"hunter2"},
        manager="reflector",
        annotations={
            "reflector.v1.k8s.emberstack.com/reflects": "shop/registry",
            "reflector.v1.k8s.emberstack.com/reflected-version": "1",
        },
    )
    before = migration.secrets("shop", "web")
    migration.migrate(tmp_path, "-from=shop,web", "-auth=app")
    migration.allow(tmp_path, "shop", "web")
    api_server.kubectl("apply", "-R", "-f", str(tmp_path))
    migration.taken_over(before, "VaultStaticSecret", "shop", "web")

    listed = migration.coffer("kv", "list", "-format=json", "secret/web", status=2)
    assert "registry" not in listed, "the copy is a secret of its own"
    migration.coffer("kv", "put", "secret/shop/registry", "password=new")

    def passwords():
        secrets = migration.secrets("shop", "web")
        return {secrets[name]["data"]["password"] for name in ("shop/registry", "web/registry")}

    eventually(lambda: passwords() == {"bmV3"}, "both copies follow the change", every=0.3)
    due = json.loads(migration.coffer("kv", "stale", "-format=json", "secret/", status=2))
    assert list(due) == ["secret/shop/stripe"]
    migration.coffer("kv", "put", "secret/shop/stripe", "key=new")
    assert "No secret is overdue" in migration.coffer("kv", "stale", "secret/")
    again = json.loads(migration.coffer("migrate", "kubernetes", "-format=json", "-from=shop,web", "secret/"))
    assert again["secrets"] == []


def test_external_secrets_take_the_secrets_over(migration, api_server, tmp_path):
    api_server.kubectl("create", "namespace", "mail")
    migration.create_secret(
        "mail",
        "smtp",
        {"password": b"correct horse", "blob": BINARY},
        labels={"app.kubernetes.io/name": "smtp"},
        annotations={"note": "{{ a }}"},
    )
    migration.create_secret("mail", "tls", {"tls.crt": b"-----BEGIN", "tls.key": b"hunter2"}, type="kubernetes.io/tls")
    before = migration.secrets("mail")
    migration.migrate(tmp_path, "-from=mail", "-for=eso")
    migration.allow(tmp_path, "mail")
    api_server.kubectl("apply", "-R", "-f", str(tmp_path))
    migration.taken_over(before, "ExternalSecret", "mail")
    assert migration.secrets("mail")["mail/smtp"]["metadata"]["annotations"]["note"] == "{{ a }}"

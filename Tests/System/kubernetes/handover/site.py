"""A cluster with Coffer's server and operator, in which a handover takes place."""

import contextlib
import json
import re
import subprocess

from harness.client import Client
from harness.ports import free_port
from harness.program import Connection
from harness.waiting import eventually

from ..processes import Background
from .objects import LEASES, Objects, manifest

POLICY = 'path "*" { capabilities = ["create", "read", "update", "delete", "list"] }'
# As text, because the spelling of the numbers matters.
VALUES = {
    "plain": '{"username": "shop", "password": "s3cret", "host": "db.example.com"}',
    "numbers": '{"price": 1.50, "count": 3, "big": 12345678901234567890, "power": 1e3, "tiny": 0.000001, "zero": -0.0}',
    "amounts": '{"price": 1.50, "count": 3, "tiny": 0.000001, "zero": -0.0}',
    "nested": '{"list": [1, 2.50, "a"], "map": {"z": 1, "a": {"b": true}}, "flag": false, "empty": ""}',
    "text": r'{"html": "<a href=\"x\">&</a>", "lines": "one\ntwo\n", "unicode": "grüße \u2028 🔑", "blank": " a "}',
    "encoded": r'{"binary": "AAEC/w==", "document": "{\"b\": 1.50, \"a\": \"x\"}"}',
    "docker": r'{".dockerconfigjson": "{\"auths\": {}}"}',
    "folder/one": '{"key": "1"}',
    "folder/two": '{"key": "2"}',
}
STATIC_ROLES = ("fixed", "scheduled")
OPERATOR_LEASE = manifest(LEASES, "Lease", "coffer-operator", "coffer")


class Site(contextlib.ExitStack):
    """The operator has the rights that `coffer kubernetes manifests` prints."""

    def __init__(self, binary, cluster, server):
        super().__init__()
        self.binary, self.cluster, self.server = binary, cluster, server
        self.objects, self.root = Objects(cluster), Client(server, server.root)
        self.database = self.metrics_port = None
        self.operator = self.enter_context(contextlib.ExitStack())
        self.objects.create_namespace("shop")
        self.objects.create(manifest("v1", "ServiceAccount", "web"), tolerate=(409,))
        login = manifest("v1", "Secret", "approle", stringData={"id": "secret-id"})
        self.objects.create(login, tolerate=(409,))
        self.install_operator()
        self.prepare_logins()
        self.prepare_values()

    def coffer(self, *words):
        environment = {**self.cluster.environment, "VAULT_ADDR": self.server.url, "VAULT_TOKEN": self.server.root}
        done = subprocess.run(
            [self.binary, *words], env=environment, input="", capture_output=True, text=True, timeout=280
        )
        done.said = done.stdout + done.stderr
        return done

    def take_over(self, *words, status=0):
        done = self.coffer("kubernetes", "take-over", *words)
        said = re.sub(r'(?m)^unchanged .*\n|{[^{}]*"change": "unchanged"[^{}]*},?\s*', "", done.said)
        assert done.returncode == status, f"take-over {' '.join(words)} ended with {done.returncode}:\n{said}"
        return done

    def plan(self, *words, status=0):
        plan = json.loads(self.take_over("-dry-run", "-format=json", *words, status=status).stdout)
        assert plan["ok"] == (status == 0)
        return plan

    # The operator

    def install_operator(self):
        printed = self.coffer("kubernetes", "manifests", f"-address={self.server.url}")
        self.cluster.kubectl("apply", "--server-side", "-f", "-", input=printed.stdout)
        token = self.cluster.token("coffer-operator", "coffer")
        self.cluster.write("operator-kubeconfig", self.cluster.text("kubeconfig").replace("admin-token", token))
        eventually(lambda: self.cluster.may("coffer-operator", "coffer", "list", "pods", "-A"), "it has its rights")

    def start_operator(self, *flags):
        self.stop_operator()
        command = [self.binary, "kubernetes", "operator", "-install-crds", f"-address={self.server.url}", *flags]
        self.metrics_port = free_port()
        command.append(f"-metrics-address=127.0.0.1:{self.metrics_port}")
        environment = {**self.cluster.environment, "KUBECONFIG": self.cluster.path("operator-kubeconfig")}
        self.operator.enter_context(Background(command, environment))
        eventually(lambda: self.objects.get(OPERATOR_LEASE), "the operator leads", every=0.2)

    def stop_operator(self):
        self.operator.close()
        self.objects.delete(OPERATOR_LEASE)

    def await_detection(self, family, is_running):
        """Returns when the operator knows whether the original runs."""

        def gauge():
            with contextlib.closing(Connection(self.metrics_port)) as connection:
                text = connection.request("GET", "/metrics").body.decode()
            return re.findall(rf'other_operator_running{{[^}}]*"{family}"[^}}]*}} (\d)', text)

        eventually(lambda: gauge() == [str(int(is_running))], lambda: f"{family} runs: {is_running}, not {gauge()}")

    # The server

    def prepare_logins(self):
        write = self.root.write
        write("sys/policies/acl/all", policy=POLICY)
        write("sys/auth/approle", type="approle")
        write("auth/approle/role/shop", role_id="shop", token_policies="all", token_ttl="2h")
        write("auth/approle/role/shop/custom-secret-id", secret_id="secret-id")
        review = manifest(
            "rbac.authorization.k8s.io/v1",
            "ClusterRoleBinding",
            "reviews",
            roleRef={"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "system:auth-delegator"},
            subjects=[{"kind": "ServiceAccount", "name": "default", "namespace": "shop"}],
        )
        self.objects.create(review, tolerate=(409,))
        write("sys/auth/kubernetes", type="kubernetes")
        write(
            "auth/kubernetes/config",
            kubernetes_host=self.cluster.url,
            kubernetes_ca_cert=self.cluster.text("ca.crt"),
            token_reviewer_jwt=self.cluster.token("default", "shop"),
            disable_local_ca_jwt=True,
        )
        bounds = {"bound_service_account_names": "web", "bound_service_account_namespaces": "shop"}
        write("auth/kubernetes/role/web", token_policies="all", token_ttl="2h", **bounds)
        eventually(lambda: self.cluster.may("default", "shop", "create", "tokenreviews"), "the server may review")

    def prepare_values(self):
        write = self.root.write
        write("sys/mounts/kv1", type="kv")
        write("secret/data/versions", data={"key": "first"})
        write("secret/data/versions", data={"key": "second"})
        for name, text in VALUES.items():
            self.root.request("POST", f"kv1/{name}", text.encode())
            self.root.request("POST", f"secret/data/{name}", f'{{"data": {text}}}'.encode())
        for name in ("plain", "folder/one"):
            write(f"secret/metadata/{name}", custom_metadata={"team": "shop", "tier": "1"})
        write("sys/policies/password/letters", policy='length = 20\nrule "charset" { charset = "abcdefgh" }')

    def prepare_credentials(self, database):
        self.database, write = database, self.root.write
        for path, kind in (("db", "database"), ("root", "pki"), ("issuing", "pki")):
            write(f"sys/mounts/{path}", type=kind, config={"max_lease_ttl": "700h"})
        write("db/config/main", allowed_roles="*", username="root", password="rootpw", **database.configuration())
        write("db/roles/app", db_name="main", creation_statements=database.creation_statements, default_ttl="1h")
        database.query("".join(f"drop role if exists {name}; create role {name} login;" for name in STATIC_ROLES))
        write("db/static-roles/fixed", db_name="main", username="fixed", rotation_period="24h")
        write("db/static-roles/scheduled", db_name="main", username="scheduled", rotation_schedule="0 0 29 2 *")

        write("root/root/generate/internal", common_name="Root", key_type="ec", ttl="700h")
        request = write("issuing/intermediate/generate/internal", common_name="Issuing", key_type="ec")["csr"]
        signed = write("root/root/sign-intermediate", csr=request, ttl="600h", format="pem_bundle")
        write("issuing/intermediate/set-signed", certificate=signed["certificate"])
        for mount in ("root", "issuing"):
            for role in ("web", "leased"):
                settings = {"allow_any_name": True, "key_type": "ec", "ttl": "1h", "generate_lease": role == "leased"}
                write(f"{mount}/roles/{role}", **settings)

"""A StatefulSet whose credential has died recovers without a person, in a real cluster with a real database."""

import json
import os
import subprocess
from pathlib import Path

import pytest

from data.command_line import CommandLine
from harness.client import Client
from harness.waiting import eventually
from server.problems.site import Receiver

from ..processes import Background, await_operator

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]

CREATION = "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'"
PROBLEM = "dead_credential:static/VaultDynamicSecret/login"
BUDGET = """
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: reporting}
spec: {minAvailable: 2, selector: {matchLabels: {app: reporting}}}
"""


def prepare(root, postgresql):
    url = f"postgresql://root:rootpw@127.0.0.1:{postgresql.port}/postgres?sslmode=disable"
    postgresql.query("create role fixed login")
    root.write("sys/mounts/postgres", type="database")
    root.write("postgres/config/main", plugin_name="postgresql-database-plugin", connection_url=url, allowed_roles="*")
    root.write("postgres/roles/reporting", db_name="main", creation_statements=CREATION, default_ttl=30, max_ttl="1h")
    root.write("postgres/static-roles/fixed", db_name="main", username="fixed", rotation_period="24h")
    root.write("sys/policies/acl/reporting", policy='path "postgres/*" { capabilities = ["read"] }')
    root.write("sys/auth/approle", type="approle")
    root.write("auth/approle/role/reporting", token_policies="reporting", role_id="reporting")
    return root.write("auth/approle/role/reporting/secret-id")["secret_id"]


class Application:
    """The pods of reporting.yaml in a namespace of their own."""

    def __init__(self, cluster, namespace, path, server, postgresql, secret_id):
        self.cluster, self.namespace, self.pods = cluster, namespace, set()
        text = Path(__file__).with_name("reporting.yaml").read_text().replace("ADDRESS", server.url)
        text = text.replace("PROGRAMS", postgresql.bin).replace("PORT", str(postgresql.port))
        text = text.replace("LOADER", "lib64" if os.path.isdir("/usr/lib64") else "lib").replace("CREDENTIALS", path)
        cluster.kubectl("create", "namespace", namespace)
        self.kubectl(f"create secret generic approle --from-literal=id={secret_id}")
        self.kubectl("apply -f -", input=text)

    def kubectl(self, words, **options):
        return self.cluster.kubectl("-n", self.namespace, *words.split(), **options)

    def ready(self):
        pods = json.loads(self.kubectl("get pods -o=json"))["items"]
        return {pod["metadata"]["uid"] for pod in pods if pod["status"].get("containerStatuses", [{}])[0].get("ready")}

    def await_new_pods(self, after):
        self.pods = until(lambda: len(new := self.ready() - self.pods) == 2 and new, f"both pods work after {after}")

    def restart_message(self):
        conditions = '{.status.conditions[?(@.type=="RolloutRestart")].message}'
        return self.kubectl(f"get vaultdynamicsecrets.secrets.hashicorp.com/login -o=jsonpath={conditions}")


def until(condition, what):
    return eventually(condition, what, within=240, every=1)


def test_two_slow_pods_recover_by_themselves(cluster, binary, servers, postgresql, tmp_path):
    def status():
        return subprocess.run([binary, "kubernetes", "status"], env=cluster.environment, capture_output=True, text=True)

    def problem():
        return next((each for each in root.read("sys/problems")["problems"] if each["id"] == PROBLEM), None)

    receiver = servers.enter_context(Receiver())
    server = servers.prepare(extra=receiver.stanza())
    server.environment["COFFER_STATUS_KUBECONFIG"] = cluster.environment["KUBECONFIG"]
    server.start()
    root = Client(server, server.root)
    site = (server, postgresql, prepare(root, postgresql))
    with Background(
        [binary, "kubernetes", "operator", "-install-crds"], cluster.environment | {"OPERATOR_NAMESPACE": "operator"}
    ):
        await_operator(cluster, "operator")
        dynamic = Application(cluster, "dynamic", "creds/reporting", *site)
        static = Application(cluster, "static", "static-creds/fixed", *site)
        for application in (dynamic, static):
            application.await_new_pods("their start")
        snapshot = tmp_path / "early.snap"
        assert CommandLine(server).run("operator", "raft", "snapshot", "save", str(snapshot)).returncode == 0

        static.kubectl("apply -f -", input=BUDGET)
        root.write("sys/leases/revoke-prefix/postgres/creds/reporting", sync=True)
        root.write("postgres/rotate-role/fixed")
        until(lambda: "unhealthyPodEvictionPolicy: AlwaysAllow" in status().stdout, "the status names the budget")
        assert static.restart_message().startswith("restarting since") and status().returncode == 2
        assert "delete pod reporting-0" in until(problem, "the list has the problem")["cause"]
        static.kubectl("wait --for=condition=Ready vaultdynamicsecrets.secrets.hashicorp.com/login --timeout=1s")
        root.write("sys/problems/accept", id=PROBLEM, ttl="1h", reason="it is being repaired")
        static.kubectl('patch pdb reporting --type=merge -p {"spec":{"unhealthyPodEvictionPolicy":"AlwaysAllow"}}')
        dynamic.await_new_pods("a revocation")
        static.await_new_pods("a rotation")
        until(lambda: static.restart_message().startswith("restarted at"), "the restart has finished")
        until(lambda: status().returncode == 0 and not problem(), "both are content")

        server.kill()
        until(lambda: not dynamic.ready(), "the login ends")
        server.start()
        dynamic.await_new_pods("an outage")
        assert static.ready() == static.pods

        assert CommandLine(server).run("operator", "raft", "snapshot", "restore", str(snapshot)).returncode == 0
        dynamic.await_new_pods("a restore")
        until(lambda: "dynamic/" not in status().stdout, "the status names none of its pods")
        assert not [text for _, text in receiver.messages if "dead_credential:dynamic" in text]

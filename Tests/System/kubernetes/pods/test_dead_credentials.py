"""A pod that keeps an ended lease is named, in a real cluster with a real database."""

import os
import re
import subprocess
import time
from pathlib import Path

import pytest

from harness.client import Client
from harness.waiting import eventually
from server.problems.site import Receiver

from ..processes import Background, await_operator

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]

CREATION = "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'"
PROBLEM = "dead_credential:shop/VaultDynamicSecret/login"


def prepare(root, postgresql):
    url = f"postgresql://root:rootpw@127.0.0.1:{postgresql.port}/postgres?sslmode=disable"
    root.write("sys/mounts/postgres", type="database")
    root.write("postgres/config/main", plugin_name="postgresql-database-plugin", connection_url=url, allowed_roles="*")
    root.write("postgres/roles/reporting", db_name="main", creation_statements=CREATION, default_ttl=36, max_ttl=36)
    root.write("sys/policies/acl/reporting", policy='path "postgres/creds/reporting" { capabilities = ["read"] }')
    root.write("sys/auth/approle", type="approle")
    root.write("auth/approle/role/reporting", token_policies="reporting", role_id="reporting")
    return root.write("auth/approle/role/reporting/secret-id")["secret_id"]


def manifests(server, postgresql):
    text = Path(__file__).with_name("reporting.yaml").read_text().replace("ADDRESS", server.url)
    text = text.replace("PROGRAMS", postgresql.bin).replace("PORT", str(postgresql.port))
    return text.replace("LOADER", "lib64" if os.path.isdir("/usr/lib64") else "lib")


def test_an_outage_that_outlasts_the_lease_names_the_pod_and_its_repair(cluster, binary, servers, postgresql):
    def kubectl(words, **options):
        return cluster.kubectl("-n", "shop", *words.split(), **options)

    def until(condition, what, within=120):
        return eventually(condition, what, within=within, every=1)

    def pod(field):
        return kubectl(f"get pod reporting-0 --ignore-not-found -o=jsonpath={{{field}}}")

    def is_ready():
        return pod(".status.containerStatuses[0].ready") == "true"

    def status():
        command = [binary, "kubernetes", "status"]
        return subprocess.run(command, env=cluster.environment, capture_output=True, text=True)

    def problem():
        return next((each for each in root.read("sys/problems")["problems"] if each["id"] == PROBLEM), None)

    receiver = servers.enter_context(Receiver())
    server = servers.prepare(extra=receiver.stanza())
    server.environment["COFFER_STATUS_KUBECONFIG"] = cluster.environment["KUBECONFIG"]
    server.start()
    root = Client(server, server.root)
    cluster.kubectl("create", "namespace", "shop")
    kubectl(f"create secret generic approle --from-literal=id={prepare(root, postgresql)}")
    variables = {**cluster.environment, "OPERATOR_NAMESPACE": "operator"}
    with Background([binary, "kubernetes", "operator", "-install-crds"], variables):
        await_operator(cluster, "operator")
        kubectl("apply -f -", input=manifests(server, postgresql))

        pods = set()
        while len(pods) < 6:
            until(lambda: pod(".metadata.uid") not in pods and is_ready(), "a pod has the next login")
            pods.add(pod(".metadata.uid"))
            assert status().returncode == 0
        assert receiver.events(PROBLEM) == []
        assert root.read("sys/problems")["problems"] == []

        server.kill()
        until(lambda: not is_ready(), "the login ends")
        server.start()
        began = time.monotonic()
        root = Client(server, server.root)
        until(lambda: "reporting-0" in status().stdout, "the status names the pod", within=60)
        assert "delete pod reporting-0" in until(problem, "the list has the problem", within=60)["cause"]
        print(f"named after {time.monotonic() - began:.0f} s")
        assert time.monotonic() - began < 60
        assert not is_ready()
        kubectl("wait --for=condition=Ready vaultdynamicsecrets.secrets.hashicorp.com/login --timeout=1s")
        root.write("sys/problems/accept", id=PROBLEM, ttl="1h", reason="it is being repaired")

        done = status()
        assert done.returncode == 2
        cluster.kubectl(*re.search(r"run kubectl (.*)", done.stdout)[1].split())
        until(is_ready, "the new pod has a login that works")
        until(lambda: status().returncode == 0 and not problem(), "both are content")

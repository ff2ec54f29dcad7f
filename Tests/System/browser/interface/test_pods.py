"""An application's page, with a cluster that runs its pods."""

import base64
import json

import pytest

from kubernetes.pods.test_applications import deployment, until
from kubernetes.processes import Background, await_operator
from server.configuration.administrator import Administrator
from server.configuration.test_applications import KEY, app, apply

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]

# The resource, the state and the workloads of each row.
ROWS = """return [...document.querySelectorAll('[aria-label^="Secrets and pods"] tbody tr')].map(({cells}) =>
  [cells[0].querySelector('b').innerText, cells[2].querySelector('.badge').innerText, cells[4].innerText.trim()])"""
STATES = {"Ready": "ready", "NotReady": "out of sync"}


def test_secrets_and_pods_follow_the_cluster(cluster, binary, site, request, tmp_path):
    def kubectl(words, **options):
        return cluster.kubectl("-n", "ledger", *words.split(), **options)

    def reported():
        """The resources of `ledger`, as the API has them."""
        return sorted(
            [each["name"], STATES.get(each["state"]), "\n".join(each["workloads"]) or "–"]
            for each in admin.read("sys/kubernetes/status")["resources"]
            if each["namespace"] == "ledger" and each["roles"]
        )

    server = site.servers.prepare()
    server.environment["COFFER_STATUS_KUBECONFIG"] = cluster.environment["KUBECONFIG"]
    server.start()
    admin = Administrator(server, tmp_path)
    apply(admin, app(KEY), app(KEY, "blog"))
    for name in ("ledger", "blog"):
        cluster.kubectl("create", "namespace", name)
    kubectl("create serviceaccount reviewer")
    kubectl("create clusterrolebinding reviewer --clusterrole=system:auth-delegator --serviceaccount=ledger:reviewer")
    admin.write(
        "auth/kubernetes/config",
        kubernetes_host=cluster.url,
        kubernetes_ca_cert=cluster.text("ca.crt"),
        token_reviewer_jwt=kubectl("create token reviewer").strip(),
        disable_local_ca_jwt=True,
    )
    operator = [binary, "kubernetes", "operator", "-install-crds", f"-address={server.url}"]
    environment = cluster.environment | {"OPERATOR_NAMESPACE": "operator"}
    with Background([*operator, f"-default-address={server.url}"], environment):
        await_operator(cluster, "operator")
        manifests = admin.run("app manifests ledger files").stdout
        kubectl("apply -f -", input=manifests)
        cluster.kubectl("apply", "-n", "blog", "-f", "-", input=admin.run("app manifests blog files").stdout)
        kubectl("apply -f -", input=deployment(manifests))
        kubectl("rollout status deployment/ledger --timeout=180s")
        key = admin.read("secret/data/ledger/config")["data"]["key"]
        assert base64.b64decode(kubectl("get secret ledger -o=jsonpath={.data.key}")).decode() == key
        until(lambda: ["ledger", "ready", "Deployment/ledger"] in reported(), "the server knows the pod")

        # Chromium aborts its requests when an address of its network changes, as it does when a pod starts.
        until(
            lambda: "tentative" not in cluster.attempt("ip", "address").stdout, "the pod's links have their addresses"
        )
        person = request.getfixturevalue("person")
        person.address = site.address_of(server)
        person.log_in(server.root, to="/ui/access/applications/kubernetes/ledger")
        person.await_text("Deployment/ledger")
        assert sorted(person.run(ROWS)) == reported()
        assert "ledger/ledger from" in person.text and "blog" not in person.text

        spec = json.loads(kubectl("get vaultstaticsecret ledger -o=jsonpath={.spec}"))
        broken = {
            "apiVersion": "secrets.hashicorp.com/v1beta1",
            "kind": "VaultStaticSecret",
            "metadata": {"name": "mistake"},
            "spec": spec | {"path": "blog/config", "destination": {"name": "mistake", "create": True}},
        }
        kubectl("apply -f -", input=json.dumps(broken))
        until(lambda: ["mistake", "out of sync", "–"] in reported(), "the server knows the failure")
        person.let_pass(minutes=1)
        assert sorted(person.run(ROWS)) == reported()
        assert key not in person.text and not [each for each in person.addresses() if "/v1/secret/data" in each]

        person.press("secret/data/ledger/config")
        person.await_text("VaultStaticSecret/ledger")
        assert "Deployment/ledger" in person.text

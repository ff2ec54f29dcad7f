"""One block with every kind of secret is delivered by each family of resources, renamed and retired."""

import base64
import json
import re
import subprocess

import pytest
import yaml

from harness.waiting import eventually
from server.configuration.administrator import Administrator
from server.configuration.test_applications import ENGINES, EVERYTHING, PERMISSIONS, app, apply

from ..processes import Background, await_operator

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]

SECRETS = {"ledger", "ledger-database", "ledger-legacy", "ledger-web"}


def until(condition, what):
    return eventually(condition, what, within=180, every=1, tolerate=AssertionError)


def deployment(manifests):
    """With the pod template from the comment at their end."""
    template = yaml.safe_load("".join(line[4:] for line in manifests.splitlines(True) if line.startswith("#   ")))
    template["spec"]["containers"][0]["image"] = "localhost/pause:1"
    template["metadata"] = {"labels": {"app": "ledger"}}
    spec = {"selector": {"matchLabels": {"app": "ledger"}}, "template": template}
    return json.dumps({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "ledger"}, "spec": spec})


@pytest.mark.parametrize("delivery", ["operator", "external-secrets"])
def test_a_whole_life(cluster, binary, servers, postgresql, tmp_path, delivery):
    def kubectl(words, **options):
        return cluster.kubectl("-n", "ledger", *words.split(), **options)

    def secrets():
        items = json.loads(kubectl("get secrets -o=json"))["items"]
        return {
            each["metadata"]["name"]: {key: base64.b64decode(text).decode() for key, text in each["data"].items()}
            for each in items
        }

    def pods():
        return kubectl("get pods -o=jsonpath={..metadata.uid}").split()

    server = servers.prepare()
    server.environment["COFFER_STATUS_KUBECONFIG"] = cluster.environment["KUBECONFIG"]
    server.start()
    admin, engines = Administrator(server, tmp_path), ENGINES.replace("PORT", str(postgresql.port))
    postgresql.query("CREATE ROLE legacy LOGIN")
    assert len((PERMISSIONS + app(EVERYTHING)).strip().splitlines()) <= 20
    apply(admin, engines, PERMISSIONS, app(EVERYTHING))
    root = admin.write("pki/root/generate/internal", common_name="Root", key_type="ec", ttl="760h")["certificate"]
    admin.run("kv patch secret/ledger/config smtp_password=entered")
    cluster.kubectl("create", "namespace", "ledger")
    kubectl("create serviceaccount reviewer")
    cluster.kubectl(
        "create",
        "clusterrolebinding",
        delivery,
        "--clusterrole=system:auth-delegator",
        "--serviceaccount=ledger:reviewer",
    )
    admin.write(
        "auth/kubernetes/config",
        kubernetes_host=cluster.url,
        kubernetes_ca_cert=cluster.text("ca.crt"),
        token_reviewer_jwt=kubectl("create token reviewer").strip(),
        disable_local_ca_jwt=True,
    )
    flags = f"-delivery={delivery}" + (f" -server={server.url}" if delivery != "operator" else "")
    operator = [binary, "kubernetes", "operator", "-install-crds", "-address=" + server.url]
    with Background(
        [*operator, "-default-address=" + server.url], cluster.environment | {"OPERATOR_NAMESPACE": delivery}
    ):
        await_operator(cluster, delivery)
        manifests = admin.run(f"app manifests {flags} ledger files").stdout
        kubectl("apply -f -", input=manifests)
        until(lambda: secrets().keys() == SECRETS, "all Secrets exist")
        kubectl("apply -f -", input=deployment(manifests))
        kubectl("rollout status deployment/ledger --timeout=120s")
        before, running = secrets(), pods()
        for name in ("ledger-database", "ledger-legacy"):
            assert postgresql.query("SELECT 1", before[name]["username"], before[name]["password"]) == ["1"]
        assert delivery == "operator" or before["ledger-legacy"].keys() == {"username", "password"}
        admin.save("root.pem", root)
        verify = ["openssl", "verify", "-verify_hostname", "api.ledger.test", "-CAfile", tmp_path / "root.pem"]
        subprocess.run(verify, input=before["ledger-web"]["tls.crt"], text=True, check=True)
        until(lambda: re.search(r"(\d+) of \1 ready", admin.run("app status").stdout), "all resources are ready")
        admin.run("app status ledger", says=["Deployment/ledger", "ledger-web"])

        apply(admin, engines, PERMISSIONS, app('slug = "ledger"' + EVERYTHING, "books"), says=["No changes."])
        renamed = admin.run(f"app manifests {flags} books files").stdout
        assert all(line.endswith("unchanged") for line in kubectl("apply -f -", input=renamed).splitlines())
        assert (secrets(), pods()) == (before, running)
        assert kubectl("get deployment ledger -o=jsonpath={.metadata.generation}") == "1"

        kubectl("delete deployment ledger")
        kubectl("delete -f -", input=renamed)
        apply(admin, engines, says=["kv metadata delete secret/ledger/config"])
        assert admin.answer("GET", "auth/kubernetes/role/ledger").status == 404
        cluster.kubectl("delete", "namespace", "ledger")

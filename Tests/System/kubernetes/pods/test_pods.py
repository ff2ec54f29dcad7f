"""Coffer's image in the pods of a real cluster. The tests are in one file, so that they share the cluster."""

import contextlib
import gzip
import http.client
import json
import os
import re
import ssl
import time
from pathlib import Path

import pytest

from harness.paths import ROOT
from harness.waiting import HANG_LIMIT, eventually

from .namespace import TIMEOUT

# The first test also waits for the cluster and the image.
pytestmark = pytest.mark.timeout(600)

HERE = Path(__file__).parent
LIKE_VAULTS_CHART = (HERE / "like-vaults-chart.yaml").read_text()
PASSWORD = "kv get -mount=secret -field=password app/config"


def store_password(coffer):
    coffer.vault("secrets enable -path=secret kv-v2")
    coffer.vault("kv put -mount=secret app/config password=s3cret")


def await_service(coffer, address, pod):
    """Services learn about pods that are ready a moment later."""
    command = f"exec {pod} -- env VAULT_ADDR={address} VAULT_CLIENT_TIMEOUT=5s vault status"
    coffer.eventually(lambda: coffer.attempt(command).returncode == 0, f"{address} answers")


@pytest.fixture
def start_server(namespace):
    """An unsealed server in a new namespace, where pods can log in."""

    def start(name):
        coffer = namespace(name)
        coffer.deploy(LIKE_VAULTS_CHART)
        coffer.initialize()
        coffer.enable_logins()
        return coffer

    return start


def test_the_manifest_of_the_docs_works_in_a_restricted_namespace(namespace):
    """It is the one of docs/reference/subjects/helm-chart.md."""
    coffer = namespace("install")
    coffer.create_certificate("coffer")
    coffer.restrict()
    coffer.deploy((ROOT / "Deploy/Kubernetes/kubernetes-install.yaml").read_text())
    coffer.initialize()
    store_password(coffer)
    coffer.restart()
    coffer.unseal()
    assert coffer.vault(PASSWORD) == "s3cret"

    await_service(coffer, "https://coffer:8200", "coffer-0")
    assert coffer.vault(PASSWORD, address="https://coffer:8200") == "s3cret"

    # The page reloads certificates with a signal to the first process.
    coffer.kubectl("exec coffer-0 -- kill -HUP 1")
    coffer.eventually(lambda: "reloaded" in coffer.kubectl("logs coffer-0"), "the server reloads")

    # The first process also has to collect processes that lost their parent.
    coffer.kubectl("exec coffer-0 -- sh -c", "(sleep 0.1 &)")
    coffer.eventually(lambda: not coffer.kubectl("exec coffer-0 -- sh -c", "pidof sleep; true"), "the orphan is gone")


def test_a_server_as_in_vaults_chart_keeps_its_secrets_in_a_new_pod(namespace):
    coffer = namespace("like-vaults-chart")
    coffer.deploy(LIKE_VAULTS_CHART)
    assert not coffer.is_ready(), "the pod is ready before the server is initialized"
    coffer.initialize()
    address = f"http://{coffer.field('pod/coffer-0', '.status.podIP')}:8200"
    assert coffer.vault("read -field=leader_address sys/leader") == address
    store_password(coffer)

    coffer.restart()
    assert not coffer.is_ready(), "the pod is ready while the server is sealed"
    coffer.unseal()
    assert coffer.vault(PASSWORD) == "s3cret"
    assert coffer.field("pod/coffer-0", ".status.containerStatuses[0].restartCount") == "0", "a probe has failed"


def test_a_pod_of_vaults_chart_keeps_its_volume(namespace):
    """It gets this image, and the old unseal keys and tokens work."""
    data = ROOT / "Tests/System/data/migrate"
    facts = json.loads((data / "facts.json").read_text())
    coffer = namespace("vault-volume")
    # The Vault of this data wrote its audit log to its working folder.
    coffer.deploy(
        re.sub(r'(?m)^( *)command: \["/bin/sh", "-ec"\]$', r"\1workingDir: /home/vault\n\g<0>", LIKE_VAULTS_CHART)
    )
    # The file goes directly to the node's disk, because the input of `kubectl exec` can end early.
    volume = coffer.field("persistentvolumeclaim/data-coffer-0", ".spec.volumeName")
    file = Path(coffer.field(f"persistentvolume/{volume}", ".spec.local.path"), "vault.db")
    file.write_bytes(gzip.decompress((data / "vault.db.gz").read_bytes()))
    os.chown(file, 100, 1000)
    coffer.restart()

    for key in facts["keys"][:2]:
        coffer.vault("operator unseal", key)
    coffer.await_ready("coffer-0")
    coffer.token = facts["root"]
    assert coffer.vault(PASSWORD) == "four"
    assert coffer.kubectl("exec coffer-0 -- sh -c", "echo /vault/data/vault.db*") == "/vault/data/vault.db"


def test_a_server_in_a_pod_reviews_the_tokens_of_other_pods(start_server):
    coffer = start_server("kubernetes-login")
    coffer.add_role("app", coffer.name, "audience=vault")
    coffer.kubectl("create serviceaccount app")
    token = coffer.kubectl("create token app --audience=vault")
    login = json.loads(coffer.vault(f"write -format=json auth/kubernetes/login role=app jwt={token}"))
    assert login["auth"]["metadata"]["service_account_name"] == "app"


def test_the_cron_job_of_the_docs_replaces_one_field(start_server):
    """It is the one of docs/secrets/rotation.md, and has the rights that the page names."""
    coffer = start_server("rotation")
    coffer.add_role("rotate-shop", coffer.name, "token_policies=rotate-shop")
    coffer.write_policy(
        "rotate-shop",
        'path "secret/data/shop/config" { capabilities = ["read", "create", "update"] }\n'
        'path "sys/tools/random/32" { capabilities = ["update"] }',
    )
    coffer.vault("secrets enable -path=secret kv-v2")
    coffer.vault("kv put secret/shop/config session_key=old region=eu")

    coffer.apply((ROOT / "Deploy/Kubernetes/kv-rotation.yaml").read_text())
    coffer.kubectl("create job now --from=cronjob/rotate-shop")
    coffer.await_job("now")
    secret = json.loads(coffer.vault("kv get -format=json secret/shop/config"))["data"]["data"]
    assert len(secret["session_key"]) == 64
    assert secret["region"] == "eu"


def test_the_chart_installs_all_parts_and_one_node_becomes_three(namespace, image):
    coffer = namespace("helm-chart")
    coffer.create_certificate("coffer-active")
    coffer.restrict()
    repository, tag = image.rsplit(":", 1)
    release = [
        "coffer",
        ROOT / "Deploy/Helm/coffer",
        f"--set-string=server.image.repository={repository},server.image.tag={tag}",
    ]
    release.append("--set=global.tlsDisable=false,server.tls.secretName=coffer-tls,operator.enabled=true")
    coffer.helm("install", *release)
    coffer.await_server()
    coffer.initialize()
    store_password(coffer)
    for part in ("operator", "injector"):
        coffer.await_rollout(f"deployment/coffer-{part}")

    first = coffer.field("pod/coffer-0", ".metadata.uid")
    coffer.helm("upgrade", *release, "--set=server.ha.enabled=true")
    for pod in ("coffer-1", "coffer-2"):
        # A node can be unsealed as soon as it has joined.
        coffer.eventually(
            lambda pod=pod: coffer.vault("operator unseal", coffer.unseal_key, pod=pod),
            f"{pod} takes the key",
            tolerate=AssertionError,
        )
    for pod in ("coffer-1", "coffer-2"):
        coffer.await_ready(pod)
    await_service(coffer, "https://coffer-active:8200", "coffer-1")
    assert coffer.vault(PASSWORD, pod="coffer-1", address="https://coffer-active:8200") == "s3cret"
    assert coffer.field("pod/coffer-0", ".metadata.uid") == first

    # A leader that stops passes on the requests that Services still send to it. Only a voter can follow it.
    coffer.await_three_voters()
    leaders = coffer.kubectl("get pods -l vault-active=true -o name").split()
    assert len(leaders) == 1
    host = coffer.field(leaders[0], ".status.podIP")
    any_certificate = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    any_certificate.check_hostname, any_certificate.verify_mode = False, ssl.CERT_NONE

    def status(method, path, body=None):
        with contextlib.closing(
            http.client.HTTPSConnection(host, 8200, timeout=HANG_LIMIT, context=any_certificate)
        ) as leader:
            leader.request(method, "/v1/" + path, body, {"X-Vault-Token": coffer.token})
            return leader.getresponse().status

    coffer.kubectl(f"delete {leaders[0]} --wait=false")
    eventually(lambda: status("GET", "sys/health") != 200, "the leader hands over")
    handed_over = time.monotonic()
    assert status("POST", "secret/data/last", '{"data": {"a": "b"}}') == 200
    # Only a response from the new leader proves the contact. Before it, 474 is right.
    assert status("GET", "sys/health") == 429
    time.sleep(max(0, handed_over + 1 - time.monotonic()))  # It goes on for three seconds.
    assert status("POST", "secret/data/last", '{"data": {"a": "c"}}') == 200


def test_pods_with_annotations_get_their_secrets_as_files(start_server, namespace, cluster, binary):
    """The files follow changes, Jobs with an agent end, and pods with a mistake name it."""
    coffer = start_server("injector")
    coffer.install("-injector")
    coffer.vault("secrets enable -path=secret kv-v2")
    coffer.vault("kv put -mount=secret blog/writer/model access_key=AK-one region=eu-central-1")
    coffer.write_policy("writer", 'path "secret/data/blog/writer/*" { capabilities = ["read"] }')
    coffer.add_role("writer", "blog", "token_policies=writer")
    coffer.await_rollout("deployment/coffer-injector")

    annotations = {"vault.hashicorp.com/agent-inject": "true", "vault.hashicorp.com/role": "writer"}
    spec = {"restartPolicy": "Never", "containers": [{"name": "main", "image": "localhost/pause:1"}]}
    cluster.await_injector(
        "default",
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "probe", "annotations": annotations}, "spec": spec},
    )
    blog = namespace("blog")
    blog.restrict()
    blog.apply((HERE / "annotated-pods.yaml").read_text())
    blog.apply((HERE / "mistaken-pods.yaml").read_text())
    blog.await_rollout("deployment/writer")

    def file():
        return blog.kubectl("exec deployment/writer -c writer -- /bin/busybox cat /vault/secrets/model.env")

    assert [line for line in file().splitlines() if line] == ["MODEL_KEY=AK-one", "MODEL_REGION=eu-central-1"]
    coffer.vault("kv put -mount=secret blog/writer/model access_key=AK-two region=eu-central-1")
    blog.eventually(lambda: "AK-two" in file(), "the file follows the secret")

    blog.await_job("report")
    assert blog.kubectl("logs job/report -c report") == "eu-central-1"

    refusal = "does not admit the ServiceAccount blog/default: name the application's account"
    blog.eventually(lambda: refusal in blog.kubectl("describe pod no-account"), "the pod names the account")
    blog.eventually(lambda: "write .Data.data.region" in blog.kubectl("describe pod no-value"), "the pod names the key")
    assert blog.kubectl("get pod no-value -o=jsonpath={.status.phase}") == "Pending"
    status = cluster.attempt(binary, "kubernetes", "status", "-namespace=blog", "-format=json")
    pods = {entry["workloads"][0]: entry for entry in json.loads(status.stdout)}
    assert pods["Deployment/writer"]["state"] == "Ready"
    assert pods["Deployment/writer"]["paths"] == ["secret/data/blog/writer/model"]
    assert pods["Pod/no-account"]["state"] == "NotReady" and refusal in pods["Pod/no-account"]["cause"]


def test_the_operator_delivers_secrets_and_restarts_their_deployment(start_server, namespace):
    """It runs in a pod with exactly the printed rights."""
    coffer = start_server("operator")
    coffer.install()
    coffer.vault("secrets enable -path=kv kv-v2")
    coffer.vault("kv put -mount=kv orders/config level=info")
    coffer.write_policy("orders", 'path "kv/data/orders/*" { capabilities = ["read"] }')
    coffer.add_role("orders", "orders", "token_policies=orders")
    orders = namespace("orders")
    orders.restrict()
    coffer.await_rollout("deployment/coffer-operator")

    resources = (HERE / "delivered-secrets.yaml").read_text().replace("ADDRESS", coffer.address)
    orders.eventually(lambda: orders.apply(resources), "the operator adds the definitions", tolerate=AssertionError)
    orders.await_rollout("deployment/orders")

    def level(volume):
        # The pod from before a restart is still there for a moment.
        pods = json.loads(orders.kubectl("get pods -o json"))["items"]
        (pod,) = (pod["metadata"]["name"] for pod in pods if "deletionTimestamp" not in pod["metadata"])
        return orders.kubectl(f"exec {pod} -- /bin/busybox cat /config/{volume}/level")

    def generation():
        return orders.field("deployment/orders", ".status.observedGeneration")

    assert level("static") == "info"
    assert level("external") == "info"

    before = generation()
    coffer.vault("kv put -mount=kv orders/config level=debug")
    eventually(lambda: generation() != before, "the Deployment restarts", every=0.5)
    orders.await_rollout("deployment/orders")
    assert level("static") == "debug"
    assert "forbidden" not in coffer.kubectl("logs deployment/coffer-operator").lower(), "the operator lacks a right"


def test_the_image_works_in_the_chart_of_the_vault_secrets_operator(namespace):
    chart = namespace("vso-chart")
    chart.apply((HERE / "vso-chart.yaml").read_text())
    chart.await_ready("manager")
    inside = "exec manager -c manager --"

    def status(address):
        return re.findall(
            r"(?m)^\s*HTTP\S* (\d+)", chart.attempt(f"{inside} wget -S -O /dev/null http://{address}").stderr
        )

    def finalizers():
        return chart.field("vaultauth/default", ".metadata.finalizers[*]")

    assert status("127.0.0.1:8080/metrics") == ["200"]
    assert status("127.0.0.1:8081/metrics") == ["404"], "the address for probes has metrics"

    chart.apply("""
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: {name: default}
spec: {method: kubernetes, mount: kubernetes, kubernetes: {role: shop, serviceAccount: default}}
""")
    chart.eventually(lambda: chart.field("vaultauth/default", ".status.error"), "the operator serves the resource")
    assert finalizers() == "vaultauth.secrets.hashicorp.com/finalizer"
    assert chart.field("leases", ".items[*].metadata.name") == "b0d477c0.hashicorp.com"
    chart.kubectl(f"{inside} /vault-secrets-operator --uninstall --pre-delete-hook-timeout-seconds=120")
    assert finalizers() == ""

    chart.attempt(f"{inside} kill -TERM 1")  # The container can end before the command does.
    chart.kubectl(f"wait pod/manager --for=jsonpath={{.status.phase}}=Succeeded {TIMEOUT}")
    log = chart.kubectl("logs manager -c manager")
    assert "forbidden" not in log.lower(), "the operator asks for a right that the chart does not give"

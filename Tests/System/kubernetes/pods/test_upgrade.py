"""`helm upgrade` replaces the chart and the image of the latest release, while clients and workloads use them.

With `-s`, the first test shows the longest time without a confirmed write.
"""

import base64
import json
import os
from pathlib import Path

import pytest

from harness.postgresql import Cluster
from harness.releases import LATEST, MARKS, files_of, program_of

from .installation import CHART, Installation, secret
from .writer import Writer

pytestmark = MARKS

RESTRICTED = {"runAsNonRoot": True, "runAsUser": 1234, "seccompProfile": {"type": "RuntimeDefault"}}
AGENT = {
    "agent-inject": "true",
    "role": "shop",
    "agent-service-account-token-audience": "vault",
    "agent-inject-secret-key": "secret/data/shop/config",
    "agent-inject-template-key": '{{ with secret "secret/data/shop/config" }}{{ .Data.data.key }}{{ end }}',
}


@pytest.fixture(scope="module")
def earlier_chart(cluster, image, tmp_path_factory):
    """Also puts the images `earlier` and `current` on the node."""
    # Both images can have the same version, and so the same name.
    cluster.ctr("images", "tag", image, "localhost/coffer:current")
    source = files_of(LATEST, tmp_path_factory.mktemp("release"))
    cluster.ctr("images", "tag", cluster.load_image(program_of(LATEST), source), "localhost/coffer:earlier")
    return source / "Deploy/Helm/coffer"


def test_an_upgrade_loses_no_confirmed_write(earlier_chart, namespace):
    coffer = namespace("upgrade")
    coffer.kubectl("create secret generic seal-key --from-literal=key=" + base64.b64encode(os.urandom(32)).decode())
    values = f"--values={Path(__file__).with_name('rolling-update.yaml')}"
    coffer.helm("install", "coffer", earlier_chart, values, "--set=server.image.tag=earlier")
    coffer.await_server()
    coffer.token = json.loads(coffer.vault("operator init -format=json"))["root_token"]
    coffer.await_rollout("statefulset/coffer")
    coffer.await_three_voters()
    coffer.vault("secrets enable kv")

    def of_pods(path):
        return set(coffer.field("pods -l component=server", ".items[*]" + path).split())

    before = of_pods(".status.containerStatuses[0].imageID")
    with Writer(coffer) as writer:
        writer.await_writes()
        coffer.helm("upgrade", "coffer", CHART, values, "--set=server.image.tag=current")
        coffer.await_rollout("statefulset/coffer")
        writer.await_writes()

    after = of_pods(".status.containerStatuses[0].imageID")
    assert of_pods(".spec.containers[0].image") == {"localhost/coffer:current"}
    assert len(after) == 1
    assert after != before, "the pods still have the earlier image"
    assert writer.call("POST", "kv/last", '{"a": "b"}')[0] == 204
    assert writer.lost() == set()
    print(
        f"{len(writer.confirmed)} of {writer.attempts} writes were confirmed; longest gap {writer.longest_gap():.1f} s"
    )


def workload(name, annotations, **container):
    labels = {"app": name}
    spec = {
        "serviceAccountName": "shop",
        "securityContext": RESTRICTED,
        "terminationGracePeriodSeconds": 1,
        "containers": [{"name": name, "image": "localhost/pause:1", "imagePullPolicy": "Never", **container}],
    }
    template = {"metadata": {"labels": labels, "annotations": annotations}, "spec": spec}
    return json.dumps(
        {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": name, "namespace": "shop"},
            "spec": {"selector": {"matchLabels": labels}, "template": template},
        }
    )


class Shop:
    """The preset, a workload `web` with Secrets of the operator, and a workload `worker` with an agent."""

    def __init__(self, coffer):
        self.coffer, self.changes = coffer, 0

    def release(self, image, *command):
        self.coffer.values["server"]["image"]["tag"] = image
        # `helm rollback` takes no values.
        words = ("helm", *command, "-n", "coffer")
        done = self.coffer.cluster.attempt(*words) if command[0] == "rollback" else self.coffer.helm(*command)
        assert done.returncode == 0, done.stderr
        self.coffer.await_ready()
        self.coffer.kubectl("rollout status deployment/coffer-injector --timeout=280s")
        self.coffer.await_voters(3)
        images = self.coffer.kubectl("get statefulsets,deployments", "-o=jsonpath={..containers[*].image}")
        assert set(images.split()) == {f"localhost/coffer:{image}"}

    def deploy(self):
        manifests = self.coffer.kubectl("exec deploy/coffer-configuration -- coffer app manifests -restart=web shop")
        self.coffer.deploy("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}\n---\n" + manifests)
        self.coffer.eventually(lambda: self.coffer.keys() and self.login(), "the Secrets exist")
        secrets = [{"secretRef": {"name": name}} for name in ("shop", "shop-database")]
        self.coffer.deploy(workload("web", {}, envFrom=secrets))
        self.coffer.deploy(workload("worker", {f"vault.hashicorp.com/{name}": text for name, text in AGENT.items()}))
        for name in ("web", "worker"):
            self.coffer.kubectl(f"-n shop rollout status deployment/{name} --timeout=280s")

    def login(self):
        return self.coffer.secrets()["shop-database"]

    def agents_pod(self):
        """Its ID, and how often its containers have restarted."""
        return self.coffer.kubectl("-n shop get pods -l app=worker", "-o=jsonpath={..uid} {..restartCount}")

    def change_key(self):
        """Both workloads get it. `web` has then restarted for these changes, and for nothing else."""
        self.changes += 1
        key = f"key-{self.changes}"
        self.coffer.output("kv", "put", "secret/shop/config", f"key={key}")
        read = "-n shop exec deployment/worker -c vault-agent -- cat /vault/secrets/key"
        self.coffer.eventually(lambda: self.coffer.keys()["shop"] == self.coffer.kubectl(read) == key, f"{key} arrives")

        def restarts():
            return int(self.coffer.kubectl("-n shop get deployment/web -o=jsonpath={.metadata.generation}")) - 1

        self.coffer.eventually(lambda: restarts() >= self.changes, "web restarts")
        self.coffer.kubectl("-n shop rollout status deployment/web --timeout=280s")
        assert restarts() == self.changes


# A parameter gives each case a cluster of its own.
@pytest.mark.parametrize(
    ("cluster", "preset"), [("tls", {"tls": True}), ("plain", {})], indirect=["cluster"], scope="module"
)
def test_no_workload_restarts_for_an_upgrade_of_the_preset(binary, cluster, preset, earlier_chart, tmp_path, request):
    database = Cluster()
    request.addfinalizer(database.remove)
    request.addfinalizer(lambda: print(cluster.describe("coffer", "shop")))  # pytest shows this if the test fails.
    database.admit_pods(cluster.node)
    cluster.use_disposable_volumes(6)
    coffer = Installation(binary, cluster, "localhost/coffer:earlier", tmp_path)
    coffer.values["preset"] = {"enabled": True, **preset}
    coffer.declare(["shop"], database)
    cluster.kubectl("create", "namespace", "coffer")
    coffer.deploy(json.dumps(secret("postgres", {"PASSWORD": "rootpw"})))
    shop = Shop(coffer)
    shop.release("earlier", "install", "coffer", earlier_chart)
    shop.deploy()
    shop.change_key()
    login, pod = shop.login(), shop.agents_pod()

    shop.release("current", "upgrade", "coffer", CHART)
    shop.change_key()
    assert (shop.login(), shop.agents_pod()) == (login, pod)
    scheme = coffer.kubectl("get statefulset/coffer -o=jsonpath={..readinessProbe.httpGet.scheme}")
    assert scheme == ("HTTPS" if preset else "HTTP")
    assert database.query("select 1", user=login["username"], password=login["password"]) == ["1"]

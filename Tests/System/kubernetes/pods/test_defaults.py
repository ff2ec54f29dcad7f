"""The chart without the preset, and with no word about TLS or audit devices in its values."""

import base64
import json
import os
from pathlib import Path

from harness.paths import ROOT
from harness.releases import LATEST, MARKS, files_of, program_of
from harness.waiting import HANG_LIMIT

from .capture import Capture
from .installation import CHART
from .test_upgrade import workload
from .writer import Writer

pytestmark = MARKS

VALUES = [
    f"--values={Path(__file__).with_name('rolling-update.yaml')}",
    "--set=injector.enabled=true,operator.enabled=true",
]
AGENT = {"agent-inject": "true", "role": "shop", "agent-inject-secret-key": "kv/shop"}
RESOURCES = """
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: {name: shop}
spec: {method: kubernetes, mount: kubernetes, kubernetes: {role: shop, serviceAccount: shop}}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata: {name: shop}
spec:
  {vaultAuthRef: shop, type: kv-v1, mount: kv, path: shop, refreshAfter: 5s, destination: {name: shop, create: true}}
"""


class Release:
    """Three nodes, and another namespace that gets a secret through the operator and through an agent."""

    def __init__(self, namespace, name, chart, tag):
        self.coffer, self.shop = coffer, shop = namespace(name), namespace(name + "-shop")
        coffer.cluster.use_disposable_volumes(12)
        coffer.kubectl("create secret generic seal-key --from-literal=key=" + base64.b64encode(os.urandom(32)).decode())
        coffer.helm("install", "coffer", chart, *VALUES, f"--set=server.image.tag={tag}")
        coffer.await_server()
        coffer.token = json.loads(coffer.vault("operator init -format=json"))["root_token"]
        self.await_rollouts()
        coffer.vault("secrets enable kv")
        coffer.vault("kv put kv/shop key=first")
        coffer.enable_logins()
        coffer.write_policy("shop", 'path "kv/shop" { capabilities = ["read"] }')
        coffer.add_role("shop", shop.name, "token_policies=shop")
        shop.kubectl("create serviceaccount shop")
        shop.eventually(lambda: shop.apply(RESOURCES), "the definitions exist", tolerate=AssertionError)
        annotations = {f"vault.hashicorp.com/{name}": text for name, text in AGENT.items()}
        annotations["vault.hashicorp.com/template-static-secret-render-interval"] = "5s"
        worker = json.loads(workload("worker", annotations))
        worker["metadata"]["namespace"] = shop.name
        shop.apply(json.dumps(worker))
        shop.await_rollout("deployment/worker")

    def await_rollouts(self):
        for each in ("statefulset/coffer", "deployment/coffer-operator", "deployment/coffer-injector"):
            self.coffer.await_rollout(each)
        self.coffer.await_three_voters()

    def is_new_secret_readable_on_its_way(self):
        key = os.urandom(16).hex()

        def has_arrived():
            file = self.shop.kubectl("exec deployment/worker -c vault-agent -- cat /vault/secrets/key")
            return key in file and base64.b64decode(self.shop.field("secret/shop", ".data.key")).decode() == key

        with Capture() as capture:
            self.coffer.vault(f"kv put kv/shop key={key}")
            self.shop.eventually(has_arrived, "the secret arrives", tolerate=AssertionError)
        assert capture.has_response_to(self.shop.field("pods -l app=worker", ".items[0].status.podIP"))
        return capture.shows(key)

    def uninstall(self):
        """A cluster has one operator and one injector."""
        self.shop.kubectl("delete -f -", input=RESOURCES)
        self.coffer.helm("uninstall", "coffer", "--wait")


def test_a_new_release_encrypts_and_audits(cluster, image, namespace):
    cluster.ctr("images", "tag", "--force", image, "localhost/coffer:current")
    release = Release(namespace, "new", CHART, "current")
    coffer = release.coffer
    assert not release.is_new_secret_readable_on_its_way()
    logs = [coffer.attempt(f"exec coffer-{number} -- cat /vault/audit/default.log").stdout for number in range(3)]
    assert '"path":"kv/shop"' in "".join(logs)

    # The CronJob of docs/secrets/rotation.md finds the CA, too.
    coffer.vault("secrets enable -path=secret kv-v2")
    coffer.vault("kv put secret/shop/config session_key=old")
    coffer.write_policy("rotate-shop", 'path "*" { capabilities = ["read", "create", "update"] }')
    coffer.add_role("rotate-shop", coffer.name, "token_policies=rotate-shop")
    coffer.apply((ROOT / "Deploy/Kubernetes/kv-rotation.yaml").read_text())
    coffer.kubectl("create job now --from=cronjob/rotate-shop")
    coffer.await_job("now")
    release.uninstall()


def test_a_plain_release_is_upgraded_without_losing_a_request(cluster, image, namespace, tmp_path):
    # Both images can have the same version, and so the same name.
    cluster.ctr("images", "tag", image, "localhost/coffer:next")
    source = files_of(LATEST, tmp_path)
    cluster.ctr("images", "tag", cluster.load_image(program_of(LATEST), source), "localhost/coffer:plain")
    release = Release(namespace, "plain", source / "Deploy/Helm/coffer", "plain")
    coffer = release.coffer

    with Writer(coffer, timeout=HANG_LIMIT) as writer:
        writer.await_writes()
        coffer.helm("upgrade", "coffer", CHART, *VALUES, "--set=server.image.tag=next")
        release.await_rollouts()
        writer.await_writes()
    assert (len(writer.confirmed), writer.lost()) == (writer.attempts, set())
    assert set(coffer.field("pods -l component=server", "..containers[0].image").split()) == {"localhost/coffer:next"}
    # This also shows that a capture would find the secret of the test above.
    assert release.is_new_secret_readable_on_its_way()
    assert "default/" not in coffer.vault("read -format=json sys/audit")
    release.uninstall()

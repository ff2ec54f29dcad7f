"""The part of a cluster that runs the pod of another operator."""

import contextlib
import threading

from harness.waiting import eventually

from .objects import LEASES, deployment, manifest, timestamp

VSO_LEASE = manifest(LEASES, "Lease", "b0d477c0.hashicorp.com", "vso")
KUSTOMIZE_LABELS = {"control-plane": "controller-manager", "app.kubernetes.io/component": "controller-manager"}
VSO_LABELS = {
    "control-plane": "controller-manager",
    "app.kubernetes.io/name": "vault-secrets-operator",
    "app.kubernetes.io/instance": "vso",
}
ESO_LABELS = {"app.kubernetes.io/name": "external-secrets", "app.kubernetes.io/instance": "eso"}


def vso_deployment(labels=VSO_LABELS, metadata=None):
    image = "hashicorp/vault-secrets-operator:1.4.1"
    return deployment("vso-manager", "vso", labels, 1, metadata, image=image, command=["/vault-secrets-operator"])


def eso_deployment(version="2.9.0"):
    image = f"ghcr.io/external-secrets/external-secrets:v{version}"
    return deployment("eso", "eso", ESO_LABELS, 1, image=image)


def report_rollout(objects, item):
    """Writes the status of a Deployment whose pods are all new and ready."""
    counts = dict.fromkeys(
        ("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"), item["spec"]["replicas"]
    )
    if item.get("status", {}).get("observedGeneration") != item["metadata"]["generation"]:
        objects.patch(item, tolerate=(404,), status={"observedGeneration": item["metadata"]["generation"], **counts})


class Kubelet:
    """Keeps one pod and its program in step with the replicas and the template of a Deployment.

    The program has `start(pod)`, `tick()` and `stop()`. The Deployment exists for the time of the `with`.
    """

    def __init__(self, objects, wanted, program):
        self.objects, self.deployment, self.program = objects, wanted, program
        self.pod = self.template = self.failure = None
        self.starts = 0
        self.ending = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)

    def __enter__(self):
        self.objects.create_namespace(self.deployment["metadata"]["namespace"])
        self.thread.start()
        self.install()
        return self

    def __exit__(self, *error):
        self.ending.set()
        self.thread.join(120)
        self.objects.delete(self.deployment)
        self.end_pod()
        if self.failure:
            raise self.failure

    @property
    def replicas(self):
        return self.objects.get(self.deployment)["spec"]["replicas"]

    def install(self):
        self.objects.create(self.deployment, "helm")
        self.await_pod(True)

    def uninstall(self):
        self.objects.delete(self.deployment)
        self.await_pod(False)

    def await_pod(self, exists):
        eventually(lambda: self.failure or (self.template is not None) == exists, "the pod follows its Deployment")
        assert not self.failure, self.failure

    def run(self):
        try:
            while not self.ending.wait(0.3):
                self.step()
        except Exception as failure:
            self.failure = failure

    def step(self):
        current = self.objects.get(self.deployment)
        template = current["spec"]["template"] if current and current["spec"]["replicas"] else None
        if template != self.template:
            self.end_pod()
            if template:
                self.start_pod(template)
        if self.pod:
            self.program.tick()
        if current:
            report_rollout(self.objects, current)

    def start_pod(self, template):
        self.starts += 1
        name, namespace = (self.deployment["metadata"][key] for key in ("name", "namespace"))
        pod = manifest("v1", "Pod", f"{name}-{self.starts}", namespace, template["metadata"], spec=template["spec"])
        self.pod = self.objects.create(pod)
        ready = [{"type": "Ready", "status": "True"}]
        self.objects.patch(pod, status={"phase": "Running", "startTime": timestamp(), "conditions": ready})
        self.program.start(self.pod)
        self.template = template

    def end_pod(self):
        if self.pod:
            self.program.stop()
            self.objects.delete(self.pod)
        self.pod = self.template = None


@contextlib.contextmanager
def pod_in_phase(objects, name, namespace, labels, phase, **container):
    """A pod that no Deployment removes."""
    spec = {"containers": [{"name": "main", "image": "none", **container}]}
    pod = objects.create(manifest("v1", "Pod", name, namespace, {"labels": labels}, spec=spec))
    objects.patch(pod, status={"phase": phase})
    try:
        yield pod
    finally:
        objects.delete(pod)

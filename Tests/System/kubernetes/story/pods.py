"""The Kubernetes cluster in which the applications run."""

import base64
import json
from pathlib import Path

MANIFESTS = Path(__file__).with_name("manifests")
# Pods start slowly while tests share the processors.
TIMEOUT = "--timeout=180s"


def manifest(name):
    return (MANIFESTS / name).read_text()


class Pods:
    def __init__(self, binary, cluster, authority):
        """`authority` is the file with the certificate that has signed Coffer's."""
        self.cluster = cluster
        self.image = cluster.load_image(binary)
        self.authority = base64.b64encode(Path(authority).read_bytes()).decode()

    def kubectl(self, words, *more, input=None):
        """The output. `words` is split at spaces."""
        return self.cluster.kubectl(*words.split(" "), *more, input=input)

    def create_account(self, application):
        """The application's namespace and ServiceAccount, and Coffer's authority, unless another chapter has created them."""
        self.kubectl(
            "apply -f -",
            input=f"""
apiVersion: v1
kind: Namespace
metadata: {{name: {application}}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{name: {application}, namespace: {application}}}
---
apiVersion: v1
kind: Secret
metadata: {{name: coffer-ca, namespace: {application}}}
data: {{ca.crt: {self.authority}}}""",
        )

    def start(self, application, pod, manifest):
        """Returns when the pod is ready. Other objects may come with it."""
        self.kubectl(f"apply -n {application} -f -", input=manifest)
        self.kubectl(f"wait --for=condition=Ready pod/{pod} -n {application} {TIMEOUT}")

    def read(self, application, pod, path):
        """A file in the container that has the pod's name."""
        return self.kubectl(f"exec -n {application} {pod} -c {pod} -- /bin/busybox cat {path}")

    def secret(self, application, name):
        """The fields of a Secret; none while it does not exist."""
        text = self.kubectl(f"get secret {name} -n {application} --ignore-not-found -o json")
        fields = json.loads(text)["data"] if text else {}
        return {key: base64.b64decode(value).decode() for key, value in fields.items()}

    def declare(self, role, resources):
        """Applies resources of billing that log in with the VaultAuth `role`."""
        self.create_account("billing")
        self.kubectl("apply -n billing -f -", input=manifest("login.yaml").replace("ROLE", role) + "---\n" + resources)

    def output(self, application, job):
        """What a Job printed, when it has ended."""
        self.kubectl(f"wait --for=condition=Complete job/{job} -n {application} {TIMEOUT}")
        return self.kubectl(f"logs job/{job} -n {application} -c {job}")

    def deploy(self, *applications):
        """Starts a pod for each application, in a namespace and with a ServiceAccount of its own."""
        template = manifest("application.yaml").replace("IMAGE", self.image)
        for name in applications:
            self.create_account(name)
            self.kubectl("apply -f -", input=template.replace("APPLICATION", name))
        for name in applications:
            self.kubectl(f"wait --for=condition=Ready pod/{name} -n {name} {TIMEOUT}")

    def vault(self, application, *arguments, token=""):
        """Runs the command line in the application's pod."""
        return self.kubectl(f"exec -n {application} {application} -- env VAULT_TOKEN={token} vault", *arguments)

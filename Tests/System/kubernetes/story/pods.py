"""The Kubernetes cluster in which the applications run. Coffer runs on its node, with the files that a pod has."""

import base64
import functools
from pathlib import Path

MANIFESTS = Path(__file__).with_name("manifests")
# Pods start slowly while tests share the processors.
TIMEOUT = "--timeout=180s"


def manifest(name):
    return (MANIFESTS / name).read_text()


class Pods:
    def __init__(self, binary, cluster):
        self.binary, self.cluster = binary, cluster
        self.coffer_address = f"{cluster.node}:8200"
        self.coffer_url = f"https://{self.coffer_address}"

    def kubectl(self, words, *more, input=None):
        """The output. `words` is split at spaces."""
        return self.cluster.kubectl(*words.split(" "), *more, input=input)

    def admit_coffer(self, authority):
        """Gives Coffer a ServiceAccount that may review the tokens of others. `authority` has signed its certificate.

        Returns a program that starts Coffer with the files of that account.
        """
        with open(authority, "rb") as file:
            self.authority = base64.b64encode(file.read()).decode()
        self.kubectl("create namespace coffer")
        self.kubectl("create serviceaccount coffer -n coffer")
        self.cluster.allow_reviews("coffer", "coffer")
        self.cluster.be_pod("coffer", "coffer")
        return self.cluster.program_in_pod(self.binary)

    def create_account(self, application):
        """The application's namespace and ServiceAccount, and Coffer's authority, unless another chapter has created them."""
        self.kubectl("apply -f -", input=f"""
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
data: {{ca.crt: {self.authority}}}""")

    def start(self, application, pod, manifest):
        """Returns when the pod is ready. Other objects may come with it."""
        self.kubectl(f"apply -n {application} -f -", input=manifest)
        self.kubectl(f"wait --for=condition=Ready pod/{pod} -n {application} {TIMEOUT}")

    def read(self, application, pod, path):
        """A file in the container that has the pod's name."""
        return self.kubectl(f"exec -n {application} {pod} -c {pod} -- /bin/busybox cat {path}")

    @functools.cached_property
    def image(self):
        """The name of the program's image, which is put on the node for the first who needs it."""
        return self.cluster.load_image(self.binary)

    def output(self, application, job):
        """What a Job printed, when it has ended."""
        self.kubectl(f"wait --for=condition=Complete job/{job} -n {application} {TIMEOUT}")
        return self.kubectl(f"logs job/{job} -n {application} -c {job}")

    def deploy(self, *applications):
        """Starts a pod for each application, in a namespace and with a ServiceAccount of its own."""
        template = manifest("application.yaml").replace("IMAGE", self.image).replace("SERVER", self.coffer_url)
        for name in applications:
            self.create_account(name)
            self.kubectl("apply -f -", input=template.replace("APPLICATION", name))
        for name in applications:
            self.kubectl(f"wait --for=condition=Ready pod/{name} -n {name} {TIMEOUT}")

    def vault(self, application, *arguments, token=""):
        """Runs the command line in the application's pod."""
        return self.kubectl(f"exec -n {application} {application} -- env VAULT_TOKEN={token} vault", *arguments)

"""The Kubernetes cluster in which the applications run. Coffer runs on its node, with the files that a pod has."""

import base64
import functools
import os
import re
import subprocess
import tempfile

from api_server import POD_FOLDER

FOLDER = os.path.dirname(os.path.abspath(__file__))
MANIFEST = os.path.join(FOLDER, "application.yaml")
IMAGE_SCRIPT = os.path.join(FOLDER, "..", "..", "Scripts", "image")


class Pods:
    """Needs what Tests/System/kubernetes/pods/start provides: a `/run` of its own, and the image `localhost/pause:1`."""

    def __init__(self, binary):
        self.binary = binary
        self.node = self.kubectl("get node node -o jsonpath={.status.addresses[0].address}")
        self.coffer_address = f"{self.node}:8200"
        self.coffer_url = f"https://{self.coffer_address}"
        self.api_server = self.kubectl("config view -o jsonpath={.clusters[0].cluster.server}")

    def kubectl(self, words, *more, input=None):
        """The output. `words` is split at spaces."""
        command = ["kubectl", *words.split(" "), *more]
        done = subprocess.run(command, input=input, capture_output=True, text=True, timeout=90)
        assert done.returncode == 0, f"kubectl {words}: {done.stderr}"
        return done.stdout.strip()

    def state(self):
        return self.kubectl("get pods -A") + "\n" + self.kubectl("get events -A --field-selector=type=Warning")

    def admit_coffer(self, authority):
        """Gives Coffer a ServiceAccount that may review the tokens of others. `authority` has signed its certificate."""
        with open(authority, "rb") as file:
            self.authority = base64.b64encode(file.read()).decode()
        self.kubectl("create namespace coffer")
        self.kubectl("create serviceaccount coffer -n coffer")
        self.kubectl("create clusterrolebinding coffer-token-review --clusterrole=system:auth-delegator "
                     "--serviceaccount=coffer:coffer")
        os.makedirs(POD_FOLDER)
        for name, command in (("token", "create token coffer -n coffer"),
                              ("ca.crt", r"get configmap kube-root-ca.crt -n kube-system -o jsonpath={.data.ca\.crt}")):
            with open(os.path.join(POD_FOLDER, name), "w") as file:
                file.write(self.kubectl(command) + "\n")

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
        self.kubectl(f"wait --for=condition=Ready pod/{pod} -n {application} --timeout=80s")

    def read(self, application, pod, path):
        """A file in the container that has the pod's name."""
        return self.kubectl(f"exec -n {application} {pod} -c {pod} -- /bin/busybox cat {path}")

    @functools.cached_property
    def image(self):
        """The name of the program's image, which is put on the node for the first who needs it."""
        with tempfile.TemporaryDirectory() as folder:
            built = subprocess.run([IMAGE_SCRIPT, self.binary, folder], check=True, stdout=subprocess.PIPE, text=True)
            subprocess.run(["ctr", "images", "import", f"{folder}/coffer.tar"], check=True, stdout=subprocess.DEVNULL)
        return re.search(r"^(localhost/coffer:\S+): ", built.stdout, re.MULTILINE).group(1)

    def output(self, application, job):
        """What a Job printed, when it has ended."""
        self.kubectl(f"wait --for=condition=Complete job/{job} -n {application} --timeout=80s")
        return self.kubectl(f"logs job/{job} -n {application} -c {job}")

    def deploy(self, *applications):
        """Starts a pod for each application, in a namespace and with a ServiceAccount of its own."""
        with open(MANIFEST) as file:
            manifest = file.read().replace("IMAGE", self.image).replace("SERVER", self.coffer_url)
        for name in applications:
            self.create_account(name)
            self.kubectl("apply -f -", input=manifest.replace("APPLICATION", name))
        for name in applications:
            self.kubectl(f"wait --for=condition=Ready pod/{name} -n {name} --timeout=60s")

    def vault(self, application, *arguments, token=""):
        """Runs the command line in the application's pod."""
        return self.kubectl(f"exec -n {application} {application} -- env VAULT_TOKEN={token} vault", *arguments)

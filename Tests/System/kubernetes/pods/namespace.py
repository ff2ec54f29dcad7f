"""A test's namespace, and the Coffer server in it."""

import json
import re
import subprocess
import tempfile

from harness.waiting import eventually

# Pods start slowly while tests share the processors.
PATIENCE = 180
TIMEOUT = f"--timeout={PATIENCE}s"


class Namespace:
    def __init__(self, cluster, name, image):
        self.cluster, self.name, self.image = cluster, name, image
        self.token = self.unseal_key = ""
        cluster.kubectl("create", "namespace", name)
        self.eventually(lambda: self.kubectl("get serviceaccount default --ignore-not-found"), "pods can be created")

    def kubectl(self, words, *more, input=None):
        """The output. `words` is split at spaces."""
        return self.cluster.kubectl("-n", self.name, *words.split(), *more, input=input)

    def attempt(self, words, *more):
        return self.cluster.attempt("kubectl", "-n", self.name, *words.split(), *more)

    def eventually(self, condition, what, **options):
        """Asks seldom, because each start of kubectl takes processor time from the pods."""
        __tracebackhide__ = True
        return eventually(condition, what, within=PATIENCE, every=0.5, **options)

    def helm(self, *words):
        done = self.cluster.attempt("helm", "-n", self.name, *words)
        assert done.returncode == 0, done.stderr

    def field(self, resource, path):
        return self.kubectl(f"get {resource}", f"-o=jsonpath={{{path}}}")

    def apply(self, manifests):
        """With the image under test."""
        manifests = re.sub(r"image: registry\.example\.com/coffer:.*", f"image: {self.image}", manifests)
        return self.kubectl("apply -f -", input=manifests)

    def restrict(self):
        """From now on, pods have to meet the Pod Security Standard "restricted"."""
        self.cluster.kubectl("label", "namespace", self.name, "pod-security.kubernetes.io/enforce=restricted")

    def create_certificate(self, name):
        """The Secret `coffer-tls`, for a Service with this name."""
        with tempfile.TemporaryDirectory() as folder:
            command = "openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -days 30 -subj /CN=coffer"
            names = f"subjectAltName=DNS:{name},IP:127.0.0.1"
            subprocess.run([*command.split(), "-addext", names], cwd=folder, check=True, capture_output=True)
            files = [f"{folder}/tls.key", f"{folder}/tls.crt", f"ca.crt={folder}/tls.crt"]
            self.kubectl("create secret generic coffer-tls", *(f"--from-file={file}" for file in files))

    def await_ready(self, pod):
        self.kubectl(f"wait --for=condition=Ready pod/{pod} {TIMEOUT}")

    def await_rollout(self, workload):
        self.kubectl(f"rollout status {workload} {TIMEOUT}")

    def await_job(self, job):
        ended = self.eventually(lambda: self.field(f"job/{job}", ".status.conditions[*].type"), f"{job} ends")
        assert "Fail" not in ended
        self.kubectl(f"wait --for=condition=Complete job/{job} {TIMEOUT}")

    def clear(self):
        """Ends the pods now. The namespace's own deletion begins some seconds later."""
        self.kubectl("delete statefulsets,deployments,cronjobs,jobs,pods --all --wait=false")
        self.cluster.kubectl("delete", "namespace", self.name, "--wait=false")

    # The server

    def vault(self, words, *more, pod="coffer-0", address=None):
        """Runs the command line in a server's pod."""
        variables = [f"VAULT_TOKEN={self.token}", *([f"VAULT_ADDR={address}"] if address else [])]
        return self.kubectl(f"exec {pod} -- env", *variables, "vault", *words.split(), *more)

    def write_policy(self, name, text):
        self.vault(f"write sys/policies/acl/{name}", f"policy={text}")

    def deploy(self, manifests):
        self.apply(manifests)
        self.await_server()

    def await_server(self):
        # 2 means sealed. kubectl itself fails with 1.
        self.eventually(
            lambda: self.attempt("exec coffer-0 -- vault status").returncode in (0, 2), "the server answers"
        )

    def initialize(self):
        answer = json.loads(self.vault("operator init -key-shares=1 -key-threshold=1 -format=json"))
        self.token, self.unseal_key = answer["root_token"], answer["unseal_keys_b64"][0]
        self.unseal()

    def unseal(self):
        self.vault("operator unseal", self.unseal_key)
        self.await_ready("coffer-0")

    def restart(self):
        """Replaces the pod, as an update does."""
        self.kubectl("delete pod coffer-0")
        self.await_server()

    def is_ready(self):
        return self.field("pod/coffer-0", '.status.conditions[?(@.type=="Ready")].status') == "True"

    def await_three_voters(self):
        def voters():
            peers = json.loads(self.vault("operator raft list-peers -format=json"))
            return sum(server["voter"] for server in peers["data"]["config"]["servers"])

        self.eventually(lambda: voters() == 3, "three nodes vote")

    def enable_logins(self):
        """A server in a pod needs only the address of the API server to review the tokens of other pods."""
        self.cluster.allow_reviews("default", self.name)
        self.vault("auth enable kubernetes")
        self.vault("write auth/kubernetes/config kubernetes_host=https://kubernetes.default.svc")

    def add_role(self, name, namespace, *settings):
        """For the ServiceAccount with the same name."""
        bounds = f"bound_service_account_names={name} bound_service_account_namespaces={namespace}"
        self.vault(f"write auth/kubernetes/role/{name} {bounds}", *settings)

    @property
    def address(self):
        return f"http://coffer.{self.name}.svc:8200"

    def install(self, *flags):
        """Applies what `coffer kubernetes manifests` prints."""
        flags = [*flags, f"-install-namespace={self.name}", f"-image={self.image}", f"-address={self.address}"]
        self.apply(self.kubectl("exec coffer-0 -- coffer kubernetes manifests", *flags))

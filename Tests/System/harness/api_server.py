"""A Kubernetes API server without nodes, and folders with credentials like those that pods have."""

import contextlib
import http.client
import os
import shutil
import socket
import ssl
import subprocess
import tempfile

from harness.ports import free_port
from harness.programs import find, search_path
from harness.waiting import HANG_LIMIT, eventually

PROGRAMS = ["etcd", "kube-apiserver", "kubectl"]
ISSUER = "https://kubernetes.default.svc.cluster.local"
POD_FOLDER = "/run/secrets/kubernetes.io/serviceaccount"  # /var/run is a link to /run


class Kubernetes:
    """What an API server and a whole cluster share. The folder has `kubeconfig` and `ca.crt`."""

    def __init__(self, programs):
        for program in programs:
            find(program)
        self.folder = tempfile.mkdtemp(prefix="coffer-kubernetes-")
        # The caches are not in the home folder. There, they would describe an earlier server with the same address.
        self.environment = {
            **os.environ,
            "PATH": search_path(),
            "KUBECONFIG": self.path("kubeconfig"),
            "KUBECACHEDIR": self.path("kubectl-cache"),
            **{f"HELM_{kind}_HOME": self.path("helm/" + kind) for kind in ("CACHE", "CONFIG", "DATA")},
        }

    def path(self, name):
        return os.path.join(self.folder, name)

    def text(self, name):
        with open(self.path(name)) as file:
            return file.read()

    def write(self, name, text):
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), "w") as file:
            file.write(text)

    def attempt(self, *command, input=None):
        """Runs a client such as kubectl or Helm, which may fail."""
        return subprocess.run(
            command, env=self.environment, input=input or "", capture_output=True, text=True, timeout=240
        )

    def kubectl(self, *words, input=None):
        done = self.attempt("kubectl", *words, input=input)
        assert done.returncode == 0, f"kubectl {' '.join(words)}: {done.stderr}"
        return done.stdout.strip()

    def may(self, account, namespace, *action):
        """Whether the ServiceAccount has a right. The API server learns about new rights a moment after it has stored them."""
        done = self.attempt("kubectl", "auth", "can-i", f"--as=system:serviceaccount:{namespace}:{account}", *action)
        assert done.stdout.startswith(("yes", "no")), done.stderr
        return done.returncode == 0

    def allow_reviews(self, account, namespace):
        """Returns when the ServiceAccount may review the tokens of others."""
        self.kubectl(
            "create",
            "clusterrolebinding",
            f"{namespace}-{account}-reviews",
            "--clusterrole=system:auth-delegator",
            f"--serviceaccount={namespace}:{account}",
        )
        eventually(lambda: self.may(account, namespace, "create", "tokenreviews"), f"{account} may review tokens")

    def token(self, account, namespace, *options):
        """A token of the TokenRequest API, as pods get it."""
        return self.kubectl("create", "token", account, "-n", namespace, *options)

    def be_pod(self, account, namespace):
        """Writes the files that a pod with this ServiceAccount has."""
        self.write("pod/ca.crt", self.text("ca.crt"))
        self.write("pod/token", self.token(account, namespace))

    def program_in_pod(self, program):
        """A program that starts this one with the files of `be_pod` where pods have them. Other processes do not see them there."""
        self.write(
            "in-pod",
            f"""#!/bin/sh
exec unshare --map-root-user --mount sh -c '
  mount -t tmpfs tmpfs /run && mkdir -p {POD_FOLDER} && mount --bind "$1" {POD_FOLDER} && shift && exec "$@"
' sh {self.path("pod")} {program} "$@"
""",
        )
        os.chmod(self.path("in-pod"), 0o755)
        return self.path("in-pod")


class APIServer(Kubernetes):
    def __init__(self):
        super().__init__(PROGRAMS)
        self.processes = []
        try:
            self.start()
        except BaseException:
            self.close()
            raise

    def openssl(self, *words):
        subprocess.run(["openssl", *words], cwd=self.folder, check=True, capture_output=True)

    def start(self):
        etcd, port = free_port(), free_port()
        self.url = f"https://127.0.0.1:{port}"
        self.openssl(
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-keyout",
            "ca.key",
            "-out",
            "ca.crt",
            "-days",
            "2",
            "-subj",
            "/CN=cluster",
            "-addext",
            "keyUsage=critical,digitalSignature,keyCertSign",
        )
        self.openssl(
            "req",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-keyout",
            "server.key",
            "-out",
            "server.csr",
            "-subj",
            "/CN=api",
        )
        self.write("names", "subjectAltName=IP:127.0.0.1,DNS:localhost\n")
        self.openssl(
            "x509",
            "-req",
            "-in",
            "server.csr",
            "-CA",
            "ca.crt",
            "-CAkey",
            "ca.key",
            "-CAcreateserial",
            "-days",
            "2",
            "-extfile",
            "names",
            "-out",
            "server.crt",
        )
        self.openssl("genrsa", "-out", "accounts.key", "2048")
        self.write("tokens.csv", "admin-token,admin,admin,system:masters\n")
        self.write(
            "kubeconfig",
            f"""apiVersion: v1
kind: Config
clusters: [{{name: test, cluster: {{server: "{self.url}", certificate-authority: "{self.path("ca.crt")}"}}}}]
users: [{{name: admin, user: {{token: admin-token}}}}]
contexts: [{{name: test, context: {{cluster: test, user: admin}}}}]
current-context: test
""",
        )
        self.run(
            "etcd",
            "--data-dir",
            "etcd",
            "--unsafe-no-fsync",
            "--log-level=error",
            f"--listen-client-urls=http://127.0.0.1:{etcd}",
            f"--advertise-client-urls=http://127.0.0.1:{etcd}",
            f"--listen-peer-urls=http://127.0.0.1:{etcd + 1}",
            f"--initial-advertise-peer-urls=http://127.0.0.1:{etcd + 1}",
            f"--initial-cluster=default=http://127.0.0.1:{etcd + 1}",
        )
        # The API server gives up after 20 s without etcd.
        self.await_start(lambda: socket.create_connection(("127.0.0.1", etcd)).close() is None)
        self.run(
            "kube-apiserver",
            f"--etcd-servers=http://127.0.0.1:{etcd}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            f"--secure-port={port}",
            "--tls-cert-file=server.crt",
            "--tls-private-key-file=server.key",
            "--token-auth-file=tokens.csv",
            f"--service-account-issuer={ISSUER}",
            "--service-account-signing-key-file=accounts.key",
            "--service-account-key-file=accounts.key",
            "--authorization-mode=RBAC",
            "--service-cluster-ip-range=10.96.0.0/16",
            "--endpoint-reconciler-type=none",
        )
        context = ssl.create_default_context(cafile=self.path("ca.crt"))

        def has(path):
            with contextlib.closing(
                http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=HANG_LIMIT)
            ) as connection:
                connection.request("GET", path, headers={"Authorization": "Bearer admin-token"})
                return connection.getresponse().status == 200

        # It creates its namespaces beside the checks of /readyz.
        self.await_start(lambda: has("/readyz") and has("/api/v1/namespaces/default"))

    def await_start(self, condition):
        def logs():
            return "\n".join(self.text(name)[-2000:] for name in os.listdir(self.folder) if name.endswith(".log"))

        def has_started():
            assert all(process.poll() is None for process in self.processes), (
                f"the API server does not start:\n{logs()}"
            )
            return condition()

        eventually(
            has_started,
            lambda: f"the API server starts:\n{logs()}",
            within=180,
            every=0.1,
            tolerate=(OSError, http.client.HTTPException),
        )

    def run(self, name, *arguments):
        with open(self.path(name + ".log"), "w") as log:
            program = shutil.which(name, path=self.environment["PATH"])
            self.processes.append(
                subprocess.Popen(
                    [program, *arguments], cwd=self.folder, stdout=log, stderr=log, stdin=subprocess.DEVNULL
                )
            )

    @property
    def process(self):
        """The API server itself."""
        return self.processes[-1]

    def close(self):
        for process in self.processes:
            process.kill()
        for process in self.processes:
            process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)

"""A Kubernetes API server without nodes, and folders with credentials like those that pods have."""

import os
import shutil
import subprocess
import tempfile
import time

from harness.ports import free_port
from harness.programs import find, search_path

PROGRAMS = ["etcd", "kube-apiserver", "kubectl"]
ISSUER = "https://kubernetes.default.svc.cluster.local"
POD_FOLDER = "/run/secrets/kubernetes.io/serviceaccount"  # /var/run is a link to /run


class APIServer:
    def __init__(self):
        for program in PROGRAMS:
            find(program)
        self.folder = tempfile.mkdtemp(prefix="coffer-kubernetes-")
        self.environment = {**os.environ, "PATH": search_path(), "KUBECONFIG": self.path("kubeconfig")}
        self.processes = []
        try:
            self.start()
        except BaseException:
            self.close()
            raise

    def path(self, name):
        return os.path.join(self.folder, name)

    def text(self, name):
        with open(self.path(name)) as file:
            return file.read()

    def write(self, name, text):
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), "w") as file:
            file.write(text)

    def openssl(self, *words):
        subprocess.run(["openssl", *words], cwd=self.folder, check=True, capture_output=True)

    def start(self):
        etcd, port = free_port(), free_port()
        self.url = f"https://127.0.0.1:{port}"
        self.openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "ca.key", "-out", "ca.crt",
                     "-days", "2", "-subj", "/CN=cluster")
        self.openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "server.key", "-out", "server.csr", "-subj", "/CN=api")
        self.write("names", "subjectAltName=IP:127.0.0.1,DNS:localhost\n")
        self.openssl("x509", "-req", "-in", "server.csr", "-CA", "ca.crt", "-CAkey", "ca.key", "-CAcreateserial", "-days", "2", "-extfile", "names",
                     "-out", "server.crt")
        self.openssl("genrsa", "-out", "accounts.key", "2048")
        self.write("tokens.csv", "admin-token,admin,admin,system:masters\n")
        self.write("kubeconfig", f"""apiVersion: v1
kind: Config
clusters: [{{name: test, cluster: {{server: "{self.url}", certificate-authority: "{self.path('ca.crt')}"}}}}]
users: [{{name: admin, user: {{token: admin-token}}}}]
contexts: [{{name: test, context: {{cluster: test, user: admin}}}}]
current-context: test
""")
        self.run("etcd", "--data-dir", "etcd", "--unsafe-no-fsync", "--log-level=error",
                 f"--listen-client-urls=http://127.0.0.1:{etcd}", f"--advertise-client-urls=http://127.0.0.1:{etcd}",
                 f"--listen-peer-urls=http://127.0.0.1:{etcd + 1}", f"--initial-advertise-peer-urls=http://127.0.0.1:{etcd + 1}",
                 f"--initial-cluster=default=http://127.0.0.1:{etcd + 1}")
        self.run("kube-apiserver", f"--etcd-servers=http://127.0.0.1:{etcd}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
                 f"--secure-port={port}", "--tls-cert-file=server.crt", "--tls-private-key-file=server.key", "--token-auth-file=tokens.csv",
                 f"--service-account-issuer={ISSUER}", "--service-account-signing-key-file=accounts.key", "--service-account-key-file=accounts.key",
                 "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/16", "--endpoint-reconciler-type=none")
        end = time.monotonic() + 60
        while subprocess.run(["kubectl", "get", "--raw", "/readyz"], env=self.environment, capture_output=True).returncode != 0:
            if time.monotonic() > end or any(process.poll() is not None for process in self.processes):
                raise AssertionError("the API server does not start:\n" + self.text("etcd.log")[-1000:] + self.text("kube-apiserver.log")[-2000:])
            time.sleep(0.1)

    def run(self, name, *arguments):
        with open(self.path(name + ".log"), "w") as log:
            program = shutil.which(name, path=self.environment["PATH"])
            self.processes.append(subprocess.Popen([program, *arguments], cwd=self.folder, stdout=log, stderr=log, stdin=subprocess.DEVNULL))

    @property
    def process(self):
        """The API server itself."""
        return self.processes[-1]

    def kubectl(self, *words, input=None):
        done = subprocess.run(["kubectl", *words], env=self.environment, input=input, capture_output=True, text=True, timeout=60)
        assert done.returncode == 0, f"kubectl {' '.join(words)}: {done.stderr}"
        return done.stdout.strip()

    def token(self, account, namespace, *options):
        """A token of the TokenRequest API, as pods get it."""
        return self.kubectl("create", "token", account, "-n", namespace, *options)

    def be_pod(self, account, namespace):
        """Writes the files that a pod with this ServiceAccount has."""
        self.write("pod/ca.crt", self.text("ca.crt"))
        self.write("pod/token", self.token(account, namespace))

    def program_in_pod(self, program):
        """A program that starts this one with the files of `be_pod` where pods have them. Other processes do not see them there."""
        self.write("in-pod", f"""#!/bin/sh
exec unshare --map-root-user --mount sh -c '
  mount -t tmpfs tmpfs /run && mkdir -p {POD_FOLDER} && mount --bind "$1" {POD_FOLDER} && shift && exec "$@"
' sh {self.path('pod')} {program} "$@"
""")
        os.chmod(self.path("in-pod"), 0o755)
        return self.path("in-pod")

    def close(self):
        for process in self.processes:
            process.kill()
        for process in self.processes:
            process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)

"""What the chart creates for `coffer kubernetes login`, in an API server without nodes."""

import json
import os
import subprocess
import sys
from pathlib import Path

from harness.client import Client
from harness.waiting import HANG_LIMIT

NAMESPACE = "coffer-login-lab"

# Without a node, nothing can forward a port. This one forwards to the port in the file `target`.
KUBECTL = """
import os, pathlib, socket, sys, threading
folder = pathlib.Path(__file__).parent
with open(folder / "starts", "a") as starts:
    print(os.getpid(), *sys.argv[1:], file=starts)
if (folder / "failure").exists():
    sys.exit((folder / "failure").read_text())
listener = socket.create_server(("127.0.0.1", 0))
print(f"Forwarding from 127.0.0.1:{listener.getsockname()[1]} -> 8200", flush=True)
def copy(source, destination):
    while data := source.recv(65536):
        destination.sendall(data)
    destination.shutdown(socket.SHUT_WR)
while True:
    ends = listener.accept()[0], socket.create_connection(("127.0.0.1", int((folder / "target").read_text())))
    for pair in (ends, ends[::-1]):
        threading.Thread(target=copy, args=pair, daemon=True).start()
"""


def release(namespace, name, **annotations):
    """The manifest of a login namespace with its account."""
    annotations = {
        "coffer.dev/" + key.replace("_", "-"): value
        for key, value in {"service": "coffer/active:8200", **annotations}.items()
    }
    return json.dumps(
        {
            "apiVersion": "v1",
            "kind": "List",
            "items": [
                {
                    "apiVersion": "v1",
                    "kind": "Namespace",
                    "metadata": {
                        "name": namespace,
                        "labels": {"coffer.dev/administrators": "true"},
                        "annotations": {"coffer.dev/release": name},
                    },
                },
                {
                    "apiVersion": "v1",
                    "kind": "ServiceAccount",
                    "metadata": {"name": "admin", "namespace": namespace, "annotations": annotations},
                },
            ],
        }
    )


def admit_administrators(server, namespace=NAMESPACE):
    root = Client(server, server.root)
    root.write(
        "sys/policies/acl/coffer-admin",
        policy='path "*" { capabilities = ["create", "read", "update", "list", "sudo"] }',
    )
    root.write(
        "auth/kubernetes/role/coffer-admin",
        bound_service_account_names="admin",
        bound_service_account_namespaces=namespace,
        audience=namespace,
        shared_account=True,
        token_policies="coffer-admin",
        token_ttl="1h",
        token_explicit_max_ttl="1h",
    )


class Terminal:
    """A person's shell, whose kubectl leads to the server."""

    def __init__(self, binary, cluster, server, folder: Path):
        self.binary, self.folder = os.path.abspath(binary), folder
        (folder / "kubectl").write_text(f"#!{sys.executable}\n{KUBECTL}")
        (folder / "kubectl").chmod(0o755)
        self.lead_to(server)
        self.environment = {
            "PATH": f"{folder}:/usr/bin:/bin",
            "HOME": str(folder),
            "KUBECONFIG": cluster.path("kubeconfig"),
            "SHELL": "/bin/sh",
        }

    def lead_to(self, server):
        (self.folder / "target").write_text(str(server.port))

    def start(self, *words):
        return subprocess.Popen(
            [self.binary, "kubernetes", "login", *words],
            env=self.environment,
            text=True,
            start_new_session=True,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
        )

    def run(self, *words, input=""):
        return subprocess.run(
            [self.binary, "kubernetes", "login", *words],
            env=self.environment,
            text=True,
            input=input,
            capture_output=True,
            timeout=HANG_LIMIT,
        )

    def token(self, *words):
        """What the server knows about the token of a login."""
        done = self.run(*words, "--", self.binary, "token", "lookup", "-format=json")
        assert (done.returncode, done.stderr) == (0, "")
        return json.loads(done.stdout)["data"]

    @property
    def kubectl_starts(self):
        """The process ID and the arguments of each."""
        return [
            (int(words[0]), words[1:]) for words in map(str.split, (self.folder / "starts").read_text().splitlines())
        ]


def ask(shell, command):
    """The line that a command prints in a running shell."""
    print(command, file=shell.stdin, flush=True)
    return shell.stdout.readline().strip()


def has_ended(process_id):
    try:
        return Path(f"/proc/{process_id}/stat").read_text().rpartition(") ")[2].startswith("Z")
    except FileNotFoundError, ProcessLookupError:
        return True

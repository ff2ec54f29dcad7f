"""The real operators, as processes. Variables name their programs and the folders of their CRDs."""

import base64
import contextlib
import os
import shutil
import socket
import subprocess
from pathlib import Path

import yaml

from harness import network
from harness.ports import free_port
from harness.programs import Missing
from harness.server_certificate import ServerCertificate
from harness.server_process import launch
from harness.waiting import eventually

from ..handover.objects import DEFINITIONS, is_established

PROGRAM_NAMES = {"vso": "vault-secrets-operator", "eso": "external-secrets"}


def from_environment(variable):
    """The program, and its CRDs."""
    program, folder = os.environ.get(variable), os.environ.get(f"{variable}_CRDS")
    if not program or not folder:
        raise Missing(f"{variable} and {variable}_CRDS must name the operator's program and the folder of its CRDs")
    texts = (path.read_text() for path in sorted(Path(folder).glob("*.yaml")))
    documents = [each for text in texts for each in yaml.load_all(text, yaml.CSafeLoader) if each]
    return os.path.abspath(program), [each for each in documents if each["kind"] == DEFINITIONS[1]]


def install_definitions(objects, definitions):
    for definition in definitions:
        objects.apply(definition, "helm")
    for definition in definitions:
        eventually(lambda definition=definition: is_established(objects.get(definition)), "the CRD is served")


class Process:
    """The program of a pod, for `Kubelet`. It has an administrator's rights."""

    def __init__(self, cluster, family, program, flags):
        network.require_isolation()
        # The API server names the manager of a field after the program.
        link = cluster.path(PROGRAM_NAMES[family])
        os.symlink(program, link)
        # VSO takes its Lease in the namespace that this file names.
        cluster.write("pod/namespace", family)
        self.command = [cluster.program_in_pod(link), *flags]
        self.environment, self.log, self.process = cluster.environment, cluster.path("original.log"), None

    def start(self, pod):
        identity = {"OPERATOR_POD_NAME": pod["metadata"]["name"], "OPERATOR_POD_UID": pod["metadata"]["uid"]}
        self.process = launch(self.command, self.log, is_coffer=False, env={**self.environment, **identity})

    def tick(self):
        assert self.process.poll() is None, f"the original has ended:\n{Path(self.log).read_text()[-3000:]}"

    def stop(self):
        self.process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.process.wait(30)
        self.process.kill()
        self.process.wait()


@contextlib.contextmanager
def conversion_webhook(cluster, program, definitions):
    """Runs the webhook of an old ESO, and points the CRDs at it, as its chart does."""
    # It has no flag for its address.
    network.require_isolation()
    folder, port = cluster.path("webhook"), free_port()
    os.mkdir(folder)
    certificate = ServerCertificate(folder, ["127.0.0.1"], ["localhost"])
    shutil.copy(certificate.certificate, f"{folder}/tls.crt")
    shutil.copy(certificate.key, f"{folder}/tls.key")
    authority = base64.b64encode(Path(certificate.authority).read_bytes()).decode()
    for definition in definitions:
        if webhook := definition["spec"].get("conversion", {}).get("webhook"):
            webhook["clientConfig"] = {"url": f"https://127.0.0.1:{port}/convert", "caBundle": authority}
    listeners = [f"--port={port}", f"--metrics-addr=127.0.0.1:{port + 1}", f"--healthz-addr=127.0.0.1:{port + 2}"]
    command = [program, "webhook", f"--cert-dir={folder}", "--lookahead-interval=1h", *listeners]
    process = launch(command, cluster.path("webhook.log"), is_coffer=False, env=cluster.environment)
    try:
        eventually(
            lambda: socket.create_connection(("127.0.0.1", port)).close() is None,
            lambda: f"the webhook listens:\n{cluster.text('webhook.log')}",
            tolerate=OSError,
        )
        yield
    finally:
        process.kill()
        process.wait()

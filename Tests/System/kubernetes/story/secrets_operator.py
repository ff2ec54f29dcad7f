"""Coffer's operator, which brings secrets to the namespace of billing."""

import base64
import json
import os
import subprocess
import tempfile

from story import until

CONNECTION = """
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultConnection
metadata: {name: coffer}
spec: {address: "SERVER", caCertSecretRef: coffer-ca}
"""
LOGIN = """
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: {name: ROLE}
spec:
  vaultConnectionRef: coffer
  method: kubernetes
  mount: kubernetes
  kubernetes: {role: ROLE, serviceAccount: billing, audiences: [vault]}
"""


class Operator:
    """Runs on the node, until `closing` ends."""

    def __init__(self, binary, pods, closing):
        self.pods = pods
        self.log = os.path.join(closing.enter_context(tempfile.TemporaryDirectory()), "log")
        with open(self.log, "wb") as output:
            process = subprocess.Popen(
                [binary, "kubernetes", "operator", "-install-crds", "-serve=vso", f"-address={pods.coffer_url}"],
                stdout=output, stderr=output, env={**os.environ, "OPERATOR_NAMESPACE": "operator"})
        closing.callback(process.kill)
        # It takes the lease when the API server serves all its definitions.
        until(lambda: pods.kubectl("get lease coffer-operator -n operator --ignore-not-found"), "the operator leads", 90)

    def declare(self, role, resources):
        """Applies resources that log in with the VaultAuth `role`."""
        self.pods.create_account("billing")
        manifests = [CONNECTION.replace("SERVER", self.pods.coffer_url), LOGIN.replace("ROLE", role), resources]
        self.pods.kubectl("apply -n billing -f -", input="---".join(manifests))

    def secret(self, name):
        """The fields of a Secret; none while it does not exist."""
        text = self.pods.kubectl(f"get secret {name} -n billing --ignore-not-found -o json")
        fields = json.loads(text)["data"] if text else {}
        return {key: base64.b64decode(value).decode() for key, value in fields.items()}

    def log_tail(self):
        with open(self.log) as file:
            return file.read()[-2000:]

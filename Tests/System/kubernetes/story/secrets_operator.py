"""Coffer's operator, which brings secrets to the namespace of billing."""

import base64
import json

from ..processes import Background, await_operator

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
        command = [binary, "kubernetes", "operator", "-install-crds", "-serve=vso", f"-address={pods.coffer_url}"]
        closing.enter_context(Background(command, {**pods.cluster.environment, "OPERATOR_NAMESPACE": "operator"}))
        await_operator(pods.cluster, "operator")

    def declare(self, role, resources):
        """Applies resources that log in with the VaultAuth `role`."""
        self.pods.create_account("billing")
        manifests = [CONNECTION.replace("SERVER", self.pods.coffer_url), LOGIN.replace("ROLE", role), resources]
        self.pods.kubectl("apply -n billing -f -", input="---\n".join(manifests))

    def secret(self, name):
        """The fields of a Secret; none while it does not exist."""
        text = self.pods.kubectl(f"get secret {name} -n billing --ignore-not-found -o json")
        fields = json.loads(text)["data"] if text else {}
        return {key: base64.b64decode(value).decode() for key, value in fields.items()}

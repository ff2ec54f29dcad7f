"""The agent and the operator, each told to deliver the same credentials."""

import base64
import json
import subprocess
from pathlib import Path
from typing import NamedTuple

from harness import server_logs
from harness.engines import Engine
from harness.waiting import eventually


class Source(NamedTuple):
    """A path with credentials. Its file and its Secret have the name `name`."""

    name: str
    engine: Engine
    path: str
    field: str

    @property
    def full_path(self):
        return f"{self.engine.name}/{self.path}"

    @property
    def parameters(self):
        return {"kubernetes_namespace": "shop"} if self.name == "kubernetes" else {}


class Consumer:
    """It runs in the server's folder, and gets the policy `app`."""

    def __init__(self, api, name):
        self.api, self.name, self.folder = api, name, Path(api.server.folder)
        self.log = self.folder / f"{name}.log"

    def start(self, *arguments, **variables):
        server_logs.watch(self.log)
        with self.log.open("w") as log:
            command = [self.api.server.binary, *arguments]
            self.process = subprocess.Popen(command, cwd=self.folder, env=variables, stdout=log, stderr=log)

    def eventually(self, condition, what, **options):
        def describe():
            return f"the {self.name} {what}\n{self.log.read_text()[-1500:]}"

        # Less than the five minutes after which the agent reads a secret again anyway.
        return eventually(condition, describe, within=100, every=0.2, **options)

    def close(self):
        self.process.kill()
        self.process.wait()
        server_logs.release(self.log)


class Agent(Consumer):
    def __init__(self, api, sources):
        super().__init__(api, "agent")
        created = api.ask("POST", "auth/token/create", {"policies": ["app"], "ttl": "1h"}).json
        (self.folder / "token").write_text(created["auth"]["client_token"])
        configuration = 'auto_auth {\n  method "token_file" { config = { token_file_path = "token" } }\n}\n'
        for source in sources:
            words = [source.full_path, *(f"{name}={value}" for name, value in source.parameters.items())]
            quoted = " ".join(map(json.dumps, words))
            contents = "{{ with secret " + quoted + " }}{{ .Data." + source.field + " }}{{ end }}"
            configuration += f'template {{\n  contents = {json.dumps(contents)}\n  destination = "{source.name}"\n}}\n'
        (self.folder / "agent.hcl").write_text(configuration)
        self.start("agent", "-config=agent.hcl", VAULT_ADDR=api.server.url)

    def delivered(self, source):
        path = self.folder / source.name
        return path.read_text() if path.exists() else None


class Operator(Consumer):
    def __init__(self, api, cluster):
        super().__init__(api, "operator")
        self.cluster = cluster
        api.write("sys/auth/kubernetes", type="kubernetes")
        api.write(
            "auth/kubernetes/config",
            kubernetes_host=cluster.url,
            kubernetes_ca_cert=cluster.text("ca.crt"),
            token_reviewer_jwt="admin-token",
            disable_local_ca_jwt=True,
        )
        api.write(
            "auth/kubernetes/role/app",
            bound_service_account_names="app",
            bound_service_account_namespaces="default",
            token_policies="app",
        )
        variables = {"KUBECONFIG": cluster.path("kubeconfig"), "OPERATOR_NAMESPACE": "default"}
        self.start("kubernetes", "operator", "-install-crds", "-serve=vso", **variables)

    def apply(self, sources):
        login = {"method": "kubernetes", "mount": "kubernetes", "kubernetes": {"role": "app", "serviceAccount": "app"}}
        items = [
            {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "app"}},
            resource("VaultConnection", "default", address=self.api.server.url),
            resource("VaultAuth", "app", vaultConnectionRef="default", **login),
            *map(dynamic_secret, sources),
        ]
        manifest = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        # The operator installs the definitions first.
        self.eventually(
            lambda: self.cluster.kubectl("apply", "--validate=false", "-f", "-", input=manifest),
            "accepts its resources",
            tolerate=AssertionError,
        )

    def delivered(self, source):
        field = f"jsonpath={{.data.{source.field}}}"
        encoded = self.cluster.kubectl("get", "secret", source.name, "--ignore-not-found", "-o", field)
        return base64.b64decode(encoded).decode()


def resource(kind, name, **spec):
    return {"apiVersion": "secrets.hashicorp.com/v1beta1", "kind": kind, "metadata": {"name": name}, "spec": spec}


def dynamic_secret(source):
    return resource(
        "VaultDynamicSecret",
        source.name,
        mount=source.engine.name,
        path=source.path,
        params=source.parameters,
        revoke=True,
        allowStaticCreds=source.path.startswith("static-"),
        vaultAuthRef="app",
        destination={"name": source.name, "create": True},
    )

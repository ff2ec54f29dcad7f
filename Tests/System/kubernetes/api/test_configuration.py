"""Files in a ConfigMap configure a server, and the manifests that Coffer prints for them deliver a secret."""

import base64
import json
import os
import subprocess

import pytest

from harness.client import Client
from harness.waiting import eventually

from ..processes import Background

APPLICATION = """
app_defaults { kv_mount = "secret" }
app "billing" {
  namespaces = ["shop"]
  generate "key" {}
}
"""
POLICY = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }'
# As in docs/reference/subjects/configuration-as-code.md.
RIGHTS = [
    {"apiGroups": [""], "resources": ["configmaps"], "resourceNames": ["files"], "verbs": ["get"]},
    {"apiGroups": [""], "resources": ["events"], "verbs": ["create", "patch"]},
]


@pytest.fixture(scope="module")
def root(api_server, module_servers):
    """A server that admits the ServiceAccount `git`."""
    for namespace in "coffer", "shop":
        api_server.kubectl("create", "namespace", namespace)
    for account in "git", "reviewer":
        api_server.kubectl("create", "serviceaccount", account, "-n", "coffer")
    role = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": {"name": "git"}, "rules": RIGHTS}
    api_server.kubectl("-n", "coffer", "create", "-f", "-", input=json.dumps(role))
    api_server.kubectl("-n", "coffer", "create", "rolebinding", "git", "--role=git", "--serviceaccount=coffer:git")
    api_server.allow_reviews("reviewer", "coffer")
    server = module_servers.start(dev=True)
    root = Client(server, server.root)
    root.write("sys/auth/kubernetes", type="kubernetes")
    root.write(
        "auth/kubernetes/config",
        kubernetes_host=api_server.url,
        kubernetes_ca_cert=api_server.text("ca.crt"),
        token_reviewer_jwt=api_server.token("reviewer", "coffer"),
        disable_local_ca_jwt=True,
    )
    root.write("sys/policies/acl/git", policy=POLICY)
    root.write(
        "auth/kubernetes/role/git",
        bound_service_account_names="git",
        bound_service_account_namespaces="coffer",
        token_policies="git",
    )
    return root


def watching(cluster, root, *words, **variables):
    """Runs as in a pod, with the token of its ServiceAccount and nothing else."""
    cluster.be_pod("git", "coffer")
    cluster.write("pod/namespace", "coffer")
    host, port = cluster.url.removeprefix("https://").split(":")
    variables |= {"KUBERNETES_SERVICE_HOST": host, "KUBERNETES_SERVICE_PORT": port, "VAULT_ADDR": root.server.url}
    command = [cluster.program_in_pod(root.server.binary), "config", "apply", "-watch", "-role=git", "-interval=1s"]
    return Background([*command, *words], {"PATH": os.environ["PATH"], **variables})


def await_event(cluster, reason, text, about="involvedObject.name=files"):
    query = ["get", "events", "-A", f"--field-selector=reason={reason},{about}", "-o=jsonpath={.items[*].message}"]
    eventually(lambda: text in cluster.kubectl(*query), f"an Event {reason} says: {text}", every=0.3)


def test_a_watch_follows_a_config_map_and_reports_in_events(api_server, root):
    def store(text):
        files = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "files"}, "data": {"a.hcl": text}}
        api_server.kubectl("-n", "coffer", "apply", "-f", "-", input=json.dumps(files))

    with watching(api_server, root, "-configmap=files") as watch:
        await_event(api_server, "ApplyFailed", "The ConfigMap coffer/files does not exist")
        store(APPLICATION)
        await_event(api_server, "Applied", 'created kubernetes_role "kubernetes" "billing"')
        await_event(api_server, "Undeclared", 'policy "git"')
        root.write("auth/kubernetes/role/billing", bound_service_account_namespaces="*")
        await_event(api_server, "DriftCorrected", 'changed kubernetes_role "kubernetes" "billing"')
        assert root.read("auth/kubernetes/role/billing")["bound_service_account_namespaces"] == ["shop"]
        store(APPLICATION.replace("namespaces", "namepsaces"))
        await_event(api_server, "ApplyFailed", 'a.hcl:4: an application has no field "namepsaces"')
        store(APPLICATION.partition('app "billing"')[0])
        await_event(api_server, "Applied", 'deleted kubernetes_role "kubernetes" "billing"')
        assert root.request("LIST", "sys/policies/acl")["data"]["keys"] == ["default", "git", "root"]
        assert watch.stop() == 0
    assert "DriftCorrected" in api_server.kubectl("-n", "coffer", "describe", "configmap", "files")
    assert len(root.read("auth/token/accessors?list=true")["keys"]) == 1, "only the root token is left"


def test_the_printed_manifests_work_and_the_usual_ones_learn_their_missing_line(api_server, root, tmp_path):
    (tmp_path / "a.hcl").write_text(APPLICATION)
    with watching(api_server, root, str(tmp_path), POD_NAME="watch", POD_UID="1"):
        await_event(api_server, "Applied", "the files", about="involvedObject.kind=Pod")
    binary = root.server.binary
    printed = subprocess.check_output([binary, "app", "manifests", "billing", tmp_path], text=True)
    usual = printed.replace("    audiences:\n    - vault\n", "")
    assert usual != printed
    connection = {
        "apiVersion": "secrets.hashicorp.com/v1beta1",
        "kind": "VaultConnection",
        "metadata": {"name": "default", "namespace": "coffer"},
        "spec": {"address": root.server.url},
    }

    def get(*words):
        return api_server.kubectl("-n", "shop", "get", "--ignore-not-found", *words)

    with Background([binary, "kubernetes", "operator", "-install-crds", "-serve=vso"], api_server.environment):
        for text in json.dumps(connection), usual:
            eventually(
                lambda text=text: api_server.attempt("kubectl", "apply", "-f", "-", input=text).returncode == 0,
                "the API server knows the kinds",
                every=0.3,
            )
        message = "-o=jsonpath={.status.conditions[*].message}"
        eventually(
            lambda: 'Add the line `audiences: ["vault"]`' in get("vaultstaticsecret", "billing", message),
            lambda: get("vaultstaticsecret", "billing", message),
            every=0.3,
        )
        api_server.kubectl("apply", "-f", "-", input=printed)
        value = eventually(lambda: get("secret", "billing", "-o=jsonpath={.data.key}"), "the Secret exists", every=0.3)
    assert base64.b64decode(value).decode() == root.read("secret/data/billing/config")["data"]["key"]

"""Pods of shop get their secrets as files, through annotations."""

import json

from story import until

FILE = "/vault/secrets/config.env"
ANNOTATIONS = {
    "agent-inject": "true",
    "role": "shop",
    "tls-secret": "coffer-ca",
    "ca-cert": "/vault/tls/ca.crt",
    # The application's role accepts only tokens that are meant for Coffer.
    "agent-service-account-token-volume-name": "vault-token",
    "agent-inject-secret-config.env": "kvv2/data/shop/config",
    "agent-inject-template-config.env": """\
{{- with secret "kvv2/data/shop/config" }}
KEY={{ .Data.data.key }}
{{- end }}""",
    "template-static-secret-render-interval": "1s",
}


def template(name, *command):
    token = {"serviceAccountToken": {"path": "token", "audience": "vault"}}
    return {
        "metadata": {"name": name, "annotations": {"vault.hashicorp.com/" + key: value for key, value in ANNOTATIONS.items()}},
        "spec": {
            "serviceAccountName": "shop", "restartPolicy": "Never",
            "containers": [{"name": name, "image": "localhost/pause:1", "command": ["/bin/busybox", *command]}],
            "volumes": [{"name": "vault-token", "projected": {"sources": [token]}}]}}


def tell(story, team):
    pods, administrator = team.pods, team.administrator
    pod = {"apiVersion": "v1", "kind": "Pod", **template("web", "sleep", "3600")}
    job = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "export"},
           "spec": {"template": template("export", "cat", FILE)}}

    with story.step("the administrator installs the injector"):
        manifests = team.run(
            "kubernetes", "manifests", "-injector", "-install-namespace=injector", f"-address={pods.coffer_url}",
            f"-image={pods.image}")
        pods.kubectl("apply -f -", input=manifests)
        pods.kubectl("rollout status deployment/coffer-injector -n injector --timeout=80s")
        pods.create_account("shop")
        until(lambda: gets_native_sidecar(pods, pod), "the API server reaches the injector")
    with story.step("a pod with annotations reads its configuration from a file"):
        pods.kubectl("apply -n shop -f -", input=json.dumps(job))
        pods.start("shop", "web", json.dumps(pod))
        assert pods.read("shop", "web", FILE) == "KEY=shop-key"
    with story.step("a Job reads the same file, and ends although it has an agent"):
        assert pods.output("shop", "export") == "KEY=shop-key"
    with story.step("the file of the pod follows a change"):
        administrator.write("kvv2/data/shop/config", data={"key": "second-key"})
        until(lambda: pods.read("shop", "web", FILE) == "KEY=second-key", "the file follows")
        administrator.write("kvv2/data/shop/config", data={"key": "shop-key"})


def gets_native_sidecar(pods, pod):
    """The Service of the injector works a moment after its pods are ready."""
    query = "create -n shop --dry-run=server -f - -o jsonpath={.spec.initContainers[*].restartPolicy}"
    try:
        return pods.kubectl(query, input=json.dumps(pod)) == "Always"
    except AssertionError as error:
        assert "failed calling webhook" in str(error), error
        return False

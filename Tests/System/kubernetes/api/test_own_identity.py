"""`coffer doctor` names the namespaces that log in as the operator itself."""

import json
import subprocess

from ..processes import Background, await_operator

ESO = "external-secrets.io/v1"


def resource(kind, namespace, name, **spec):
    return {"apiVersion": ESO, "kind": kind, "metadata": {"name": name, "namespace": namespace}, "spec": spec}


def provider(role, **login):
    return {"vault": {"server": "https://coffer.invalid", "auth": {"kubernetes": {"role": role, **login}}}}


def test_doctor_names_the_namespaces(binary, api_server, servers):
    server = servers.start()

    def findings():
        variables = {**api_server.environment, "VAULT_ADDR": server.url, "VAULT_TOKEN": server.root}
        done = subprocess.run([binary, "doctor", "-quick", "-format=json"], env=variables, capture_output=True)
        found = json.loads(done.stdout)["findings"]
        return {each["message"]: each["result"] for each in found if each["check"] == "operator's identity"}

    def text(role, namespaces):
        return f"these namespaces log in to auth/kubernetes/role/{role} as the operator itself: {namespaces}"

    def user(namespace, store):
        reference = {"name": store, "kind": "ClusterSecretStore"}
        return resource(
            "ExternalSecret", namespace, store, secretStoreRef=reference, dataFrom=[{"extract": {"key": "a"}}]
        )

    for namespace in ("operator", "shop", "web", "bank", "lab"):
        api_server.kubectl("create", "namespace", namespace)
    operator = [binary, "kubernetes", "operator", "-install-crds"]
    with Background(operator, {**api_server.environment, "OPERATOR_NAMESPACE": "operator"}):
        await_operator(api_server, "operator")
    assert findings() == {}

    objects = [
        resource("SecretStore", "shop", "a", provider=provider("shared")),
        resource("SecretStore", "bank", "a", provider=provider("bank", serviceAccountRef={"name": "bank"})),
        resource("SecretStore", "lab", "a", provider=provider("unbound")),
        resource("ClusterSecretStore", "", "all", provider=provider("shared")),
        resource("ClusterSecretStore", "", "some", provider=provider("kept"), conditions=[{"namespaces": ["bank"]}]),
        user("web", "all"),
        user("bank", "some"),
    ]
    api_server.kubectl("create", "-f", "-", input="".join(map(json.dumps, objects)))
    refused = json.dumps({"status": {"conditions": [{"type": "Ready", "status": "False"}]}})
    api_server.kubectl("-n", "lab", "patch", "secretstore/a", "--subresource=status", "--type=merge", "-p", refused)
    shared, kept = text("shared", "shop, web"), text("kept", "bank")
    assert findings() == {shared + "; a store in any other namespace can do the same": "warning", kept: "info"}

    manifests = subprocess.check_output(
        [binary, "kubernetes", "manifests", "-own-identity-namespaces=shop,web,bank"], text=True
    )
    api_server.kubectl("apply", "-f", "-", input=manifests)
    assert findings() == {shared: "info", kept: "info"}

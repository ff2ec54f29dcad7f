"""What counts as a new input of a Secret, with a real API server."""

import json

from engines.rotation.owner import Owner
from harness.waiting import eventually

from .test_causes import resource
from .test_delivery import ESO, Shop
from .test_restarts import TARGETS, objects


def test_merged_secrets_templates_in_config_maps_and_an_edited_default_policy(binary, api_server, server, tmp_path):
    owner, shop = Owner(server, tmp_path), Shop(binary, api_server, server, None, tmp_path)

    def has(name, **data):
        eventually(lambda: data.items() <= shop.secrets()[name].items(), str(data), every=0.5, tolerate=KeyError)

    def merging(name):
        target = {"name": "both", "creationPolicy": "Merge"}
        data = [{"secretKey": name, "remoteRef": {"key": name, "property": "key"}}]
        secret = resource("ExternalSecret", name, ESO, secretStoreRef={"name": "bao"}, target=target, data=data)
        secret["metadata"]["annotations"] = {TARGETS: "Deployment/a"}
        return json.dumps(secret)

    def state(name):
        return shop.kubectl("get", "externalsecret", name, "-o=jsonpath={.metadata.annotations}")

    def tokens():
        return len(owner.request("LIST", "auth/token/accessors")["data"]["keys"])

    for name in ("one", "two"):
        owner.write(f"secret/data/{name}", data={"key": "first"})
    owner.write("sys/mounts/pki", type="pki")
    owner.write("pki/root/generate/internal", common_name="ca", key_type="ec", ttl="700h")
    owner.write("pki/roles/app", allow_any_name=True, key_type="ec", ttl="24h", generate_lease=True)
    owner.write("sys/policies/acl/default", policy='path "pki/issue/app" { capabilities = ["update"] }')
    owner.write("sys/auth/approle", type="approle")
    owner.write("auth/approle/role/operator", token_ttl="1h")
    login = {"roleId": owner.read("auth/approle/role/operator/role-id")["role_id"], "secretRef": "token"}
    secret_id = owner.write("auth/approle/role/operator/secret-id")["secret_id"]
    template = {"templateFrom": [{"configMap": {"name": "texts", "items": [{"key": "text"}]}}]}
    templated = {"target": {"template": template}, "dataFrom": [{"extract": {"key": "one"}}], "refreshInterval": "2s"}
    leased = {"mount": "pki", "path": "issue/app", "requestHTTPMethod": "PUT", "params": {"common_name": "a"}}
    declared = [each for each in objects(server) if each["kind"] in ("SecretStore", "Deployment")] + [
        resource("ExternalSecret", "templated", ESO, secretStoreRef={"name": "bao"}, **templated),
        resource("VaultConnection", "server", address=server.url),
        resource("VaultAuth", "app", vaultConnectionRef="server", method="appRole", mount="approle", appRole=login),
        resource(
            "VaultDynamicSecret", "tls", vaultAuthRef="app", destination={"name": "tls", "create": True}, **leased
        ),
    ]
    with shop.operator:
        shop.start_operator()
        api_server.kubectl("create", "namespace", "shop")
        literals = (f"--from-literal=token={owner.token}", f"--from-literal=id={secret_id}")
        shop.kubectl("create", "secret", "generic", "token", *literals)
        shop.kubectl("create", "secret", "generic", "both", "--from-literal=other=stays")
        shop.kubectl("create", "configmap", "texts", "--from-literal=text={{ .key }} A")
        shop.kubectl("create", "-f", "-", input="".join(map(json.dumps, declared)) + merging("one"))
        has("templated", text="first A")
        has("both", one="first")
        shop.kubectl("create", "-f", "-", input=merging("two"))
        eventually(lambda: "data" in state("two"), "the first sync is recorded", every=0.5)
        assert "restart at" not in state("two")
        shop.kubectl("patch", "configmap", "texts", "-p", json.dumps({"data": {"text": "{{ .key }} B"}}))
        has("templated", text="first B")
        owner.write("secret/data/two", data={"key": "second"})
        eventually(lambda: "restarted at" in state("two"), "it is restarted", every=0.5)

        events = ("get", "events", "--field-selector=reason=CredentialCheckFailed", "-o=name")
        eventually(lambda: shop.kubectl(*events), "the lease cannot be looked up", every=0.5)
        assert len(owner.request("LIST", "pki/certs")["data"]["keys"]) == 2 and tokens() == 2

        shop.start_operator()
        shop.kubectl("patch", "secret", "both", "-p", json.dumps({"stringData": {"one": "edited"}}))
        has("both", one="first")
        owner.write("secret/data/one", data={"key": "first", "more": "1"})
        shop.kubectl("patch", "configmap", "texts", "-p", json.dumps({"data": {"text": "{{ .more }} C"}}))
        has("templated", text="1 C")
        assert "restart" not in state("one").replace("rollout-restart", "")

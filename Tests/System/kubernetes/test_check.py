"""`coffer kubernetes check` with a real server."""

import json
import os
import subprocess

import pytest

from harness.client import Client

POLICY = """
path "secret/data/app" { capabilities = ["read"] }
path "secret/metadata/*" { capabilities = ["list"] }
path "pki/issue/web" { capabilities = ["update"] }
"""
RESOURCES = """
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: {name: shop}
spec: {method: kubernetes, mount: kubernetes, kubernetes: {role: shop, serviceAccount: shop}}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata: {name: app}
spec: {vaultAuthRef: shop, destination: {name: app, create: true}, %s}
"""


@pytest.fixture
def check(server, tmp_path):
    root = Client(server, server.root)
    root.write("secret/data/app", data={"user": "a"})
    root.write("sys/mounts/pki", type="pki")
    root.write("pki/roles/web", allow_any_name=True)
    root.write("sys/auth/kubernetes", type="kubernetes")
    root.write("sys/policies/acl/shop", policy=POLICY)
    root.write(
        "auth/kubernetes/role/shop",
        bound_service_account_names="shop",
        bound_service_account_namespaces="shop",
        token_policies="shop",
    )

    def check(manifests, *flags, token=server.root):
        done = subprocess.run(
            [server.binary, "kubernetes", "check", "-for-namespace=shop", *flags, "-"],
            input=manifests,
            capture_output=True,
            text=True,
            env={**os.environ, "VAULT_ADDR": server.url, "VAULT_TOKEN": token, "HOME": str(tmp_path)},
        )
        return done.returncode, done.stdout + done.stderr

    return check


def pod(template):
    annotations = {"agent-inject": "true", "role": "shop", "agent-inject-template-a": template}
    metadata = {"name": "web", "annotations": {f"vault.hashicorp.com/{k}": v for k, v in annotations.items()}}
    spec = {"serviceAccountName": "shop", "containers": [{"name": "web", "image": "web"}]}
    return json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})


def test_templates_and_skips(check):
    correct = """key { secret "{{ with secret "secret/app?version=1" }}{{ .Data | toJSON | sprig_upper }}{{ end }}"; }
        {{ secret "pki/issue/web"
           (printf "common_name=%s" (env "NAME")) }}{{ range secrets "secret/" }}{{ . }}{{ end }}"""
    status, output = check(pod(correct), "-strict")
    assert (status, output.splitlines()[-1]) == (0, "1 object: everything is fine"), output
    status, output = check(pod('{{ secret "secret/app?version=2" }}'))
    assert status == 2 and "nothing is at secret/data/app in version 2" in output, output

    unknown = pod('{{ secret (env "PLACE") }}')
    status, output = check(unknown)
    assert (status, output.splitlines()[-1]) == (0, "1 object: 1 skipped"), output
    assert check(unknown, "-strict")[0] == 2


def test_paths_that_cannot_work_get_no_rule(check):
    assert check(RESOURCES % "type: kv-v2, mount: secret, path: app", "-strict")[0] == 0
    for fields, cause in [
        ("type: kv-v2, mount: secret, path: data/app", "twice"),
        ("type: kv-v2, mount: secrets, path: app", "no secrets engine"),
        ("type: kv-v2, mount: secret, path: secret/app", "repeats the mount"),
        ("type: kv-v1, mount: secret, path: app", "has version 2"),
    ]:
        status, output = check(RESOURCES % fields)
        assert status == 2 and cause in output and "capabilities" not in output, output


def test_fields_that_the_operator_or_the_api_server_would_refuse(check):
    def resource(fields="", text="{{ .Secrets.user }}", member="text"):
        templates = json.dumps({"templates": {"a": {member: text}}})
        manifests = RESOURCES % f"type: kv-v2, mount: secret, path: app, {fields}"
        return manifests.replace("create: true", f"create: true, transformation: {templates}")

    optional = '{{ get .Secrets "port" | default "1" }}{{ if .Secrets.tls }}{{ .Secrets.ca }}{{ end }}'
    assert check(resource("version: 1, refreshAfter: 1.5h", optional), "-strict")[0] == 0
    for manifests, cause in [
        (resource("version: 2"), "nothing is at secret/data/app in version 2"),
        (resource("version: two"), "spec.version must have the type integer"),
        (resource("refreshAfter: 1d"), "spec.refreshAfter must be one number with one unit"),
        (resource("refreshAfter: 30"), "spec.refreshAfter must have the type string"),
        (resource(text="{{ .Secrets.usr | b64enc }}"), 'has no field "usr"'),
        (resource(text='{{ printf "%s" (get .Secrets "usr") }}'), 'has no field "usr"'),
        (resource(text="{{ .Data.user }}"), ".Data.user does not exist"),
        (resource(member="txt"), "templates.a.txt is an unknown field"),
    ]:
        status, output = check(manifests)
        assert status == 2 and cause in output, output


def test_empty_input_is_not_enough_for_strict(check):
    assert check("")[0] == 0
    status, output = check("# nothing\n", "-strict")
    assert status == 1 and "standard input has no objects" in output, output
    assert check("{apiVersion: v1, kind: Service, metadata: {name: web}}", "-strict")[0] == 0


def test_objects_of_tenants_are_checked_in_their_namespace(check, server):
    root = Client(server, server.root)
    root.write("sys/namespaces/team")
    root.write("team/sys/mounts/secret", type="kv-v2")
    root.write("team/secret/data/app", data={"user": "a"})
    from_above = RESOURCES % "type: kv-v2, mount: secret, path: app, namespace: team"
    assert "may not read team/secret/data/app" in check(from_above)[1]

    inside = from_above.replace("method: kubernetes", "namespace: team, method: kubernetes")
    assert "no auth method" in check(inside)[1]
    root.write("team/sys/auth/kubernetes", type="kubernetes")
    root.write("team/sys/policies/acl/shop", policy=POLICY)
    accounts = {"bound_service_account_names": "shop", "bound_service_account_namespaces": "shop"}
    root.write("team/auth/kubernetes/role/shop", **accounts, token_policies="shop")
    assert check(inside, "-strict")[0] == 0
    assert "has no namespace taem" in check(inside.replace("team", "taem"))[1]
    status, output = check(inside, token=root.login("auth/token/create", policies=["default"]).token)
    assert status == 0 and "you may not ask" in output, output

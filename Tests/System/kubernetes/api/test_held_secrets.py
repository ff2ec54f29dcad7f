"""After a restore, the operator keeps values that the server has lost."""

import base64
import json
import subprocess

import pytest

from harness.client import Client
from harness.waiting import eventually

from ..processes import Background, await_operator
from .test_causes import resource

ESO = "external-secrets.io/v1"
# The secret with each name changes after the snapshot, but for `same`. `new` and `deleted` are not in it.
NAMES = ["static", "plain", "same", "new", "extract", "field", "deleted", "template"]


def resources(server, role_id):
    login = {"path": "approle", "roleId": role_id, "secretRef": {"name": "approle", "key": "id"}}
    provider = {"vault": {"server": server.url, "path": "secret", "version": "v2", "auth": {"appRole": login}}}
    approle = {"roleId": role_id, "secretRef": "approle"}

    def static(name, **destination):
        spec = {"vaultAuthRef": "app", "type": "kv-v2", "mount": "secret", "path": name}
        return resource("VaultStaticSecret", name, destination={"name": name, "create": True, **destination}, **spec)

    def external(name, **spec):
        spec = spec if "data" in spec else {"dataFrom": [{"extract": {"key": name}}], **spec}
        return resource("ExternalSecret", name, ESO, secretStoreRef={"name": "store"}, **spec)

    return [
        resource("VaultConnection", "server", address=server.url),
        resource("VaultAuth", "app", vaultConnectionRef="server", method="appRole", mount="approle", appRole=approle),
        resource("SecretStore", "store", ESO, provider=provider),
        *map(static, ("static", "same", "new")),
        static("plain", transformation={"excludeRaw": True}),
        external("extract"),
        external("field", data=[{"secretKey": "key", "remoteRef": {"key": "field", "property": "key"}}]),
        external("deleted", target={"deletionPolicy": "Delete"}),
        external("template", target={"template": {"data": {"key": "{{ .key }}"}}}),
    ]


def problems(server):
    return " ".join(each["id"] for each in Client(server, server.root).read("sys/problems")["problems"])


@pytest.mark.timeout(600)
def test_values_that_a_restore_has_lost_are_held_and_imported(binary, api_server, servers):
    server = servers.start()
    root, environment = Client(server, server.root), api_server.environment

    def kubectl(*words, **options):
        return api_server.kubectl("-n", "shop", *words, **options)

    def run(*words, input="", token=server.root):
        variables = {**environment, "VAULT_ADDR": server.url, "VAULT_TOKEN": token}
        return subprocess.run([binary, *words], env=variables, input=input, capture_output=True, text=True)

    def keys():
        secrets = json.loads(kubectl("get", "secrets", "-o=json"))["items"]
        return {
            s["metadata"]["name"]: base64.b64decode(s["data"]["key"]).decode() for s in secrets if "key" in s["data"]
        }

    def states():
        entries = json.loads(run("kubernetes", "status", "-format=json").stdout)
        return {entry["name"]: entry["state"] for entry in entries if entry["secret"]}

    def write(key, names):
        for name in names:
            root.write(f"secret/data/{name}", data={"key": key})

    root.write("sys/mounts/secret", type="kv-v2")
    root.write("sys/policies/acl/app", policy='path "secret/data/*" { capabilities = ["read"] }')
    root.write("sys/auth/approle", type="approle")
    root.write("auth/approle/role/app", token_policies="app")
    api_server.kubectl("create", "namespace", "shop")
    kubectl(
        "create",
        "secret",
        "generic",
        "approle",
        f"--from-literal=id={root.write('auth/approle/role/app/secret-id')['secret_id']}",
    )
    write("saved", set(NAMES) - {"new", "deleted"})
    snapshot = root.answer("GET", "sys/storage/raft/snapshot").body
    write("later", set(NAMES) - {"same"})
    delivered = dict.fromkeys(NAMES, "later") | {"same": "saved"}

    with Background(
        [binary, "kubernetes", "operator", "-install-crds"], {**environment, "OPERATOR_NAMESPACE": "operator"}
    ):
        await_operator(api_server, "operator")
        objects = resources(server, root.read("auth/approle/role/app/role-id")["role_id"])
        kubectl("create", "-f", "-", input="".join(map(json.dumps, objects)))
        eventually(lambda: keys() == delivered, "all are delivered", every=0.5)

        root.request("POST", "sys/storage/raft/snapshot", snapshot)
        held = dict.fromkeys(NAMES, "Held") | {"same": "Ready"}
        eventually(lambda: states() == held, lambda: f"{states()} are held", every=0.5)
        assert keys() == delivered
        assert "ExternalSecret shop/extract" in run("doctor").stdout
        eventually(lambda: "secrets_held:shop/extract" in problems(server), "the owner is told")

        write("next", ["same"])
        eventually(lambda: keys()["same"] == "next", "a Secret that has lost nothing follows", every=0.5)

        refused = run("kubernetes", "import-secrets", input="no\n")
        assert refused.returncode == 1 and "secret/data/field" in refused.stdout and "later" not in refused.stdout
        reader = root.login("auth/token/create", policies=["app"]).token
        assert run("kubernetes", "import-secrets", "-force", token=reader).returncode == 2
        assert states() == held

        root.write("secret/data/static", data={"key": "saved", "other": "stays"})
        done = run("kubernetes", "import-secrets", input="yes\n")
        assert done.returncode == 2 and "shop/template stays held" in done.stderr, done
        assert "Wrote secret/data/static: key" in done.stdout
        assert states() == dict.fromkeys(NAMES, "Ready") | {"template": "Held"}
        assert keys() == delivered | {"same": "next"}
        assert root.read("secret/data/static")["data"] == {"key": "later", "other": "stays"}

        done = run("kubernetes", "release-secrets", "-force", "shop/template")
        assert done.returncode == 0 and keys()["template"] == "saved", done
        write("last", NAMES)
        eventually(lambda: keys() == dict.fromkeys(NAMES, "last"), "all follow again", every=0.5)
        eventually(lambda: "secrets_held" not in problems(server), "the problem ends", within=100, every=0.5)


@pytest.mark.timeout(600)
def test_holds_follow_the_values_and_an_import_keeps_to_the_rights_of_the_resource(binary, api_server, servers):
    server, other = servers.start(), servers.start()
    root, environment = Client(server, server.root), api_server.environment

    def kubectl(*words, **options):
        return api_server.kubectl("-n", "tenant", *words, **options)

    def secret(name):
        return json.loads(kubectl("get", "secret", name, "-o=json"))

    def key(name):
        return base64.b64decode(secret(name)["data"]["key"]).decode()

    def is_held(kind, name):
        return "SecretHeld" in kubectl("get", kind, name, "-o=jsonpath={.status.conditions}")

    def origin(name):
        return {key: note for key, note in secret(name)["metadata"]["annotations"].items() if key.startswith("origin")}

    def run_import(name, server=server):
        variables = {**environment, "VAULT_ADDR": server.url, "VAULT_TOKEN": server.root}
        command = [binary, "kubernetes", "import-secrets", "-force", f"tenant/{name}"]
        return subprocess.run(command, env=variables, capture_output=True, text=True)

    def entry(name, key, property=None, store="store"):
        reference = {"key": key} | ({"property": property} if property else {})
        return {"secretKey": name, "remoteRef": reference, "sourceRef": {"storeRef": {"name": store}}}

    for each in (server, other):
        Client(each, each.root).write("sys/mounts/secret", type="kv-v2")
    rules = ("secret/data/tenant/*", "auth/approle/role/*")
    root.write("sys/policies/acl/app", policy="".join(f'path "{path}" {{ capabilities = ["read"] }}' for path in rules))
    root.write("sys/auth/approle", type="approle")
    root.write("auth/approle/role/app", token_policies="app")
    for path in ("billing", "tenant/same", "tenant/static-creds/app"):
        root.write(f"secret/data/{path}", data={"key": "saved"})
    api_server.kubectl("create", "namespace", "tenant")
    secret_id = root.write("auth/approle/role/app/secret-id")["secret_id"]
    kubectl("create", "secret", "generic", "approle", f"--from-literal=id={secret_id}")
    objects = resources(server, root.read("auth/approle/role/app/role-id")["role_id"])[:3]
    roles = {"vault": objects[2]["spec"]["provider"]["vault"] | {"path": "auth/approle/role", "version": "v1"}}
    own = [entry("key", "tenant/same", "key")]

    def static(name, path, **spec):
        spec |= {"vaultAuthRef": "app", "type": "kv-v2", "mount": "secret", "path": path}
        return resource("VaultStaticSecret", name, destination={"name": name, "create": True}, **spec)

    objects += [
        resource("SecretStore", "roles", ESO, provider=roles),
        resource("ExternalSecret", "edited", ESO, refreshPolicy="OnChange", data=own),
        *(
            resource("ExternalSecret", name, ESO, refreshInterval="2s", target={"creationPolicy": "Orphan"}, data=own)
            for name in ("billing", "role")
        ),
        static("unrefreshed", "tenant/same", hmacSecretData=False),
        static("folder", "tenant/static-creds/app"),
    ]
    for each in objects:
        each["metadata"]["namespace"] = "tenant"
    snapshot = root.answer("GET", "sys/storage/raft/snapshot").body
    root.write("secret/data/tenant/static-creds/app", data={"key": "later"})

    operator = [binary, "kubernetes", "operator", "-install-crds"]
    api_server.kubectl("-n", "operator", "delete", "lease", "coffer-operator", "--ignore-not-found")
    with Background(operator, {**environment, "OPERATOR_NAMESPACE": "operator"}):
        await_operator(api_server, "operator")
        kubectl("create", "-f", "-", input="".join(map(json.dumps, objects)))
        names = ("edited", "unrefreshed", "folder", "billing", "role")
        notes = eventually(lambda: {name: origin(name) for name in names}, "all arrive", tolerate=AssertionError)

        root.request("POST", "sys/storage/raft/snapshot", snapshot)
        for name in ("edited", "unrefreshed"):
            eventually(lambda name=name: origin(name) != notes[name], f"{name} is confirmed", every=0.5)
        eventually(lambda: is_held("vss", "folder"), "a folder's name does not matter", every=0.5)
        refused = run_import("folder", other)
        assert refused.returncode == 2 and "no KV secret of this server" in refused.stderr, refused
        assert run_import("folder").returncode == 0 and key("folder") == "later"

        # The editor of the namespace forges two holds.
        role = json.dumps({"token_policies": "admin"})
        forged = {"billing": (entry("x", "billing", "key"), "mine"), "role": (entry("x", "new", store="roles"), role)}
        for name, (target, text) in forged.items():
            data = [entry("key", "tenant/same", "lost"), target]
            kubectl("patch", "externalsecret", name, "--type=merge", "-p", json.dumps({"spec": {"data": data}}))
            eventually(lambda name=name: "False" in kubectl("get", "externalsecret", name), "its sync fails")
            edit = {"metadata": {"annotations": dict.fromkeys(origin(name), "x")}, "stringData": {"x": text}}
            kubectl("patch", "secret", name, "-p", json.dumps(edit))
            eventually(lambda name=name: is_held("externalsecret", name), f"{name} is held", every=0.5)
            refused = run_import(name)
            assert refused.returncode == 2 and "no KV secret of this server" in refused.stderr, refused
        assert root.read("secret/data/billing")["data"] == root.read("secret/data/tenant/same")["data"]
        assert root.answer("GET", "auth/approle/role/new").status == 404

        root.write("secret/data/tenant/same", data={"key": "rotated"})
        kubectl("annotate", "externalsecret/edited", "force-sync=1")
        eventually(lambda: key("edited") == "rotated", "a restore that has lost nothing holds nothing", every=0.5)

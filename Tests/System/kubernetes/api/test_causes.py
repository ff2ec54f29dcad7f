"""The usual mistakes name their cause and their cure where people look, with a real API server."""

import base64
import json
import subprocess
import time

import pytest

from harness.client import Client
from harness.people import controlled_rule, open_requests, person
from harness.waiting import eventually

from ..processes import Background, await_operator

POLICIES = {"web": "secret/data/shop/*", "no-data": "secret/shop/*", "all": "*"}
# Name: the changed fields of the VaultStaticSecret, of its login, and what `kubectl describe` must say.
MISTAKES = {
    "no-data": ({}, {"role": "no-data"}, 'write "secret/data/shop/*" in the policy'),
    "mount": ({"mount": "secrets"}, {}, "(the role sees secret/): correct the mount"),
    "absent-mount": ({"mount": "secrets"}, {"role": "all"}, "no secrets engine is mounted there"),
    "repeated": ({"path": "secret/shop/web"}, {}, "the path repeats the mount secret/: leave it out"),
    "twice": ({"path": "data/shop/web"}, {}, 'the path has "data" twice'),
    "foreign": ({"path": "bank/web"}, {}, 'or add path "secret/data/bank/web" { capabilities = ["read"] }'),
    "version": ({"type": "kv-v1"}, {}, "write type: kv-v2"),
    "allowed-version": ({"type": "kv-v1"}, {"role": "all"}, "write type: kv-v2"),
    # Without questions that would spend the token, the message lacks the paths that the role may read.
    "limited": ({"path": "bank/web"}, {"role": "limited"}, "may not read secret/data/bank/web: correct the path"),
    "misspelt": ({"path": "shop/wbe"}, {}, "correct the path, or write the secret"),
    "auth-mount": ({}, {"mount": "k8s"}, "no auth method is enabled at auth/k8s: correct the mount"),
    "role": ({}, {"role": "wbe"}, 'has no role "wbe" for the ServiceAccount shop/web: correct the name'),
    "account": ({}, {"serviceAccount": "default"}, "does not admit the ServiceAccount shop/default: name the"),
    "no-account": ({}, {"serviceAccount": "wbe"}, "create it, or correct serviceAccount"),
}
AGENT = """
vault { address = "%(address)s" }
auto_auth {
  method "kubernetes" {
    mount_path = "auth/%(mount)s"
    config = { role = "%(role)s", token_path = "token" }
  }
}
template {
  contents = "{{ with secret \\"secret/shop/web\\" }}{{ %(field)s }}{{ end }}"
  destination = "file"
}
"""


def resource(kind, name, group="secrets.hashicorp.com/v1beta1", **spec):
    return {"apiVersion": group, "kind": kind, "metadata": {"name": name, "namespace": "shop"}, "spec": spec}


def static_secret(name, fields, login):
    kubernetes = {"role": "web", "serviceAccount": "web", **login}
    mount = kubernetes.pop("mount", "kubernetes")
    spec = {"type": "kv-v2", "mount": "secret", "path": "shop/web", "destination": {"name": name, "create": True}}
    return [
        resource(
            "VaultAuth", name, vaultConnectionRef="server", method="kubernetes", mount=mount, kubernetes=kubernetes
        ),
        resource("VaultStaticSecret", name, vaultAuthRef=name, **{**spec, **fields}),
    ]


def external_secret(name, address, version, **login):
    vault = {"server": address, "path": "secret", "version": version, "auth": {"kubernetes": {"role": "web", **login}}}
    spec = {"secretStoreRef": {"name": name}, "dataFrom": [{"extract": {"key": "shop/web"}}]}
    group = "external-secrets.io/v1"
    return [
        resource("SecretStore", name, group, provider={"vault": vault}),
        resource("ExternalSecret", name, group, **spec),
    ]


@pytest.fixture(scope="module")
def server(module_servers, api_server):
    """It admits the ServiceAccount shop/web, which may not know the engine `merger`."""
    server = module_servers.start(dev=True)
    api_server.kubectl("create", "namespace", "shop")
    accounts = [{"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": n}} for n in ("web", "default")]
    api_server.kubectl("-n", "shop", "create", "-f", "-", input="".join(map(json.dumps, accounts)))
    root = Client(server, server.root)
    root.write("secret/data/shop/web", data={"password": "first"})
    root.write("sys/mounts/merger", type="kv")
    root.write("sys/auth/kubernetes", type="kubernetes")
    root.write(
        "auth/kubernetes/config",
        kubernetes_host=api_server.url,
        kubernetes_ca_cert=api_server.text("ca.crt"),
        token_reviewer_jwt=api_server.token("default", "shop"),
        disable_local_ca_jwt=True,
    )
    api_server.allow_reviews("default", "shop")
    for name, path in POLICIES.items():
        root.write(f"sys/policies/acl/{name}", policy=f'path "{path}" {{ capabilities = ["read"] }}')
        bounds = {"bound_service_account_names": "web", "bound_service_account_namespaces": "shop"}
        root.write(f"auth/kubernetes/role/{name}", token_policies=name, **bounds)
    root.write("auth/kubernetes/role/limited", token_policies="web", token_num_uses=1000, **bounds)
    return server


@pytest.fixture(scope="module")
def warnings(binary, api_server, server):
    """Applies the resources while an operator runs. Returns a function for the warnings by kind and name."""
    template = {"transformation": {"templates": {"url": {"text": "{{ .Secrets.pasword }}"}}}}
    objects = [
        resource("VaultConnection", "server", address=server.url),
        *static_secret("good", {"destination": {"name": "login", "create": True}}, {}),
        *static_secret("gap", {"destination": {"name": "gap", "create": True, **template}}, {}),
        *(each for name, (fields, login, _) in MISTAKES.items() for each in static_secret(name, fields, login)),
        *external_secret("anonymous", server.url, "v2"),
        *external_secret("old", server.url, "v1", serviceAccountRef={"name": "web"}),
    ]

    def warnings():
        events = json.loads(
            api_server.kubectl("-n", "shop", "get", "events", "--field-selector=type=Warning", "-o=json")
        )
        found = {}
        for event in events["items"]:
            key = "{kind}/{name}".format(**event["involvedObject"])
            found[key] = found.get(key, "") + event["message"] + "\n"
        return found

    environment = {**api_server.environment, "OPERATOR_NAMESPACE": "operator", "OPERATOR_SERVICE_ACCOUNT": "stores"}
    with Background([binary, "kubernetes", "operator", "-install-crds", "-address=" + server.url], environment):
        await_operator(api_server, "operator")
        api_server.kubectl("create", "-f", "-", input="".join(map(json.dumps, objects)))
        yield warnings


def test_each_mistake_of_a_resource_has_its_cause_and_cure(warnings):
    wanted = {f"VaultStaticSecret/{name}": cure for name, (_, _, cure) in MISTAKES.items()}
    wanted |= {f"VaultAuth/{name}": MISTAKES[name][2] for name in ("auth-mount", "role", "account", "no-account")}
    anonymous = "ServiceAccount operator/stores, which the role does not admit: set auth.kubernetes.serviceAccountRef"
    wanted |= {"SecretStore/anonymous": anonymous, "ExternalSecret/anonymous": anonymous}
    wanted |= {"ExternalSecret/old": "version: v2", "VaultStaticSecret/gap": "<no value> for .Secrets.pasword"}

    def lacking():
        found = warnings()
        return {name: found.get(name) for name, text in wanted.items() if text not in found.get(name, "")}

    eventually(lambda: not lacking(), lambda: f"all name their cause: {lacking()}", every=0.5)
    found = warnings()
    assert "merger" in found.pop("VaultStaticSecret/absent-mount")
    assert "merger" not in str(found)


@pytest.mark.usefixtures("warnings")
def test_the_status_lists_causes_and_the_users_of_a_secret(binary, api_server):
    def status(*words):
        return api_server.attempt(binary, "kubernetes", "status", *words)

    def entries():
        return {f"{entry['kind']}/{entry['name']}": entry for entry in json.loads(status("-format=json").stdout)}

    container = {"name": "main", "image": "none", "envFrom": [{"secretRef": {"name": "login"}}]}
    pod = {"spec": {"restartPolicy": "Never", "containers": [container]}}
    job = resource("CronJob", "report", "batch/v1", schedule="@daily", jobTemplate={"spec": {"template": pod}})
    api_server.kubectl("create", "-f", "-", input=json.dumps(job))
    eventually(lambda: entries()["VaultStaticSecret/good"]["state"] == "Ready", "one is ready", every=0.3)
    eventually(lambda: "version: v2" in entries()["ExternalSecret/old"]["cause"], "an Event is a cause", every=0.3)

    eventually(lambda: MISTAKES["role"][2] in entries()["VaultAuth/role"]["cause"], "a login has a cause", every=0.3)
    assert entries()["VaultAuth/misspelt"]["state"] == "Ready"

    table = status("-namespace=shop")
    assert (table.returncode, table.stderr) == (2, "")
    [row] = [line.split() for line in table.stdout.splitlines() if " VaultStaticSecret/good " in line]
    assert row[2:3] + row[4:] == ["Ready", "secret/data/shop/web", "CronJob/report"]
    assert "VaultStaticSecret shop/version: secret/ has version 2" in table.stdout
    assert status("-namespace=default").returncode == 0

    users = status("secret/shop/web")
    rows = [line.split() for line in users.stdout.splitlines()]
    assert (
        users.returncode == 0 and ["shop", "CronJob/report", "VaultStaticSecret/good", "secret/data/shop/web"] in rows
    )
    assert "VaultStaticSecret/foreign" not in users.stdout


@pytest.fixture
def start_agent(binary, api_server, server, tmp_path):
    def start(account="web", **changes):
        settings = {"address": server.url, "mount": "kubernetes", "role": "web", "field": ".Data.data.password"}
        (tmp_path / "agent.hcl").write_text(AGENT % {**settings, **changes})
        (tmp_path / "token").write_text(api_server.token(account, "shop"))
        (tmp_path / "problems").touch()
        return Background([binary, "agent", "-config=agent.hcl"], {"COFFER_AGENT_PROBLEM_FILE": "problems"}, tmp_path)

    return start


@pytest.mark.parametrize(
    ("changes", "cure"),
    [
        ({"account": "default"}, "shop/default: name the application's account (in a pod: serviceAccountName)"),
        ({"mount": "k8s"}, "no auth method is enabled at auth/k8s"),
        ({"role": "no-data"}, 'write "secret/data/shop/*" in the policy'),
        ({"field": ".Data.password"}, "so write .Data.data.password"),
    ],
)
def test_an_agent_names_its_problem(start_agent, tmp_path, changes, cure):
    problems = tmp_path / "problems"
    with start_agent(**changes) as agent:
        eventually(lambda: cure in problems.read_text(), problems.read_text)
        assert agent.stop() == 0
    assert cure in agent.log.replace('\\"', '"')


def test_a_file_follows_its_secret_long_before_the_interval(start_agent, server, tmp_path):
    """The second change comes after the read that follows the subscription, so only an event can tell of it."""
    with start_agent():
        for password in ("first", "second", "third"):
            Client(server, server.root).write("secret/data/shop/web", data={"password": password})
            eventually(lambda p=password: (tmp_path / "file").read_text() == p, password, tolerate=FileNotFoundError)
    assert (tmp_path / "problems").read_text() == ""


def test_an_agent_spends_a_limited_token_only_on_its_secrets(start_agent, server, tmp_path):
    root = Client(server, server.root)
    root.write("sys/audit/uses", type="file", options={"file_path": str(tmp_path / "audit")})
    with start_agent(role="limited"):
        eventually((tmp_path / "file").exists, "the file is written")
        time.sleep(1.5)  # It would subscribe after half a second.
    root.request("DELETE", "sys/audit/uses")
    audit = (tmp_path / "audit").read_text()
    entries = [json.loads(line) for line in audit.splitlines()]
    paths = [
        entry["request"]["path"]
        for entry in entries
        if entry["type"] == "request" and entry.get("auth", {}).get("metadata", {}).get("role") == "limited"
    ]
    assert paths.count("secret/data/shop/web") == 1 and not any("events" in path for path in paths), paths


def test_a_kv_command_names_the_missing_engine(servers):
    server = servers.start()
    environment = {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root, "HOME": server.folder}

    def run(*words):
        return subprocess.run([server.binary, *words], env=environment, capture_output=True, text=True)

    failed = run("kv", "put", "secret/web", "a=b")
    assert failed.returncode == 2 and "This token sees no KV engine" in failed.stderr
    assert run(*failed.stderr.split("enable one: coffer ")[1].split()).returncode == 0
    eventually(lambda: run("kv", "put", "secret/web", "a=b").returncode == 0, "the advice has helped")


def add_role(root, name, policy):
    root.write(f"sys/policies/acl/{name}", policy=policy)
    bounds = {"bound_service_account_names": "web", "bound_service_account_namespaces": "shop"}
    root.write(f"auth/kubernetes/role/{name}", token_policies=name, **bounds)


def passwords(api_server, *names):
    secrets = json.loads(api_server.kubectl("-n", "shop", "get", "secrets", "-o=json"))["items"]
    found = {each["metadata"]["name"]: base64.b64decode(each["data"].get("password", "")).decode() for each in secrets}
    return [found.get(name) for name in names]


def test_a_login_at_the_root_follows_the_secrets_of_a_namespace(binary, api_server, server, warnings):
    root = Client(server, server.root)
    root.write("sys/namespaces/team")
    root.write("team/sys/mounts/secret", type="kv-v2")
    root.write("team/secret/data/shop/web", data={"password": "one"})
    root.write("team/sys/mounts/plain", type="kv")
    root.write("team/plain/web", password="plain")
    add_role(root, "team", 'path "team/*" { capabilities = ["read"] }')
    store, external = external_secret("store", server.url, "v2", role="team", serviceAccountRef={"name": "web"})
    store["spec"]["provider"]["vault"]["namespace"] = "team"
    store["spec"]["provider"]["vault"]["auth"]["namespace"] = "/"
    dynamic = {"namespace": "team", "mount": "plain", "path": "web", "destination": {"name": "dynamic", "create": True}}
    objects = [
        *static_secret("field", {"namespace": "team", "refreshAfter": "1h"}, {"role": "team"}),
        *static_secret("prefix", {"mount": "team/secret", "refreshAfter": "1h"}, {"role": "team"}),
        resource("VaultDynamicSecret", "dynamic", vaultAuthRef="field", **dynamic),
        store,
        external,
    ]
    api_server.kubectl("create", "-f", "-", input="".join(map(json.dumps, objects)))
    # The start of a stream can bring the first change without an event.
    for value in ("one", "two", "three"):
        root.write("team/secret/data/shop/web", data={"password": value})
        wanted = [value] * 3 + ["plain"]
        eventually(
            lambda w=wanted: passwords(api_server, "field", "prefix", "store", "dynamic") == w, warnings, every=0.3
        )
    status = subprocess.run(
        [binary, "kubernetes", "status"], env=api_server.environment, capture_output=True, text=True
    )
    assert status.stdout.count("team/secret/data/shop/web") == 3, status


def test_a_resource_says_that_a_server_which_was_down_is_now_sealed(api_server, servers, warnings):
    def cause():
        return api_server.kubectl("-n", "shop", "get", "vaultstaticsecret", "late", "-o=jsonpath={.status..message}")

    late = servers.prepare()
    api_server.kubectl("-n", "shop", "create", "secret", "generic", "secret-id", "--from-literal=id=any")
    login = {"method": "appRole", "mount": "approle", "appRole": {"roleId": "any", "secretRef": "secret-id"}}
    _, secret = static_secret("late", {}, {})
    objects = [
        resource("VaultConnection", "late", address=late.url),
        resource("VaultAuth", "late", vaultConnectionRef="late", **login),
        secret,
    ]
    api_server.kubectl("create", "-f", "-", input="".join(map(json.dumps, objects)))
    eventually(lambda: late.url in cause(), cause, every=0.5)
    late.start(wait=False)
    # After a minute, resources try again in any case.
    eventually(lambda: "Code: 503" in cause(), cause, within=50, every=1)


@pytest.mark.long
def test_a_resource_waits_for_one_approval(api_server, server, warnings):
    root = Client(server, server.root)
    root.write("sys/auth/userpass", type="userpass")
    bob = person(root, "bob")
    root.write("identity/group", name="approvers", member_entity_ids=[bob.entity])
    root.write("secret/data/held", data={"password": "approved"})
    add_role(root, "held", controlled_rule("secret/data/held"))
    objects = static_secret("held", {"path": "held"}, {"role": "held"})
    api_server.kubectl("create", "-f", "-", input="".join(map(json.dumps, objects)))
    message = eventually(lambda: warnings().get("VaultStaticSecret/held"), "the resource says why", every=0.3)
    (accessor,) = open_requests(bob)
    assert f"needs approval: coffer approval approve {accessor}" in message
    assert passwords(api_server, "held") == [None]
    bob.write("sys/control-group/authorize", accessor=accessor)
    eventually(lambda: passwords(api_server, "held") == ["approved"], "the secret arrives", every=0.3)
    assert open_requests(bob) == []

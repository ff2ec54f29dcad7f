"""Operator and agent after unplanned changes, with a real API server and PostgreSQL.

The invariants are those of `DeliverySimulationTests`. All intervals are an hour, so only a watch can be in time.
"""

import base64
import contextlib
import json
import random
import time

import pytest

from harness.client import Client
from harness.program import Silence
from harness.speed import speed_limit
from harness.waiting import eventually

from ..processes import Background, await_operator
from .test_causes import resource

POLICY = """
path "secret/data/app" { capabilities = ["read"] }
path "db/*" { capabilities = ["read"] }
path "pki/issue/app" { capabilities = ["update"] }
"""
AGENT = """
auto_auth {
  method "approle" { config = { role_id_file_path = "role-id" } }
}
template_config { static_secret_render_interval = "1h" }
"""
TEMPLATES = {
    "config": '(secret "secret/app").Data.data',
    "login": '(secret "db/creds/app").Data',
    "static": '(secret "db/static-creds/fixed").Data',
    "tls": '(secret "pki/issue/app" "common_name=app").Data',
}
RESOURCES = {
    "config": ("VaultStaticSecret", {"type": "kv-v2", "mount": "secret", "path": "app", "refreshAfter": "1h"}),
    "login": ("VaultDynamicSecret", {"mount": "db", "path": "creds/app", "refreshAfter": "1h", "revoke": True}),
    "static": ("VaultDynamicSecret", {"mount": "db", "path": "static-creds/fixed", "refreshAfter": "1h"}),
    "tls": ("VaultPKISecret", {"mount": "pki", "role": "app", "commonName": "app"}),
}
ESO = "external-secrets.io/v1"


class Shop:
    """Each kind of secret in a Secret and in a file, and a generated password."""

    def __init__(self, binary, cluster, server, database, folder):
        self.binary, self.cluster, self.server, self.database, self.folder = binary, cluster, server, database, folder
        self.root = Client(server, server.root)
        self.operator = contextlib.ExitStack()
        self.key = 0

    def kubectl(self, *words, **options):
        return self.cluster.kubectl("-n", "shop", *words, **options)

    def prepare_server(self):
        write = self.root.write
        for path, kind in (("secret", "kv-v2"), ("db", "database"), ("pki", "pki")):
            write(f"sys/mounts/{path}", type=kind)
        self.write()
        url = f"postgresql://{{{{username}}}}:{{{{password}}}}@127.0.0.1:{self.database.port}/postgres?sslmode=disable"
        account = {"username": "root", "password": "rootpw", "connection_url": url}
        write("db/config/main", plugin_name="postgresql-database-plugin", allowed_roles="*", **account)
        write(
            "db/roles/app",
            db_name="main",
            creation_statements="""CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'""",
        )
        self.database.query("create role app login")
        write("db/static-roles/fixed", db_name="main", username="app", rotation_period="24h")
        write("pki/root/generate/internal", common_name="ca", key_type="ec", ttl="700h")
        write("pki/roles/app", allow_any_name=True, key_type="ec", ttl="24h", generate_lease=True)
        write("sys/policies/acl/app", policy=POLICY)
        write("sys/auth/approle", type="approle")
        write("auth/approle/role/app", token_policies="app", bind_secret_id=False, token_bound_cidrs="127.0.0.0/8")
        write("auth/approle/role/operator", token_policies="app")
        (self.folder / "role-id").write_text(self.root.read("auth/approle/role/app/role-id")["role_id"])
        stanzas = (
            f'template {{ destination = "{name}", contents = {json.dumps("{{ " + call + " | toJSON }}")} }}\n'
            for name, call in TEMPLATES.items()
        )
        (self.folder / "agent.hcl").write_text(AGENT + "".join(stanzas))

    def start_operator(self):
        self.operator.close()
        self.cluster.kubectl("-n", "operator", "delete", "lease", "coffer-operator", "--ignore-not-found")
        command = [self.binary, "kubernetes", "operator", "-install-crds"]
        self.operator.enter_context(Background(command, {**self.cluster.environment, "OPERATOR_NAMESPACE": "operator"}))
        await_operator(self.cluster, "operator")

    def declare(self):
        role = "auth/approle/role/operator"
        login = {"roleId": self.root.read(f"{role}/role-id")["role_id"], "secretRef": "approle"}
        generator = {"generatorRef": {"kind": "Password", "name": "pw"}}
        objects = [
            resource("VaultConnection", "server", address=self.server.url),
            resource("VaultAuth", "app", vaultConnectionRef="server", method="appRole", mount="approle", appRole=login),
            resource("Password", "pw", "generators.external-secrets.io/v1alpha1", length=16),
            resource("ExternalSecret", "once", ESO, refreshPolicy="CreatedOnce", dataFrom=[{"sourceRef": generator}]),
        ]
        for name, (kind, spec) in RESOURCES.items():
            pod = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": "a", "image": "none"}]}}
            targets = [{"kind": "Deployment", "name": name}]
            common = {"vaultAuthRef": "app", "destination": {"name": name, "create": True}}
            objects += [
                resource(
                    "Deployment", name, "apps/v1", replicas=0, selector={"matchLabels": {"app": name}}, template=pod
                ),
                resource(kind, name, rolloutRestartTargets=targets, **common, **spec),
            ]
        self.cluster.kubectl("create", "namespace", "shop")
        secret_id = self.root.write(f"{role}/secret-id")["secret_id"]
        self.kubectl("create", "secret", "generic", "approle", f"--from-literal=id={secret_id}")
        self.kubectl("create", "-f", "-", input="".join(map(json.dumps, objects)))

    # What workloads have

    def items(self, kinds):
        return json.loads(self.kubectl("get", kinds, "-o=json"))["items"]

    def secrets(self):
        return {
            item["metadata"]["name"]: {key: base64.b64decode(text).decode() for key, text in item["data"].items()}
            for item in self.items("secrets")
        }

    def files(self):
        return {name: json.loads((self.folder / name).read_text()) for name in TEMPLATES}

    def check_credentials(self):
        key = self.root.read("secret/data/app")["data"]["key"]
        for held in (self.secrets(), self.files()):
            assert held["config"]["key"] == key
            assert self.root.read("pki/cert/" + held["tls"]["serial_number"])["revocation_time"] == 0
            for login in (held["login"], held["static"]):
                assert self.login_error(login) is None
        return True

    def login_error(self, login):
        """Credentials are replaced in any order, so a dead login can be the last sign that a fault is not over."""
        try:
            assert self.database.query("select 1", user=login["username"], password=login["password"]) == ["1"]
        except RuntimeError as refusal:
            return refusal
        return None

    def restarts(self):
        """Also ends the rollouts, because nothing else does."""
        counts = {}
        for item in self.items("deployments"):
            name, generation = item["metadata"]["name"], item["metadata"]["generation"]
            counts[name] = generation - 1
            if item["status"].get("observedGeneration") != generation:
                status = json.dumps({"status": {"observedGeneration": generation}})
                self.kubectl("patch", "deployment", name, "--subresource=status", "--type=merge", "-p", status)
        return counts

    def is_settled(self):
        conditions = [each for item in self.items("vss,vds,vps") for each in item["status"]["conditions"]]
        return all(each["status"] == "True" or each["type"] == "Revocation" for each in conditions)

    # Faults. Each returns the workloads that must restart.

    def write(self):
        self.key += 1
        self.root.write("secret/data/app", data={"key": str(self.key)})
        return ["config"]

    def revoke_tokens(self):
        self.root.write("sys/leases/revoke-prefix/auth/approle")
        return [*self.write(), "login", "tls"]

    def revoke_credentials(self):
        self.root.write("sys/leases/revoke-prefix/db/creds/app")
        self.root.write("db/rotate-role/fixed")
        for held in (self.secrets(), self.files()):
            self.root.write("pki/revoke", serial_number=held["tls"]["serial_number"])
        return ["login", "static", "tls"]

    def replace_mount(self):
        self.key += 1
        self.root.write("sys/mounts/next", type="kv-v2")
        self.root.write("next/data/app", data={"key": str(self.key)})
        self.root.request("DELETE", "sys/mounts/secret")
        self.root.write("sys/remount", **{"from": "next", "to": "secret"})
        return ["config"]

    def replace_authority(self):
        """Later certificates have no lease, so only their issuer tells when they are dead."""
        self.root.write("sys/mounts/next-pki", type="pki")
        self.root.write("next-pki/root/generate/internal", common_name="ca", key_type="ec", ttl="700h")
        self.root.write("next-pki/roles/app", allow_any_name=True, key_type="ec", ttl="24h")
        self.root.request("DELETE", "sys/mounts/pki")
        self.root.write("sys/remount", **{"from": "next-pki", "to": "pki"})
        return ["tls"]

    def restore(self):
        def config():
            return json.loads(self.kubectl("get", "secret", "config", "-o=json"))

        snapshot, before = self.root.answer("GET", "sys/storage/raft/snapshot").body, config()
        self.root.write("secret/data/app", data=self.root.read("secret/data/app")["data"])
        # With a later origin, the restore would hold the Secret if the next write came before the operator's next look.
        eventually(lambda: config()["data"] != before["data"], "the new version arrives", every=0.5)
        assert config()["metadata"]["annotations"] == before["metadata"]["annotations"]
        with contextlib.closing(self.server.connection(self.server.root, 60)) as connection:
            assert connection.request("POST", "/v1/sys/storage/raft/snapshot", snapshot).status in (200, 204)
        eventually(lambda: self.root.answer("GET", "secret/data/app").status == 200, "the server is back")
        return self.write()

    def keep_books(self):
        mark = f"v{time.time_ns()}"
        self.root.write("secret/data/app", data=self.root.read("secret/data/app")["data"])
        self.kubectl("label", "secret", "approle", "--overwrite", f"helm.sh/chart={mark}")
        self.kubectl("patch", "secret", "once", "-p", '{"data": {"extra": "eA=="}}')
        self.kubectl("patch", "vconn/server", "--type=merge", "-p", '{"spec": {"timeout": "30s"}}')
        labels = json.dumps({"spec": {"destination": {"labels": {"team": mark}}}})
        self.kubectl("patch", "vds/login", "vps/tls", "--type=merge", "-p", labels)
        eventually(lambda: len(self.kubectl("get", "secrets", "-l", f"team={mark}", "-o=name").split()) == 2, "labels")
        return []

    def force_after_a_kill(self):
        self.start_operator()
        self.kubectl("delete", "secret", "login")
        return ["login"]


FAULTS = [
    Shop.revoke_tokens, Shop.revoke_credentials, Shop.replace_mount, Shop.restore, Shop.keep_books,
    Shop.force_after_a_kill,
]  # fmt: skip
NOT_YET = (AssertionError, KeyError, OSError, Silence)


@pytest.fixture
def shop(binary, api_server, servers, postgresql, tmp_path):
    shop = Shop(binary, api_server, servers.start(), postgresql, tmp_path)
    shop.prepare_server()
    with shop.operator, Background([binary, "agent", "-config=agent.hcl"], {"VAULT_ADDR": shop.server.url}, tmp_path):
        shop.start_operator()
        shop.declare()
        eventually(lambda: shop.check_credentials() and shop.secrets()["once"], "all arrive", every=1, tolerate=NOT_YET)
        yield shop


@pytest.mark.timeout(900)
@speed_limit(5)
def test_the_invariants_hold(shop, limit):
    password, restarts = shop.secrets()["once"]["password"], dict.fromkeys(RESOURCES, 0)
    for fault in [*random.Random(1).sample(FAULTS, len(FAULTS)), *[Shop.replace_authority] * 2]:
        for name in fault(shop):
            restarts[name] += 1
        start = time.monotonic()
        eventually(shop.check_credentials, f"all work after {fault.__name__}", every=0.5, tolerate=NOT_YET)
        print(f"{fault.__name__}: {time.monotonic() - start:.1f} s")
        assert limit is None or time.monotonic() - start < limit
        eventually(
            lambda: shop.restarts() == restarts and shop.is_settled(),
            lambda fault=fault: f"after {fault.__name__}, {shop.restarts()} are {restarts}",
            every=1,
            tolerate=KeyError,
        )
        assert shop.secrets()["once"]["password"] == password
    users = sorted(held["login"]["username"] for held in (shop.secrets(), shop.files()))
    query = "select rolname from pg_roles where rolname like 'v-%'"
    eventually(lambda: sorted(shop.database.query(query)) == users, "only held logins remain", every=1)
    assert shop.restarts() == restarts

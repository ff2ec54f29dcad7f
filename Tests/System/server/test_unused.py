"""The list of what is unused. `UnusedTests` has the rules that need no other program."""

import contextlib
import json
from pathlib import Path

import pytest

from browser.interface import kubernetes_cluster as kubernetes
from harness.client import Client
from harness.faults import Clock
from harness.program import Silence
from harness.subscribers import Lines
from harness.waiting import HANG_LIMIT, eventually

from .configuration.administrator import Administrator

pytestmark = pytest.mark.independent
DAY = 86400


def start(servers, **options):
    server = servers.prepare(**options)
    server.clock = Clock(server)
    server.start()
    return server


def report(root, prefix=""):
    return root.read(prefix + "sys/unused?days=7")


def unused(root, prefix=""):
    return {row["path"]: row["state"] for row in report(root, prefix)["objects"]}


def go_to_day(day, *nodes):
    """Waits until uses are counted, and then moves the clocks."""
    root = Client(nodes[0], nodes[0].root)
    eventually(lambda: report(root)["counted_since"], "uses are counted")
    for node in nodes:
        node.clock.shift(day * DAY)
    eventually(lambda: root.answer("POST", "sys/clock/reset", {}).status < 300, "the clock is trusted")


def put(root, *names):
    for name in names:
        root.write(f"secret/data/{name}", data={"a": "b"})


def test_logins_credentials_renewals_and_watches_are_uses(servers, tmp_path):
    server = start(servers, dev=True)
    root = Administrator(server, tmp_path)
    put(root, "idle", "watched")
    root.write("sys/auth/approle", type="approle")
    root.write("sys/mounts/pki", type="pki", config={"max_lease_ttl": "8760h"})
    root.write("pki/root/generate/internal", common_name="ca", key_type="ec", ttl="8000h")
    for name in ("idle", "live", "renewed", "used"):
        root.write(f"auth/approle/role/{name}", role_id=name, bind_secret_id=False, token_bound_cidrs="127.0.0.1")
        root.write(f"pki/roles/{name}", allow_any_name=True, key_type="ec", ttl="700h", generate_lease=name == "live")
    root.write("auth/approle/role/used", token_type="batch")
    root.write("pki/issue/live", common_name="a")
    root.login("auth/approle/login", role_id="live")
    renewed = root.login("auth/approle/login", role_id="renewed")
    root.run("unused -days=7", status=2, says=["Uses are counted since", "for 0 of 7 whole days"])

    go_to_day(8, server)
    root.login("auth/approle/login", role_id="used")
    root.write("pki/issuer/default/issue/used", common_name="a")
    renewed.write("auth/token/renew-self")
    renewed.write("auth/token/revoke-self")
    with contextlib.closing(Lines(server.port, server.root, timeout=HANG_LIMIT)) as stream:
        stream.subscribe("kv*?watch=1s&path=secret/data/watched").line()
    root.read("sys/doctor")
    root.run("kv find -value=b secret/", says=["secret/idle"])
    root.read("auth/approle/role/idle")
    root.write("auth/approle/role/idle/role-id", role_id="other")
    idle = ["secret/idle", "pki/roles/idle", "pki/roles/renewed", "auth/approle/role/idle"]
    assert unused(root) == dict.fromkeys(idle, "unused")
    root.run("unused -days=7", says=["still referred to: 2. Listed: 4.", "none counted", *idle])
    rows = json.loads(root.run("unused -days=7 -format=json auth/approle").stdout)["objects"]
    assert [row["path"] for row in rows] == ["auth/approle/role/idle"]


def test_a_renewed_lease_is_a_use_of_its_role(servers, postgresql):
    server = start(servers, dev=True)
    root = Client(server, server.root)
    username, password = postgresql.administrator
    root.write("sys/mounts/db", type="database")
    root.write("db/config/a", **postgresql.configuration(), username=username, password=password, allowed_roles="*")
    leases = {}
    for name in ("idle", "renewed"):
        root.write(f"db/roles/{name}", db_name="a", creation_statements=postgresql.creation_statements)
        leases[name] = root.request("GET", f"db/creds/{name}")["lease_id"]
    go_to_day(8, server)
    assert unused(root) == {}
    root.write("sys/leases/renew", lease_id=leases["renewed"])
    for lease in leases.values():
        root.write("sys/leases/revoke", lease_id=lease, sync=True)
    assert unused(root) == {"db/roles/idle": "unused"}


def test_declarations_and_tokens_also_count_in_a_namespace(servers, tmp_path):
    server = start(servers, dev=True)
    root = Administrator(server, tmp_path)
    put(root, "idle", "smtp", "bind")
    root.write("sys/auth/approle", type="approle")
    root.save(
        "apps.hcl",
        """app_defaults { kv_mount = "secret" }
        app "shop" {
          service_accounts = []
          generate "key" {}
        }
        app "mail" {
          service_accounts = []
          copy "KEY" { from = "secret/smtp#a" }
        }""",
    )
    root.run("config apply apps.hcl")
    root.save(
        "roles.hcl",
        """approle_role "approle" "declared" {}
        auth_method "people" { type = "userpass" }
        userpass_user "people" "robot" { password = "${kv.secret/bind#a}" }""",
    )
    root.run("config apply -owner=roles roles.hcl")
    root.write("sys/namespaces/team")
    root.write("team/sys/mounts/secret", type="kv")
    for name in ("idle", "named", "read"):
        root.write(f"team/secret/{name}", a="b")
    root.write("sys/policies/acl/above", policy='path "team/secret/named" { capabilities = ["read"] }')
    root.login("auth/token/create", policies=["above"])
    go_to_day(8, server)
    root.read("team/secret/read")
    assert unused(root) == unused(root, "team/") == {"secret/idle": "unused"}
    assert [report(root, prefix)["referenced"] for prefix in ("", "team/")] == [5, 1]


def test_kubernetes_resources_count_and_unknown_ones_are_named(servers):
    cronjob = kubernetes.with_roles("nightly")["pods"]
    cronjob["metadata"]["annotations"]["vault.hashicorp.com/agent-inject-secret-a"] = "secret/nightly"
    objects = {
        "vaultauths": [kubernetes.with_roles("shop")["vaultauths"]],
        "vaultstaticsecrets": [kubernetes.static_secret("database", True, vaultAuthRef="shop-auth")],
        "deployments": [kubernetes.named("stopped", {"replicas": 0, "template": cronjob})],
    }
    server = kubernetes.prepare(servers, objects)
    server.clock = Clock(server)
    server.start()
    root = Client(server, server.root)
    put(root, "shop/database", "nightly", "idle")
    root.write("sys/auth/kubernetes", type="kubernetes")
    for name in ("shop", "idle"):
        root.write(
            f"auth/kubernetes/role/{name}", bound_service_account_names="a", bound_service_account_namespaces="a"
        )
    go_to_day(8, server)
    assert unused(root) == {"secret/idle": "unknown", "auth/kubernetes/role/idle": "unknown"}
    assert report(root)["gaps"] == [
        "The server may not list these Kubernetes resources: cronjobs.",
        "The login roles of some Kubernetes resources or workloads are not known.",
    ]


def test_uses_survive_a_restart_but_not_a_restore(servers):
    server = start(servers)
    root = Client(server, server.root)
    root.write("sys/mounts/secret", type="kv-v2")
    put(root, "idle", "read")
    go_to_day(8, server)
    since = report(root)["counted_since"]
    snapshot = root.answer("GET", "sys/storage/raft/snapshot").body
    root.read("secret/data/read")
    server.stop()
    server.start()
    assert (unused(root), report(root)["counted_since"]) == ({"secret/idle": "unused"}, since)

    server.kill()
    server.start()
    assert unused(root) == {"secret/idle": "unknown"}
    assert "a node crashed" in report(root)["gaps"][0]
    go_to_day(17, server)
    assert unused(root) == {"secret/idle": "unused", "secret/read": "unused"}

    root.request("POST", "sys/storage/raft/snapshot", snapshot)
    assert (unused(root), report(root)["counted_days"]) == ({}, 0)


def test_reads_on_standbys_count_and_survive_a_failover(servers):
    first = start(servers)
    nodes = [first, *(start(servers, node=name, joins=first) for name in ("two", "three"))]
    root = Client(first, first.root)
    eventually(lambda: len(root.read("sys/storage/raft/autopilot/state")["voters"]) == 3, "three nodes vote")
    root.write("sys/audit/file", type="file", options={"file_path": "audit.log"})
    root.write("sys/mounts/secret", type="kv-v2")
    put(root, "idle", "probe", "leader", "standby", "stopping")
    go_to_day(8, *nodes)

    def serves(node, name):
        Client(node, first.root).read(f"secret/data/{name}")
        log = Path(node.folder, "audit.log")
        return log.exists() and f"secret/data/{name}" in log.read_text()

    eventually(lambda: serves(nodes[1], "probe") and serves(nodes[2], "probe"), "the standbys serve reads")
    assert serves(nodes[1], "standby")
    assert unused(root) == dict.fromkeys(["secret/idle", "secret/leader", "secret/stopping"], "unused")

    def await_list(expected):
        client = Client(nodes[1], first.root)
        eventually(lambda: unused(client) == expected, f"the list is {expected}", tolerate=(AssertionError, Silence))
        return report(client)

    assert serves(nodes[2], "stopping")
    nodes[2].stop()
    assert "a node is down" in await_list({"secret/idle": "unknown", "secret/leader": "unknown"})["gaps"][0]
    nodes[2].start()
    root.read("secret/data/leader")
    first.stop()
    first.start()
    assert await_list({"secret/idle": "unused"})["complete"]

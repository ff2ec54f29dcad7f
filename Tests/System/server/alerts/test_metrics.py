"""Compares the server's metrics with those of Vault, and with those that the alert rules and the dashboard use."""

import contextlib
import json
import re
from pathlib import Path

import pytest

from harness import server_logs
from harness.alerts import firing
from harness.client import Client
from harness.paths import ROOT
from harness.ports import free_port
from harness.program import Connection
from harness.server_process import launch
from harness.waiting import eventually

NAME = re.compile(r"\b(?:vault|process)_[a-zA-Z_]+")
# Metrics of other programs, and those that need TLS, a schedule, a limit of memory, or an audit log of an hour.
ELSEWHERE = re.compile(
    r"vault_(operator|proxy)_|vault_autosnapshots_|vault_audit_device_seconds_until_full|vault_http_certificate_expiry"
    r"|vault_runtime_memory_limit_bytes"
)
# What `load` causes.
COUNTED = [
    'vault_token_count_by_auth{auth_method="userpass"',
    # The root token, and that of a login, which lasts more than 30 days.
    'vault_token_count_by_ttl{cluster="c1",creation_ttl="+Inf",namespace="root"} 2\n',
    'vault_token_count_by_policy{cluster="c1",namespace="root",policy="root"} 1\n',
    'vault_token_count_by_policy{cluster="c1",namespace="root",policy="default"} 1\n',
    'vault_secret_pki_expiring_issuers{mount_point="pki/",namespace="root"} 1\n',
]


def load(admin):
    """What the recording in vault-metrics.tsv did."""
    admin.write("sys/mounts/secret", type="kv", options={"version": "2"})
    admin.write("sys/mounts/kv1", type="kv")
    admin.write("sys/mounts/transit", type="transit")
    admin.write("sys/mounts/pki", type="pki")
    admin.write("sys/auth/userpass", type="userpass")
    admin.write("secret/data/a", data={"x": "1"})
    admin.read("secret/data/a")
    admin.request("LIST", "secret/metadata/")
    admin.write("kv1/a", x="1")
    admin.request("LIST", "kv1/")
    admin.request("DELETE", "kv1/a")
    admin.write("transit/keys/k")
    admin.write("pki/root/generate/internal", common_name="x", not_before_duration="1000h", ttl="10h")
    admin.write("sys/policies/acl/p1", policy='path "secret/*" { capabilities = ["read"] }')
    admin.write("auth/userpass/users/u", password="p", policies="p1")
    admin.login("auth/userpass/login/u", password="p").read("secret/data/a")
    admin.write("auth/token/revoke", token=admin.login("auth/token/create", ttl="1h").token)


@pytest.fixture(scope="module")
def stranger(module_servers):
    """A client without a token, of a server that has had some requests."""
    server = module_servers.start(
        audit=True, extra='cluster_name = "c1"', listener="telemetry { unauthenticated_metrics_access = true }"
    )
    load(Client(server, server.root))
    return Client(server)


@pytest.fixture(scope="module")
def metrics(stranger):
    def counted():
        text = stranger.answer("GET", "sys/metrics?format=prometheus").body.decode()
        return all(line in text for line in COUNTED) and text

    # The server counts every minute.
    return eventually(counted, f"the metrics have {COUNTED}", within=150, every=1)


@pytest.fixture(scope="module")
def families(metrics):
    """{name: (type, labels)}"""
    found = {}
    for line in metrics.splitlines():
        if line.startswith("# TYPE "):
            _, _, name, kind = line.split()
            found[name] = (kind, set())
        elif line and not line.startswith("#"):
            name, labels = re.match(r"([^{ ]+)(?:\{(.*)\})?", line).groups()
            found[family_of(name, found)][1].update(set(re.findall(r'(\w+)="', labels or "")) - {"quantile"})
    return found


def family_of(name, families):
    return name if name in families else re.sub(r"_(sum|count)$", "", name)


@pytest.mark.usefixtures("metrics")
def test_the_status_warns_of_an_issuer_that_expires(stranger):
    warnings = stranger.request("GET", "sys/seal-status")["warnings"]
    assert any(warning.startswith("1 PKI issuer needs a successor") for warning in warnings), warnings


def test_each_kind_of_problem_has_an_alert(metrics, tmp_path):
    healthy = re.sub(r"^(vault_core_problem\S+|vault_secret_pki_expiring_issuers\S+) 1$", r"\1 0", metrics, flags=re.M)
    kinds = set(re.findall(r'vault_core_problem{kind="(\w+)"}', metrics))
    # Their rules are older than the list, and use metrics of their own.
    kinds -= {"sealed", "audit_failing", "leases_irrevocable", "issuer_expiring", "secrets_overdue"}
    assert len(kinds) > 30
    assert firing(healthy, tmp_path) == set()
    found = firing(re.sub(r"^(vault_core_problem\S+) 0$", r"\1 1", healthy, flags=re.M), tmp_path)
    assert sorted(kind for _, kind in found) == sorted(kinds)


def test_a_server_that_is_gone_or_short_of_memory_has_an_alert(metrics, tmp_path):
    assert firing("", tmp_path) == {("CofferAbsent", "")}
    assert firing("", tmp_path, "configuration") == {("CofferConfigurationWatchAbsent", "")}
    used = re.search(r"^process_resident_memory_bytes (\S+)", metrics, re.M)[1]
    unlimited = re.sub(r"^vault_runtime_memory_limit_bytes .*", "", metrics, flags=re.M)
    assert ("CofferMemory", "") in firing(f"{unlimited}\nvault_runtime_memory_limit_bytes {used}", tmp_path)


def test_a_node_that_was_never_unsealed_has_the_series_that_alerts_compare_with_0(servers):
    def lines():
        return Client(server).answer("GET", "sys/metrics?format=prometheus").body.decode().splitlines()

    server = servers.prepare(listener="telemetry { unauthenticated_metrics_access = true }")
    server.start(wait=False)
    assert set(eventually(lines, "it has metrics", tolerate=OSError)) >= {
        'vault_core_active{cluster="unknown"} 0',
        'vault_core_unsealed{cluster="unknown"} 0',
        "vault_core_unseal_keys_waiting 0",
        "vault_core_emergency_access_refused 0",
        "vault_autosnapshots_save_errors 0",
    }


def test_the_size_of_the_last_snapshot_outlasts_a_restart(servers, tmp_path):
    def size():
        text = root.answer("GET", "sys/metrics?format=prometheus").body.decode()
        return re.findall(r'^vault_autosnapshots_snapshot_size{name="daily"} ([1-9]\d*)', text, re.M)

    server = servers.start()
    root = Client(server, server.root)
    settings = {"interval": "24h", "storage_type": "local", "path_prefix": str(tmp_path), "local_max_space": 1 << 30}
    root.write("sys/storage/raft/snapshot-auto/config/daily", **settings)
    before = eventually(size, "the first snapshot is stored")
    server.stop()
    server.start()
    assert eventually(size, "the size is known") == before


def test_an_agent_has_the_series_of_its_alerts_before_their_first_event(binary, tmp_path):
    def lines():
        with contextlib.closing(Connection(port)) as connection:
            return connection.request("GET", "/agent/v1/metrics?format=prometheus").body.decode().splitlines()

    port, configuration = free_port(), tmp_path / "agent.hcl"
    configuration.write_text(
        f'vault {{ address = "http://127.0.0.1:{port + 1}" }}\napi_proxy {{}}\n'
        f'listener "tcp" {{\n  address = "127.0.0.1:{port}"\n  tls_disable = true\n}}'
    )
    agent = launch([binary, "agent", f"-config={configuration}"], tmp_path / "agent.log")
    try:
        wanted = {"vault_agent_watch_down 0", "vault_proxy_error 0"}
        eventually(lambda: set(lines()) >= wanted, f"the metrics have {wanted}", tolerate=OSError)
    finally:
        agent.kill()
        agent.wait()
        server_logs.release(tmp_path / "agent.log")


def test_syncs_of_the_log_are_measured(metrics):
    assert re.search(r"^vault_raft_fsync_count [1-9]", metrics, re.M)


def test_the_metrics_of_vault_exist_with_their_types_and_labels(families):
    wanted = {}
    for line in Path(__file__).with_name("vault-metrics.tsv").read_text().splitlines():
        name, kind, labels, reason = [*line.split("\t"), "", "", ""][:4]
        if not line.startswith("#") and not reason:
            wanted[name] = (kind, set(labels.split(",")) - {""})
    assert wanted
    assert {name: families.get(name) for name in wanted} == wanted


@pytest.mark.parametrize("file", ["server-alerts.yaml", "operator-alerts.yaml", "grafana-dashboard.json"])
def test_rules_and_dashboard_use_only_metrics_that_exist(families, file):
    text = (ROOT / "Deploy/Monitoring" / file).read_text()
    if file.endswith(".json"):
        expressions = [target["expr"] for panel in json.loads(text)["panels"] for target in panel.get("targets", [])]
    else:
        expressions = re.findall(r"expr: (.*)", text)
    names = set(NAME.findall("\n".join(expressions)))
    assert names
    assert {name for name in names if family_of(name, families) not in families and not ELSEWHERE.match(name)} == set()

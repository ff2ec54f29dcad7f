"""Audit, events, quotas, metrics and `doctor` serve all namespaces, and keep them apart."""

import contextlib
import itertools
import json
import subprocess

import pytest

from harness.client import Client
from harness.subscribers import Lines
from harness.waiting import HANG_LIMIT, eventually

NUMBERS = itertools.count()


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(audit=True)
    client = Client(server, server.root)
    client.write("sys/mounts/kv", type="kv-v2")
    client.write("kv/data/x", data={})
    return client


@pytest.fixture
def log(root):
    return f"{root.server.folder}/audit.log"


def tenant(root, parent=""):
    """The path of a new namespace with the secret `kv/x`."""
    path = root.write(f"{parent}sys/namespaces/t{next(NUMBERS)}")["path"]
    root.write(path + "sys/mounts/kv", type="kv-v2")
    root.write(path + "kv/data/x", data={"v": "1"})
    return path


def reader(root, namespace, path="kv/*"):
    root.write(namespace + "sys/policies/acl/reader", policy=f'path "{path}" {{ capabilities = ["read", "list"] }}')
    return root.login(namespace + "auth/token/create", policies=["reader"], ttl="1h")


def coffer(client, *words):
    environment = {"VAULT_ADDR": client.server.url, "VAULT_TOKEN": client.token, "HOME": client.server.folder}
    return subprocess.run([client.server.binary, *words], env=environment, capture_output=True, text=True, check=False)


def reads(root, *namespaces):
    return [root.answer("GET", namespace + "kv/data/x").status for namespace in namespaces]


def logins(root, *namespaces):
    fields = {"policies": ["default"], "ttl": "1h"}
    return [root.answer("POST", namespace + "auth/token/create", fields).status for namespace in namespaces]


def stream(client, namespace="", query=""):
    return contextlib.closing(Lines(client.server.port, client.token).subscribe("kv*" + query, namespace=namespace))


def change(root, *namespaces):
    for namespace in namespaces:
        root.write(namespace + "kv/data/x", data={})


def sources(lines, count):
    return [json.loads(lines.line())["data"]["namespace"] for _ in range(count)]


def test_a_quota_of_a_mount_stays_in_its_namespace(root):
    a, b = tenant(root), tenant(root)
    root.write("sys/quotas/rate-limit/own", path="kv/", rate=1, interval="1h")
    root.write("sys/quotas/rate-limit/theirs", path=a + "kv", rate=2, interval="1h")
    assert reads(root, b, b, b, a, a, a, "", "") == [200, 200, 200, 200, 200, 429, 200, 429]
    root.write(a + "sys/remount", **{"from": "kv", "to": "moved"})
    eventually(lambda: root.read("sys/quotas/rate-limit/theirs")["path"] == a + "moved/", "the quota follows")
    assert root.read("sys/quotas/rate-limit/own")["path"] == "kv/"
    root.request("DELETE", "sys/quotas/rate-limit/own")


def test_descendants_share_the_nearest_inheritable_quota(root):
    a = tenant(root)
    child = tenant(root, a)
    root.write("sys/quotas/rate-limit/outer", path=a, rate=1, interval="1h")
    assert reads(root, child, child, a, a) == [200, 200, 200, 429]
    root.write("sys/quotas/rate-limit/outer", path=a, rate=1, interval="1h", inheritable=True)
    root.write("sys/quotas/rate-limit/outer", path=a, rate=2, interval="1h")
    assert reads(root, child, a, child, "") == [200, 200, 429, 200]
    root.write("sys/quotas/rate-limit/inner", path=child, rate=1, interval="1h")
    assert reads(root, child, child) == [200, 429]
    for fields, error in [
        ({"path": a + "kv", "inheritable": True}, "only namespace quotas"),
        ({"path": a, "role": "r"}, "needs the path of an auth mount"),
        ({"path": a + "missing"}, "invalid mount path"),
        ({"path": a}, "similar properties"),
    ]:
        root.is_refused("POST", "sys/quotas/rate-limit/bad", {"rate": 1, **fields}, status=400, error=error)
    for name in ("outer", "inner"):
        root.request("DELETE", "sys/quotas/rate-limit/" + name)


def test_lease_quotas_survive_a_restart_and_end_with_their_namespace(root):
    a, b = tenant(root), tenant(root)
    child = tenant(root, a)
    assert logins(root, child) == [200]
    root.write("sys/quotas/lease-count/a", path=a, max_leases=2, inheritable=True)
    root.write("sys/quotas/lease-count/b", path=b + "auth/token/", max_leases=1)
    assert logins(root, "", a, child, b, b) == [200, 200, 429, 200, 429]
    root.server.stop()
    root.server.start()
    assert logins(root, a, b, "") == [429, 429, 200]
    root.request("DELETE", "sys/namespaces/" + b.strip("/"))
    eventually(lambda: root.read("sys/quotas/lease-count?list=true")["keys"] == ["a"], "the quota is removed")
    root.request("DELETE", "sys/quotas/lease-count/a")


def test_events_come_only_from_the_namespaces_that_were_asked_for(root):
    a, b = tenant(root), tenant(root)
    child = tenant(root, a)
    with stream(root) as top, stream(root, a) as own, stream(root, a, "?namespaces=*") as below:
        change(root, b, child, "", a)
        assert (sources(top, 1), sources(own, 1), sources(below, 2)) == ([""], [a], [child, a])


def test_events_need_rights_in_their_own_namespace(root):
    a, b = tenant(root), tenant(root)
    child = tenant(root, a)
    inside, above = reader(root, a), reader(root, "", a + "kv/*")
    with stream(inside, a, "?namespaces=*") as first, stream(above, "", "?namespaces=*") as second:
        change(root, "", b, child, a)
        assert sources(first, 1) == sources(second, 1) == [a]
    for other in ("", b):
        inside.is_refused("GET", other + "sys/events/subscribe/*")
    root.is_refused("GET", "sys/events/subscribe/*?namespaces=" + "x" * 1025, status=400, error="at most")


@pytest.mark.long
def test_a_lock_ends_the_streams_of_a_namespace(root):
    a = tenant(root)
    with stream(reader(root, a), a) as lines:
        root.write("sys/namespaces/api-lock/lock/" + a.strip("/"))
        lines.socket.settimeout(HANG_LIMIT)
        assert b"locked or deleted" in eventually(lines.line, "the stream ends")


def test_searches_of_the_audit_log_keep_equal_paths_apart(root, log):
    a = tenant(root)

    def through_api(**fields):
        return {entry["namespace"] for entry in root.write("sys/audit-entries", limit=1, **fields)["entries"]}

    def through_command(*flags):
        entries = json.loads(coffer(root, "audit", "query", "-format=json", *flags, log).stdout)
        return {entry["request"]["namespace"].get("path", "") for entry in entries}

    reads(root, "", a)
    assert through_api(paths=["kv/data/x"]) == through_command("-path=kv/**") == {""}
    assert through_api(paths=[a + "kv/data/x"]) == through_command(f"-path={a}kv/**") == {a}
    assert through_api(paths=["kv/data/x"], namespace=a) == through_command("-path=kv/**", f"-namespace={a}") == {a}
    assert through_command("-namespace=root") == {""}


def test_a_simulation_uses_only_the_requests_that_its_policies_decide(root, log, tmp_path):
    a, b = tenant(root), tenant(root)
    child = tenant(root, a)
    reader(root, a, "+/kv/*").read(child + "kv/data/x")
    reader(root, b).read(b + "kv/data/x")
    policy = tmp_path / "reader.hcl"
    policy.write_text('path "kv/*" { capabilities = ["read"] }')
    denied, unchanged = (
        coffer(root, "policy", "simulate", f"-audit={log}", f"-policy={name}:reader={policy}") for name in (a, b)
    )
    assert (denied.returncode, unchanged.returncode) == (2, 0)
    assert child + "kv/data/x" in denied.stdout


@pytest.mark.parametrize("by_header", [False, True])
def test_a_leak_revokes_only_the_readers_of_that_tenants_secret(root, by_header):
    a, b = tenant(root), tenant(root)
    readers = [(reader(root, a), a), (reader(root, "", a + "kv/*"), a), (reader(root, b), b)]
    assert [reads(*each) for each in readers] == [[200], [200], [200]]
    done = coffer(root, "emergency", "revoke", *([f"-namespace={a}", "kv/x"] if by_header else [a + "kv/x"]))
    assert [reads(*each) for each in readers] == [[403], [403], [200]], done


def test_doctor_names_locks_and_what_it_leaves_out(root):
    a = tenant(root)
    child = tenant(root, a)
    root.write("sys/namespaces/api-lock/lock/" + child.strip("/"))
    outside, inside = coffer(root, "doctor").stdout, coffer(root, "doctor", f"-namespace={a}").stdout
    for report in (outside, inside):
        assert f"[warning] namespaces: {child} is locked" in report
        assert "[skipped] namespaces: the mounts, leases and policies" in report
    assert "belong to the root namespace" in inside
    assert "belong to the root namespace" not in outside
    assert "may not read" not in inside


@pytest.mark.long
def test_tenants_choose_no_name_or_label_of_a_metric(root):
    a = tenant(root)
    root.write(a + "sys/namespaces/chosen")
    root.write(a + "chosen/sys/mounts/chosen", type="kv")
    root.write(a + "chosen/chosen/x", v="1")
    root.server.stop()
    root.server.start()

    def gauge(name):
        gauges = root.request("GET", "sys/metrics")["Gauges"]
        return [g["Value"] for g in gauges if g["Name"].endswith(name) and g["Labels"]["namespace"] == a.strip("/")]

    assert eventually(lambda: gauge("secret.kv.count"), "the secrets are counted", every=0.3) == [2]
    root.read(a + "chosen/chosen/x")
    root.login(a + "chosen/auth/token/create", policies=["chosen"])
    assert b"chosen" not in root.answer("GET", "sys/metrics").body

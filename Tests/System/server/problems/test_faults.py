"""Ties the signals to the truth. Each fault breaks the leader, yields, and then does what its remedy says."""

import contextlib
import json
import os
import signal
import subprocess
from pathlib import Path

import pytest

from harness.alerts import firing
from harness.bucket import Bucket
from harness.kms import KMS
from harness.ports import free_port
from harness.postgresql import Cluster as PostgreSQL
from harness.subscribers import Lines
from harness.waiting import eventually
from kubernetes.processes import Background

from .site import Site, Workload, run

pytestmark = pytest.mark.independent
# The chart's, which installations keep with --reuse-values.
LIVENESS = "standbyok=true&sealedcode=204&uninitcode=204&removedcode=204"


def full_data_volume(site, node):
    node.data.fill()
    yield
    node.data.free()


def read_only_data_volume(site, node):
    node.protection.begin(node.store)
    yield
    node.protection.end()
    eventually(lambda: site.health(node, LIVENESS).status == 500, "a restart would help now")
    eventually(lambda: "end" in site.receiver.events("volume_read_only"), "the owner is told of the end")
    node.kill()
    node.start()


def full_audit_volume(site, node):
    node.audit_volume.fill()
    yield
    node.audit_volume.free()


def read_only_audit_volume(site, node):
    node.protection.begin(node.audit_volume.folder)
    yield
    node.protection.end()


def lost_majority(site, node):
    for other in site.nodes[1:]:
        other.kill()
    yield
    for other in site.nodes[1:]:
        other.start(wait=False)


def sealed(site, node):
    site.command(node, "operator", "seal")
    yield
    site.command(node, "operator", "unseal", node.recovery_key)


def silent_seal(site, node):
    site.kms.process.send_signal(signal.SIGSTOP)
    for each in site.nodes:
        each.clock.shift(11 * 60)
    yield
    site.kms.process.send_signal(signal.SIGCONT)
    site.command(node, "operator", "verify-seal")


def silent_bucket(site, node):
    schedule = ["write", "sys/storage/raft/snapshot-auto/config/nightly", "interval=24h", "storage_type=aws-s3"]
    schedule += ["aws_s3_bucket=b", "aws_s3_region=r", "aws_access_key_id=a", "aws_secret_access_key=b"]
    schedule += ["aws_s3_force_path_style=true", "path_prefix=p"]
    site.command(node, *schedule, f"aws_s3_endpoint=http://127.0.0.1:{free_port()}")
    yield
    assert 'vault_autosnapshots_last_success_age{name="nightly"}' in site.scrape(node)
    bucket = site.enter_context(contextlib.closing(Bucket()))
    site.command(node, *schedule, f"aws_s3_endpoint={bucket.address}")


def silent_database(site, node):
    database, client = PostgreSQL(), site.client(node)
    site.callback(database.remove)
    url = f"postgresql://root:rootpw@127.0.0.1:{database.port}/postgres?sslmode=disable"
    client.write("sys/mounts/db", type="database")
    client.write("db/config/main", plugin_name="postgresql-database-plugin", connection_url=url, allowed_roles="*")
    client.write("db/roles/shop", db_name="main", creation_statements='create role "{{name}}"')
    database.kill()
    assert client.answer("GET", "db/creds/shop").status == 500
    yield
    database.start()


def expired_certificate(site, node):
    file = Path(node.tls.certificate)
    valid = file.read_bytes()
    ended = subprocess.check_output(["openssl", "x509", "-in", file, "-signkey", node.tls.key, "-days", "0"])
    file.write_bytes(ended)
    node.process.send_signal(signal.SIGHUP)
    yield
    assert (
        "[ failure ] certificate" in run(node, "", "operator", "diagnose", f"-config={node.folder}/server.hcl").stdout
    )
    assert "cannot be used" in run(node, "", "doctor", "-tls-skip-verify=false").stdout
    file.write_bytes(valid)
    node.process.send_signal(signal.SIGHUP)


def wrong_clock(site, node):
    node.clock.shift(48 * 3600)
    yield
    node.clock.shift(0)


def broken_server_configuration(site, node):
    file = Path(node.folder, "server.hcl")
    text = file.read_text()
    file.write_text(text + 'default_lease_ttl = "12 hours"')
    node.process.send_signal(signal.SIGHUP)
    yield
    file.write_text(text)


def broken_files(site, node):
    (site.folder / "files").mkdir()
    (site.folder / "files/a.hcl").write_text("mount {")
    variables = os.environ | {"VAULT_ADDR": node.url, "VAULT_TOKEN": site.token}
    site.enter_context(Background([node.binary, "config", "apply", "-watch", "files"], variables, site.folder))
    yield
    (site.folder / "files/a.hcl").write_text('mount "kv" { type = "kv" }')


# The fault, the ID, whether the node is still ready, and the sizes that `make test` runs.
FAULTS = [
    (full_data_volume, "volume_full", True, []),
    (read_only_data_volume, "volume_read_only", False, []),
    (full_audit_volume, "audit_blocked:main/", False, [3]),
    (read_only_audit_volume, "audit_blocked:main/", False, []),
    (lost_majority, "no_leader", False, [3]),
    (sealed, "sealed", False, []),
    (silent_seal, "seal_failing", True, []),
    (silent_bucket, "snapshot_failed:nightly", True, [1]),
    (silent_database, "connection_failed:db/main", True, []),
    (expired_certificate, "certificate_expired:127.0.0.1:PORT", False, [1]),
    (wrong_clock, "clock", True, []),
    (broken_server_configuration, "configuration_invalid", True, []),
    (broken_files, "files_not_applied:files", True, [1]),
]
# The seconds for which a ready node may refuse requests.
REFUSAL_LIMIT = 10


def runs(is_quick):
    """Each is a limit and its marks. Long tests and benchmarks have the machine to themselves."""
    return [(None, ()), (REFUSAL_LIMIT, pytest.mark.bench)] if is_quick else [(REFUSAL_LIMIT, pytest.mark.long)]


ROWS = [
    pytest.param(fault, problem, ready, count, limit, id=f"{fault.__name__}-{count}-{limit}", marks=marks)
    for fault, problem, ready, quick in FAULTS
    for count in (1, 3)
    for limit, marks in runs(count in quick)
    if (fault, count) != (lost_majority, 1)
]


@pytest.mark.parametrize(("fault", "problem", "is_ready", "count", "limit"), ROWS)
def test_a_fault_is_told_everywhere_until_it_is_repaired(servers, tmp_path, fault, problem, is_ready, count, limit):
    kms = servers.enter_context(contextlib.closing(KMS())) if fault is silent_seal else None
    with Site(servers, count, tmp_path, fault is expired_certificate, kms and kms.stanza) as site:
        node, site.kms = site.nodes[0], kms
        problem, kind = problem.replace("PORT", str(node.port)), problem.partition(":")[0]

        def kinds():
            return site.health(node).json.get("problems", [])

        site.receiver.await_heartbeat()
        with Workload(site) as workload:
            steps = fault(site, node)
            next(steps)
            eventually(lambda: kind in kinds(), "health has the problem")
            eventually(lambda: (site.health(node).status == 200) == is_ready, "readiness is true")
            assert site.health(node, LIVENESS).status in (200, 204)
            assert site.health(node).status == 474 or kind != "no_leader"
            assert f"{kind}: " in run(node, "", "status").stdout
            findings = json.loads(run(node, site.token, "doctor", "-format=json").stdout)["findings"]
            assert {kind, problem} & {each.get("id") for each in findings if each["result"] == "failure"}, findings
            assert "may not read" not in str(findings)
            eventually(lambda: site.receiver.events(problem) == ["begin"], lambda: site.receiver.messages)
            assert f"a problem has begun: id={problem} " in Path(node.log_path).read_text().replace('"', "")
            assert f'vault_core_problem{{kind="{kind}"}} 1' in site.scrape(node)
            alerts = firing(site.scrape(node), tmp_path)
            assert any(label == kind or name == f"Coffer{kind.title()}" for name, label in alerts), alerts
            if is_ready or (count == 3 and fault is not lost_majority):
                check_the_list(site, problem, hands_over=not is_ready or kind in ("volume_full", "clock"))
                heartbeats, served = site.receiver.heartbeats, workload.served
                eventually(lambda: workload.served > served + 20 * count, "clients are served")
                assert site.receiver.heartbeats <= heartbeats + 1
            next(steps, None)
            eventually(lambda: kind not in kinds() and site.health(node).status == 200, "it ends")
            eventually(lambda: site.receiver.events(problem) == ["begin", "end"], "the owner is told of the end")
            site.receiver.await_heartbeat()
        for method in ["GET"] if count == 1 else ["GET", "PUT"]:
            # A slow machine makes fewer attempts in the same time, so their number can be limited anywhere.
            assert workload.max_repeats[method] <= REFUSAL_LIMIT / Workload.PAUSE, method
            assert limit is None or workload.longest[method] <= limit, method


def check_the_list(site, problem, hands_over):
    """The leader's list and its events, which need a node that serves."""

    def leader_with_problem():
        leader = site.leader()
        # A leader that is about to hand over would end the stream.
        assert leader and (len(site.nodes) == 1 or leader is not site.nodes[0] or not hands_over)
        return problem in [each["id"] for each in site.client(leader).read("sys/problems")["problems"]] and leader

    leader = eventually(leader_with_problem, "a leader lists the problem", tolerate=AssertionError)
    with contextlib.closing(Lines(leader.port, site.token, 60, leader.tls)) as events:
        events.subscribe("problem/begin")
        eventually(lambda: f'"id":"{problem}"' in events.line().decode(), "an event has the problem", every=0)

"""What the chart's hook refuses, and what it lets through. Its Job runs as a process."""

import json
import re
import subprocess

import pytest

from harness.paths import ROOT
from harness.programs import find

from .hook import job_for, objects_in, run_job

CHART = ROOT / "Deploy/Helm/coffer"
PRESET = {"enabled": True}
DRILL = {"drill": True, "url": "s3://backups/lab/"}
TRANSIT = 'seal "transit" {\naddress = "https://a:8200"\nkey_name = "a"\nmount_path = "a"\n}\n'
RAFT = """storage "raft" {
  path = "/vault/data"
  retry_join {
    leader_api_addr     = "https://coffer-0.coffer-internal:8200"
    leader_ca_cert_file = "/vault/userconfig/tls/ca.crt"
  }
}
"""
LISTENER = 'listener "tcp" {\ntls_cert_file = "/vault/userconfig/tls/a"\ntls_key_file = "/vault/userconfig/tls/b"\n}\n'


def from_secret(*names):
    return [{"envName": name, "secretName": "later", "secretKey": "a"} for name in names]


class Chart:
    def __init__(self, binary, cluster):
        self.binary, self.cluster = binary, cluster

    def render(self, **values):
        words = ["helm", "template", "coffer", CHART, "-n", "coffer", "--kube-version=1.34.0", "--values=-"]
        done = self.cluster.attempt(*words, input=json.dumps(values))
        assert done.returncode == 0, done.stderr
        return objects_in(done.stdout, self.cluster)

    def check(self, event="pre-upgrade", binary=None, **values):
        objects = self.render(**values)
        return run_job(job_for(event, objects), objects, binary or self.binary, self.cluster.environment)

    def install(self, states, **values):
        """A StatefulSet with a pod for each word. One with `new` has the revision of an unfinished rollout."""
        (server,) = (each for each in self.render(**values) if each["kind"] == "StatefulSet")
        pods = {f"coffer-{number}": state for number, state in enumerate(states.split()) if state != "absent"}
        objects, statuses = [server], {"statefulset/coffer": {"replicas": 3, "currentRevision": "old"}}
        for name, state in pods.items():
            labels = {
                "coffer.dev/removed": str(state == "removed").lower(),
                "controller-revision-hash": "new" if "new" in state else "old",
            }
            spec = {"containers": [{"name": "a", "image": "none"}]}
            objects.append(
                {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": labels}, "spec": spec}
            )
            statuses[f"pod/{name}"] = {"conditions": [{"type": "Ready", "status": str("ready" in state)}]}
        self.cluster.kubectl("-n", "coffer", "create", "-f", "-", input="".join(map(json.dumps, objects)))
        for name, status in statuses.items():
            self.cluster.kubectl(
                "-n", "coffer", "patch", name, "--subresource=status", "-p", json.dumps({"status": status})
            )


@pytest.fixture(scope="module")
def chart(binary, api_server):
    find("helm")
    api_server.kubectl("create", "namespace", "coffer")
    api_server.kubectl("create", "serviceaccount", "default", "-n", "coffer")
    return Chart(binary, api_server)


@pytest.fixture
def install(chart):
    yield chart.install
    chart.cluster.kubectl("-n", "coffer", "delete", "statefulsets,pods", "--all")


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"server": {"extraConfig": "\n\ndefault_lease_ttl = 12h"}}, "server.extraConfig:3: "),
        (
            {"preset": PRESET, "server": {"extraConfig": 'seal "awskm" {}'}},
            'server.extraConfig:1: seal "awskm": unknown',
        ),
        ({"server": {"extraConfig": "\nmax_lease_tll = 1"}}, 'server.extraConfig:2: unknown key "max_lease_tll"'),
        ({"server": {"standalone": {"config": RAFT}}}, 'a "listener" stanza is required'),
        ({"server": {"ha": {"enabled": True, "raft": {"config": RAFT + "}"}}}}, "server.ha.raft.config:8: "),
        ({"server": {"ha": {"clusterAddr": "https://$(HOSTNAME):82o1"}}}, "server.ha.clusterAddr: VAULT_CLUSTER_ADDR"),
        ({"server": {"extraEnvironmentVars": {"VAULT_UI": "maybe"}}}, "server.extraEnvironmentVars: VAULT_UI"),
        ({"server": {"extraConfig": 'seal "static" {\ncurrent_key_id = "1"\ncurrent_key = "/key"\n}'}}, "file://PATH"),
        ({"server": {"extraConfig": TRANSIT}}, '"token" is required'),
        ({"server": {"extraConfig": 'audit "file" "a" { options { path_file = "/a" } }'}}, '"file_path" is required'),
        (
            {"server": {"extraConfig": 'seal "a" {}', "extraSecretEnvironmentVars": from_secret("VAULT_LOG_LEVEL")}},
            "server.extraConfig:1: ",
        ),
        (
            {
                "server": {
                    "extraConfig": TRANSIT + 'audit_files { compress = "x" }',
                    "extraSecretEnvironmentVars": from_secret("VAULT_TOKEN", "OTHER"),
                }
            },
            "server.extraConfig:6: ",
        ),
        ({"server": {"extraConfig": "a = b", "extraArgs": "-config=/vault/userconfig/a"}}, "server.extraConfig:1: "),
        ({"configuration": {"files": {"a.hcl": '\napp "a" {'}}}, "configuration.files: a.hcl:2: "),
        ({"configuration": {"files": {"a.hcl": 'ap "a" {}'}}}, "configuration.files: a.hcl:1: "),
        ({"server": {"extraConfig": 'audit "socket" "a" {}'}}, '"address" is required'),
        ({"server": {"extraConfig": 'audit "http" "a" {}'}}, '"uri" is required'),
        (
            {"configuration": {"files": {"a.hcl": 'snapshot_schedule "a" { schedule = "0 25 * * *" }'}}},
            'a.hcl:1: snapshot_schedule "a": invalid schedule: ',
        ),
        (
            {"configuration": {"files": {"a.hcl": 'database_static_role "db" "a" { rotation_schedule = "daily" }'}}},
            "invalid rotation_schedule: ",
        ),
        ({"configuration": {"files": {"a.hcl": "{"}, "extraArgs": ["-var=a=b"]}}, "configuration.files: a.hcl:1: "),
    ],
)
def test_a_mistake_is_refused_with_its_value_and_line(chart, values, message):
    status, log = chart.check("pre-install", **values)
    assert status == 1 and message in log, log


@pytest.mark.parametrize(
    "values",
    [
        {"preset": {**PRESET, "snapshots": {"bucket": "b", "secretName": "later", "secretVersion": 2}}},
        {"preset": PRESET, "notifications": {"secretName": "later"}, "server": {"metrics": {"enabled": True}}},
        {"preset": PRESET, "server": {"restore": DRILL}},
        {
            "preset": PRESET,
            "server": {"extraConfig": TRANSIT, "extraSecretEnvironmentVars": from_secret("VAULT_TOKEN")},
        },
        {
            "server": {
                "extraConfig": 'seal "awskms" {}',
                "extraSecretEnvironmentVars": from_secret("VAULT_AWSKMS_SEAL_KEY_ID"),
            }
        },
        {"server": {"extraSecretEnvironmentVars": from_secret("VAULT_LOG_LEVEL", "VAULT_SEAL_TYPE", "VAULT_UI")}},
        {"server": {"extraConfig": 'seal "static" {\ncurrent_key_id = "1"\ncurrent_key = "file:///vault/a/key"\n}'}},
        {"server": {"ha": {"enabled": True, "raft": {"config": RAFT + LISTENER}, "apiAddr": "https://$(LATER):8200"}}},
        {"server": {"standalone": {"config": LISTENER}, "extraArgs": "-config=/vault/userconfig/storage.hcl"}},
        {
            "server": {
                "standalone": {"config": RAFT},
                "volumeMounts": [{"name": "a", "mountPath": "/vault/config/a.hcl"}],
            }
        },
        {"server": {"extraConfig": "a = b", "upgradeCheck": {"settings": False}}},
        {"configuration": {"files": {"a.hcl": 'app "a" { database = "${var.a}" }'}, "variables": {"a": "b"}}},
        {"configuration": {"files": {"a.hcl": 'app "a" { database = "${var.a}" }'}, "extraArgs": ["-var", "a=b"]}},
    ],
)
def test_values_that_work_pass_without_volumes_and_secrets(chart, values):
    status, log = chart.check("pre-install", **values)
    assert status == 0, log


def test_an_unknown_type_of_a_mount_gets_a_warning(chart):
    text = f"""
        mount "a" {{ type = "kv2" }}
        auth_method "b" {{ type = "transit" }}
        mount "c" {{ type = "kv-v2" }}
        mount "d" {{ type = "shop" }}
        plugin "secret/shop" {{ command = "shop" sha256 = "{"0" * 64}" }}
    """
    status, log = chart.check("pre-install", preset=PRESET, configuration={"files": {"a.hcl": text}})
    assert status == 0, log
    assert re.findall(r'the type "(.*)" is neither', log) == ["kv2", "transit"]


@pytest.mark.parametrize(
    ("states", "change", "refusal"),
    [
        ("down ready ready", {"image": {"tag": "next"}}, "would stop coffer-2 while coffer-0 is not ready"),
        ("ready absent ready", {"extraConfig": "ui = false"}, "would stop coffer-2 while coffer-1 is not ready"),
        ("down ready-new ready-new", {"image": {"tag": "next"}}, "while coffer-0 is not ready"),
        ("ready ready down", {"image": {"tag": "next"}}, None),
        ("ready down-new ready-new", {"image": {"tag": "next"}}, None),
        ("down ready ready", {}, None),
        ("down ready ready", {"image": {"tag": "next"}, "upgradeWithoutMajority": True}, None),
        ("ready ready removed", {"ha": {"enabled": True, "replicas": 1}}, r"r:\s+coffer .* remove-peer coffer-1\s+To"),
        ("ready removed removed", {"ha": {"enabled": True, "replicas": 1}}, None),
    ],
)
def test_an_upgrade_must_keep_the_majority(chart, install, states, change, refusal):
    install(states, preset=PRESET)
    status, log = chart.check(preset=PRESET, server=change)
    assert (status == 2 and re.search(refusal, log)) if refusal else status == 0, log


def test_each_switch_skips_only_its_own_check(chart, install):
    install("down ready ready", preset=PRESET)
    typo = {"extraConfig": "a = b"}
    assert chart.check(preset=PRESET, server={**typo, "upgradeWithoutMajority": True})[0] == 1
    assert chart.check(preset=PRESET, server={**typo, "upgradeCheck": {"settings": False}})[0] == 2
    assert chart.check("pre-rollback", preset=PRESET, server=typo)[0] == 2
    drill = {"restore": DRILL, "upgradeWithoutMajority": True, "upgradeCheck": {"settings": False}}
    assert "is for a second installation" in chart.check(preset=PRESET, server=drill)[1]


PLAIN, SECURE = {"global": {"tlsDisable": True}}, {"global": {"tlsDisable": False}}
OWN = {"server": {"standalone": {"config": RAFT + LISTENER}}}
UNCHECKED = {"server": {"upgradeWithoutMajority": True, "upgradeCheck": {"settings": False}}}


@pytest.mark.parametrize(
    ("before", "after", "advice"),
    [
        (PLAIN, {}, "global.tlsDisable=true"),
        (PLAIN, UNCHECKED, "global.tlsDisable=true"),
        ({"preset": {**PRESET, "tls": False}}, {"preset": PRESET}, "preset.tls=false"),
        (OWN | SECURE, OWN, "To keep TLS, set global.tlsDisable=false"),
        (PLAIN, PLAIN, None),
        (PLAIN, SECURE, None),
        ({}, {}, None),
        (OWN, OWN, None),
    ],
)
def test_without_lookup_the_scheme_changes_only_if_the_values_choose(chart, install, before, after, advice):
    install("", **before)
    status, log = chart.check(**after)
    assert (status == 2 and advice in log) if advice else status == 0, log


def test_pods_without_their_stateful_set_keep_their_scheme_but_a_rollback_may_change_it(chart, install):
    install("ready", **PLAIN)
    assert chart.check("pre-rollback")[0] == 0
    chart.cluster.kubectl("-n", "coffer", "delete", "statefulset", "coffer")
    assert chart.check()[0] == 2


def test_an_image_that_cannot_check_the_scheme_asks_for_the_value(chart, install, tmp_path):
    older = tmp_path / "older"
    older.write_text(f'#!/bin/sh\ncase "$*" in *-help) echo -drill ;; *) exec {chart.binary} "$@" ;; esac')
    older.chmod(0o755)
    assert chart.check("pre-install", binary=older)[0] == 0
    install("", **PLAIN)
    status, log = chart.check(binary=older)
    assert status == 2 and "Set global.tlsDisable" in log, log
    assert chart.check(binary=older, **PLAIN)[0] == 0


def test_a_drill_may_replace_a_drill(chart, install):
    install("ready", server={"restore": DRILL})
    assert chart.check(server={"restore": {**DRILL, "at": "2h"}})[0] == 0


def test_the_job_runs_where_the_server_may_but_is_not_one_of_its_pods(chart):
    machines = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": []}}
    server = {
        "affinity": json.dumps({"nodeAffinity": machines, "podAntiAffinity": {}}),
        "tolerations": [{"operator": "Exists"}],
        "nodeSelector": {"a": "b"},
        "extraLabels": {"team": "a"},
        "upgradeCheck": {"deadlineSeconds": 7},
    }
    job = job_for("pre-install", chart.render(server=server, **{"global": {"imagePullSecrets": ["registry"]}}))["spec"]
    pod = job["template"]["spec"]
    assert (pod["tolerations"], pod["nodeSelector"]) == (server["tolerations"], server["nodeSelector"])
    assert (pod["affinity"], pod["imagePullSecrets"]) == ({"nodeAffinity": machines}, [{"name": "registry"}])
    assert not {"team", "component"} & job["template"]["metadata"]["labels"].keys()
    assert job["activeDeadlineSeconds"] == 7


@pytest.mark.parametrize("tool", ["flux", "k3s"])
def test_the_gitops_files_pass_and_give_the_same_manifests_as_the_pod(chart, tool, tmp_path):
    path = ROOT / "Deploy/GitOps" / tool / "coffer.yaml"
    spec = objects_in(path.read_text(), chart.cluster)[-1]["spec"]
    (tmp_path / "values.yaml").write_text(spec.get("valuesContent") or json.dumps(spec["values"]))
    words = ["helm", "template", "coffer", CHART, "--kube-version=1.34.0", f"--values={tmp_path}/values.yaml"]
    objects = objects_in(chart.cluster.attempt(*words).stdout, chart.cluster)
    assert run_job(job_for("pre-install", objects), objects, chart.binary, chart.cluster.environment)[0] == 0
    (files,) = (
        each["data"] for each in objects if each["metadata"]["name"].endswith("-configuration") and "data" in each
    )
    for name, text in files.items():
        (tmp_path / name).write_text(text)

    def manifests(source):
        return subprocess.check_output([chart.binary, "app", "manifests", "shop", source], text=True)

    assert manifests(path) == manifests(tmp_path / "values.yaml") == manifests(tmp_path)


def test_the_warnings_of_a_hook_that_succeeds_can_be_read(chart):
    values = {"server": {"extraConfig": 'usual_lease_time = "12h"'}}
    status, log = chart.check(**values)
    assert status == 0
    assert "usual_lease_time" in log
    annotations = job_for("pre-upgrade", chart.render(**values))["metadata"]["annotations"]
    assert "hook-succeeded" not in annotations["helm.sh/hook-delete-policy"]
    assert "hook-succeeded" in annotations["helm.sh/hook-output-log-policy"]

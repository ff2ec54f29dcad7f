"""Wrong values reach the preset, through Helm and through rendered manifests with hooks, as Argo CD applies them.

The repairs are those of docs/start/install-in-kubernetes.md.
"""

import contextlib
import copy
import json
import time

import pytest

from ..helm.hook import events_of, job_for, objects_in
from .installation import CHART, Installation

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]

# The values, and what the hook says about them. A Job without its image has no log.
REFUSED = [
    ({"server": {"extraConfig": "ui = true\ndefault_lease_ttl = 12h"}}, "server.extraConfig:2:"),
    ({"server": {"extraConfig": 'default_lease_ttl = "12 hours"'}}, "server.extraConfig:1:"),
    ({"server": {"extraConfig": 'seal "awskm" {}'}}, "unknown seal"),
    ({"server": {"ha": {"clusterAddr": "https://$(HOSTNAME).coffer-internal:82o1"}}}, "server.ha.clusterAddr:"),
    ({"configuration": {"files": {"shop.hcl": 'app "shop" {\n  database = main\n}'}}}, "files: shop.hcl:2:"),
    ({"server": {"restore": {"drill": True, "url": "s3://backups/lab/"}}}, "is for a second installation"),
    ({"server": {"image": {"tag": "typo"}, "upgradeCheck": {"deadlineSeconds": 10}}}, ""),
]
UNKNOWN_FLAG = {"server": {"extraArgs": "-log-levle=debug"}}
OTHER_SERVICE = {"server": {"ha": {"clusterAddr": "https://$(HOSTNAME).vault-internal:8201"}}}


def merged(values, change):
    result = copy.deepcopy(values)
    for key, value in change.items():
        result[key] = merged(result.get(key, {}), value) if isinstance(value, dict) else value
    return result


class Repository(Installation):
    """Each commit changes the same good values."""

    def __init__(self, binary, cluster, image, folder):
        super().__init__(binary, cluster, image, folder)
        self.good = merged(self.values, {"injector": {"enabled": False}, "operator": {"enabled": False}})
        self.tool, self.release = "helm", "coffer"

    def commit(self, change=None):
        """None if the tool has applied it, and otherwise the log of the hook."""
        self.values = merged(self.good, change or {})
        return self.upgrade() if self.tool == "helm" else self.sync()

    def upgrade(self):
        done = self.helm("upgrade", "--install", self.release, CHART)
        assert done.returncode == 0 or "pre-install" in done.stderr or "pre-upgrade" in done.stderr, done.stderr
        return done.stderr if done.returncode else None

    def sync(self):
        rendered = self.helm("template", self.release, CHART, "--kube-version=1.34.0")
        assert rendered.returncode == 0, rendered.stderr
        objects = objects_in(rendered.stdout, self.cluster)
        job = job_for("pre-upgrade", objects)
        name = f"job/{job['metadata']['name']}"
        hooks = [each for each in objects if "pre-upgrade" in events_of(each) and each is not job]
        self.kubectl(f"delete {name} --ignore-not-found")
        self.deploy("".join(map(json.dumps, [*hooks, job])))
        ended = self.eventually(
            lambda: self.kubectl(f"get {name} -o=jsonpath={{..conditions[*].type}}"), "the Job ends"
        )
        if "Fail" in ended:
            return self.cluster.attempt("kubectl", "-n", "coffer", "logs", name, "--pod-running-timeout=1s").stdout
        objects.sort(key=lambda each: each["kind"] != "Namespace")
        self.deploy("".join(json.dumps(each) for each in objects if events_of(each) == [""]))
        return None

    def correct(self, change=None):
        assert self.commit(change) is None

    def await_ready(self):
        def is_complete():
            found = json.loads(self.kubectl("get statefulset coffer -o=json"))
            status, replicas = found["status"], found["spec"]["replicas"]
            is_current = status["observedGeneration"] == found["metadata"]["generation"]
            return is_current and status["updatedReplicas"] == status["readyReplicas"] == replicas

        self.eventually(is_complete, "all pods have the last values, and are ready")

    def processes(self, *pods):
        """Changes when a pod or its container is replaced."""
        path = "-o=jsonpath={..metadata.uid} {..deletionTimestamp} {..restartCount}"
        return self.kubectl("get pods", *(pods or ["-l", "component=server"]), path)

    def secret(self):
        return self.output("kv", "get", "-field=key", "secret/kept")

    def await_log(self, pod, text):
        self.eventually(lambda: text in self.kubectl(f"logs {pod}"), f"{pod} says: {text}")

    def remove(self):
        if self.tool == "helm":
            self.cluster.attempt("helm", "uninstall", self.release, "-n", "coffer")
        self.kubectl("delete statefulsets,deployments --all --cascade=foreground")


@pytest.fixture
def coffer(binary, cluster, image, tmp_path):
    cluster.use_disposable_volumes(50)
    cluster.kubectl("create", "namespace", "coffer")
    cluster.kubectl("label", "namespace", "coffer", "pod-security.kubernetes.io/enforce=restricted")
    repository = Repository(binary, cluster, image, tmp_path)
    yield repository
    print(cluster.describe("coffer"))  # pytest shows this if the test fails.
    with contextlib.suppress(AssertionError):
        repository.remove()
    cluster.kubectl("delete", "clusterroles,clusterrolebindings", "-l", "app.kubernetes.io/managed-by=Helm")
    cluster.kubectl("delete", "namespaces", "-l", "coffer.dev/administrators", "--wait=false")
    cluster.kubectl("delete", "namespace", "coffer")


def install(coffer):
    """The first attempt has a typo."""
    wrong, message = REFUSED[0]
    assert message in coffer.commit(wrong)
    assert coffer.processes().strip() == ""
    coffer.correct()
    coffer.await_ready()
    coffer.eventually(lambda: coffer.output("kv", "put", "secret/kept", "key=kept"), "the server takes a secret")


@pytest.mark.parametrize("tool", ["helm", "manifests"])
@pytest.mark.parametrize("nodes", [3, 1])
def test_a_correction_is_all_that_a_mistake_needs(coffer, tool, nodes):
    coffer.tool, coffer.good["preset"]["nodes"] = tool, nodes
    install(coffer)
    coffer.await_voters(nodes)
    before = coffer.processes()
    for wrong, message in REFUSED:
        refusal = coffer.commit(wrong)
        assert refusal is not None and message in refusal, (wrong, refusal)
        assert coffer.secret() == "kept"
        coffer.correct()
        assert coffer.processes() == before

    # The hook sees neither the flags nor whether a name leads to the pod.
    last, others = f"coffer-{nodes - 1}", ["coffer-0", "coffer-1"]
    for wrong, message in ((UNKNOWN_FLAG, "log-levle"), (OTHER_SERVICE, "vault-internal")):
        before = nodes == 3 and coffer.processes(*others)
        assert coffer.commit(wrong) is None
        coffer.await_log(last, message)
        if nodes == 3:
            # A pod that was ready for a moment would let the rollout go on within this time.
            time.sleep(20)
            assert coffer.processes(*others) == before
            assert coffer.secret() == "kept"
        coffer.correct()
        coffer.await_ready()
        coffer.await_voters(nodes)
        assert coffer.secret() == "kept"


@pytest.mark.parametrize("wrong", [UNKNOWN_FLAG, OTHER_SERVICE], ids=["flag", "address"])
def test_a_first_installation_with_an_unseen_mistake_needs_its_pods_deleted(coffer, wrong):
    assert coffer.commit(wrong) is None
    for number in range(3):
        coffer.await_log(f"coffer-{number}", "log-levle" if wrong is UNKNOWN_FLAG else "vault-internal")
    coffer.correct()
    coffer.kubectl("delete pods -l component=server")
    coffer.await_ready()
    coffer.await_voters(3)


def test_a_rollback_repairs_a_failed_rollout_and_a_power_cut_needs_nothing(coffer):
    install(coffer)
    assert coffer.commit(UNKNOWN_FLAG) is None
    coffer.await_log("coffer-2", "log-levle")
    done = coffer.cluster.attempt("helm", "rollback", "coffer", "-n", "coffer")
    assert done.returncode == 0, done.stderr
    coffer.await_ready()
    coffer.kubectl("delete pods -l component=server --grace-period=1")
    coffer.await_voters(3)
    coffer.await_ready()
    assert coffer.secret() == "kept"


def test_a_release_of_another_name_waits_beside_the_data(coffer):
    def status():
        done = coffer.status("lab-coffer-0")
        return json.loads(done.stdout or "{}")

    coffer.good["preset"]["nodes"] = 1
    install(coffer)
    coffer.remove()
    coffer.release = "lab-coffer"
    coffer.correct()
    coffer.eventually(lambda: "this namespace: data-coffer-0." in status()["warnings"][0], "the new server waits")
    assert not status()["initialized"]
    code = status()["warnings"][0].split()[-1]

    coffer.remove()
    coffer.release = "coffer"
    coffer.correct()
    coffer.kubectl("delete namespace coffer-login-coffer-lab-coffer")
    coffer.await_ready()
    assert coffer.secret() == "kept"

    coffer.remove()
    coffer.release = "lab-coffer"
    coffer.correct({"preset": {"beginAnew": code}})
    coffer.eventually(lambda: status()["initialized"], "the new server begins")

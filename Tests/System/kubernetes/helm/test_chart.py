"""The server and a real API server accept what the chart renders. It has the same rights as the program prints."""

import functools
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from harness import paths, server_logs
from harness.client import Client
from harness.ports import free_port
from harness.programs import find
from harness.waiting import eventually

from ..processes import Background, await_operator
from .hook import job_for

HERE = Path(__file__).parent
CHART = str(paths.ROOT / "Deploy/Helm/coffer")
VALUES = sorted(path.stem for path in (HERE / "values").iterdir())
# Pods that Pod Security "restricted" refuses may not even be created.
RESTRICTED = [f"pod-security.kubernetes.io/{mode}=restricted" for mode in ("enforce", "warn")]
DOMAINS = ["", ".coffer", ".coffer.svc", ".coffer.svc.cluster.local"]
PRESET = "--set=preset.enabled=true"


class Helm:
    """Works in the namespace `coffer`."""

    def __init__(self, cluster):
        self.cluster, self.rendered = cluster, {}

    def attempt(self, *words):
        hooks = ["--no-hooks"] if words[0] in ("install", "upgrade", "uninstall") else []  # No Job can run here.
        return self.cluster.attempt("helm", *words, *hooks, "--namespace=coffer")

    def run(self, *words):
        done = self.attempt(*words)
        assert done.returncode == 0, done.stdout + done.stderr
        assert "arning:" not in done.stderr
        return done.stdout

    def error(self, *words):
        done = self.attempt(*words)
        assert done.returncode != 0, done.stdout
        return done.stderr

    def render(self, *words):
        if words not in self.rendered:
            self.rendered[words] = self.objects(self.run("template", "coffer", CHART, *words))
        return self.rendered[words]

    def render_alone(self, *words):
        """For objects whose namespace or definition the API server lacks."""
        return self.objects(self.run("template", "coffer", CHART, *words), "patch --local --type=merge --patch={}")

    def objects(self, manifests, command="create --dry-run=server"):
        """{(kind, namespace, name): object}, as the API server would store them."""
        text = self.cluster.kubectl(*command.split(), "-o", "json", "-f", "-", input=manifests)
        found = []
        while text:
            value, end = json.JSONDecoder().raw_decode(text)
            found += value.get("items", [value])
            text = text[end:].lstrip()
        return {(each["kind"], each["metadata"].get("namespace", ""), each["metadata"]["name"]): each for each in found}

    def stateful_set(self, release="coffer"):
        return json.loads(self.cluster.kubectl("-n", "coffer", "get", "statefulset", release, "-o", "json"))


@pytest.fixture(scope="module")
def helm(api_server):
    find("helm")
    for name in ("coffer", "shop", "web"):
        api_server.kubectl("create", "namespace", name)
        api_server.kubectl("label", "namespace", name, *RESTRICTED)
    api_server.kubectl("create", "serviceaccount", "pod", "-n", "coffer")
    api_server.be_pod("pod", "coffer")
    api_server.write("pod/namespace", "coffer")
    return Helm(api_server)


@pytest.fixture
def install(helm):
    """Installs a release until the test ends."""
    releases = []

    def install(*words, release="coffer", chart=CHART):
        releases.append(release)
        return helm.run("install", release, chart, *words)

    yield install
    for release in releases:
        helm.run("uninstall", release)


@pytest.fixture
def printed(binary, helm):
    """The objects that the program prints."""

    def printed(*flags):
        text = subprocess.check_output([binary, "kubernetes", "manifests", *flags], text=True)
        # The namespace exists already.
        return helm.objects("---\n".join(part for part in text.split("---\n") if "\nkind: Namespace\n" not in part))

    return printed


def values(name):
    return f"--values={HERE}/values/{name}.yaml"


def container_of(stateful_set):
    return stateful_set["spec"]["template"]["spec"]["containers"][0]


def check_pod(cluster, workload):
    """The API server checks the pod itself, which no controller makes here."""
    template = workload["spec"]["template"]
    volumes = template["spec"].get("volumes", [])
    claims = {claim["metadata"]["name"] for claim in workload["spec"].get("volumeClaimTemplates", [])}
    claims -= {volume["name"] for volume in volumes}
    volumes = volumes + [{"name": claim, "persistentVolumeClaim": {"claimName": claim}} for claim in claims]
    metadata = {
        "name": workload["metadata"]["name"] + "-0",
        "namespace": workload["metadata"]["namespace"],
        "labels": template["metadata"]["labels"],
    }
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": {**template["spec"], "volumes": volumes}}
    cluster.kubectl("create", "--dry-run=server", "-f", "-", input=json.dumps(pod))


def check_configuration(binary, cluster, objects, folder):
    """Runs `coffer server -test` with the files, arguments and variables that the pod would have."""

    def here(text):
        return text.replace("/vault/", f"{folder}/")

    server = next(each for (kind, _, _), each in objects.items() if kind == "StatefulSet")
    container = container_of(server)
    for mount in container["volumeMounts"]:
        place = Path(here(mount["mountPath"]))
        place.mkdir(parents=True, exist_ok=True)
        if "tls" in mount["mountPath"]:
            for name, source in {"tls.crt": "server.crt", "tls.key": "server.key", "ca.crt": "ca.crt"}.items():
                shutil.copy(cluster.path(source), place / name)
        if place.name == "seal-key":
            (place / "key").touch(0o600)
            (place / "key").write_text("A" * 43 + "=")

    port = free_port()
    files = next(each for (kind, _, name), each in objects.items() if kind == "ConfigMap" and name.endswith("-config"))
    for name, text in files["data"].items():
        text = re.sub(r"(\[::\]|0\.0\.0\.0):820(\d)", lambda match: f"127.0.0.1:{port + int(match[2])}", here(text))
        (folder / "config" / name).write_text(text)

    variables = {"HOSTNAME": server["metadata"]["name"] + "-0", "POD_IP": "127.0.0.1", "HOST_IP": "127.0.0.1"}
    for variable in container["env"]:
        if "value" in variable:
            variables[variable["name"]] = here(
                re.sub(r"\$\((\w+)\)", lambda match: variables[match[1]], variable["value"])
            )
    host, api_port = cluster.url.removeprefix("https://").split(":")
    variables |= {"PATH": os.environ["PATH"], "KUBERNETES_SERVICE_HOST": host, "KUBERNETES_SERVICE_PORT": api_port}

    command = [cluster.program_in_pod(binary), *container["args"], f"-config={folder}/config", "-test"]
    done = subprocess.run(command, env=variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    server_logs.inspect(done.stdout, "coffer server -test")
    assert done.returncode == 0, done.stdout
    assert "unknown key" not in done.stdout


def operator_and_injector(objects):
    """Their objects, without labels."""
    found = {
        key: {part: value for part, value in each.items() if part not in ("metadata", "status")}
        for key, each in objects.items()
        if key[2].startswith(("coffer-operator", "coffer-injector"))
    }
    assert found, "there are no such objects"
    return found


@pytest.mark.parametrize("name", VALUES)
def test_lint_finds_nothing(helm, name):
    helm.run("lint", "--strict", CHART, values(name))


@pytest.mark.parametrize("name", [name for name in VALUES if name not in ("only-injector", "development")])
def test_the_configuration_is_valid(binary, api_server, helm, tmp_path, name):
    check_configuration(binary, api_server, helm.render(values(name)), tmp_path)


def test_a_drill_is_one_pod_with_only_the_saved_secret(helm):
    values = "--set=preset.snapshots.bucket=b,preset.snapshots.secretName=keys,server.restore.drill=true"
    objects = helm.render_alone(PRESET, values)
    (server,) = (each for (kind, _, _), each in objects.items() if kind in ("StatefulSet", "Deployment"))
    container = container_of(server)
    assert server["spec"]["replicas"] == 1 and container["args"][1:] == ["-restore=s3://b/coffer/coffer/", "-drill"]
    assert {each["valueFrom"]["secretKeyRef"]["name"] for each in container["env"] if "_ACCESS_" in each["name"]} == {
        "coffer-seal-key"
    }
    assert "MutatingWebhookConfiguration" not in {kind for kind, _, _ in objects}
    assert "needs server.restore.url" in helm.error("template", "coffer", CHART, "--set=server.restore.drill=true")


def test_the_preset_follows_changes_replaces_agents_and_keeps_its_record(helm):
    limit = '--set-json=preset.snapshots.limits={"follow_max_bytes_per_day": 20000000000}'
    objects = helm.render_alone(PRESET, "--set=preset.snapshots.bucket=b", limit)
    files = objects["ConfigMap", "coffer", "coffer-configuration"]["data"]
    assert "follow_max_bytes_per_day = 20000000000\n" in files["preset-snapshots.hcl"]
    assert re.search(r"follow_changes += true", files["preset-snapshots.hcl"])
    assert "-replace-missing-agents" in container_of(objects["Deployment", "coffer", "coffer-operator"])["args"]
    (login,) = (each for (kind, _, _), each in objects.items() if kind == "Namespace")
    assert login["metadata"]["annotations"]["helm.sh/resource-policy"] == "keep"


def test_a_restore_knows_all_pods_and_has_its_own_keys(helm):
    def container(*words):
        found = container_of(helm.render(*words)["StatefulSet", "coffer", "coffer"])
        return found["args"], {each["name"]: each.get("value") or each["valueFrom"] for each in found["env"]}

    pods = [f"https://coffer-{number}.coffer-internal:8200" for number in range(3)]
    arguments, variables = container(values("restore"))
    assert "-restore=s3://backups/lab/a.snap" in arguments
    assert variables["COFFER_RESTORE_PODS"] == ",".join(pods)
    assert variables["COFFER_RESTORE_S3_ENDPOINT"] == "http://minio.minio.svc:9000"
    assert variables["COFFER_RESTORE_S3_ACCESS_KEY_ID"]["secretKeyRef"]["key"] == "AWS_ACCESS_KEY_ID"
    assert not [name for name in variables if name.startswith("AWS_")]
    assert "-restore-at=2h" in container("--set=server.restore.url=s3://b/,server.restore.at=2h")[0]
    assert container("--set=server.extraArgs=-restore=/a.snap")[1]["COFFER_RESTORE_PODS"] == pods[0]
    assert not [name for name in container(values("three-nodes"))[1] if "RESTORE" in name]


@pytest.mark.parametrize("name", VALUES)
def test_installs_where_only_restricted_pods_are_admitted(api_server, helm, install, name):
    objects = helm.render(values(name))
    assert "STATUS: deployed" in install(values(name))
    for (kind, _, _), each in objects.items():
        if kind in ("Deployment", "StatefulSet"):
            check_pod(api_server, each)
    if job := job_for("pre-install", objects.values()):
        job = json.loads(json.dumps(job).replace('"coffer-upgrade-check"', '"pod"'))
        check_pod(api_server, job)


@pytest.mark.parametrize(
    ("settings", "flags"),
    [
        ("", ""),
        ("injectedWorkloads=true", "-injected-workloads"),
        ("injectedWorkloads=true replaceMissingAgents=true", "-injected-workloads -replace-missing-agents"),
        ("serve={vso}", "-serve=vso"),
        ("serve={eso}", "-serve=eso"),
        (
            "ownIdentityNamespaces={a,b} allowInLogins={ca} strictLogins=true authMounts={c}",
            "-own-identity-namespaces=a,b -allow-in-logins=ca -strict-logins -auth-mounts=c",
        ),
        ("serve={vso,eso} namespaces={shop,web}", "-serve=vso,eso -namespace=shop,web"),
    ],
)
def test_the_operator_is_the_one_that_the_program_prints(helm, printed, settings, flags):
    operator = [f"--set=operator.{setting}" for setting in ("enabled=true", *settings.split())]
    chart = helm.render("--set=injector.enabled=false", *operator)
    hosts = [service + domain for service in ("coffer", "coffer-internal") for domain in DOMAINS]
    addresses = [f"-address=https://{host}:8200" for host in dict.fromkeys(["coffer.coffer.svc", *hosts])]
    default = ["-default-address=https://coffer.coffer.svc:8200", "-default-ca-secret=coffer-ca"]
    program = printed(*addresses, *default, *flags.split())
    assert operator_and_injector(chart) == operator_and_injector(program)


@pytest.mark.parametrize("version", ["1.29", "1.30"])
def test_the_injector_is_the_one_that_the_program_prints(helm, printed, version):
    settings = "--set=global.tlsDisable=false,server.tls.secretName=coffer-tls,server.ha.enabled=true"
    chart = helm.render(settings, f"--kube-version={version}.0")
    program = printed("-injector", "-kubernetes-version=" + version)
    assert operator_and_injector(chart) == operator_and_injector(program)


@pytest.mark.parametrize(("nodes", "expected"), [(1, []), (3, ["coffer", "coffer-injector"])])
def test_no_budget_blocks_the_drain_of_the_only_machine(helm, nodes, expected):
    text = helm.run("template", "coffer", CHART, f"--set=preset.enabled=true,preset.nodes={nodes}")
    assert sorted(re.findall(r"kind: PodDisruptionBudget\nmetadata:\n +name: (\S+)", text)) == expected


def test_one_node_becomes_three(helm, install):
    install()
    before = helm.stateful_set()
    upgrade = ["upgrade", "coffer", CHART, "--set=server.ha.enabled=true"]
    helm.run(*upgrade)
    after = helm.stateful_set()
    assert (before["spec"]["replicas"], after["spec"]["replicas"]) == (1, 3)
    assert before["metadata"]["uid"] == after["metadata"]["uid"]
    for strategy in ("RollingUpdate", "OnDelete"):
        helm.run(*upgrade, "--set=server.updateStrategyType=" + strategy)


def test_all_keys_of_vaults_chart_are_taken_and_named_if_they_have_no_effect(helm, tmp_path):
    given = {}
    for line in (HERE / "vaults-keys.txt").read_text().splitlines()[2:]:
        path, value = line.split(" ", 1)
        *parents, key = path.split(".")
        functools.reduce(lambda level, name: level.setdefault(name, {}), parents, given)[key] = json.loads(value)
    given["global"]["tlsDisabled"] = False
    given["injector"]["namespaceSelector"] = {"matchLabels": {"inject": "only-here"}}
    (tmp_path / "values.json").write_text(json.dumps(given))
    text = helm.run("install", "coffer", CHART, "--dry-run=server", f"--values={tmp_path}/values.json")
    named = re.search("These values have no effect: (.*)[.]", text)[1].split(", ")
    assert {"global.tlsDisabled", "injector.certs", "injector.image", "server.serviceCA"} <= set(named)
    assert "only-here" in text and "vault-k8s" not in text and "server.image is HashiCorp's image" in text


def test_harmless_keys_of_other_charts_are_named(helm):
    settings = "server.ui.enabled=true,injector.strategy=text,snapshotAgent.enabled=false,ui.activeOpenbaoPodOnly=false"
    text = helm.run("install", "coffer", CHART, "--dry-run=server", "--set=" + settings)
    assert "These values have no effect: injector.strategy, server.ui, snapshotAgent." in text


def test_the_storage_path_must_be_on_a_volume(helm, tmp_path):
    config = """
        # storage "file" { path = "/vault/data" }
        storage raft {
          retry_join { leader_api_addr = "http://a:8200" } /* path = "/vault/data" */
          path = "/srv/data/../raft/"
        }"""
    (tmp_path / "config").write_text(config)
    words = ["template", "coffer", CHART, f"--set-file=server.standalone.config={tmp_path}/config"]
    assert "/srv/raft is on no volume" in helm.error(*words, "--set=server.dataStorage.mountPath=/srv/data")
    helm.run(*words, "--set=server.dataStorage.mountPath=/srv/raft/")
    helm.run(*words, "--set=server.volumeMounts[0].name=own,server.volumeMounts[0].mountPath=/srv")


def test_traefik_trusts_the_certificate_of_the_preset(helm):
    objects = helm.render_alone(PRESET, "--set=server.ingress.enabled=true", "--api-versions=traefik.io/v1alpha1")
    assert objects["ServersTransport", "coffer", "coffer"]["spec"] == {
        "serverName": "coffer.coffer.svc",
        "rootCAsSecrets": ["coffer-ca"],
    }
    assert '"coffer.coffer.svc"' in objects["ConfigMap", "coffer", "coffer-config"]["data"]["preset.hcl"]
    assert (
        "coffer-coffer@kubernetescrd"
        in objects["Service", "coffer", "coffer-active"]["metadata"]["annotations"].values()
    )


def test_the_chart_has_no_links_which_flux_would_drop():
    assert [path for path in Path(CHART).rglob("*") if path.is_symlink()] == []


def test_a_refused_upgrade_names_the_command_that_makes_it_work(api_server, helm, install):
    install()
    upgrade = ["upgrade", "coffer", CHART, "--set=server.dataStorage.size=20Gi"]
    error = helm.error(*upgrade)
    assert "cannot change its volumes" in error
    command = re.search(r"kubectl (.*--cascade=orphan)", error)[1]
    api_server.kubectl(*command.split(), "--wait=false")
    # The garbage collector, which does not run here, would finish the deletion.
    api_server.kubectl(
        "-n", "coffer", "patch", "statefulset/coffer", "--type=merge", '-p={"metadata":{"finalizers":null}}'
    )
    helm.run(*upgrade)
    assert "20Gi" in json.dumps(helm.stateful_set())


def test_a_release_of_vaults_chart_keeps_its_stateful_set(helm, install):
    """So Coffer continues with the same pods and claims."""
    install(release="vault", chart=str(HERE / "vaults-chart"))
    before = helm.stateful_set("vault")
    helm.run(
        "upgrade", "vault", CHART, "--set=nameOverride=vault,server.auditStorage.enabled=false,server.ha.enabled=true"
    )
    after = helm.stateful_set("vault")
    assert before["metadata"]["uid"] == after["metadata"]["uid"]
    assert "coffer" in container_of(after)["image"]


def test_pods_may_label_only_themselves(api_server, install):
    def may(verb, name):
        return api_server.may("coffer", "coffer", verb, name, "-n", "coffer")

    install("--set=server.ha.enabled=true")
    eventually(lambda: may("patch", "pods/coffer-2"), "the pods may label themselves")
    assert not may("patch", "pods/other")
    assert not may("get", "pods/coffer-0")
    assert not may("list", "secrets")


def test_pods_that_are_not_ready_have_metrics_too(binary, api_server, helm, tmp_path):
    objects = helm.render("--set=server.metrics.enabled=true,server.metrics.port=8203")
    check_configuration(binary, api_server, objects, tmp_path)
    assert "metrics_only = true" in objects["ConfigMap", "coffer", "coffer-config"]["data"]["metrics.hcl"]
    ports = container_of(objects["StatefulSet", "coffer", "coffer"])["ports"]
    assert {"name": "metrics", "containerPort": 8203, "protocol": "TCP"} in ports
    services = {
        name
        for (kind, _, name), each in objects.items()
        if kind == "Service" and any(port.get("name") == "metrics" for port in each["spec"]["ports"])
    }
    assert services == {"coffer-internal"}


def test_the_preset_renders_the_same_each_time_and_no_key(api_server, helm):
    """So tools that apply its output again and again replace neither the key nor the permission to initialize."""
    text = helm.run("template", "coffer", CHART, PRESET)
    assert helm.run("template", "coffer", CHART, PRESET, "--is-upgrade") == text
    objects = helm.render_alone(PRESET)
    assert not [key for key in objects if key[0] == "Secret" or key[2] == "coffer-initialized"]
    api_server.kubectl("create", "namespace", "coffer-login-coffer-coffer")
    namespace = re.search(r"(?s)---\n# Source: [^\n]*\n#[^\n]*\napiVersion: v1\nkind: Namespace\n.*?(?=---)", text)[0]
    for (kind, _, _), each in helm.objects(text.replace(namespace, "")).items():
        if kind in ("Deployment", "StatefulSet"):
            each["spec"]["template"]["spec"] |= {"serviceAccountName": "pod", "serviceAccount": "pod"}
            check_pod(api_server, each)


def test_the_server_may_see_workloads_only_where_the_operator_sees_all(helm):
    def has_role(*words):
        return "name: coffer-coffer-status" in helm.run("template", "coffer", CHART, *words)

    assert has_role(PRESET) and has_role("--set=server.workloadStatus=true")
    assert not has_role() and not has_role(PRESET, "--set=server.workloadStatus=false")
    assert not has_role(PRESET, "--set=operator.namespaces={shop},operator.serve={vso}")


def test_the_server_reads_workloads_with_the_rights_of_the_chart(api_server, install, servers):
    def server_as(account):
        settings = json.loads(api_server.kubectl("config", "view", "--flatten", "--minify", "-o=json"))
        settings["users"][0]["user"] = {"token": api_server.token(account, "coffer")}
        api_server.write(f"{account}.kubeconfig", json.dumps(settings))
        server = servers.prepare(dev=True)
        server.environment["COFFER_STATUS_KUBECONFIG"] = api_server.path(f"{account}.kubeconfig")
        server.start()
        return Client(server, server.root)

    install("--set=server.workloadStatus=true,injector.enabled=false")
    eventually(lambda: api_server.may("coffer", "coffer", "list", "pods", "-A"), "the role counts")
    assert not any(api_server.may("coffer", "coffer", verb, "secrets", "-A") for verb in ("get", "list"))
    wishes = {"agent-inject": "true", "role": "web", "agent-inject-secret-a": "secret/data/shop/a"}
    annotations = {f"vault.hashicorp.com/{name}": value for name, value in wishes.items()}
    api_server.kubectl("-n", "shop", "create", "deployment", "reader", "--image=none")
    servers.callback(api_server.kubectl, "-n", "shop", "delete", "deployment", "reader")
    patch = json.dumps({"spec": {"template": {"metadata": {"annotations": annotations}}}})
    api_server.kubectl("-n", "shop", "patch", "deployment", "reader", "-p", patch)

    root, question = server_as("coffer"), "sys/kubernetes/workloads?path="
    assert root.read("sys/kubernetes/status")["state"] == "complete"
    assert [use["workload"] for use in root.read(question + "secret/data/shop/a")["workloads"]] == ["Deployment/reader"]
    assert "reader" not in str(root.read(question + "secret/data/data/shop/a"))
    policy = 'path "*" { capabilities = ["read"] }\npath "secret/data/shop/a" { capabilities = ["deny"] }'
    root.write("sys/policies/acl/other", policy=policy)
    other = root.login("auth/token/create", policies=["other"])
    other.is_refused("GET", "sys/kubernetes/status")
    other.is_refused("GET", question + "secret/data/shop/a")
    other.is_refused("GET", question + "secret/data/shop/", status=400, error="one secret")
    for path in ("secret/shop/a", "secret/data/data/shop/a"):
        assert b"reader" not in other.answer("GET", question + path).body

    unknown = server_as("pod").read("sys/kubernetes/status")
    assert (unknown["state"], unknown["resources"]) == ("forbidden", None)


def test_the_preset_uses_the_seal_of_the_values(helm):
    objects = helm.render_alone(PRESET, values("seal"), "--set=preset.nodes=1")
    stanzas = objects["ConfigMap", "coffer", "coffer-config"]["data"]["preset.hcl"]
    assert "initialize {" in stanzas
    assert not re.search("seal|peers", stanzas)
    assert "secrets" not in json.dumps(objects["Role", "coffer", "coffer-initialize"]["rules"])
    assert objects["StatefulSet", "coffer", "coffer"]["spec"]["replicas"] == 1


def test_with_tls_the_preset_sends_the_operator_and_the_agents_to_the_leader(helm):
    objects = helm.render_alone(PRESET, values("tls"))
    for part, flag in {"operator": "-default-address", "injector": "-vault-address"}.items():
        arguments = container_of(objects["Deployment", "coffer", f"coffer-{part}"])["args"]
        assert f"{flag}=https://coffer-active.coffer.svc:8200" in arguments


def test_the_preset_does_not_replace_the_seal_of_an_installation(helm, install):
    install()
    assert "is for new installations" in helm.error("upgrade", "coffer", CHART, PRESET)


def test_with_the_preset_only_a_changed_configuration_restarts_the_servers(helm):
    def template(*words):
        spec = helm.render_alone(PRESET, *words)["StatefulSet", "coffer", "coffer"]["spec"]
        assert spec["updateStrategy"]["type"] == "RollingUpdate"
        return spec["template"]

    before = template()
    assert template("--set=server.extraConfig=ui = false") != before
    assert template(r"--set=configuration.files.shop\.hcl=# empty,preset.snapshots.bucket=backups") == before


def test_without_the_preset_the_notes_say_that_a_restart_is_due(helm, install):
    rolling = ["--set=server.updateStrategyType=RollingUpdate"]
    assert "Its pods are coffer-0, in" in install(*rolling)
    assert "A restart is due" not in helm.run("upgrade", "coffer", CHART, *rolling)
    assert "rollout restart" in helm.run("upgrade", "coffer", CHART, *rolling, "--set=server.extraConfig=ui = false")
    assert "delete pod coffer-0" in helm.run("upgrade", "coffer", CHART, "--reset-values")


def test_a_second_release_shares_the_injector_and_the_operator(api_server, helm, install):
    install(PRESET, "--set=preset.administrators[0].kind=Group,preset.administrators[0].name=team", release="first")
    notes = install(PRESET, release="second")
    assert notes.count("the release coffer/first has installed it") == 2
    assert "coffer kubernetes login -release=coffer/second" in notes
    assert "has installed it" not in helm.run("upgrade", "first", CHART, "--reuse-values")
    deployments = api_server.kubectl("-n", "coffer", "get", "deployments", "-o=jsonpath={.items[*].metadata.name}")
    assert deployments.split() == [
        "coffer-injector",
        "coffer-operator",
        "first-coffer-configuration",
        "second-coffer-configuration",
    ]

    def may_log_in(release):
        words = f"auth can-i --as=ann --as-group=team -n coffer-login-coffer-{release}-coffer create"
        return api_server.attempt("kubectl", *words.split(), "serviceaccounts/admin", "--subresource=token").stdout

    eventually(lambda: may_log_in("first") == "yes\n", "the team may log in to the first release")
    assert may_log_in("second") == "no\n"


def test_the_hook_removes_finalizers_after_the_operator_is_gone(binary, api_server, helm):
    """The Job's command runs with the Job's rights."""
    operator = "--set=operator.enabled=true"
    hook = helm.run("template", "coffer", CHART, operator, "--show-only=templates/operator/uninstall.yaml")
    job = helm.objects(hook)["Job", "coffer", "coffer-remove-finalizers"]
    with Background([binary, "kubernetes", "operator", "-install-crds", "-serve=vso"], api_server.environment):
        await_operator(api_server, "coffer")
        resource = {"apiVersion": "secrets.hashicorp.com/v1beta1", "kind": "VaultAuth", "metadata": {"name": "shop"}}
        api_server.kubectl("-n", "shop", "create", "-f", "-", input=json.dumps(resource | {"spec": {}}))

        def finalizers():
            return api_server.kubectl("-n", "shop", "get", "vaultauth/shop", "-o=jsonpath={.metadata.finalizers[*]}")

        eventually(finalizers, "the operator adds its finalizer")
    api_server.kubectl("-n", "coffer", "delete", "serviceaccount", "coffer-operator-stores")
    api_server.kubectl("create", "-f", "-", input=hook)
    eventually(lambda: api_server.may("coffer-remove-finalizers", "coffer", "list", "pods", "-A"), "the Job has rights")
    token = api_server.token("coffer-remove-finalizers", "coffer")
    api_server.write("hook", api_server.text("kubeconfig").replace("admin-token", token))
    command = [binary, *container_of(job)["args"][1:], "-kubeconfig=" + api_server.path("hook")]

    api_server.kubectl("-n", "coffer", "create", "deployment", "coffer-operator", "--image=coffer")
    assert "is installed" in subprocess.check_output(command, text=True)
    assert finalizers()
    api_server.kubectl("-n", "coffer", "delete", "deployment", "coffer-operator")
    assert subprocess.check_output(command, text=True) == "Removed the finalizer of VaultAuth shop/shop.\n"
    assert not finalizers()
    api_server.kubectl("delete", "-f", "-", input=hook)


def test_monitors_rules_and_the_route_fit_the_release(helm):
    parts = ",".join(
        f"serverTelemetry.{part}.enabled=true" for part in ("serviceMonitor", "prometheusRules", "dashboard")
    )
    route = "server.httproute.enabled=true,server.httproute.parentRefs[0].name=gateway"
    objects = helm.render_alone(PRESET, f"--set=fullnameOverride=lab,{parts},{route}")

    def selected(monitor, labels):
        return monitor["spec"]["selector"]["matchLabels"].items() <= labels.items()

    monitor, service = objects["ServiceMonitor", "coffer", "lab"], objects["Service", "coffer", "lab-internal"]
    endpoint = monitor["spec"]["endpoints"][0]
    assert selected(monitor, service["metadata"]["labels"])
    assert endpoint["port"] in [port["name"] for port in service["spec"]["ports"]]
    for part, name in {"operator": "coffer-operator", "configuration": "lab-configuration"}.items():
        pod = objects["Deployment", "coffer", name]["spec"]["template"]
        assert selected(objects["PodMonitor", "coffer", f"lab-{part}"], pod["metadata"]["labels"])

    rules = [rule for group in objects["PrometheusRule", "coffer", "lab"]["spec"]["groups"] for rule in group["rules"]]
    files = "".join(path.read_text() for path in (paths.ROOT / "Deploy/Monitoring").glob("*-alerts.yaml"))
    assert sorted(rule["alert"] for rule in rules) == sorted(re.findall(r"- alert: (\w+)", files))
    jobs = {job for rule in rules for job in re.findall(r'job="(.*?)"', rule["expr"])}
    assert jobs == {endpoint["relabelings"][0]["replacement"]} == {"coffer/lab"}

    dashboard = json.loads((paths.ROOT / "Deploy/Monitoring/grafana-dashboard.json").read_text())
    assert json.loads(objects["ConfigMap", "coffer", "lab-dashboard"]["data"]["coffer.json"]) == dashboard
    backends = objects["HTTPRoute", "coffer", "lab"]["spec"]["rules"][0]["backendRefs"]
    assert backends == [{"group": "", "kind": "Service", "name": "lab-active", "port": 8200, "weight": 1}]


@pytest.mark.parametrize(
    ("settings", "timeout"),
    [
        ("server.preStopSleepSeconds=0", "30s"),
        ("server.terminationGracePeriodSeconds=10,server.preStopSleepSeconds=5", "4s"),
        ("server.extraEnvironmentVars.COFFER_SHUTDOWN_TIMEOUT=40s", "40s"),
    ],
)
def test_the_server_stops_before_it_is_killed(helm, settings, timeout):
    variables = container_of(helm.render("--set=" + settings)["StatefulSet", "coffer", "coffer"])["env"]
    assert [each["value"] for each in variables if each["name"] == "COFFER_SHUTDOWN_TIMEOUT"] == [timeout]


@pytest.mark.parametrize(
    ("settings", "message"),
    [
        ("server.ha.replica=3", "'replica' not allowed"),
        ("server.dataStorage.size=10GB", "/server/dataStorage/size"),
        ("global.tlsdisable=false", "global.tlsdisable is unknown: did you mean global.tlsDisable?"),
        ("global.tls_disabled=false", "did you mean global.tlsDisable?"),
        ("global.externalVaultAdr=https://a", "did you mean global.externalVaultAddr?"),
        ("global.enable=false", "did you mean global.enabled?"),
        ("server.ui.enabled=false", "`ui = false`"),
        ("server.ui=false", "`ui = false`"),
        ("injector.securityContext.runAsUser=5", "'runAsUser' not allowed"),
        ("global.tlsDisable=false,server.image.repository=hashicorp/vault,server.image.tag=2.0.4", "cannot issue"),
        ('server.standalone.config=api_addr="http://POD_IP:8200"', "does not replace the word POD_IP"),
        ("server.ha.enabled=true,server.ha.raft.enabled=false", "no other storage"),
        ("operator.enabled=true,operator.namespaces={shop}", "needs operator.serve"),
        ("preset.enabled=true,server.dev.enabled=true", "needs a server with volumes"),
        ("preset.enabled=true,preset.nodes=2", "/preset/nodes"),
        ("preset.snapshots.bucket=s3://backups", "/preset/snapshots/bucket"),
        ("preset.enabled=true,preset.tls=true,server.tls.secretName=own", "remove server.tls.secretName"),
        ("server.image.repository=hashicorp/vault", "is HashiCorp's image"),
        ("server.serviceCA.enabled=true", "/server/serviceCA/enabled"),
        ("configuration.files.shop=text", "'shop'"),
        ("server.httproute.enabled=true", "needs parentRefs"),
        ("server.dataStorage.enabled=false", "/vault/data is on no volume"),
        ("server.extraEnvironmentVars.VAULT_RAFT_PATH=/data", "/data is on no volume"),
        ("server.standalone.config.storage.file.path=/vault/database", "/vault/database is on no volume"),
        ("server.standalone.config.storage.raft.path=/openbao/data", "Move from OpenBao"),
        ("ui.activeOpenbaoPodOnly=true", "for OpenBao's chart: ui.activeOpenbaoPodOnly"),
        ("server.enabled=false,snapshotAgent.enabled=true", "Move from OpenBao"),
        ("server.image.registry=quay.io", "Move from OpenBao"),
    ],
)
def test_mistakes_are_explained(helm, settings, message):
    assert message in helm.error("template", "coffer", CHART, "--set=" + settings)

"""What `coffer kubernetes manifests` prints, on a real API server.

The operator's rights are compared with a list, and the operator runs with them.
"""

import base64
import contextlib
import json
import os
import subprocess

import pytest

from harness.client import Client
from harness.ports import free_port
from harness.program import Connection, Silence
from harness.waiting import eventually

from ..processes import Background

READ = {"get", "list", "watch"}
SERVE = {"": READ | {"update", "patch"}, "/status": {"get", "update", "patch"}, "/finalizers": {"update"}}


def served(group, *plurals):
    return {f"{plural}.{group}{part}": verbs for plural in plurals for part, verbs in SERVE.items()}


COMMON = {
    "secrets": READ | {"create", "update", "delete"},
    "serviceaccounts": READ,
    "serviceaccounts/token": {"create"},
    "events": {"create", "patch"},
    "pods": {"list"},
    "pods/eviction": {"create"},
}
VSO = {
    **served(
        "secrets.hashicorp.com",
        "secrettransformations",
        "vaultauthglobals",
        "vaultauths",
        "vaultconnections",
        "vaultdynamicsecrets",
        "vaultpkisecrets",
        "vaultstaticsecrets",
    ),
    **{f"{plural}.apps": {"get", "patch"} for plural in ("daemonsets", "deployments", "statefulsets")},
    "rollouts.argoproj.io": {"get", "patch"},
}
ESO = {
    **served("external-secrets.io", "externalsecrets", "pushsecrets", "secretstores"),
    "configmaps": {"get"},
    **{f"{plural}.generators.external-secrets.io": READ for plural in ("passwords", "uuids", "vaultdynamicsecrets")},
}
ESO_IN_CLUSTER = {
    "clustergenerators.generators.external-secrets.io": {"get"},
    **served("external-secrets.io", "clusterexternalsecrets", "clusterpushsecrets", "clustersecretstores"),
    "externalsecrets.external-secrets.io": SERVE[""] | {"create", "delete"},
    "pushsecrets.external-secrets.io": SERVE[""] | {"create", "delete"},
    "namespaces": READ | {"patch"},
}
DEFINITIONS = {"customresourcedefinitions.apiextensions.k8s.io": {"create", "get", "update"}}
OTHER_OPERATORS = {"pods": {"list", "watch"}, "leases.coordination.k8s.io": {"list", "watch"}}
INJECTED_WORKLOADS = {
    **{f"{plural}.apps": READ | {"patch"} for plural in ("daemonsets", "deployments", "statefulsets")},
    "jobs.batch": READ,
}
DRY_RUNS = {"pods": {"create"}}
LEASES = {"leases.coordination.k8s.io": {"get", "create", "update"}}

RESOURCES = """
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultConnection
metadata: {name: server, namespace: shop}
spec: {address: "URL"}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultAuth
metadata: {name: web, namespace: shop}
spec: {vaultConnectionRef: server, method: kubernetes, mount: kubernetes, kubernetes: {role: web, serviceAccount: web}}
---
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata: {name: web, namespace: shop}
spec: {vaultAuthRef: web, type: kv-v2, mount: secret, path: web, destination: {name: web, create: true}}
"""
BOTH_FAMILIES = """
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultDynamicSecret
metadata: {name: db}
spec: {mount: postgres, path: creds/web, destination: {name: login, create: true}}
---
apiVersion: generators.external-secrets.io/v1alpha1
kind: Password
metadata: {name: db}
spec: {length: 30}
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: db}
spec: {refreshPolicy: CreatedOnce, dataFrom: [{sourceRef: {generatorRef: {kind: Password, name: db}}}]}
"""


class Installation:
    """The printed manifests, applied with `home` as the operator's namespace."""

    def __init__(self, binary, cluster, home, *flags):
        self.binary, self.cluster, self.home, self.flags = binary, cluster, home, flags
        command = [binary, "kubernetes", "manifests", f"-install-namespace={home}", *flags]
        done = cluster.attempt("kubectl", "apply", "-f", "-", input=subprocess.check_output(command, text=True))
        assert done.returncode == 0 and "arning" not in done.stderr, done.stderr
        self.token = cluster.token("coffer-operator", home)

    def rights(self, namespace):
        """What the API server itself says: {resource: verbs}. Those that every account has are left out."""
        review = {
            "apiVersion": "authorization.k8s.io/v1",
            "kind": "SelfSubjectRulesReview",
            "spec": {"namespace": namespace},
        }
        answer = self.cluster.kubectl(
            "--token=" + self.token, "create", "--validate=false", "-o", "json", "-f", "-", input=json.dumps(review)
        )
        rights = {}
        for rule in json.loads(answer)["status"]["resourceRules"]:
            for group in rule["apiGroups"]:
                for resource in rule["resources"]:
                    plural, _, part = resource.partition("/")
                    name = plural + (f".{group}" if group else "") + (f"/{part}" if part else "")
                    rights.setdefault(name, set()).update(rule["verbs"])
        return {name: verbs for name, verbs in rights.items() if not name.startswith("selfsubject")}

    def has_exactly(self, namespace, *expected):
        wanted = {}
        for rights in expected:
            for name, verbs in rights.items():
                wanted.setdefault(name, set()).update(verbs)

        def differences():
            found = self.rights(namespace)
            return {
                name: (found.get(name), wanted.get(name))
                for name in {*found, *wanted}
                if found.get(name) != wanted.get(name)
            }

        # The API server learns about new roles a moment later.
        eventually(lambda: not differences(), lambda: f"{namespace}: found and wanted: {differences()}", every=0.2)

    @contextlib.contextmanager
    def running(self):
        """Runs the operator as in a pod: with the token of its ServiceAccount, and nothing else."""
        cluster = self.cluster
        eventually(lambda: LEASES.keys() <= self.rights(self.home).keys(), "the operator may take its lease")
        cluster.be_pod("coffer-operator", self.home)
        cluster.write("pod/namespace", self.home)
        host, port = cluster.url.removeprefix("https://").split(":")
        environment = {name: value for name, value in os.environ.items() if not name.startswith("KUBE")}
        environment |= {"KUBERNETES_SERVICE_HOST": host, "KUBERNETES_SERVICE_PORT": port}
        self.metrics_port = free_port()
        command = [
            cluster.program_in_pod(self.binary),
            "kubernetes",
            "operator",
            *self.flags,
            f"-metrics-address=127.0.0.1:{self.metrics_port}",
        ]
        with Background(command, environment) as operator:
            yield operator
            assert operator.stop() == 0

    def await_metric(self, name, wanted):
        """Counters may have gone beyond the value."""

        def has_value():
            with contextlib.closing(Connection(self.metrics_port)) as connection:
                text = connection.request("GET", "/metrics").body.decode()
            values = [float(line.split(" ")[1]) for line in text.splitlines() if line.startswith(name + " ")]
            is_counter = f"# TYPE {name} counter" in text
            return values and (values[0] >= wanted if is_counter else values[0] == wanted)

        eventually(has_value, f"{name} is {wanted}", every=0.2, tolerate=(ConnectionError, Silence))


@pytest.fixture(scope="module")
def install(binary, api_server):
    for name in ("shop", "web", "other"):
        api_server.kubectl("create", "namespace", name)
    return lambda home, *flags: Installation(binary, api_server, home, *flags)


@pytest.fixture(scope="module")
def blog(api_server):
    """A namespace with two pods. One of them asks for an agent, and has none."""
    api_server.kubectl("create", "namespace", "blog")
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "writer", "uid": "1", "controller": True}
    create_pod(
        api_server, "blog", "writer", annotations={"vault.hashicorp.com/agent-inject": "true"}, ownerReferences=[owner]
    )
    create_pod(api_server, "blog", "plain")


def create_pod(cluster, namespace, name, **metadata):
    """It stays pending, because there are no nodes."""
    account = {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": name}}
    spec = {"serviceAccountName": name, "containers": [{"name": "main", "image": "localhost/none"}]}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, **metadata}, "spec": spec}
    cluster.kubectl("-n", namespace, "create", "-f", "-", input=json.dumps(account) + json.dumps(pod))


def await_event(cluster, namespace, reason, text):
    query = ["-n", namespace, "get", "events", "--field-selector=reason=" + reason, "-o=jsonpath={.items[*].message}"]
    eventually(lambda: text in cluster.kubectl(*query), f"an event says: {text}", every=0.3)


def prepare_secret(cluster, server):
    """A secret, and a role with which the ServiceAccount `web` reads it."""
    cluster.kubectl("create", "serviceaccount", "web", "-n", "shop")
    cluster.kubectl("create", "serviceaccount", "reviewer", "-n", "work")
    cluster.allow_reviews("reviewer", "work")
    root = Client(server, server.root)
    root.write("secret/data/web", data={"password": "first"})
    root.write("sys/auth/kubernetes", type="kubernetes")
    root.write(
        "auth/kubernetes/config",
        kubernetes_host=cluster.url,
        kubernetes_ca_cert=cluster.text("ca.crt"),
        token_reviewer_jwt=cluster.token("reviewer", "work"),
        disable_local_ca_jwt=True,
    )
    root.write("sys/policies/acl/web", policy='path "secret/data/web" { capabilities = ["read"] }')
    root.write(
        "auth/kubernetes/role/web",
        bound_service_account_names="web",
        bound_service_account_namespaces="shop",
        token_policies="web",
    )


def test_rights_for_the_whole_cluster(install):
    installation = install("everything")
    for namespace in ("shop", "other"):
        installation.has_exactly(namespace, COMMON, VSO, ESO, ESO_IN_CLUSTER, DEFINITIONS, OTHER_OPERATORS)
    installation.has_exactly("everything", COMMON, VSO, ESO, ESO_IN_CLUSTER, DEFINITIONS, OTHER_OPERATORS, LEASES)


def test_rights_for_one_family(install):
    install("only-vso", "-serve=vso").has_exactly("shop", COMMON, VSO, DEFINITIONS, OTHER_OPERATORS)


def test_rights_for_injected_workloads(install):
    installation = install("agents", "-serve=vso", "-injected-workloads")
    installation.has_exactly("shop", COMMON, VSO, DEFINITIONS, OTHER_OPERATORS, INJECTED_WORKLOADS)


def test_rights_for_some_namespaces(install):
    installation = install("some", "-serve=vso,eso", "-namespace=shop,web")
    for namespace in ("shop", "web"):
        installation.has_exactly(namespace, COMMON, VSO, ESO, DEFINITIONS)
    installation.has_exactly("some", COMMON, VSO, ESO, DEFINITIONS, LEASES)
    installation.has_exactly("other", DEFINITIONS)


def test_foreign_definitions_stay_out_of_reach(install, api_server):
    install("definitions")

    def may(verb, name):
        return api_server.may(
            "coffer-operator", "definitions", verb, "customresourcedefinitions.apiextensions.k8s.io/" + name
        )

    eventually(lambda: may("update", "vaultauths.secrets.hashicorp.com"), "the operator may update its definitions")
    assert not may("update", "certificates.cert-manager.io")
    assert not may("delete", "vaultauths.secrets.hashicorp.com")


def test_the_operators_pod_is_admitted(install, api_server):
    """The API server checks the pod itself, which no controller makes here."""
    install("pods")
    deployment = json.loads(api_server.kubectl("-n", "pods", "get", "deployment", "coffer-operator", "-o", "json"))
    pod = {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": "a", "namespace": "pods"},
        "spec": deployment["spec"]["template"]["spec"],
    }
    api_server.kubectl("apply", "--dry-run=server", "-f", "-", input=json.dumps(pod))


@pytest.mark.parametrize(
    ("flags", "rights", "message"),
    [
        pytest.param([], {}, "then replace the pod", id="only reports"),
        # No injector runs here, so a new pod would be no better.
        pytest.param(["-replace-missing-agents"], DRY_RUNS, "a new pod would have no agent", id="may replace"),
    ],
)
def test_the_operator_reports_pods_without_agent(install, api_server, blog, flags, rights, message):
    installation = install("monitor", "-serve=vso", "-namespace=blog", "-injected-workloads", *flags)
    installation.has_exactly("blog", COMMON, VSO, DEFINITIONS, INJECTED_WORKLOADS, rights)
    with installation.running() as operator:
        installation.await_metric("vault_operator_pods_without_agent", 1)
        await_event(api_server, "blog", "VaultAgentMissing", message)
    assert "forbidden" not in operator.log
    assert "make sure that no vault-secrets-operator serves" in operator.log
    assert api_server.kubectl("-n", "blog", "get", "pods", "-o", "name").split() == ["pod/plain", "pod/writer"]


def test_both_families_work_with_their_rights(install, api_server):
    """Two kinds are called VaultDynamicSecret, and generators need no server."""
    kubectl = api_server.kubectl

    def password():
        return kubectl("-n", "web", "get", "secret", "db", "--ignore-not-found", "-o=jsonpath={.data.password}")

    installation = install("both", "-serve=vso,eso", "-namespace=web")
    installation.has_exactly("web", COMMON, VSO, ESO, DEFINITIONS)
    with installation.running() as operator:
        eventually(
            lambda: kubectl("-n", "web", "apply", "-f", "-", input=BOTH_FAMILIES),
            "the definitions exist",
            every=0.5,
            tolerate=AssertionError,
        )
        assert len(base64.b64decode(eventually(password, "the password arrives", every=0.3))) == 30
    assert "forbidden" not in operator.log
    for name in ("vds", "vault-secrets"):
        assert kubectl("-n", "web", "get", name, "-o=name").split() == ["vaultdynamicsecret.secrets.hashicorp.com/db"]


@pytest.mark.parametrize(
    "flags",
    [
        "-install-namespace=123 -namespace=true,1e3 -serve=eso -own-identity-namespaces=no -address=http://[::1]:8200",
        "-install-namespace=null -image=a:1#b -allow-in-logins=ca,X-A -strict-logins -auth-mounts=a/b,*",
        "-injector -install-namespace=123 -address=https://a.example.com/#b -kubernetes-version=1.29",
        "-injector -install-namespace=on -host-network -port=8443",
    ],
)
def test_names_that_are_not_texts_in_yaml_are_accepted(binary, api_server, flags):
    for name in ("true", "1e3"):
        api_server.attempt("kubectl", "create", "namespace", name)
    printed = subprocess.check_output([binary, "kubernetes", "manifests", *flags.split()], text=True)
    namespace, rest = printed.split("---\n", 1)
    api_server.kubectl("apply", "-f", "-", input=namespace)
    done = api_server.attempt("kubectl", "apply", "--dry-run=server", "-f", "-", input=rest)
    assert done.returncode == 0 and "arning" not in done.stderr, done.stderr


def test_the_operator_runs_with_its_rights(install, api_server, server):
    """It leaves the resources to the original operator while a pod of that exists."""
    kubectl = api_server.kubectl

    def secret():
        return kubectl("-n", "shop", "get", "secret", "web", "--ignore-not-found", "-o", "json")

    installation = install("work", "-serve=vso", "-address=" + server.url)
    installation.has_exactly("shop", COMMON, VSO, DEFINITIONS, OTHER_OPERATORS)
    prepare_secret(api_server, server)
    create_pod(api_server, "other", "original", labels={"app.kubernetes.io/name": "vault-secrets-operator"})
    with installation.running() as operator:
        resources = RESOURCES.replace("URL", server.url)
        eventually(
            lambda: kubectl("apply", "-f", "-", input=resources),
            "the definitions exist",
            every=0.5,
            tolerate=AssertionError,
        )
        installation.await_metric('vault_operator_other_operator_running{operator="vso"}', 1)
        await_event(api_server, "work", "OtherOperator", "vault-secrets-operator runs in this cluster")
        # An attempt for each of the three resources.
        installation.await_metric("vault_operator_sync", 3)
        resource = json.loads(kubectl("-n", "shop", "get", "vaultstaticsecret", "web", "-o", "json"))
        assert "status" not in resource
        assert "finalizers" not in resource["metadata"]
        assert not secret()

        kubectl("-n", "other", "delete", "pod", "original")
        assert json.loads(eventually(secret, "the Secret arrives", every=0.3))["data"]["password"] == "Zmlyc3Q="
        installation.await_metric('vault_operator_other_operator_running{operator="vso"}', 0)
        await_event(api_server, "work", "OtherOperator", "vault-secrets-operator is gone")
    assert "forbidden" not in operator.log
    lease = json.loads(kubectl("-n", "work", "get", "lease", "coffer-operator", "-o", "json"))
    assert not lease["spec"].get("holderIdentity")

    # An installation with -serve goes on working without the rights to watch pods and Leases.
    role = json.loads(kubectl("get", "clusterrole", "coffer-operator", "-o", "json"))
    role["rules"] = [rule for rule in role["rules"] if rule["resources"] not in (["pods"], ["leases"])]
    kubectl("replace", "-f", "-", input=json.dumps(role))
    installation.has_exactly("shop", {name: COMMON[name] for name in COMMON.keys() - {"pods"}}, VSO, DEFINITIONS)
    kubectl("-n", "shop", "delete", "secret", "web")
    with installation.running() as operator:
        eventually(secret, "the Secret arrives again", every=0.3)
    assert "are served even if it runs" in operator.log

"""A new release has TLS and an audit device, and an upgrade changes neither unasked."""

import json
import re
import shutil

import pytest

from harness.releases import LATEST, files_of

from .test_chart import CHART, HERE, container_of, helm, install

__all__ = ["helm", "install"]

PRESET = "preset.enabled=true"
OWN = "server.standalone.config.storage.raft.path=/vault/data"
SECRET = "server.tls.secretName=own"
OPERATOR = "operator.enabled=true"


def flags(*settings):
    return [f"--set={setting}" for setting in settings]


def files(objects):
    return objects["ConfigMap", "coffer", "coffer-config"]["data"]


def installed_files(helm):
    return json.loads(helm.cluster.kubectl("-n", "coffer", "get", "configmap/coffer-config", "-o=jsonpath={.data}"))


def scheme_of(stateful_set):
    return container_of(stateful_set)["readinessProbe"]["httpGet"]["scheme"].lower()


@pytest.mark.parametrize(
    ("settings", "scheme", "authority"),
    [
        ([], "https", "coffer-ca"),
        (["server.ha.enabled=true"], "https", "coffer-ca"),
        (["global.tlsDisable=false"], "https", "coffer-ca"),
        ([SECRET], "https", "own"),
        ([PRESET], "https", "coffer-ca"),
        ([PRESET, SECRET], "https", "own"),
        ([PRESET, "preset.tls=true", "global.tlsDisable=true"], "https", "coffer-ca"),
        ([PRESET, "preset.tls=false", "global.tlsDisable=false", SECRET], "https", "own"),
        ([OWN, "global.tlsDisable=false"], "https", None),
        (["global.tlsDisable=true", SECRET], "http", None),
        ([PRESET, "global.tlsDisable=true"], "http", None),
        ([PRESET, "preset.tls=false", "global.tlsDisable=false"], "http", None),
        ([PRESET, "preset.tls=false", SECRET], "http", None),
        ([OWN], "http", None),
        ([PRESET, "preset.nodes=1", OWN], "http", None),
        (["server.dev.enabled=true"], "http", None),
        (["server.ha.apiAddr=http://a:8200"], "http", None),
        (["server.image.repository=hashicorp/vault,server.image.tag=2.0.4"], "http", None),
    ],
)
def test_all_parts_agree_on_the_scheme_and_the_authority(helm, settings, scheme, authority):
    objects = helm.render_alone(*flags(OPERATOR, r"configuration.files.a\.hcl=# a", *settings))
    assert scheme_of(objects["StatefulSet", "coffer", "coffer"]) == scheme
    references = {
        "operator": r"-default-ca-secret=([\w-]+)",
        "injector": r'"key": "ca.crt", "name": "([\w-]+)"',
        "configuration": r'"secretName": "([\w-]+)"',
    }
    for part, reference in references.items():
        text = json.dumps(objects["Deployment", "coffer", f"coffer-{part}"]["spec"], sort_keys=True)
        assert set(re.findall(r"(https?)://coffer", text)) == {scheme}, part
        assert re.findall(reference, text) == ([authority] if authority else []), part
    issues_certificate = authority == "coffer-ca"
    assert ("managed_certificate" in json.dumps(list(objects.values()))) == issues_certificate
    assert (("Role", "coffer", "coffer-certificate") in objects) == issues_certificate
    assert not [key for key in objects if key[0] == "Secret"], "each rendering would have another certificate"


def test_an_injector_for_another_server_waits_for_no_authority(helm):
    assert "coffer-ca" not in helm.run("template", "coffer", CHART, "--set=global.externalVaultAddr=https://a:8200")


def test_a_drill_uses_tls(helm):
    objects = helm.render_alone(*flags(PRESET, "preset.snapshots.bucket=b", "server.restore.drill=true"))
    assert scheme_of(objects["StatefulSet", "coffer", "coffer"]) == "https"


def test_a_configuration_for_vaults_chart_can_read_the_unset_value(helm, tmp_path):
    (tmp_path / "config").write_text('listener "tcp" { tls_disable = {{ .Values.global.tlsDisable }} }')
    objects = helm.render_alone(f"--set-file=server.standalone.config={tmp_path}/config")
    assert "tls_disable = true" in files(objects)["coffer.hcl"]


def test_proxies_and_other_names_reach_the_server_with_tls(helm):
    routes = "server.ingress.enabled=true,server.httproute.enabled=true,server.httproute.parentRefs[0].name=a"
    words = flags(routes, "server.ha.enabled=true", "server.tls.extraNames={a.example.com}")
    words += [
        f"--api-versions={name}" for name in ("traefik.io/v1alpha1", "gateway.networking.k8s.io/v1/BackendTLSPolicy")
    ]
    objects = helm.render_alone(*words, "--set=server.ingress.annotations.a=b")
    assert '"a.example.com"' in files(objects)["certificate.hcl"]
    annotations = objects["Ingress", "coffer", "coffer"]["metadata"]["annotations"]
    assert annotations == {"a": "b", "nginx.ingress.kubernetes.io/backend-protocol": "HTTPS"}
    assert objects["ServersTransport", "coffer", "coffer"]["spec"]["rootCAsSecrets"] == ["coffer-ca"]
    policy = objects["BackendTLSPolicy", "coffer", "coffer-ca"]["spec"]
    assert [policy["targetRefs"][0]["name"], policy["validation"]["hostname"]] == ["coffer-active", "coffer.coffer.svc"]
    plain = helm.run("template", "coffer", CHART, *words, "--set=global.tlsDisable=true")
    assert not re.search("backend-protocol|ServersTransport|BackendTLSPolicy", plain)
    assert "The Gateway must connect with TLS" in helm.run(
        "install", "coffer", CHART, "--dry-run=client", *flags(routes)
    )


def test_the_injector_gets_its_security_context(helm):
    given = flags("injector.securityContext.pod.runAsUser=5", "injector.securityContext.container.runAsGroup=6")
    pod = helm.render(*given)["Deployment", "coffer", "coffer-injector"]["spec"]["template"]["spec"]
    assert (pod["securityContext"]["runAsUser"], pod["securityContext"]["runAsNonRoot"]) == (5, True)
    container = pod["containers"][0]["securityContext"]
    assert (container["runAsGroup"], container["allowPrivilegeEscalation"]) == (6, False)


def test_a_subchart_leaves_similar_global_keys_to_other_charts(helm, tmp_path):
    (tmp_path / "Chart.yaml").write_text("{apiVersion: v2, name: all, version: 1.0.0}")
    shutil.copytree(CHART, tmp_path / "charts/coffer")
    assert "managed_certificate" in helm.run("template", "coffer", tmp_path, "--set=global.imagePullSecret=a")
    assert "did you mean" in helm.error("template", "coffer", tmp_path, "--set=global.tlsdisable=false")


def test_the_audit_device_follows_the_values(helm):
    def device(*settings):
        return files(helm.render_alone(*flags(*settings))).get("audit.hcl")

    assert all(text in device() for text in ("only_new_servers", '"/vault/audit/default.log"', "max_space_percent"))
    assert "only_new_servers" not in device("server.auditDevice=true")
    assert '"stdout"' in device("server.auditStorage.enabled=false")
    assert "audit_files" not in device("server.extraConfig=audit_files {} "), "the values' own retention counts"
    assert device("server.auditDevice=false") is None
    assert 'audit "' not in json.dumps(files(helm.render_alone(*flags(PRESET, "server.auditDevice=false"))))


# Upgrades


def test_an_upgrade_keeps_what_the_release_has_until_the_values_choose(helm, install):
    def upgrade(*settings):
        notes = helm.run("upgrade", "coffer", CHART, "--reset-values", *flags(*settings))
        scheme = scheme_of(helm.stateful_set())
        assert ("travel unencrypted" in notes) == (scheme == "http")
        return scheme, "audit.hcl" in installed_files(helm)

    install(*flags("global.tlsDisable=true", "server.auditDevice=false"))
    assert upgrade() == upgrade(SECRET) == ("http", False)
    assert upgrade("global.tlsDisable=false", "server.auditDevice=true") == upgrade() == ("https", True)
    assert "Set global.tlsDisable" in helm.error("upgrade", "coffer", CHART, *flags(OWN))


def test_a_release_of_vaults_chart_stays_plain(helm, install):
    install(release="vault", chart=str(HERE / "vaults-chart"))
    helm.run("upgrade", "vault", CHART, *flags("nameOverride=vault", "server.auditStorage.enabled=false"))
    assert scheme_of(helm.stateful_set("vault")) == "http"


def test_pods_without_their_stateful_set_and_the_data_of_a_reinstalled_release_keep_the_scheme(helm, install):
    def kubectl(words, input=None):
        helm.cluster.kubectl("-n", "coffer", *words.split(), input=input)

    def scheme():
        text = helm.run("template", "again", CHART, "--dry-run=server", *flags(PRESET))
        return re.search(r"scheme: (\w+)\n +port: 8200", text)[1]

    helm.run("install", "again", CHART, *flags(PRESET, "preset.tls=false"))
    spec = helm.stateful_set("again-coffer")["spec"]
    helm.run("uninstall", "again")
    assert scheme() == "HTTPS"

    pod = spec["template"]["spec"] | {"serviceAccountName": "pod", "serviceAccount": "pod"}
    pod["volumes"] += [{"name": name, "emptyDir": {}} for name in ("data", "audit")]
    kubectl(
        "create -f -",
        json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "again-coffer-0"}, "spec": pod}),
    )
    assert scheme() == "HTTP"
    kubectl("delete pod again-coffer-0")

    kubectl("create -f -", json.dumps(spec["volumeClaimTemplates"][0] | {"metadata": {"name": "data-again-coffer-0"}}))
    assert scheme() == "HTTP"


@pytest.fixture(scope="module")
def earlier_chart(tmp_path_factory):
    return str(files_of(LATEST, tmp_path_factory.mktemp("release")) / "Deploy/Helm/coffer")


@pytest.mark.long
@pytest.mark.parametrize("reuse", [None, "--reuse-values", "--reset-then-reuse-values"])
@pytest.mark.parametrize(
    "settings",
    [
        ["server.ha.enabled=true", OPERATOR],
        [SECRET],
        [SECRET, "global.tlsDisable=false"],
        [OWN],
        [PRESET],
        [PRESET, "preset.tls=true"],
        [PRESET, SECRET, "global.tlsDisable=false"],
    ],
    ids=" ".join,
)
def test_an_upgrade_from_the_chart_that_was_plain_by_default_changes_no_pod(
    helm, install, earlier_chart, settings, reuse
):
    def state():
        words = "-n coffer get statefulsets,deployments,services -o=jsonpath={.items[*].spec}"
        return helm.cluster.kubectl(*words.split()), installed_files(helm)

    image = "--set=server.image.tag=same"
    install(image, *flags(*settings), chart=earlier_chart)
    specs, files = state()
    helm.run("upgrade", "coffer", CHART, *([reuse] if reuse else [image, *flags(*settings)]))
    after = state()
    if PRESET in settings:
        # The preset's policy has gained `scan`, so the pod that applies it is replaced.
        [old], [new] = (re.findall(r'"checksum/files":"\w+"', text) for text in (specs, after[0]))
        assert new != old
        specs = specs.replace(old, new)
    assert after == (specs, files)

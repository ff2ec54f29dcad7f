"""CRDs that another operator has installed stay as they are, until `adopt-crds`. The tests continue each other."""

import base64
import json
import shutil
import ssl
from pathlib import Path

import pytest

from harness.http_mock import MockHandler, MockServer
from harness.server_certificate import ServerCertificate
from harness.waiting import eventually

from ..handover.eso_cases import provider, stored
from ..handover.kubelet import ESO_LABELS, pod_in_phase
from ..handover.objects import DEFINITIONS, ESO, OLD_ESO, VSO, data_of, is_established, manifest
from ..handover.site import Site

ANYTHING = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
EXTERNAL_SECRETS, STORES, CLUSTER_STORES, STATIC_SECRETS = (
    manifest(*DEFINITIONS, name)
    for name in (
        "externalsecrets.external-secrets.io",
        "secretstores.external-secrets.io",
        "clustersecretstores.external-secrets.io",
        "vaultstaticsecrets.secrets.hashicorp.com",
    )
)


class OldWebhook(MockHandler):
    """Like that of ESO up to 0.15, it does not know v1."""

    def do_POST(self):
        review = json.loads(self.read_body())
        review["response"] = {"uid": review.pop("request")["uid"], "result": {"status": "Failure"}}
        self.reply(200, json.dumps(review), {"Content-Type": "application/json"})


def version(name, served=True, storage=True, schema=ANYTHING):
    described = {"schema": {"openAPIV3Schema": schema}, "subresources": {"status": {}}}
    return {"name": name, "served": served, "storage": storage, **described}


def definition(named, kind, *versions, **spec):
    plural, _, group = named["metadata"]["name"].partition(".")
    scope = "Cluster" if kind.startswith("Cluster") else "Namespaced"
    names = {"kind": kind, "plural": plural}
    return {**named, "spec": {"group": group, "scope": scope, "names": names, "versions": list(versions), **spec}}


@pytest.fixture(scope="module")
def definitions(tmp_path_factory):
    """As their charts apply them: two of an old ESO, one of a new ESO, and one of an old VSO."""
    certificate = ServerCertificate(tmp_path_factory.mktemp("webhook"), ["127.0.0.1"])
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate.certificate, certificate.key)
    authority = base64.b64encode(Path(certificate.authority).read_bytes()).decode()
    status = {"type": "object", "properties": {"secretMAC": {"type": "string"}, "lastGeneration": {"type": "integer"}}}
    without_conditions = {"type": "object", "properties": {"spec": ANYTHING, "status": status}}
    with MockServer(OldWebhook, tls=context) as server:
        webhook = {"conversionReviewVersions": ["v1"], "clientConfig": {"url": server.url, "caBundle": authority}}
        conversion = {"strategy": "Webhook", "webhook": webhook}
        yield [
            definition(EXTERNAL_SECRETS, "ExternalSecret", version("v1beta1"), conversion=conversion),
            definition(STORES, "SecretStore", version("v1beta1"), conversion=conversion),
            definition(CLUSTER_STORES, "ClusterSecretStore", version("v1"), version("v1beta1", False, False)),
            definition(STATIC_SECRETS, "VaultStaticSecret", version("v1beta1", schema=without_conditions)),
        ]


@pytest.fixture(scope="module")
def site(binary, api_server, module_servers, definitions):
    with Site(binary, api_server, module_servers.start(dev=True)) as site:
        for each in definitions:
            assert not is_established(site.objects.apply(each, "helm")), "the CRD is new"
        eventually(lambda: all(is_established(site.objects.get(each)) for each in definitions), "CRDs")
        site.objects.create_namespace("eso")
        yield site


def eso_pod(site):
    return pod_in_phase(site.objects, "eso", "eso", ESO_LABELS, "Running")


def versions_of(site, definitions):
    return [site.objects.get(each)["metadata"]["resourceVersion"] for each in definitions]


def served(site, named):
    return {each["name"] for each in site.objects.get(named)["spec"]["versions"] if each["served"]}


def can_list(site):
    """kubectl asks for the preferred version."""
    shutil.rmtree(site.cluster.environment["KUBECACHEDIR"], ignore_errors=True)
    done = site.cluster.attempt("kubectl", "get", "externalsecrets", "-A")
    return done.returncode == 0 and "kv-old" in done.stdout


def await_secret(site, name, api_version):
    site.objects.create({**stored(name), "apiVersion": api_version})
    found = eventually(lambda: site.objects.get(manifest("v1", "Secret", name)), f"Coffer syncs {name}", every=0.2)
    assert data_of(found)["password"] == b"s3cret"


def test_the_operator_creates_missing_crds_and_works_with_foreign_ones_as_they_are(site, definitions):
    before = versions_of(site, definitions)
    with eso_pod(site):
        site.start_operator()
        spec = {"controller": "coffer", "provider": {"vault": provider(site.server.url)}}
        site.objects.create(manifest(OLD_ESO, "SecretStore", "kv2", spec=spec))
        await_secret(site, "kv-old", OLD_ESO)
    assert site.objects.serves(VSO, "VaultAuth")
    assert versions_of(site, definitions) == before
    assert can_list(site)


def test_a_crd_without_conditions_stops_the_handover(site):
    problems = site.plan("vso", status=2)["problems"]
    assert any(STATIC_SECRETS["metadata"]["name"] in problem for problem in problems), problems


def test_crds_are_not_adopted_while_their_owner_runs(site, definitions):
    before = versions_of(site, definitions)
    with eso_pod(site):
        assert site.coffer("kubernetes", "adopt-crds", "-serve=eso").returncode == 2
    assert versions_of(site, definitions) == before


def test_crds_are_adopted_when_their_owner_is_gone(site):
    done = site.coffer("kubernetes", "adopt-crds")
    assert done.returncode == 0, done.said
    for named in (EXTERNAL_SECRETS, STORES):
        assert served(site, named) == {"v1", "v1beta1"}
        assert site.objects.get(named)["spec"]["conversion"]["strategy"] == "None"
    eventually(lambda: site.objects.serves(ESO, "ExternalSecret") and can_list(site), "v1 is served", every=0.5)
    site.start_operator()
    await_secret(site, "kv-new", ESO)
    assert site.plan("vso")["problems"] == []

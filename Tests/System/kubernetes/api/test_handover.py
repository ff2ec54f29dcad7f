"""The handover with the objects that the real operators have left, and an imitation of their pods.

`kubernetes/originals` takes the same journeys with the real programs.
"""

import contextlib
import json
import re
import time

import pytest

from harness.databases import PostgreSQL
from harness.fixtures import Servers
from harness.waiting import eventually

from ..handover.cases import LEASED, nature
from ..handover.eso_cases import ESO_0_14, ESO_2_9, provider, stored
from ..handover.imitation import Imitation
from ..handover.journey import QUIET_SECONDS, ESOJourney, Trip, VSOJourney, predicted
from ..handover.kubelet import KUSTOMIZE_LABELS, VSO_LABELS, Kubelet, pod_in_phase, vso_deployment
from ..handover.objects import DEFINITIONS, ESO, VSO, condition, data_of, manifest, title
from ..handover.recording import restore
from ..handover.site import POLICY, Site
from ..handover.vso_cases import APPROLE, VSO_1_4, static

REFUSED, INCOMPLETE, UNDONE = 2, 3, 4


@pytest.fixture(scope="module")
def database():
    database = PostgreSQL()
    yield database
    database.remove()


@pytest.fixture(scope="class")
def site(binary, api_server):
    """Its operator has created the CRDs, and does not run."""
    with Servers(binary) as servers, Site(binary, api_server, servers.start(dev=True)) as site:
        if not site.objects.serves(VSO, "VaultAuth"):
            site.start_operator()
            site.stop_operator()
        yield site


def remove_cases(trip):
    """The Secrets come last, because the operator restores those of a resource."""
    for item in sorted(trip.all_objects(), key=lambda item: item["kind"] in ("Secret", "Namespace")):
        if item["kind"] == "Namespace":
            trip.objects.remove(item)
            trip.objects.finalize_namespace(item)
        elif title(item) != "Secret shop/approle":
            trip.objects.remove(item)


@pytest.fixture(scope="class")
def trip(request, site, database):
    original = request.cls.original
    site.prepare_credentials(database)
    with Kubelet(site.objects, original.deployment, Imitation(site.objects, original)) as kubelet:
        trip = Trip(site, original, kubelet, print)
        try:
            restore(site, original)
            trip.begin()
            yield trip
        finally:
            site.stop_operator()
            remove_cases(trip)


class TestVaultSecretsOperator(VSOJourney):
    original = VSO_1_4
    # It is dear, and Coffer's finalizers have the names of VSO's.
    test_resources_can_be_deleted_after_a_second_handover = None

    def check_return(self, trip, plan):
        """Coffer has stopped, and its plan says what the real VSO does."""
        assert trip.advance("going back") == ({}, {})
        secrets, restarts = predicted(plan)
        assert secrets == trip.with_nature(*self.replaced_on_return)
        assert restarts == dict.fromkeys(set(trip.last.generations) - {"shop/kv-no-hmac"}, 1)


class RecordedESOJourney(ESOJourney):
    def check_return(self, trip, plan):
        assert trip.advance("going back") == ({}, {})
        self.check_bookkeeping(trip)
        secrets, restarts = predicted(plan)
        assert ({key for key in secrets if nature(key) not in LEASED}, restarts) == (set(), {})


class TestExternalSecretsOperator(RecordedESOJourney):
    original = ESO_2_9


class TestOldExternalSecretsOperator(RecordedESOJourney):
    original = ESO_0_14
    # This release has no finalizer that the newer one lacks.
    test_stores_and_namespaces_can_be_deleted_after_a_second_handover = None


@contextlib.contextmanager
def running(site, original, *names, deployment=None):
    """A few recorded objects of an original whose pod runs, beside Coffer's operator."""
    imitation = Imitation(site.objects, original)
    with Kubelet(site.objects, deployment or original.deployment, imitation) as kubelet:
        site.await_detection(original.family, True)
        trip = Trip(site, original, kubelet, print)
        try:
            restore(site, original, names)
            yield trip
        finally:
            remove_cases(trip)
    site.await_detection(original.family, False)


def secret(site, name):
    return data_of(site.objects.get(manifest("v1", "Secret", name)) or {})


def entry(plan, name):
    (found,) = (each for each in plan["resources"] if each["name"] == name)
    return found


def await_sync(site, name, path):
    """Shows that Coffer serves a resource that reads `path`. The value is then as before."""
    key = f"key-{time.time_ns()}"
    values = site.root.read(f"kv1/{path}")
    for data in ({**values, key: "1"}, values):
        site.root.write(f"kv1/{path}", **data)
        eventually(lambda data=data: (key in secret(site, name)) == (key in data), f"Coffer syncs {name}", every=0.2)


@contextlib.contextmanager
def changed(site, path, before, meanwhile):
    site.root.write(path, **meanwhile)
    try:
        yield
    finally:
        site.root.write(path, **before)


def denial(path):
    return {"policy": f'{POLICY}\npath "{path}" {{ capabilities = ["deny"] }}'}


class TestChecks:
    """What `take-over` refuses, warns of and verifies."""

    CASES = ("server", "approle", "kv-1-plain", "kv-1-text")

    @pytest.fixture(scope="class", autouse=True)
    def operator(self, site):
        site.start_operator()

    @pytest.fixture
    def vso(self, site):
        with running(site, VSO_1_4, *self.CASES) as trip:
            yield trip
        site.root.write("sys/policies/acl/all", policy=POLICY)

    @pytest.fixture
    def eso(self, site):
        with running(site, ESO_2_9, "kv1", "kv-1-plain") as trip:
            yield trip

    @staticmethod
    def refusal(trip):
        """What the command says. Its dry run agrees, and neither changes anything."""
        before, generation = trip.versions(), trip.objects.get(trip.kubelet.deployment)["metadata"]["generation"]
        trip.site.take_over("-dry-run", trip.family, status=REFUSED)
        said = trip.site.take_over(trip.family, status=REFUSED).said
        trip.check_untouched(before)
        assert trip.objects.get(trip.kubelet.deployment)["metadata"]["generation"] == generation
        return said

    def test_wrong_usage_and_a_missing_cluster(self, site, tmp_path):
        for words in ([], ["vault"], ["-namespace=shop", "vso"], [f"-kubeconfig={tmp_path}/absent", "vso"]):
            site.take_over(*words, status=1)

    def test_a_working_resource_must_not_fail_or_get_another_value(self, site, vso):
        site.root.write("sys/policies/acl/all", **denial("kv1/text"))
        values = site.root.read("kv1/plain")
        with changed(site, "kv1/plain", values, {**values, "password": "an0ther"}):
            said = self.refusal(vso)
            plan = site.plan("vso", status=REFUSED)
        verdicts = {each["name"]: (each["change"], each["blocks"]) for each in plan["resources"]}
        assert (verdicts["kv-1-plain"], verdicts["kv-1-text"]) == (("different", True), ("failing", True))
        lines = [" ".join(line.split()) for line in said.splitlines()]
        (line,) = (line for line in lines if line.startswith("different VaultStaticSecret shop/kv-1-plain: "))
        assert "password" in line and line.endswith("; restarts Deployment/kv-1-plain")
        assert any(line.startswith("failing VaultStaticSecret shop/kv-1-text: ") for line in lines)
        assert "an0ther" not in said + json.dumps(plan) and "s3cret" not in said + json.dumps(plan)

    def test_failed_resources_added_keys_and_objects_of_the_helm_release_only_warn(self, site, vso):
        broken = site.objects.create(static("kv-absent", "absent"))
        failed = {**condition(vso.resources()[0]), "status": "False"}
        site.objects.patch(broken, "vault-secrets-operator", status={"lastGeneration": 0, "conditions": [failed]})
        site.objects.patch(manifest("v1", "Secret", "kv-1-plain"), "vault-secrets-operator", data={"host": None})
        release = {
            "labels": {"app.kubernetes.io/managed-by": "Helm"},
            "annotations": {"meta.helm.sh/release-name": "vso", "meta.helm.sh/release-namespace": "vso"},
        }
        for item in (vso.kubelet.deployment, manifest(VSO, "VaultConnection", "server")):
            site.objects.patch(item, metadata=release)
        plan = site.plan("vso")
        assert (entry(plan, "kv-absent")["change"], entry(plan, "kv-absent")["blocks"]) == ("failing", False)
        assert "host" in entry(plan, "kv-1-plain")["reason"] and not entry(plan, "kv-1-plain")["blocks"]
        assert any("VaultConnection" in warning and "shop/server" in warning for warning in plan["warnings"])
        assert plan["problems"] == []
        site.take_over("vso")
        assert secret(site, "kv-1-plain")["host"] == b"db.example.com"

    def test_the_defaults_must_be_in_the_namespace_of_coffer(self, site):
        with running(site, VSO_1_4, "default", "kv-default-login") as vso:
            copies = [manifest(VSO, kind, "default", "coffer") for kind in ("VaultConnection", "VaultAuth")]
            copies = [{**item, "spec": site.objects.get(item)["spec"]} for item in copies]
            for item in copies:
                site.objects.remove(item)
            said = self.refusal(vso)
            for item in copies:
                assert re.search(f"{item['kind']} vso/default .* copy it to the namespace coffer", said), said
                site.objects.create(item)
            site.take_over("vso")
            assert vso.unready() == {}

    def test_encrypted_tokens_must_not_become_plain_ones(self, site, vso):
        spec = {**APPROLE, "vaultConnectionRef": "shop/server", "storageEncryption": {"mount": "a", "keyName": "b"}}
        labels = {"labels": {"cacheStorageEncryption": "true"}}
        site.objects.create(manifest(VSO, "VaultAuth", "transit", "vso", labels, spec=spec))
        assert "Problem: the VaultAuth vso/transit" in self.refusal(vso)
        site.objects.create(manifest(VSO, "VaultAuth", "transit", "coffer", labels, spec=spec))
        assert site.plan("vso")["problems"] == []

    def test_a_deployment_that_gitops_would_restore_is_stopped_in_git(self, site, vso):
        owner = {
            "apiVersion": "operators.coreos.com/v1alpha1",
            "kind": "ClusterServiceVersion",
            "name": "a",
            "uid": "1",
        }
        tracking = {"argocd.argoproj.io/tracking-id": "vso:apps/Deployment:vso/vso-manager"}
        marks = [
            ("Argo CD", {"annotations": tracking}, {"annotations": None}),
            (
                "Operator Lifecycle Manager",
                {"labels": {"olm.owner": "a"}, "ownerReferences": [owner]},
                {"labels": {"olm.owner": None}, "ownerReferences": None},
            ),
            ("Flux", {"labels": {"helm.toolkit.fluxcd.io/name": "vso"}}, {}),
        ]
        for tool, mark, removal in marks:
            site.objects.patch(vso.kubelet.deployment, metadata=mark)
            assert tool in self.refusal(vso)
            site.objects.patch(vso.kubelet.deployment, metadata=removal)
        site.objects.patch(vso.kubelet.deployment, spec={"replicas": 0})
        vso.kubelet.await_pod(False)
        site.take_over("vso")
        await_sync(site, "kv-1-plain", "plain")

    def test_a_resource_that_fails_after_the_handover_is_named_with_the_way_back(self, site, vso):
        vso.kubelet.program.at_stop = lambda: site.root.write("sys/policies/acl/all", **denial("kv1/text"))
        said = site.take_over("-timeout=15s", "vso", status=INCOMPLETE).said
        assert said.count("shop/kv-1-text") > said.count("shop/kv-1-plain") and "take-over -undo vso" in said
        assert vso.kubelet.replicas == 0
        await_sync(site, "kv-1-plain", "plain")

    def test_a_handover_after_which_nothing_is_served_is_undone(self, site, vso):
        before = vso.state()
        vso.kubelet.program.at_stop = lambda: site.root.write("sys/policies/acl/all", **denial("kv1/*"))
        site.take_over("-timeout=15s", "vso", status=UNDONE)
        assert (vso.kubelet.replicas, vso.state()) == (1, before)

    def test_force_goes_on_and_never_undoes(self, site, vso):
        site.root.write("sys/policies/acl/all", **denial("kv1/*"))
        site.take_over("-force", "-timeout=5s", "vso", status=INCOMPLETE)
        assert (vso.kubelet.replicas, vso.kubelet.starts) == (0, 1)

    def test_going_back_fails_if_the_original_does_not_sync(self, site, vso):
        site.take_over("vso")
        vso.kubelet.program.is_working = False
        assert "shop/kv-1-plain" in site.take_over("-undo", "-timeout=5s", "vso", status=INCOMPLETE).said
        assert vso.kubelet.replicas == 1

    def test_ended_pods_and_the_csi_driver_are_not_an_operator(self, site, vso):
        controller = {"command": ["/vault-secrets-operator"]}
        driver = {"app.kubernetes.io/name": "vault-secrets-operator", "app.kubernetes.io/component": "csi-driver"}
        with (
            pod_in_phase(site.objects, "evicted", "vso", VSO_LABELS, "Failed", **controller),
            pod_in_phase(site.objects, "shut-down", "vso", VSO_LABELS, "Succeeded", **controller),
            pod_in_phase(site.objects, "csi", "vso", driver, "Running", command=["/vault-secrets-operator-csi"]),
        ):
            site.take_over("vso")
            await_sync(site, "kv-1-plain", "plain")

    def test_a_vso_from_kustomize_is_left_alone_and_then_stopped(self, site):
        with running(site, VSO_1_4, *self.CASES, deployment=vso_deployment(KUSTOMIZE_LABELS)) as vso:
            time.sleep(QUIET_SECONDS)
            managers = {each["manager"] for item in vso.resources() for each in item["metadata"]["managedFields"]}
            assert managers == {"kubectl-create", "vault-secrets-operator"}
            site.take_over("vso")
            assert vso.kubelet.replicas == 0
            await_sync(site, "kv-1-plain", "plain")

    def test_an_unnoticed_operator_ends_the_writes_until_the_next_handover(self, site, vso):
        site.take_over("vso")
        resource, other = manifest(VSO, "VaultStaticSecret", "kv-1-plain"), "vault-secrets-operator"
        site.objects.patch(manifest("v1", "Secret", "kv-1-plain"), other, stringData={"password": "theirs"})
        site.objects.patch(resource, other, status={"secretMAC": "A" * 43 + "="})
        eventually(lambda: condition(site.objects.get(resource)).get("reason") == "OtherOperator", "Coffer reports it")
        assert condition(site.objects.get(resource))["status"] == "False"

        def warnings():
            events = site.objects.list("v1", "Event", "shop")
            return [each for each in events if (each["type"], each["reason"]) == ("Warning", "OtherOperator")]

        assert {each["involvedObject"]["name"] for each in eventually(warnings, "an Event")} == {"kv-1-plain"}
        before = vso.state()
        site.objects.patch(manifest("v1", "Secret", "kv-1-plain"), other, stringData={"password": "again"})
        await_sync(site, "kv-1-text", "text")
        assert secret(site, "kv-1-plain")["password"] == b"again"
        assert "shop/kv-1-plain" not in vso.state().restarts_since(before)
        site.take_over("vso")
        assert (secret(site, "kv-1-plain")["password"], vso.unready()) == (b"s3cret", {})

    def test_a_pod_that_never_starts_stops_nothing_that_coffer_serves(self, site, vso):
        site.take_over("vso")
        site.await_detection("vso", False)
        with pod_in_phase(site.objects, "stuck", "vso", VSO_LABELS, "Pending"):
            site.await_detection("vso", True)
            site.objects.create(static("kv-new", "plain"))
            await_sync(site, "kv-1-plain", "plain")
            lines = site.coffer("kubernetes", "status", "-namespace=shop").stdout.splitlines()
            waiting = [line.partition(":")[0] for line in lines if "pod vso/stuck is not ready" in line]
            assert [name for name in waiting if "VaultStaticSecret" in name] == ["VaultStaticSecret shop/kv-new"]

    def test_a_store_whose_role_admits_only_the_account_of_eso_is_refused(self, site, eso):
        login = {"kubernetes": {"mountPath": "kubernetes", "role": "web"}, "appRole": None}
        site.objects.patch(manifest(ESO, "SecretStore", "kv1"), spec={"provider": {"vault": {"auth": login}}})
        assert "serviceAccountRef" in self.refusal(eso)

    def test_crds_that_would_vanish_with_the_release_of_eso_are_refused(self, site, eso):
        definition = manifest(*DEFINITIONS, "externalsecrets.external-secrets.io")
        release = {"meta.helm.sh/release-name": "eso", "meta.helm.sh/release-namespace": "eso"}
        site.objects.patch(definition, metadata={"annotations": release})
        try:
            assert "resource-policy" in self.refusal(eso)
            site.objects.patch(definition, metadata={"annotations": {"helm.sh/resource-policy": "keep"}})
            assert site.plan("eso")["problems"] == []
        finally:
            site.objects.patch(
                definition, metadata={"annotations": dict.fromkeys([*release, "helm.sh/resource-policy"])}
            )

    def test_one_namespace_of_eso_is_handed_over_alone(self, site, eso):
        spec = {"provider": {"vault": provider(site.server.url)}}
        other = site.objects.create(manifest(ESO, "SecretStore", "other", "eso", spec=spec))
        site.take_over("-namespace=shop", "eso")
        stores = (manifest(ESO, "SecretStore", "kv1"), other)
        assert [site.objects.get(store)["spec"].get("controller") for store in stores] == ["coffer", None]
        site.objects.create(stored("kv-new", "kv1"))
        await_sync(site, "kv-new", "plain")

    def test_a_store_in_git_is_named_and_stays(self, site, eso):
        store = manifest(ESO, "SecretStore", "kv1")
        site.objects.patch(store, metadata={"labels": {"argocd.argoproj.io/instance": "shop"}})
        assert any("SecretStore shop/kv1: Argo CD" in warning for warning in site.plan("eso")["warnings"])
        assert "shop/kv1 stays with" in site.take_over("eso", status=REFUSED).said
        assert "Coffer serves 0 of 0 resources" in site.take_over("-namespace=eso", "eso").said
        assert "controller" not in site.objects.get(store)["spec"]
        assert "shpo does not exist" in site.take_over("-namespace=shpo", "eso", status=REFUSED).said

    def test_manifests_label_only_their_own_namespace(self, site):
        label = "pod-security.kubernetes.io/enforce"
        assert label in site.coffer("kubernetes", "manifests").stdout
        printed = site.coffer("kubernetes", "manifests", "-install-namespace=vso").stdout
        assert "kind: Deployment" in printed and label not in printed

    # The remaining tests end the operator.

    def test_resources_that_the_operator_does_not_see_are_refused(self, site):
        site.start_operator("-serve=vso", "-namespace=vso")
        with Kubelet(site.objects, VSO_1_4.deployment, Imitation(site.objects, VSO_1_4)) as kubelet:
            trip = Trip(site, VSO_1_4, kubelet, print)
            try:
                restore(site, VSO_1_4, self.CASES)
                assert "shop/kv-1-plain: Coffer's operator does not see it" in self.refusal(trip)
            finally:
                remove_cases(trip)

    def test_no_handover_without_the_operator_of_coffer(self, site):
        with contextlib.ExitStack() as stack:
            site.stop_operator()
            for original in (VSO_1_4, ESO_2_9):
                imitation = Imitation(site.objects, original)
                kubelet = stack.enter_context(Kubelet(site.objects, original.deployment, imitation))
                trip = Trip(site, original, kubelet, print)
                stack.callback(remove_cases, trip)
                restore(site, original, ("server", "kv1", "kv-1-plain" if original is VSO_1_4 else "kv-1-nested"))
                assert "operator" in self.refusal(trip)

    def test_the_finalizers_of_eso_can_be_removed(self, site):
        site.stop_operator()
        site.objects.delete(manifest("apps/v1", "Deployment", "coffer-operator", "coffer"))
        restore(site, ESO_2_9, ("team-a", "team-b", "deleting", "kv-teams", "kv-push-delete"))
        trip = Trip(site, ESO_2_9, None, print)

        def blocked():
            return {item["kind"] for item in trip.all_objects() if item["metadata"].get("finalizers")}

        assert blocked() == {"Namespace", "SecretStore", "ClusterExternalSecret", "ExternalSecret", "PushSecret"}
        done = site.coffer("kubernetes", "remove-finalizers")
        assert (done.returncode, blocked()) == (0, set()), done.said

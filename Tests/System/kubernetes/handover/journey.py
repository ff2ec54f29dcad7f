"""There and back: the steps of a handover, and what must hold after each.

A test class inherits from `VSOJourney` or `ESOJourney`, and has a fixture `trip` in which the original has synced all
its cases. The tests continue each other.
"""

import collections
import dataclasses
import json
import re
import time

import pytest

from harness.waiting import eventually

from .cases import LEASED, nature
from .eso_cases import TEAMS
from .kubelet import report_rollout
from .objects import DEFINITIONS, PUSH, condition, data_of, manifest, title
from .recording import DATA_HASH, change_token, data_hash

NATURES = ("kv", "role", "login", "cert", "leasedcert", "generated", "random", "inexact", "foreign")
# Longer than the shortest interval of a case.
QUIET_SECONDS = 4


def key_of(item):
    return "{namespace}/{name}".format(**item["metadata"])


def syncs_once(item):
    """For such an ExternalSecret, ESO asks only whether it has ever been synced."""
    spec = item["spec"]
    return item["kind"] == "ExternalSecret" and (
        spec.get("refreshPolicy") == "CreatedOnce" or spec["refreshInterval"] in ("0", "0s")
    )


def layout(key, data):
    """What two credentials of one kind have in common: the keys, and the text around the random parts."""
    if nature(key) in ("generated", "random"):
        return {name: len(value) for name, value in data.items()}

    def masked(text):
        text = re.sub(r"(-----BEGIN [A-Z ]+-----(\n|\\n))[^-]+?(\2-----END)", r"\1…\3", text)
        return re.sub(r"\d+", "0", re.sub(r"[\w:.-]{20,}", "…", text))

    return {name: masked(value.decode()) for name, value in data.items()}


@dataclasses.dataclass
class State:
    """By `namespace/name`: the data of each Secret or pushed secret, and the generation of each workload."""

    data: dict
    generations: dict

    def changes_since(self, earlier):
        """For each changed Secret, the keys that differ."""
        pairs = {key: (earlier.data.get(key, {}), self.data.get(key, {})) for key in earlier.data | self.data}
        return {
            key: sorted(name for name in old | new if old.get(name) != new.get(name))
            for key, (old, new) in sorted(pairs.items())
            if old != new
        }

    def restarts_since(self, earlier):
        counts = {key: generation - earlier.generations[key] for key, generation in self.generations.items()}
        return {key: count for key, count in counts.items() if count}


class Trip:
    """The cases of one original in a site. `report` gets the numbers of each step."""

    def __init__(self, site, original, kubelet, report):
        self.site, self.original, self.kubelet, self.report = site, original, kubelet, report
        self.objects, self.family = site.objects, original.family
        self.first = self.last = self.plan = None
        self.is_handed_over = False
        # Of the tokens that the original has before the handover.
        self.accessors = set()

    def resources(self):
        return [item for kind in self.original.delivering for item in self.objects.list(*kind)]

    def all_objects(self):
        """Those of the original, and the Secrets, workloads and namespaces of its cases."""
        supporting = [item for kind in self.original.supporting for item in self.objects.list(*kind)]
        plain = [*self.objects.list("v1", "Secret"), *self.objects.list("apps/v1", "Deployment", "shop")]
        teams = [item for item in self.objects.list("v1", "Namespace") if item["metadata"]["name"] in TEAMS]
        plain = [item for item in plain if item["metadata"]["namespace"] in ("shop", *TEAMS)]
        return [*teams, *supporting, *self.resources(), *plain]

    def state(self):
        secrets = [item for item in self.objects.list("v1", "Secret") if nature(key_of(item)) in NATURES]
        data = {key_of(item): data_of(item) for item in secrets}
        pushed = self.site.root.answer("LIST", "secret/metadata/pushed")
        for name in pushed.json["data"]["keys"] if pushed.status == 200 else ():
            if values := (self.site.root.answer("GET", f"secret/data/pushed/{name}").json.get("data") or {}).get(
                "data"
            ):
                data[f"shop/{name}"] = {key: value.encode() for key, value in values.items()}
        workloads = self.objects.list("apps/v1", "Deployment", "shop")
        for item in workloads:
            report_rollout(self.objects, item)
        return State(data, {key_of(item): item["metadata"]["generation"] for item in workloads})

    def unready(self):
        conditions = {title(item): condition(item) for item in self.resources()}
        return {name: each.get("message") for name, each in conditions.items() if each.get("status") != "True"}

    def settle(self):
        """The state, when all resources are ready and nothing has changed for a while."""
        eventually(lambda: not self.unready(), lambda: f"all are ready: {self.unready()}", every=1)
        states = [self.state()]

        def is_quiet():
            time.sleep(QUIET_SECONDS)
            states.append(self.state())
            return states[-1] == states[-2]

        eventually(is_quiet, lambda: f"these stop changing: {states[-1].changes_since(states[-2])}")
        return states[-1]

    def begin(self):
        self.first = self.last = self.settle()
        assert set(self.first.data) == {key_of(item) for item in self.resources()}
        assert len(self.first.data) >= self.original.min_secrets
        self.check_credentials(self.first)
        own = self.site.root.read("auth/token/lookup-self")["accessor"]
        self.accessors = set(self.site.root.request("LIST", "auth/token/accessors")["data"]["keys"]) - {own}

    def advance(self, step, plan=None):
        """Returns the changed Secrets and the restarts since the last step."""
        earlier, self.last = self.last, self.settle()
        changes, restarts = self.last.changes_since(earlier), self.last.restarts_since(earlier)
        reasons = {"{namespace}/{name}".format(**each): each["reason"] for each in (plan or {}).get("resources", [])}
        groups = collections.defaultdict(list)
        for key in sorted(changes | restarts):
            reason = re.sub(r"; restarts .*", "", reasons.get(key, "not in the plan")) if plan else nature(key)
            groups[reason, key in changes, restarts.get(key, 0)].append(key.removeprefix("shop/"))
        total = f"{len(changes)} of {len(self.last.data)} Secrets changed, {sum(restarts.values())} restarts"
        self.report(f"{self.original.name}, {step}: {total}")
        for (reason, is_changed, count), keys in groups.items():
            effect = f"{'changed' if is_changed else 'same bytes'}, {count} restarts each"
            self.report(f"  {len(keys)} × {effect}: {reason} ({', '.join(keys)})")
        return changes, restarts

    def check_credentials(self, state):
        for key, data in state.data.items():
            if nature(key) in ("login", "role"):
                login = {"user": data["username"].decode(), "password": data["password"].decode()}
                assert self.site.database.query("select 1", **login) == ["1"], key
            if nature(key) in ("cert", "leasedcert"):
                path = f"cert/{data['serial_number'].decode()}"
                answers = (self.site.root.answer("GET", f"{mount}/{path}") for mount in ("root", "issuing"))
                assert [each.json["data"]["revocation_time"] for each in answers if each.status == 200] == [0], key

    def check_contents(self):
        """Stored values have the bytes that the original wrote, and all others its keys and layout."""

        def contents(state):
            return {
                key: data if nature(key) in ("kv", "foreign") else layout(key, data) for key, data in state.data.items()
            }

        found, wanted = contents(self.last), contents(self.first)
        differing = {
            f"{key} {name}": {"original": data.get(name), "now": found.get(key, {}).get(name)}
            for key, data in wanted.items()
            for name in data | found.get(key, {})
            if data.get(name) != found.get(key, {}).get(name)
        }
        assert not differing, "\n".join(f"{place}: {values}" for place, values in differing.items())
        self.check_credentials(self.last)

    def with_nature(self, *natures):
        return {key for key in self.first.data if nature(key) in natures}

    def versions(self):
        """What any write changes. The original itself keeps writing the status of cases with a short interval."""
        items = [*self.all_objects(), *self.objects.list(*DEFINITIONS, only_metadata=True)]
        busy = "kv-short-interval"
        return {
            f"{item['apiVersion']} {title(item)}": (
                sorted(each["manager"] for each in item["metadata"].get("managedFields", []))
                if item["metadata"]["name"] == busy
                else item["metadata"]["resourceVersion"]
            )
            for item in items
        }

    def check_untouched(self, earlier):
        now = self.versions()
        assert [name for name in earlier if now.get(name) != earlier[name]] == []
        assert [name for name in now if name not in earlier and DEFINITIONS[1] not in name] == []


def predicted(plan):
    """The Secrets that will change, and the restarts of each workload."""
    changing = [each for each in plan["resources"] if each["change"] != "unchanged"]
    targets = (
        f"{each['namespace']}/{name.partition('/')[2]}" for each in plan["resources"] for name in each["restarts"]
    )
    return {"{namespace}/{name}".format(**each) for each in changing}, dict(collections.Counter(targets))


def check_prediction(plan, changes, restarts):
    """The plan also warns of a random template that is not rendered, and of a static role that hides its TTL."""
    secrets, workloads = predicted(plan)
    assert {key: keys for key, keys in changes.items() if key not in secrets} == {}, "the plan lacks these changes"
    assert {key for key in secrets - set(changes) if nature(key) not in ("random", "role")} == set(), (
        "these did not change"
    )
    assert restarts == workloads


class Journey:
    @pytest.fixture
    def handed_over(self, trip):
        """Saves the later steps from waiting in vain."""
        assert trip.is_handed_over, "the handover has failed"

    def test_the_operator_starts_beside_the_original_and_changes_nothing(self, trip):
        before = trip.versions()
        trip.site.start_operator()
        trip.site.await_detection(trip.family, True)
        assert trip.advance("Coffer's operator starts") == ({}, {})
        trip.check_untouched(before)

    def test_the_dry_run_lists_each_resource_and_changes_nothing(self, trip):
        def issued():
            certificates = [trip.site.root.request("LIST", f"{mount}/certs")["data"] for mount in ("root", "issuing")]
            return certificates, trip.site.database.users()

        self.prepare_plan(trip)
        before, credentials = trip.versions(), issued()
        trip.plan = trip.site.plan(trip.family)
        listed = {"{kind} {namespace}/{name}".format(**each) for each in trip.plan["resources"]}
        assert {title(item) for item in trip.resources() if nature(key_of(item)) != "foreign"} - listed == set()
        assert [each for each in trip.plan["resources"] if each["blocks"] or each["change"] == "failing"] == []
        assert {key for key in predicted(trip.plan)[0] if nature(key) not in (*LEASED, "random")} == set()
        values = {data[name].decode() for data in trip.first.data.values() for name in data if name == "password"}
        assert [value for value in values - {"pushed"} if value in json.dumps(trip.plan)] == []
        assert issued() == credentials
        trip.check_untouched(before)

    def test_the_handover_replaces_only_leased_credentials_as_predicted(self, trip):
        self.hand_over(trip)
        trip.is_handed_over = True
        changes, restarts = trip.advance("handover", trip.plan)
        assert {key: keys for key, keys in changes.items() if nature(key) not in (*LEASED, "random")} == {}
        check_prediction(trip.plan, changes, restarts)
        trip.check_contents()
        self.check_handover(trip)

    @pytest.mark.usefixtures("handed_over")
    def test_renewed_secrets_have_the_keys_and_layout_of_the_original(self, trip):
        before = trip.last
        for item in trip.resources():
            if nature(key_of(item)) != "foreign":
                self.force_renewal(trip, item)
        new = trip.with_nature(*LEASED, "cert", "generated", "random")

        def waiting():
            data = trip.state().data
            missing = [key for key in before.data if len(data.get(key, {})) <= (key == "shop/kv-merge")]
            return missing + [key for key in new if data.get(key) == before.data[key]]

        eventually(lambda: not waiting(), lambda: f"these are renewed: {waiting()}", every=1)
        _, restarts = trip.advance("forced renewal")
        trip.check_contents()
        assert {key: count for key, count in restarts.items() if key in new} == dict.fromkeys(
            new & set(before.generations), 1
        )

    @staticmethod
    def force_renewal(trip, item):
        """An annotation renews a credential. Stored values are removed, so that Coffer must write all their bytes."""
        name = item["metadata"]["name"]
        secret = manifest("v1", "Secret", name, item["metadata"]["namespace"])
        is_child = bool(item["metadata"].get("ownerReferences"))
        if item["kind"] == "PushSecret":
            if nature(name) == "kv":
                trip.site.root.request("DELETE", f"secret/metadata/pushed/{name}")
        elif name in ("kv-existing", "kv-merge"):
            trip.objects.patch(secret, data={key: None for key in trip.last.data[key_of(item)] if key != "own"})
        elif nature(name) in ("kv", "role") or is_child or syncs_once(item):
            trip.objects.delete(secret)
        if not is_child:
            trip.objects.patch(item, metadata={"annotations": {"force-sync": "1"}})

    @pytest.mark.usefixtures("handed_over")
    def test_going_back_changes_what_its_dry_run_predicts(self, trip):
        self.prepare_return(trip)
        plan = trip.site.plan("-undo", trip.family)
        starts = trip.kubelet.starts
        trip.site.take_over("-undo", trip.family)
        assert trip.kubelet.starts == starts + 1
        self.check_return(trip, plan)

    def check_return(self, trip, plan):
        changes, restarts = trip.advance("going back", plan)
        assert {key: keys for key, keys in changes.items() if nature(key) not in self.replaced_on_return} == {}
        check_prediction(plan, changes, restarts)
        trip.check_contents()


class VSOJourney(Journey):
    # Any start of VSO reads these again. The Secret of a static role has the time until its rotation.
    replaced_on_return = (*LEASED, "cert", "generated", "role")

    def prepare_plan(self, trip):
        """VSO has no case that stops a handover."""

    def hand_over(self, trip):
        trip.site.take_over("vso")
        assert trip.kubelet.replicas == 0

    def check_handover(self, trip):
        """Nobody renews the tokens of VSO any more, so no credential may depend on them."""
        for accessor in trip.accessors:
            trip.site.root.answer("POST", "auth/token/revoke-accessor", {"accessor": accessor})
        assert trip.advance("the tokens of VSO end") == ({}, {})
        trip.check_credentials(trip.last)

    def prepare_return(self, trip):
        assert trip.kubelet.pod is None

    @pytest.mark.usefixtures("handed_over")
    def test_resources_can_be_deleted_after_a_second_handover(self, trip):
        trip.site.take_over("vso")
        items = [*trip.resources(), *(item for kind in trip.original.supporting for item in trip.objects.list(*kind))]
        for group in (trip.resources(), items):
            await_deletion(trip, group)


class ESOJourney(Journey):
    replaced_on_return = LEASED

    def prepare_plan(self, trip):
        """Numbers that would change stop the handover, so the user removes them."""
        resources = trip.site.plan("eso", status=2)["resources"]
        blocking = {"{namespace}/{name}".format(**each): each["change"] for each in resources if each["blocks"]}
        assert blocking == dict.fromkeys(trip.with_nature("inexact"), "different")
        trip.report(f"{trip.original.name}, refused as different, and removed: {', '.join(blocking)}")
        for item in trip.all_objects():
            if nature(item["metadata"]["name"]) == "inexact":
                trip.objects.remove(item)
        for key in blocking:
            del trip.first.data[key], trip.last.data[key]

    def hand_over(self, trip):
        """Resources without a store stay with ESO until it is removed."""
        # Here, it shows that the expectations are those of the original.
        self.check_bookkeeping(trip)
        trip.site.take_over("eso")
        trip.kubelet.uninstall()
        probe = next(item for item in trip.resources() if item["metadata"]["name"] == "generated-uuid")
        probe = trip.objects.create(manifest(probe["apiVersion"], probe["kind"], "probe", spec=probe["spec"]))
        secret = manifest("v1", "Secret", "probe")
        eventually(lambda: trip.objects.get(secret), "Coffer serves generators", every=0.5)
        await_deletion(trip, [probe, secret])

    def check_bookkeeping(self, trip):
        """Otherwise ESO would take a resource or its Secret for edited, and generate new values."""
        name, resources = trip.original.hash_name, trip.resources()
        tokens = {title(item): item["status"]["syncedResourceVersion"] for item in resources}
        assert all(tokens.pop(title(item)) for item in resources if syncs_once(item))
        assert tokens == {title(item): change_token(item, name) for item in resources if not syncs_once(item)}
        secrets = [item for item in trip.objects.list("v1", "Secret") if key_of(item) in trip.first.data]
        hashes = {title(item): item["metadata"]["annotations"][DATA_HASH] for item in secrets}
        assert hashes == {title(item): data_hash(name, data_of(item)) for item in secrets}

    check_handover = check_bookkeeping

    def prepare_return(self, trip):
        trip.kubelet.install()
        trip.site.await_detection("eso", True)

    @pytest.mark.usefixtures("handed_over")
    def test_stores_and_namespaces_can_be_deleted_after_a_second_handover(self, trip):
        def named(kind, name):
            return next(item for item in trip.all_objects() if (item["kind"], item["metadata"]["name"]) == (kind, name))

        trip.site.take_over("eso")
        await_deletion(trip, [manifest(PUSH, "PushSecret", "kv-push-delete")])
        assert "shop/kv-push-delete" not in trip.state().data
        await_deletion(trip, [named("SecretStore", "deleting")])

        trip.kubelet.uninstall()
        first, second = (named("Namespace", name) for name in TEAMS)
        delete_namespace(trip, first)
        await_deletion(trip, [named("ClusterExternalSecret", name) for name in ("kv-teams", "generated-teams")])
        delete_namespace(trip, second)
        await_deletion(trip, [named("ClusterSecretStore", "shared")])


def await_deletion(trip, items):
    def remaining():
        return {title(item): found["metadata"].get("finalizers") for item in items if (found := trip.objects.get(item))}

    for item in items:
        trip.objects.delete(item)
    for item in items:
        eventually(lambda item=item: not trip.objects.get(item), lambda: f"these are deleted: {remaining()}", every=0.3)


def delete_namespace(trip, namespace):
    """Also plays the controller that empties it."""
    trip.objects.delete(namespace)
    name = namespace["metadata"]["name"]
    await_deletion(trip, [item for item in trip.all_objects() if item["metadata"].get("namespace") == name])
    trip.objects.finalize_namespace(namespace)
    await_deletion(trip, [namespace])

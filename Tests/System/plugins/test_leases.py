"""The leases of a plugin's secrets, and the tokens of its logins."""

import json
import time

import pytest

from harness.client import Client
from harness.waiting import eventually

from .puppets import SECOND, LateClock, error_of, has_lease, holder, revoke


@pytest.fixture(scope="module")
def engine(site, node):
    return site.puppet(node).enable(config={"default_lease_ttl": "1h", "max_lease_ttl": "2h"})


@pytest.fixture(scope="module")
def method(site, node):
    return site.puppet(node, "auth").enable(config={"max_lease_ttl": "2h"})


def renew(root, lease, increment=900):
    return root.answer("POST", "sys/leases/renew", {"lease_id": lease["lease_id"], "increment": increment})


def accessors(root):
    return set(root.request("LIST", "auth/token/accessors")["data"]["keys"])


class TestLeases:
    @pytest.mark.parametrize(("ttl", "duration"), [(600, 600), (0, 3600), (99999, 7200)])
    def test_the_mount_limits_a_lease(self, engine, ttl, duration):
        assert engine.issue(ttl=ttl)["lease_duration"] == duration

    def test_the_client_gets_no_internal_data(self, engine):
        assert "internal to" not in json.dumps(engine.issue())

    def test_a_renewal_extends_the_lease(self, root, engine):
        assert renew(root, engine.issue(ttl=600)).json["lease_duration"] == 900

    def test_the_server_limits_a_renewal(self, root, engine):
        assert 2000 < renew(root, engine.issue(ttl=600, max_ttl=3000), 9000).json["lease_duration"] <= 3000

    def test_a_renewal_has_the_path_the_data_and_the_increment(self, root, engine):
        lease = engine.issue("renewed")
        renew(root, lease)
        (report,) = engine.calls("renew", path="credentials/renewed")
        assert (report["data"], report["increment"]) == (lease["data"], 900)
        assert report["secret"]["internal_data"]["account"] == "internal to the puppet"

    def test_a_renewal_has_the_time_of_issue(self, root, engine):
        before = int(time.time())
        renew(root, engine.issue("timed"))
        assert before <= engine.calls("renew", path="credentials/timed")[0]["issued"] <= time.time()

    def test_a_lease_that_is_not_renewable(self, root, engine):
        assert renew(root, engine.issue("fixed", fixed=True)).status == 400
        assert engine.calls("renew", path="credentials/fixed") == []

    def test_a_failed_renewal_keeps_the_lease(self, root, engine):
        lease = engine.issue()
        with engine.ordered("renew", fail="the service is away"):
            assert "the service is away" in error_of(renew(root, lease))
        assert has_lease(root, lease)

    def test_a_revocation_has_the_path_and_the_data(self, root, engine):
        lease = engine.issue("b/c")
        revoke(root, lease)
        assert [each["path"] for each in engine.revocations(lease)] == ["credentials/b/c"]

    def test_a_revocation_ends_the_lease(self, root, engine):
        lease = engine.issue()
        assert (revoke(root, lease).status, has_lease(root, lease)) == (204, False)

    def test_a_renewal_replaces_the_internal_data(self, root, engine):
        lease = engine.issue("internal")
        renew(root, lease)
        revoke(root, lease)
        assert engine.calls("revoke", path="credentials/internal")[0]["secret"]["internal_data"]["was_renewed"]

    def test_a_renewal_without_data_keeps_the_old_data(self, root, engine):
        lease = engine.issue()
        renew(root, lease)
        revoke(root, lease)
        assert engine.revocations(lease)

    @pytest.mark.parametrize("way", ["fail", "refuse"])
    def test_a_failed_revocation_keeps_the_lease(self, root, engine, way):
        lease = engine.issue()
        with engine.ordered("revoke", **{way: "the service is away"}):
            assert "the service is away" in error_of(revoke(root, lease))
            assert has_lease(root, lease)

    def test_an_expired_lease_is_revoked(self, engine):
        engine.await_call("revoke", data=engine.issue(ttl=1)["data"])

    def test_a_lease_is_revoked_with_its_token(self, root, engine):
        client = holder(root, {f"{engine.path}/*": "update"})
        lease = engine.issue(client=client)
        client.write("auth/token/revoke-self")
        engine.await_call("revoke", data=lease["data"])

    def test_disabling_the_mount_revokes_its_leases(self, root, puppet):
        lease = puppet.enable().issue()
        root.request("DELETE", puppet.mount_path)
        assert puppet.revocations(lease)

    def test_a_secret_is_revoked_if_its_client_has_hung_up(self, node, engine):
        engine.await_call("revoke", data=engine.abandon_secret(node))

    def test_a_secret_is_revoked_if_its_token_has_ended_meanwhile(self, root, engine, background):
        client = holder(root, {f"{engine.path}/*": "read"})
        with engine.hanging("issue"):
            background(client.answer, "GET", f"{engine.path}/credentials/late")
            issued = engine.await_call("issue", path="credentials/late")
            root.write("auth/token/revoke", token=client.token)
        engine.await_call("revoke", data={"password": issued["password"]})


class TestRollbacks:
    def test_they_come_again_and_again(self, own_site):
        server = own_site.prepare()
        clock = LateClock(server)
        server.start()
        puppet = own_site.puppet(server).enable()
        for _ in range(2):
            puppet.reports.clear()
            assert puppet.await_timed_call("rollback", clock)["path"] == ""

    def test_one_comes_before_the_mount_is_disabled(self, root, puppet):
        puppet.enable().reports.clear()
        root.request("DELETE", puppet.mount_path)
        assert puppet.calls("rollback")


class TestLogins:
    @pytest.fixture(scope="class")
    def group(self, root, method):
        """Its members have the policy `of-group`."""
        group = root.write("identity/group", name="operators", type="external", policies=["of-group"])["id"]
        root.write(
            "identity/group-alias", name="ops", mount_accessor=method.mount_entry()["accessor"], canonical_id=group
        )
        return [{"name": "ops"}]

    @staticmethod
    def client(node, auth):
        return Client(node, auth["client_token"])

    def test_the_token_has_what_the_plugin_grants(self, node, method):
        grant = {"policies": ["a"], "metadata": {"b": "c"}, "display_name": "ada", "num_uses": 5}
        token = self.client(node, method.log_in(explicit_max_ttl=900 * SECOND, **grant)).read("auth/token/lookup-self")
        expected = {"policies": ["a", "default"], "meta": {"b": "c"}, "display_name": f"{method.name}-ada"}
        assert (expected | {"num_uses": 4, "creation_ttl": 600, "explicit_max_ttl": 900}).items() <= token.items()

    def test_the_mount_limits_the_token(self, method):
        assert method.log_in(lease=99999 * SECOND)["lease_duration"] == 7200

    def test_a_token_without_the_default_policy(self, method):
        assert method.log_in(policies=["a"], no_default_policy=True)["policies"] == ["a"]

    def test_a_batch_token(self, method):
        assert method.log_in(token_type="batch", renewable=False)["token_type"] == "batch"

    def test_a_periodic_token(self, method):
        assert method.log_in(period=300 * SECOND)["lease_duration"] == 300

    def test_a_token_for_other_addresses(self, node, method):
        self.client(node, method.log_in(bound_cidrs=["192.0.2.0/24"])).is_refused("GET", "auth/token/lookup-self")

    def test_the_alias_gives_an_entity(self, root, method):
        entity = root.read("identity/entity/id/" + method.log_in(alias={"name": "alan"})["entity_id"])
        assert [(each["name"], each["mount_path"]) for each in entity["aliases"]] == [("alan", f"{method.path}/")]

    def test_a_request_names_the_entity(self, root, node, method, engine):
        root.write("sys/policies/acl/reader", policy=f'path "{engine.path}/*" {{ capabilities = ["read"] }}')
        auth = method.log_in(policies=["reader"])
        self.client(node, auth).read(f"{engine.path}/as-entity")
        assert engine.calls("read", path="as-entity")[0]["entity_id"] == auth["entity_id"]

    def test_group_aliases_give_policies(self, method, group):
        assert method.log_in(alias={"name": "member"}, group_aliases=group)["identity_policies"] == ["of-group"]

    def test_a_renewal_has_the_stored_grant(self, node, method):
        auth = method.log_in(internal_data={"a": [1]}, policies=["b"], metadata={"c": "d"})
        self.client(node, auth).write("auth/token/renew-self")
        report = method.calls("renew")[-1]
        expected = {"internal_data": {"a": [1]}, "token_policies": ["b", "default"], "metadata": {"c": "d"}}
        assert expected.items() <= report["auth"].items()
        assert (report["path"], report["auth"]["alias"]["name"]) == ("login", "ada")

    def test_a_renewal_names_the_token_and_its_entity(self, node, method):
        auth = method.log_in()
        client = self.client(node, auth)
        created = client.read("auth/token/lookup-self")["creation_time"]
        eventually(lambda: time.time() >= created + 1, "a second has passed")
        client.write("auth/token/renew-self")
        report = method.calls("renew")[-1]
        found = (report["auth"]["accessor"], report["auth"]["entity_id"], report["issued"])
        assert found == (auth["accessor"], auth["entity_id"], created)

    def test_data_comes_with_the_token(self, method):
        assert method.try_to_log_in(data={"a": "b"}).json["data"] == {"a": "b"}

    def test_a_renewal_has_no_token(self, node, method):
        client = self.client(node, method.log_in())
        client.write("auth/token/renew-self")
        assert client.token not in json.dumps(method.reports)

    def test_a_renewal_replaces_the_groups(self, node, method, group):
        client = self.client(node, method.log_in(alias={"name": "leaver"}, group_aliases=group))
        with method.ordered("renew", groups=[]):
            client.write("auth/token/renew-self")
        assert not client.read("auth/token/lookup-self").get("identity_policies")

    @pytest.mark.parametrize("way", ["fail", "refuse"])
    def test_the_plugin_can_refuse_a_renewal(self, node, method, way):
        client = self.client(node, method.log_in())
        with method.ordered("renew", **{way: "the account is closed"}):
            assert "the account is closed" in error_of(client.answer("POST", "auth/token/renew-self"))

    def test_revoking_a_token_calls_nothing(self, node, method):
        self.client(node, method.log_in()).write("auth/token/revoke-self")
        assert method.calls("revoke") == []

    @pytest.mark.parametrize(
        "grant",
        [
            {"error": "plain"},
            {"data": {"error": "no"}},
            {"policies": ["root"]},
            {"policies": [" ROOT"]},
            {"policies": ["root"], "token_policies": ["root"]},
        ],
        ids=json.dumps,
    )
    def test_no_token_comes_of_an_error_or_of_root(self, root, method, grant):
        before = accessors(root)
        error_of(method.try_to_log_in(**grant))
        assert accessors(root) <= before

    @pytest.mark.parametrize("field", ["token_policies", "identity_policies"])
    def test_no_other_field_grants_root(self, method, field):
        assert "root" not in (method.try_to_log_in(**{field: ["root"]}).json.get("auth") or {}).get("policies", [])

    @pytest.mark.parametrize("path", ["login", "respond"])
    def test_a_secrets_engine_makes_no_token(self, root, engine, path):
        before = accessors(root)
        error_of(engine.answer("POST", path, {"response": {"auth": {"policies": ["a"]}}}))
        assert accessors(root) <= before

    def test_a_path_that_needs_a_token_makes_none(self, root, method):
        before = accessors(root)
        error_of(method.answer("POST", "respond", {"response": {"auth": {"policies": ["a"]}}}))
        assert accessors(root) <= before

    @pytest.mark.parametrize("alias", [None, {"name": "mallory"}], ids=["alone", "with an alias"])
    def test_the_plugin_cannot_name_an_entity(self, root, method, alias):
        entity = root.write("identity/entity", policies=["admin"])["id"]
        assert method.log_in(entity_id=entity, alias=alias)["entity_id"] != entity

    def test_the_plugin_cannot_name_an_alias_of_another_mount(self, root, method):
        root.write("sys/auth/people", type="userpass")
        accessor, entity = root.read("sys/auth")["people/"]["accessor"], root.write("identity/entity")["id"]
        root.write("identity/entity-alias", name="admin", mount_accessor=accessor, canonical_id=entity)
        assert method.log_in(alias={"name": "admin", "mount_accessor": accessor})["entity_id"] != entity

    def test_the_plugin_cannot_choose_the_token(self, method):
        assert method.log_in(client_token="chosen")["client_token"] != "chosen"

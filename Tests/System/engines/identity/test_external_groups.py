"""Who stays in an external group when its alias moves or loses its auth method."""

import contextlib
import secrets

import pytest

from harness.client import Client
from harness.issuer import Issuer
from harness.waiting import eventually


class Company:
    """The group `admins` has its alias at the method `old`. Ann is a member, and is known to three methods."""

    def __init__(self, server, issuer, prefix=""):
        self.root, self.issuer, self.prefix = Client(server, server.root), issuer, prefix
        self.accessors = {name: self.enable(name) for name in ("old", "new", "other")}
        self.group = self.write("identity/group", name="admins", type="external", policies="admin")["id"]
        self.alias = self.link("old", canonical_id=self.group)["data"]["id"]
        self.first = self.log_in("old", "admins")
        self.ann = self.first["entity_id"]
        for name in ("new", "other"):
            self.write("identity/entity-alias", name="ann", canonical_id=self.ann, mount_accessor=self.accessors[name])

    def write(self, path, /, **fields):
        return self.root.write(self.prefix + path, **fields)

    def enable(self, name):
        self.write(f"sys/auth/{name}", type="jwt")
        self.write(f"auth/{name}/config", jwt_validation_pubkeys=self.issuer.public_key(), default_role="r")
        self.write(f"auth/{name}/role/r", role_type="jwt", user_claim="sub", groups_claim="groups", bound_audiences="c")
        return self.root.read(f"{self.prefix}sys/auth/{name}")["accessor"]

    def link(self, method, name="admins", **fields):
        fields |= {"name": name, "mount_accessor": self.accessors[method]}
        return self.root.request("POST", self.prefix + "identity/group-alias", fields)

    def log_in(self, method, *groups, name="ann"):
        jwt = self.issuer.token(sub=name, aud="c", groups=groups)
        return self.root.request("POST", f"{self.prefix}auth/{method}/login", {"jwt": jwt})["auth"]

    def is_admin_at(self, method, *groups):
        return "admin" in self.log_in(method, *groups)["policies"]

    @property
    def stored(self):
        return self.root.read(f"{self.prefix}identity/group/id/{self.group}")

    @property
    def members(self):
        return self.stored["member_entity_ids"] or []


@pytest.fixture(scope="module")
def issuer(tmp_path_factory):
    with contextlib.closing(Issuer(tmp_path_factory.mktemp("issuer"))) as made:
        yield made


@pytest.fixture(scope="module")
def shared(module_servers):
    return module_servers.start(dev=True)


@pytest.fixture
def company(shared, issuer):
    """In a namespace of its own."""
    name = secrets.token_hex(4)
    Client(shared, shared.root).write(f"sys/namespaces/{name}")
    return Company(shared, issuer, name + "/")


def second_alias(company):
    return company.link("new", canonical_id=company.group)


def other_mount(company):
    return company.link("new", id=company.alias)


def other_group(company):
    return company.link("old", id=company.alias, canonical_id=company.write("identity/group", type="external")["id"])


def taken_alias(company):
    return company.link("new", id=company.link("new")["data"]["id"], canonical_id=company.group)


def deleted_first(company):
    company.root.request("DELETE", f"{company.prefix}identity/group-alias/id/{company.alias}")
    second_alias(company)


def disabled(company):
    company.root.request("DELETE", company.prefix + "sys/auth/old")


def enabled_again(company):
    disabled(company)
    company.enable("old")


def unknown_member(company):
    """The same state as that of a stored group whose alias has moved without a record of its earlier members."""
    aliases = company.root.read(f"{company.prefix}identity/entity/id/{company.ann}")["aliases"]
    [alias] = (alias["id"] for alias in aliases if alias["mount_accessor"] == company.accessors["old"])
    company.root.request("DELETE", f"{company.prefix}identity/entity-alias/id/{alias}")


WRITES = [second_alias, other_mount, other_group, taken_alias]


@pytest.mark.parametrize("change", [*WRITES, deleted_first, disabled, enabled_again, unknown_member])
def test_a_member_stays_until_any_login(company, change):
    assert company.is_admin_at("other")
    response = change(company)
    assert company.members == [company.ann]
    assert not company.is_admin_at("other", "admins")
    assert company.members == []
    if change in WRITES:
        assert '"admins" no longer has the alias "admins" at auth/old/' in response["warnings"][0]


def test_the_new_method_confirms_a_member(company):
    bob = company.log_in("old", "admins", name="bob")
    second_alias(company)
    assert company.is_admin_at("new", "admins") and company.is_admin_at("old")
    assert company.members == sorted([company.ann, bob["entity_id"]])
    assert not company.is_admin_at("new")


def test_a_renewal_ends_only_unconfirmed_memberships(company):
    ann = Client(company.root.server, company.first["client_token"])
    ann.write(company.prefix + "auth/token/renew-self")
    second_alias(company)
    assert company.members == [company.ann]
    ann.write(company.prefix + "auth/token/renew-self")
    assert company.members == []


def test_changes_that_keep_the_method_keep_the_members(company):
    before = company.stored
    assert company.link("old", id=company.alias, canonical_id=company.group) is None
    same = {"name": "admins", "mount_accessor": company.accessors["old"], "canonical_id": company.group}
    company.root.is_refused("POST", company.prefix + "identity/group-alias", same, 400, "already in use")
    assert company.stored == before
    assert not company.link("old", name="renamed", id=company.alias)["warnings"]
    assert '"renamed"' in company.link("old", canonical_id=company.group)["warnings"][0]
    company.write("sys/remount", **{"from": "auth/old", "to": "auth/moved"})
    assert company.is_admin_at("other")
    assert not company.is_admin_at("moved")


@pytest.mark.parametrize("is_confirmed", [False, True])
def test_a_merge_confirms_no_member(company, is_confirmed):
    bob = company.log_in("old", "admins", name="bob")["entity_id"]
    second_alias(company)
    twin = company.log_in("new", *["admins"] * is_confirmed, name="twin")["entity_id"]
    company.write("identity/entity/merge", from_entity_ids=[bob], to_entity_id=twin)
    assert twin in company.members
    assert ("admin" in company.log_in("old", name="bob")["policies"]) == is_confirmed


def test_another_leader_knows_the_unconfirmed_members(three_nodes, issuer):
    company = Company(three_nodes[0], issuer)
    second_alias(company)
    three_nodes[0].stop()
    company.root = Client(three_nodes[1], three_nodes[0].root)
    eventually(lambda: company.root.answer("GET", "sys/auth").status == 200, "another node leads")
    assert company.members == [company.ann]
    assert not company.is_admin_at("old", "admins")

"""MongoDB drops a user in the database where it was created, whatever has become of its role."""

import base64
import itertools
import json

import pytest

from harness.databases import MongoDB

from ..api import API

numbers = itertools.count()


def statement(database):
    return json.dumps({"db": database, "roles": [{"role": "read"}]})


@pytest.fixture(scope="module")
def mongodb():
    mongodb = MongoDB()
    mongodb.administrator = ("admin@admin", "admin-pw")
    roles = [{"role": "userAdmin", "db": database} for database in ("shop", "sales")]
    mongodb.run("ask", "admin", json.dumps({"createUser": "narrow", "pwd": "admin-pw", "roles": roles}))
    yield mongodb
    mongodb.remove()


@pytest.fixture(scope="module")
def coffer(module_servers):
    return module_servers.start(extra="raw_storage_endpoint = true")


class Mount(API):
    def __init__(self, server, mongodb, **fields):
        super().__init__(server)
        self.mongodb, self.path = mongodb, f"db{next(numbers)}"
        self.role = f"{self.path}/roles/app"
        self.write(f"sys/mounts/{self.path}", type="database")
        login = {"username": "admin", "password": "admin-pw", "allowed_roles": "*"}
        self.write(f"{self.path}/config/main", **mongodb.configuration(), **login | fields)

    def user(self, is_recorded):
        """A user in `shop`. The leases of Vault and of earlier releases do not record that."""
        self.write(self.role, db_name="main", creation_statements=statement("shop"), revocation_statements=[])
        issued = self.ask("GET", f"{self.path}/creds/app").json
        if not is_recorded:
            key = "sys/raw/sys/lease/id/" + issued["lease_id"]
            stored = base64.b64decode(self.read(key + "?encoding=base64")["value"])
            value = base64.b64encode(stored.replace(b"user_database", b"other_members")).decode()
            self.write(key, value=value, encoding="base64")
        return issued["lease_id"], issued["data"]["username"]

    def databases_of(self, name):
        command = json.dumps({"usersInfo": {"forAllDBs": True}, "filter": {"user": name}})
        return sorted(user["db"] for user in json.loads(self.mongodb.run("ask", "admin", command, "users")))


@pytest.mark.parametrize(("engine", "is_recorded"), [("admin", True), ("admin", False), ("narrow", False)])
def test_the_user_is_dropped_where_it_was_created(coffer, mongodb, engine, is_recorded):
    mount = Mount(coffer, mongodb, username=engine)
    for change in (
        lambda _: None,
        lambda _: mount.write(mount.role, revocation_statements='{"db": "admin"}'),
        lambda _: mount.write(mount.role, creation_statements=statement("sales")),
        lambda _: mount.ask("DELETE", mount.role),
        lambda name: mongodb.run("ask", "shop", json.dumps({"dropUser": name})),
    ):
        lease, name = mount.user(is_recorded)
        change(name)
        mount.revoke(lease)
        assert mount.databases_of(name) == []


@pytest.mark.parametrize("is_recorded", [True, False])
def test_an_account_of_the_same_name_stays(coffer, mongodb, is_recorded):
    mount = Mount(coffer, mongodb, username_template=f"fixed-{is_recorded}")
    lease, name = mount.user(is_recorded)
    mongodb.run("ask", "admin", json.dumps({"createUser": name, "pwd": "other", "roles": []}))
    mount.revoke(lease)
    assert mount.databases_of(name) == ["admin"]


def test_a_user_that_cannot_be_told_from_another_account_keeps_its_lease(coffer, mongodb):
    mount = Mount(coffer, mongodb, username_template="fixed")
    lease, name = mount.user(is_recorded=False)
    mount.write(mount.role, creation_statements=statement("sales"))
    assert "fixed in shop" in str(mount.ask("PUT", "sys/leases/revoke", {"lease_id": lease}, expected=[400]).json)
    mount.write(mount.role, revocation_statements='{"db": "shop"}')
    mount.revoke(lease)
    assert mount.databases_of(name) == []

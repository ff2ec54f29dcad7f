"""A deleted connection revokes its leases, does nothing else, and is erased after the last one."""

import contextlib
import itertools
import subprocess
from concurrent import futures

import pytest

from harness.databases import PostgreSQL
from harness.ports import free_port
from harness.postgresql import Way
from harness.waiting import eventually

from ..api import API
from ..database.lab import Credentials, connection

CREATE = "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}'"
RAW = "raw_storage_endpoint = true"
numbers = itertools.count()


@pytest.fixture(scope="module")
def database():
    database = PostgreSQL()
    yield database
    database.remove()


@pytest.fixture(scope="module")
def coffer(module_servers):
    return module_servers.start(extra=RAW + '\nnamespace_allowed_networks = ["127.0.0.1/32"]')


class Mount(API):
    """With the connection `main`, whose user is its own, and the role `app`."""

    def __init__(self, server, database):
        super().__init__(server)
        self.database, self.path = database, f"db{next(numbers)}"
        database.query(f"create role {self.path} login superuser password 'first'")
        self.write(f"sys/mounts/{self.path}", type="database")
        self.connect()
        self.write(f"{self.path}/roles/app", db_name="main", creation_statements=CREATE)

    def connect(self, name="main", port=None, **fields):
        login = {"username": self.path, "password": "first"} | fields
        self.write(f"{self.path}/config/{name}", **connection(port or self.database.port, **login))

    def user(self):
        issued = self.ask("GET", f"{self.path}/creds/app").json
        return Credentials(issued["lease_id"], **issued["data"])

    def delete(self):
        return self.ask("DELETE", f"{self.path}/config/main", expected=[204])

    def end(self, user):
        self.revoke(user.lease)
        assert user.username not in self.database.users()

    def stored(self):
        """The folders of the mount's storage that have something about a connection."""
        folder = "sys/raw/logical/" + self.read(f"sys/mounts/{self.path}")["uuid"]
        keys = self.ask("LIST", folder).json["data"]["keys"]
        return [key for key in keys if "connections" in key or "root-rotations" in key]

    def await_erasure(self):
        eventually(lambda: not self.stored(), "the connection is erased")


@pytest.fixture
def mount(coffer, database):
    return Mount(coffer, database)


def test_it_only_revokes_and_is_erased_after_the_last_lease(servers, database, tmp_path):
    mount = Mount(servers.start(extra=RAW), database)
    path = mount.path
    mount.database.query(f"create role {path}_fixed login")
    mount.write(f"{path}/static-roles/fixed", db_name="main", username=f"{path}_fixed", rotation_period="1h")
    password = mount.read(f"{path}/static-creds/fixed")["password"]
    mount.write(f"{path}/rotate-root/main")
    first, last = mount.user(), mount.user()
    assert "still has 2 leases" in mount.delete().headers["x-coffer-warning"]
    mount.delete()

    for method, hidden in (("GET", "config/main"), ("GET", "config/main/dependents"), ("LIST", "config")):
        mount.ask(method, f"{path}/{hidden}", expected=[404])
    for refused in ("creds/app", "static-creds/fixed", "users/main"):
        mount.ask("GET", f"{path}/{refused}", expected=[400, 500])
    for refused in ("rotate-role/fixed", "rotate-root/main", "reset/main"):
        mount.ask("POST", f"{path}/{refused}", expected=[400, 500])
    mount.ask("PUT", "sys/leases/renew", {"lease_id": last.lease}, expected=[400])
    assert mount.database.query("select 1", f"{path}_fixed", password)
    variables = {"VAULT_ADDR": mount.server.url, "VAULT_TOKEN": mount.server.root}
    subprocess.run([mount.server.binary, "config", "export", tmp_path], env=variables, check=True)
    export = "".join(file.read_text() for file in tmp_path.rglob("*.hcl"))
    assert f"{path}_fixed" in export and "connection_url" not in export

    mount.ask("DELETE", f"{path}/roles/app")
    mount.end(first)
    mount.server.kill()
    mount.server.start()
    mount.end(last)
    mount.await_erasure()


def test_a_mount_in_a_namespace_knows_its_leases(coffer, database):
    api = API(coffer)
    api.write("sys/namespaces/team")
    api.write("team/sys/mounts/db", type="database")
    database.query("create role team login superuser password 'first'")
    api.write("team/db/config/main", **connection(database.port, username="team", password="first"))
    api.write("team/db/roles/app", db_name="main", creation_statements=CREATE)
    issued = api.ask("GET", "team/db/creds/app").json
    user = issued["data"]["username"]
    assert api.read("team/db/users/main")["leased"] == [user]
    assert api.read("team/db/config/main/dependents")["leases"] == 1
    assert "still has 1 lease" in api.ask("DELETE", "team/db/config/main").headers["x-coffer-warning"]
    api.write("team/sys/leases/revoke", lease_id=issued["lease_id"], sync=True)
    assert user not in database.users()


def test_without_leases_it_is_erased_at_once(mount):
    mount.end(mount.user())
    assert "x-coffer-warning" not in mount.delete().headers
    assert mount.stored() == []


def test_a_lease_that_is_deleted_by_force_is_the_last_one_too(mount):
    mount.write(f"{mount.path}/roles/app", revocation_statements="nonsense")
    mount.user()
    mount.delete()
    assert mount.stored()
    mount.write(f"sys/leases/revoke-force/{mount.path}/creds/app")
    mount.await_erasure()


def test_disabling_the_mount_revokes_with_it(mount):
    user = mount.user()
    mount.delete()
    mount.ask("DELETE", f"sys/mounts/{mount.path}")
    assert user.username not in mount.database.users()


def test_a_new_connection_takes_over_but_inherits_no_setting(mount):
    first, second = mount.user(), mount.user()
    mount.delete()
    mount.ask("POST", f"{mount.path}/config/main", {"allowed_roles": "*"}, expected=[400])
    mount.ask("POST", f"{mount.path}/config/main", connection(mount.database.port, password="wrong"), expected=[400])
    mount.end(first)
    mount.connect(username="root", password="rootpw")
    mount.database.query(f"alter role {mount.path} nologin")
    assert mount.stored() == ["connections/"]
    mount.write("sys/leases/renew", lease_id=second.lease)
    mount.end(second)


def test_a_takeover_at_another_address_names_the_leases(mount):
    def write(port):
        fields = connection(port, username=mount.path, password="first") | {"verify_connection": False}
        answer = mount.ask("POST", f"{mount.path}/config/main", fields, expected=[204])
        return answer.headers.get("x-coffer-warning", "")

    user = mount.user()
    mount.delete()
    assert write(mount.database.port) == ""
    mount.delete()
    assert "1 lease of a deleted connection" in write(free_port())
    mount.connect()
    mount.end(user)


def test_other_users_of_its_login_do_not_lock_it_out(mount):
    user = mount.user()
    mount.connect("twin")
    mount.delete()
    mount.write(f"{mount.path}/rotate-root/twin")
    mount.connect("twin", username="root", password="rootpw")
    role = {"db_name": "twin", "username": mount.path, "rotation_period": "1h"}
    assert "deleted connection" in str(mount.ask("POST", f"{mount.path}/static-roles/own", role, expected=[400]).json)
    mount.end(user)


def test_it_finishes_an_interrupted_rotation_of_its_password(mount):
    with contextlib.closing(Way(mount.database.port)) as way:
        mount.connect(port=way.port)
        user = mount.user()
        # The response to COMMIT gets lost, and the new password cannot be tried.
        way.arm(3, True, lambda: mount.database.query(f"alter role {mount.path} nologin"))
        mount.ask("POST", f"{mount.path}/rotate-root/main", expected=[500])
        mount.delete()
        assert "root-rotations/" in mount.stored()
        mount.database.query(f"alter role {mount.path} login")
        with pytest.raises(RuntimeError, match="password"):
            mount.database.query("select 1", mount.path, "first")
        mount.server.stop()
        mount.server.start()
        eventually(lambda: "root-rotations/" not in mount.stored(), "the rotation is finished")
        mount.end(user)


def test_it_is_kept_for_a_user_that_is_being_created(mount):
    query = mount.database.query
    query("create table gate ()")
    wait = "DO $$ BEGIN WHILE NOT EXISTS (TABLE gate) LOOP PERFORM pg_sleep(0.02); END LOOP; END $$"
    mount.write(f"{mount.path}/roles/app", creation_statements=[CREATE, wait])
    with futures.ThreadPoolExecutor() as pool:
        creation = pool.submit(mount.user)
        eventually(lambda: query("select 1 from pg_stat_activity where query like 'DO %'"), "the creation waits")
        mount.delete()
        query("insert into gate default values")
    mount.end(creation.result())


def test_the_next_leader_revokes_with_it(servers, database):
    leader, second, _ = servers.start_three(extra=RAW)
    mount = Mount(leader, database)
    user = mount.user()
    mount.delete()
    leader.stop()
    mount.server = second
    eventually(lambda: mount.ask("GET", "sys/mounts", expected=None).status == 200, "another node leads")
    mount.end(user)
    mount.await_erasure()

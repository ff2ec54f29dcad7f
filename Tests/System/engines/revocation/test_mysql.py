"""Revocation on MariaDB and MySQL, whose lists of sessions show the definer of a routine instead of the user."""

import contextlib
import itertools
import re

import pytest

from harness.databases import MariaDB, MySQL
from harness.waiting import eventually

from ..api import API
from ..database.lab import Credentials
from .guide import first_script
from .sessions import Shell

numbers = itertools.count()


@pytest.fixture(scope="module", params=[MariaDB, pytest.param(MySQL, marks=pytest.mark.long)])
def database(request):
    database = request.param()
    request.addfinalizer(database.remove)
    return database


@pytest.fixture(scope="module")
def coffer(module_servers):
    return module_servers.start()


class Mount(API):
    """With a database and an account of its own, as in the guide. `gate()` waits until the test opens the gate."""

    def __init__(self, server, database, closing, reads_threads):
        super().__init__(server)
        self.database, self.closing, self.name = database, closing, f"db{next(numbers)}"
        script = first_script("mysql").replace("coffer", self.name).replace("shop", self.name)
        self.sql(script.replace("CONNECTION ADMIN", "CONNECTION_ADMIN") if type(database) is MySQL else script)
        if not reads_threads:
            self.sql(f"revoke select on performance_schema.threads from {self.name}@'%'")
        self.tells_at_once = reads_threads and type(database) is MySQL
        self.sql(f"grant all on {self.name}.* to {self.name}@'%' with grant option")
        self.gate = f"get_lock('{self.name}', 600)"
        self.keeper = self.session(Credentials("", *database.administrator))
        assert self.keeper.ask(f"select {self.gate}") == "1"
        self.write(f"sys/mounts/{self.name}", type="database")
        self.configure(**database.configuration(), username=self.name, password="first-password", allowed_roles="*")

    def sql(self, statements):
        return self.database.run("sql", statements)

    def configure(self, **fields):
        self.write(f"{self.name}/config/main", **fields)

    def user(self, host="%", **role):
        account = f"'{{{{name}}}}'@'{host}'"
        creation = [
            f"CREATE USER {account} IDENTIFIED BY '{{{{password}}}}'",
            f"GRANT ALL ON {self.name}.* TO {account}",
        ]
        role = {"creation_statements": creation, "revocation_statements": f"ALTER USER {account} ACCOUNT LOCK"} | role
        self.write(f"{self.name}/roles/app", db_name="main", **role)
        issued = self.ask("GET", f"{self.name}/creds/app").json
        return Credentials(issued["lease_id"], **issued["data"])

    def session(self, user):
        options = ["--no-defaults", "-NBn", "--skip-reconnect", "-h127.0.0.1", f"-P{self.database.port}", self.name]
        session = Shell("mariadb", *options, f"-u{user.username}", f"-p{user.password}")
        assert self.closing.enter_context(session).works()
        return session

    def waiting(self):
        return self.sql(
            f"select id from information_schema.processlist where state = 'User lock' and db = '{self.name}'"
        )

    def wait_at_the_gate(self, user, statement):
        session = self.session(user)
        session.process.stdin.write(f"{statement};\n".encode())
        eventually(self.waiting, "the statement begins")
        return session

    def open_the_gate(self):
        self.keeper.ask(f"select release_lock('{self.name}')")

    def end(self, user):
        """Returns the warning."""
        response = self.ask("PUT", "sys/leases/revoke", {"lease_id": user.lease}, expected=[204])
        return response.headers.get("x-coffer-warning", "")

    def problems(self):
        return [each["id"] for each in self.read("sys/problems/mounts")["problems"] if f":{self.name}/" in each["id"]]


@pytest.fixture(params=[True, pytest.param(False, marks=pytest.mark.long)], ids=["guide", "guide_of_0.5.0"])
def mount(request, coffer, database):
    with contextlib.ExitStack() as closing:
        yield Mount(coffer, database, closing, request.param)


@pytest.mark.parametrize("host", ["%", "127.0.0.1"])
def test_a_busy_session_ends_without_a_warning(mount, host):
    user = mount.user(host)
    session = mount.wait_at_the_gate(user, f"do {mount.gate}")
    assert (mount.end(user), session.works()) == ("", False)


def test_a_busy_session_of_another_user_gives_no_warning(mount):
    session = mount.wait_at_the_gate(mount.user(), f"do {mount.gate}")
    assert mount.end(mount.user()) == ""
    mount.open_the_gate()
    assert session.works()


def test_a_session_inside_a_trigger_ends_or_is_reported_until_it_can(mount):
    trigger = f"create trigger waits before insert on orders for each row set new.id = {mount.gate}"
    mount.sql(f"use {mount.name}; create table orders (id int); {trigger}")
    user = mount.user()
    session = mount.wait_at_the_gate(user, "insert into orders values (1)")
    if mount.tells_at_once:
        assert mount.end(user) == ""
    else:
        assert f"{user.username} ({mount.waiting()}) may still be open" in mount.end(user)
        assert mount.problems() == [f"sessions_open:{mount.name}/config/main"]
    mount.open_the_gate()
    eventually(lambda: not mount.problems(), "the session has shown its user")
    assert not session.works()


@pytest.mark.parametrize("host", [pytest.param("%", marks=pytest.mark.long), "127.0.0.1"])
def test_another_user_inside_a_procedure_of_the_revoked_one_goes_on(mount, host):
    bystander, user = mount.user(), mount.user(host)
    assert mount.session(user).ask(f"create procedure report() do {mount.gate}; select 1") == "1"
    session = mount.wait_at_the_gate(bystander, "call report()")
    assert bool(mount.end(user)) != mount.tells_at_once
    mount.open_the_gate()
    eventually(lambda: not mount.problems(), "the session has shown its user")
    assert session.works()


def test_a_revocation_does_not_wait_for_a_backup(mount):
    user = mount.user()
    session = mount.session(user)
    mount.keeper.ask("flush tables with read lock; select 1")
    refusal = mount.ask("PUT", "sys/leases/revoke", {"lease_id": user.lease}, expected=[400])
    assert re.search("Lock wait timeout|max_statement_time", refusal.json["errors"][0]) and not session.works()
    mount.keeper.ask("unlock tables; select 1")
    assert mount.end(user) == ""


def test_a_statement_ends_when_the_engine_stops_waiting(mount):
    url = mount.database.configuration()["connection_url"]
    mount.configure(connection_url=url + "?readTimeout=2s")
    # Unlike one that waits for a lock, a statement that computes never looks at its connection.
    endless = (
        "SET STATEMENT max_statement_time = 0 FOR " * (type(mount.database) is MariaDB)
        + "DO BENCHMARK(1e11, MD5(RAND()))"
    )
    mount.write(f"{mount.name}/roles/slow", db_name="main", creation_statements=endless)
    mount.ask("GET", f"{mount.name}/creds/slow", expected=[500])
    running = "select id from information_schema.processlist where info like '%BENCHMARK%' and id <> connection_id()"
    eventually(lambda: not mount.sql(running), "no statement is left behind")


def test_a_renewal_ends_the_lease_only_if_its_own_user_is_gone(mount):
    def renew(user):
        mount.ask("PUT", "sys/leases/renew", {"lease_id": user.lease}, expected=None)
        return mount.ask("PUT", "sys/leases/lookup", {"lease_id": user.lease}, expected=None).status

    shared, user = mount.user(creation_statements="DO 0"), mount.user(revocation_statements=[])
    assert (renew(shared), renew(user)) == (200, 200)
    mount.sql(f"drop user '{user.username}'@'%'")
    assert (renew(shared), renew(user)) == (200, 400)

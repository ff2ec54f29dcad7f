"""Revocation on PostgreSQL before and after version 16, with the manual's user unless a test says otherwise."""

import contextlib
import itertools
import os
import signal
import subprocess

import pytest

from harness.databases import PostgreSQL
from harness.postgresql import Way
from harness.waiting import eventually

from ..api import API
from ..database.lab import Credentials, connection
from .guide import first_script, passage
from .sessions import Shell

CREATE = "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}' IN ROLE shop_reader;"
DROP = 'DROP OWNED BY "{{name}}"; DROP ROLE "{{name}}"'
REASSIGN = passage("postgresql", r"```sql\n(REASSIGN.*?)\n```")
numbers = itertools.count()


@pytest.fixture(scope="module", params=[15, 17])
def database(request):
    database = PostgreSQL(request.param)
    request.addfinalizer(database.remove)
    database.query(first_script("postgresql"))
    database.query("""
        create role shop_owner; grant shop_owner to coffer with admin option;
        alter database postgres owner to shop_owner;
        alter schema public owner to shop_owner; grant create on schema public to shop_reader; set role shop_owner;
        create schema sales; create table orders (id serial); create sequence sales.numbers;
        create function one() returns int as 'select 1' language sql""")
    return database


@pytest.fixture(scope="module")
def coffer(module_servers):
    return module_servers.start()


class Mount(API):
    def __init__(self, server, database, closing):
        super().__init__(server)
        self.database, self.closing, self.path = database, closing, f"db{next(numbers)}"
        self.write(f"sys/mounts/{self.path}", type="database")
        self.configure(**connection(database.port, username="coffer", password="first-password"))

    def configure(self, **fields):
        self.write(f"{self.path}/config/main", **fields)

    def user(self, creation=CREATE, revocation=(), token=...):
        self.write(
            f"{self.path}/roles/app", db_name="main", creation_statements=[creation], revocation_statements=revocation
        )
        issued = self.ask("GET", f"{self.path}/creds/app", token=token).json
        return Credentials(issued["lease_id"], **issued["data"])

    def session(self, user):
        url = f"postgresql://{user.username}@127.0.0.1:{self.database.port}/postgres"
        session = Shell(f"{self.database.bin}/psql", "-XAtq", "-vON_ERROR_STOP=1", url, PGPASSWORD=user.password)
        assert self.closing.enter_context(session).works()
        return session

    def end(self, user, status=204):
        return self.ask("PUT", "sys/leases/revoke", {"lease_id": user.lease}, expected=[status])

    def state(self, user):
        """Whether it may log in, and whether the engine has its privileges. Empty if it is gone."""
        return self.database.query(
            f"select rolcanlogin, pg_has_role('coffer', oid, 'USAGE') from pg_roles where rolname = '{user.username}'"
        )

    def warnings_of(self, *words):
        variables = os.environ | {"VAULT_ADDR": self.server.url, "VAULT_TOKEN": self.server.root}
        done = subprocess.run([self.server.binary, *words], env=variables, capture_output=True, text=True, check=True)
        # The command wraps its warnings.
        return " ".join(done.stderr.split())

    def problems(self):
        return [each["id"] for each in self.read("sys/problems/mounts")["problems"] if f":{self.path}/" in each["id"]]


@pytest.fixture
def mount(coffer, database):
    with contextlib.ExitStack() as closing:
        yield Mount(coffer, database, closing)


@pytest.mark.parametrize("revocation", [(), DROP, REASSIGN], ids=["default", "drop", "reassign"])
@pytest.mark.parametrize("engine", [{}, {"username": "root", "password": "rootpw"}], ids=["createrole", "superuser"])
def test_only_the_sessions_of_the_revoked_user_end(mount, engine, revocation):
    mount.configure(**engine)
    user, other = mount.user(), mount.user(revocation=revocation)
    session, bystander = mount.session(user), mount.session(other)
    assert session.ask("create temporary table notes (); set role shop_reader; select 1") == "1"
    mount.end(user)
    assert (session.works(), bystander.works(), mount.state(user)) == (False, True, [])


@pytest.mark.parametrize(
    "grant",
    [
        "GRANT SELECT ON ALL TABLES IN SCHEMA public",
        "GRANT CONNECT ON DATABASE postgres",
        "GRANT ALL ON DATABASE postgres",
        "GRANT ALL ON SCHEMA public",
        "GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA public",
        "GRANT USAGE ON ALL SEQUENCES IN SCHEMA sales",
        "GRANT USAGE ON SCHEMA sales",
        "ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON TABLES",
    ],
)
def test_the_default_revokes_an_ordinary_grant(mount, grant):
    user = mount.user(CREATE + grant + ' TO "{{name}}"')
    mount.end(user)
    assert mount.state(user) == []


@pytest.mark.parametrize(
    "revocation",
    [(), DROP, f"{DROP}; COMMIT", f"/* {REASSIGN} */ DO $$ BEGIN {DROP}; END $$"],
    ids=["default", "drop", "commit", "block"],
)
def test_a_table_of_the_user_is_kept_until_it_is_reassigned(mount, revocation):
    user = mount.user(revocation=revocation)
    session = mount.session(user)
    session.ask(f"create table {mount.path} as select 7; select 1")
    (error,) = mount.end(user, 400).json["errors"]
    assert ("REASSIGN OWNED" if revocation else f"DETAIL: owner of table public.{mount.path}") in error
    assert (session.works(), mount.state(user)) == (False, ["f|f"])
    mount.write(f"{mount.path}/roles/app", revocation_statements=REASSIGN)
    mount.end(user)
    assert (mount.state(user), mount.database.query(f"table {mount.path}")) == ([], ["7"])


@pytest.mark.parametrize("revocation", ["SET LOCAL ROLE shop_owner; SELECT 1", "BEGIN; SELECT 1; COMMIT"])
def test_no_membership_stays_in_a_user_that_stays(mount, revocation):
    user = mount.user(revocation=revocation)
    mount.end(user)
    assert mount.state(user) == ["f|f"]


def test_a_user_cannot_hold_up_its_revocation(mount):
    user = mount.user()
    mount.session(user).ask("begin; alter role current_user password 'mine'; select 1")
    mount.end(user)
    assert mount.state(user) == []


def test_an_undefined_object_is_a_success_only_if_the_user_is_gone(mount):
    user = mount.user(revocation='REVOKE nobody FROM "{{name}}"')
    mount.end(user, 400)
    mount.database.query(f'drop role "{user.username}"')
    mount.end(user)


@pytest.mark.parametrize("is_superuser", [True, False])
def test_the_session_of_a_user_who_was_dropped_by_hand_ends_or_is_reported(mount, is_superuser):
    if is_superuser:
        mount.configure(username="root", password="rootpw")
    user = mount.user()
    session = mount.session(user)
    mount.database.query(f'drop role "{user.username}"')
    assert bool(mount.end(user).headers.get("x-coffer-warning")) != is_superuser
    assert session.works() != is_superuser


def test_a_name_without_quotes_is_revoked_in_lower_case(mount):
    mount.configure(username_template="V_{{random 20}}")
    user = mount.user(CREATE.replace('"', ""))
    user = user._replace(username=user.username.lower())
    session = mount.session(user)
    mount.end(user)
    assert (session.works(), mount.state(user)) == (False, [])


@pytest.mark.parametrize("is_named_by_template", [True, False])
def test_a_shared_account_gets_only_its_statements(mount, is_named_by_template):
    mount.database.query(f"create role {mount.path} login", "coffer", "first-password")
    mount.configure(username_template=mount.path if is_named_by_template else "")
    user = mount.user(f"ALTER ROLE {mount.path} PASSWORD '{{{{password}}}}'", 'REVOKE nobody FROM "{{name}}"')
    user = user._replace(username=mount.path)
    session = mount.session(user)
    mount.end(user, 400)
    mount.write(f"{mount.path}/roles/app", revocation_statements="SELECT 1")
    mount.end(user)
    assert (session.works(), mount.state(user)) == (True, ["t|f"])


def test_a_name_that_exists_already_touches_nobody(mount):
    mount.configure(username_template=mount.path)
    user = mount.user()
    session = mount.session(user)
    mount.ask("GET", f"{mount.path}/creds/app", expected=[500])
    assert (session.works(), mount.state(user)) == (True, ["t|f"])


def test_sessions_that_cannot_be_ended_give_a_warning(mount):
    def member_of_the_engine():
        """The engine cannot be its member in turn."""
        user = mount.user()
        mount.database.query(f'revoke "{user.username}" from coffer; grant coffer to "{user.username}"')
        return user, mount.session(user)

    user, session = member_of_the_engine()
    mount.write(f"{mount.path}/roles/app", revocation_statements="SELECT 1")
    assert "pg_signal_backend" in mount.warnings_of("lease", "revoke", "-sync", user.lease)
    other = mount.user()
    mount.session(other)
    mount.end(other)
    mount.configure(max_open_connections=3)
    assert (session.works(), mount.problems()) == (True, [f"sessions_open:{mount.path}/config/main"])
    mount.database.query("grant pg_signal_backend to coffer")
    mount.closing.callback(mount.database.query, "revoke pg_signal_backend from coffer")
    eventually(lambda: not mount.problems(), "the engine uses its new right")
    assert not session.works()


def test_open_sessions_are_reported_although_the_statements_fail_and_until_they_are_gone(mount):
    user = mount.user(revocation="nonsense")
    mount.database.query(f'revoke "{user.username}" from coffer; grant coffer to "{user.username}"')
    session = mount.session(user)
    process = session.ask("select pg_backend_pid()")
    assert f"{user.username} ({process}) may still be open" in str(mount.end(user, 400).json["errors"])
    assert mount.problems() == [f"sessions_open:{mount.path}/config/main"]
    session.process.kill()
    eventually(lambda: not mount.problems(), "the session is gone")


def test_a_session_that_hangs_is_not_blamed_on_a_right(mount):
    user = mount.user()
    process = int(mount.session(user).ask("select pg_backend_pid()"))
    os.kill(process, signal.SIGSTOP)
    try:
        warning = mount.end(user).headers["x-coffer-warning"]
    finally:
        os.kill(process, signal.SIGCONT)
    assert "were told to end" in warning and "pg_signal_backend" not in warning


def engine_waits(mount):
    return mount.database.query("select pid from pg_stat_activity where usename = 'coffer' and state = 'active'")


def test_a_lease_that_expires_during_a_dump_blocks_nobody(mount):
    user = mount.user(revocation=REASSIGN)
    session = mount.session(user)
    session.ask(f"create table {mount.path} as select repeat('x', 999) from generate_series(1, 999); select 1")
    url = f"postgresql://root:rootpw@127.0.0.1:{mount.database.port}/postgres"
    # The dump keeps its locks while nobody reads its output.
    dump = subprocess.Popen([f"{mount.database.bin}/pg_dump", "-t", mount.path, url], stdout=subprocess.PIPE)
    mount.closing.enter_context(dump)
    mount.closing.callback(dump.kill)
    assert dump.stdout.read(1)
    mount.write("sys/leases/renew", lease_id=user.lease, increment=1)
    eventually(lambda: mount.state(user) == ["f|f"] and not session.works(), "the login and its session end")
    (error,) = mount.end(user, 400).json["errors"]
    assert "lock timeout" in error
    assert mount.database.query(f"set lock_timeout = '30s'; select count(*) from {mount.path}")[-1] == "999"
    eventually(lambda: not engine_waits(mount), "no statement is left behind")
    assert dump.stdout.read() and dump.wait() == 0
    eventually(lambda: mount.state(user) == [], "the revocation is repeated")


def test_the_default_revocation_does_not_wait_for_a_migration(mount):
    mount.database.query(f"create table {mount.path} (); alter table {mount.path} owner to shop_owner")
    user = mount.user(CREATE + f'GRANT SELECT ON {mount.path} TO "{{{{name}}}}"')
    migration = mount.session(Credentials("", "root", "rootpw"))
    migration.ask(f"begin; alter table {mount.path} add id int; select 1")
    (error,) = mount.end(user, 400).json["errors"]
    assert "lock timeout" in error
    migration.ask("commit; select 1")
    mount.end(user)


def test_the_database_keeps_the_time_limit_itself_unless_its_own_is_stricter(mount):
    def limit():
        shown = f"create table {mount.path} as select current_setting('statement_timeout')"
        mount.configure(username="root", password="rootpw")
        mount.user(f"SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; drop table if exists {mount.path}; {shown}")
        return mount.database.query(f"table {mount.path}")

    assert limit() == ["58s"]
    mount.database.query("alter role root set statement_timeout = '50s'")
    mount.closing.callback(mount.database.query, "alter role root reset statement_timeout")
    assert limit() == ["50s"]


@pytest.mark.long
def test_a_statement_outside_the_transaction_is_cancelled(mount):
    mount.write(f"{mount.path}/roles/slow", db_name="main", creation_statements=["COMMIT", "SELECT pg_sleep(900)"])
    mount.ask("GET", f"{mount.path}/creds/slow", expected=[500])
    eventually(lambda: not engine_waits(mount), "no statement is left behind")


def test_a_renewal_ends_the_lease_only_if_its_user_is_gone(mount):
    def renew_in_vain():
        mount.ask("PUT", "sys/leases/renew", {"lease_id": user.lease}, expected=[400])
        return mount.ask("PUT", "sys/leases/lookup", {"lease_id": user.lease}, expected=None).status

    user = mount.user()
    mount.write(f"{mount.path}/roles/app", renew_statements='GRANT nobody TO "{{name}}"')
    assert renew_in_vain() == 200
    mount.write(f"{mount.path}/roles/app", renew_statements=[])
    mount.database.query(f'drop role "{user.username}"')
    assert renew_in_vain() == 400


def test_a_renewal_whose_statements_do_not_name_the_user_looks_it_up(mount):
    user = mount.user()
    mount.write(f"{mount.path}/roles/app", renew_statements="SELECT 1")
    mount.write("sys/leases/renew", lease_id=user.lease)
    mount.database.query(f'drop role "{user.username}"')
    mount.ask("PUT", "sys/leases/renew", {"lease_id": user.lease}, expected=[400])


@pytest.mark.parametrize("path", ["sys/mounts/{}", "{}/config/main"])
def test_deleting_what_watches_open_sessions_warns(mount, path):
    user = mount.user(revocation="SELECT 1")
    mount.database.query(f'revoke "{user.username}" from coffer; grant coffer to "{user.username}"')
    mount.session(user)
    if "config" in path:
        mount.end(user)
    assert f"nothing ends them now: {user.username}" in mount.warnings_of("delete", path.format(mount.path))


def test_a_connection_can_keep_sessions_and_an_emergency_says_so(mount, tmp_path):
    mount.configure(keep_sessions=True)
    mount.write(f"sys/audit/{mount.path}", type="file", options={"file_path": str(tmp_path / "audit.log")})
    mount.closing.callback(mount.ask, "DELETE", f"sys/audit/{mount.path}")
    mount.write(f"sys/mounts/kv-{mount.path}", type="kv-v2")
    mount.write(f"kv-{mount.path}/data/key", data={"key": "leaked"})
    reader = mount.ask("POST", "auth/token/create").json["auth"]["client_token"]
    mount.read(f"kv-{mount.path}/data/key", token=reader)
    user, owner = mount.user(token=reader), mount.user(token=reader)
    session = mount.session(user)
    mount.session(owner).ask(f"create table {mount.path} (); select 1")
    said = mount.warnings_of("emergency", "revoke", f"kv-{mount.path}/key")
    assert f"Not ended with {user.lease}: the open sessions of {user.username}" in said
    assert f"Not ended: {owner.lease}" in said
    assert (session.works(), mount.state(user)) == (True, [])


def test_a_rotation_ends_no_session(mount):
    mount.database.query(f"create role {mount.path} login", "coffer", "first-password")
    mount.write(f"{mount.path}/static-roles/fixed", db_name="main", username=mount.path, rotation_period="1h")
    session = mount.session(Credentials("", mount.path, mount.read(f"{mount.path}/static-creds/fixed")["password"]))
    mount.write(f"{mount.path}/rotate-role/fixed")
    assert session.works()


def test_a_deleted_connection_reports_the_open_sessions_of_its_last_lease(mount):
    user = mount.user(revocation="SELECT 1")
    mount.database.query(f'revoke "{user.username}" from coffer; grant coffer to "{user.username}"')
    session = mount.session(user)
    assert "still has 1 lease" in mount.warnings_of("delete", f"{mount.path}/config/main")
    mount.ask("GET", f"{mount.path}/config/main", expected=[404])
    mount.end(user)
    assert mount.problems() == [f"sessions_open:{mount.path}/config/main"]
    mount.database.query("grant pg_signal_backend to coffer")
    mount.closing.callback(mount.database.query, "revoke pg_signal_backend from coffer")
    eventually(lambda: not mount.problems(), "the engine uses its new right")
    assert not session.works()


def test_the_cleanup_of_a_user_without_a_lease_drops_nothing(mount):
    way = mount.closing.enter_context(contextlib.closing(Way(mount.database.port)))
    mount.configure(**connection(way.port))
    mount.database.query(f"create table {mount.path} as select 7")
    mount.user(CREATE + f'ALTER TABLE {mount.path} OWNER TO "{{{{name}}}}"', DROP)
    # The response to COMMIT gets lost.
    way.arm(2, True, lambda: None)
    mount.ask("GET", f"{mount.path}/creds/app", expected=[500])
    (owner,) = mount.database.query(f"select tableowner from pg_tables where tablename = '{mount.path}'")
    assert eventually(mount.problems, "the user is reported") == [f"account_leftover:{mount.path}/{owner}"]
    assert mount.database.query(f"table {mount.path}") == ["7"]


def test_the_engine_leaves_a_standby_for_the_promoted_server(mount):
    primary, standby = PostgreSQL(), PostgreSQL()
    for each in (primary, standby):
        mount.closing.callback(each.remove)
    open(f"{standby.data}/standby.signal", "w").close()
    standby.restart()
    way = mount.closing.enter_context(contextlib.closing(Way(standby.port)))
    mount.configure(**connection(way.port))
    with pytest.raises(AssertionError, match="25006"):
        mount.user('CREATE ROLE "{{name}}"')
    eventually(mount.problems, "the standby is reported")
    way.target = primary.port
    eventually(lambda: not mount.problems(), "the engine connects again")
    user = mount.user('CREATE ROLE "{{name}}"')
    mount.write("sys/leases/renew", lease_id=user.lease)
    assert primary.users() == {user.username}
    mount.end(user)
    assert not primary.users()

"""Names and passwords reach the database as they are, in whichever quotes a statement has them."""

import json
import subprocess

import pytest

from harness.client import Client
from harness.databases import MariaDB, PostgreSQL

POLICY = "length = 100\n" + "".join(
    f'rule "charset" {{\n charset = {json.dumps(character)}\n min-chars = 1\n}}\n' for character in "'\"\\`%$p"
)
# Only static roles can have such a name.
NAME = "a'b\"c\\d`e%f$$"

POSTGRESQL = [
    """CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'""",
    """CREATE ROLE "{{name}}" LOGIN PASSWORD E'{{password}}'""",
    """CREATE ROLE U&"{{name}}" LOGIN PASSWORD U&'{{password}}'""",
    """CREATE ROLE "{{name}}" LOGIN PASSWORD $p${{password}}$p$""",
    """-- it's\nCREATE ROLE "{{name}}" /* " */ LOGIN PASSWORD $${{password}}$$""",
    """DO $$ BEGIN CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'; END $$""",
    """DO 'BEGIN CREATE ROLE "{{name}}" LOGIN PASSWORD ''{{password}}''; END'""",
    """DO $$ BEGIN EXECUTE format('CREATE ROLE %I LOGIN PASSWORD %L', '{{name}}', $p${{password}}$p$); END $$""",
    """DO $$ BEGIN EXECUTE 'CREATE ROLE "{{name}}" LOGIN' || E' PASSWORD \\'{{password}}\\''; END $$""",
    """DO $do$ BEGIN EXECUTE format($f$CREATE ROLE "{{name}}" %s PASSWORD '{{password}}'$f$, 'LOGIN'); END $do$""",
]
MYSQL = [
    """CREATE USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'""",
    '''CREATE USER "{{name}}"@"%" IDENTIFIED BY "{{password}}"''',
    """# it's\nCREATE USER `{{name}}`@`%` /*! IDENTIFIED BY '{{password}}' */""",
    """SET @s = "CREATE USER `{{name}}` IDENTIFIED BY '{{password}}'"; PREPARE s FROM @s; EXECUTE s""",
]


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(dev=True)
    client = Client(server, server.root)
    client.write("sys/mounts/db", type="database")
    client.write("sys/policies/password/special", policy=POLICY)
    return client


def connect(root, database, name, **fields):
    username, password = database.administrator
    settings = {"allowed_roles": "*", "password_policy": "special", "username": username, "password": password}
    root.write(f"db/config/{name}", **database.configuration() | settings | fields)


@pytest.fixture(scope="module")
def postgres(root, request):
    database = PostgreSQL()
    request.addfinalizer(database.remove)
    connect(root, database, "postgres")
    return database


@pytest.fixture(scope="module")
def mariadb(root, request):
    database = MariaDB()
    request.addfinalizer(database.remove)
    connect(root, database, "mariadb")
    return database


def issue(root, connection, *statements, **fields):
    root.write("db/roles/app", db_name=connection, creation_statements=statements, **fields)
    return root.request("GET", "db/creds/app")


def postgres_user(postgres, credentials):
    user = credentials["username"].replace("\\", "\\\\").replace("'", "\\'")
    return postgres.query("select current_user", user, credentials["password"])[0]


@pytest.mark.parametrize("statement", POSTGRESQL, ids=range(len(POSTGRESQL)))
def test_postgresql(root, postgres, statement):
    secret = issue(root, "postgres", statement, revocation_statements=['DROP ROLE "{{name}}"'])
    assert postgres_user(postgres, secret["data"]) == secret["data"]["username"]
    root.write("sys/leases/revoke", lease_id=secret["lease_id"], sync=True)
    assert secret["data"]["username"] not in postgres.query("select rolname from pg_roles")


def test_quotes_in_an_ordinary_string_are_characters(root, postgres):
    postgres.query("create table seen (plain text, escaped text, dollar text)")
    insert = """INSERT INTO seen VALUES ('it''s "{{name}}"', E'\\'{{password}}', $$'{{password}}'$$)"""
    data = issue(root, "postgres", POSTGRESQL[0], insert)["data"]
    assert postgres.query("select * from seen") == ["it's \"{username}\"|'{password}|'{password}'".format(**data)]


def test_postgresql_without_standard_strings(root, postgres):
    url = postgres.configuration()["connection_url"] + "&options=-cstandard_conforming_strings%3Doff"
    connect(root, postgres, "legacy", connection_url=url)
    data = issue(root, "legacy", POSTGRESQL[0])["data"]
    assert postgres_user(postgres, data) == data["username"]


def take_over(root, connection, name, statement):
    """The credentials of a new static role, whose rotation is the statement for a creation with ALTER."""
    statements = [statement.replace("CREATE", "ALTER").replace(" VALID UNTIL '{{expiration}}'", "")]
    role = connection + name.removeprefix(NAME)
    fields = {"db_name": connection, "username": name, "rotation_period": "24h", "rotation_statements": statements}
    root.write(f"db/static-roles/{role}", **fields)
    return root.read(f"db/static-creds/{role}")


@pytest.mark.parametrize(("number", "statement"), list(enumerate([*POSTGRESQL, ""])), ids=range(len(POSTGRESQL) + 1))
def test_postgresql_names(root, postgres, number, statement):
    name = f"{NAME}{number}"
    postgres.query('create role "{}" login'.format(name.replace('"', '""')))
    assert postgres_user(postgres, take_over(root, "postgres", name, statement)) == name


def test_the_period_of_a_static_role_can_change_alone(root, postgres):
    postgres.query("create role report login")
    root.write("db/static-roles/report", db_name="postgres", username="report", rotation_period="24h")
    root.write("db/static-roles/report", rotation_period="1h")
    assert root.read("db/static-roles/report").items() >= {"username": "report", "rotation_period": 3600}.items()
    root.is_refused("POST", "db/static-roles/report", {"username": "other"}, 400, "cannot update")


def mariadb_admits(mariadb, credentials):
    log_in = [mariadb.script("sql"), str(mariadb.port), credentials["username"], credentials["password"], "select 1"]
    return subprocess.run(log_in, capture_output=True, check=False).returncode == 0


@pytest.mark.extended
@pytest.mark.parametrize(("number", "statement"), list(enumerate(MYSQL)), ids=range(len(MYSQL)))
def test_mysql(root, mariadb, number, statement):
    assert mariadb_admits(mariadb, issue(root, "mariadb", statement)["data"])
    name = f"{NAME}{number}"
    mariadb.run("sql", "create user `{}`".format(name.replace("`", "``")))
    assert mariadb_admits(mariadb, take_over(root, "mariadb", name, statement))

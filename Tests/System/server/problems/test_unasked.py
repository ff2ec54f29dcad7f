"""What the server does to other systems without a request, by their own logs.

docs/reference/subjects/problems.md lists it.
"""

import re
import socket
from pathlib import Path

import pytest

from harness import engines
from harness.databases import PostgreSQL
from harness.directory import ROOT, Directory
from harness.waiting import HANG_LIMIT, eventually

from .lab import Lab, psql, set_bind_password

pytestmark = pytest.mark.independent
DAY = 25 * 3600


class Log:
    """What a system has logged since `mark`."""

    def __init__(self, system):
        self.file = Path(system.folder, "log")
        self.mark()

    def mark(self):
        self.start = self.file.stat().st_size

    def find(self, pattern):
        return re.findall(pattern, self.file.read_bytes()[self.start :].decode())


def restart(lab):
    lab.server.stop()
    lab.server.start()


def await_problems(lab, expected):
    def listed():
        return {each["id"] for each in lab.root.read("sys/problems/mounts")["problems"]}

    eventually(lambda: listed() == expected, lambda: f"{listed()} are {expected}", every=0.3)


def test_checks_write_nothing_and_send_a_refused_password_once(servers, tmp_path):
    lab, engine = Lab(servers, tmp_path), engines.database(PostgreSQL)
    database, directory = engine.system, lab.keep(Directory(log_level="stats"))
    # With TLS and the default sslmode, libpq would send each password twice.
    database.speak_tls()
    psql(database, "create role engine login superuser password 'first'")
    for setting in ("log_statement = 'all'", "log_connections = on", "log_line_prefix = '%u '"):
        psql(database, f"alter system set {setting}")
    connection = engine.settings["postgresql/config/lab"]
    connection.update(username="engine", password="first", connection_url=connection["connection_url"].split("?")[0])
    engine.settings["postgresql/config/second"] = connection
    engine.settings["postgresql/roles/app"]["default_ttl"] = "700h"
    request = lab.engine(engine)
    # `witness` comes last in each daily check.
    for name in ("barred", "changed", "witness"):
        psql(database, f"create role {name} login")
        lab.root.write(f"postgresql/static-roles/{name}", db_name="lab", username=name, rotation_period="700h")
    bind = {
        "url": directory.url,
        "binddn": f"cn=vault,{ROOT}",
        "bindpass": "vault-pw",
        "userdn": ROOT,
        "userattr": "uid",
    }
    lab.method("ldap", **bind)
    lab.root.write("sys/mounts/ldap", type="ldap")
    lab.root.write("ldap/config", **bind)
    lab.root.write("ldap/static-role/deploy", username="deploy", rotation_period="700h")
    sql, ldap = Log(database), Log(directory)

    def pass_to(day):
        logins = len(sql.find("authorized: user=witness"))
        lab.clock.shift(day * DAY)
        lab.root.write("sys/clock/reset")
        eventually(lambda: len(sql.find("authorized: user=witness")) > logins, f"the check of day {day} runs")
        lab.root.read("sys/doctor")

    def refusals():
        return sorted(sql.find(r'password authentication failed for user "(\w+)"')), len(ldap.find("err=49"))

    database.kill()
    assert lab.root.answer(*request).status == 500
    await_problems(lab, {"connection_failed:postgresql/lab"})
    database.start()
    await_problems(lab, set())

    psql(database, "alter role changed password 'other'; alter role barred nologin")
    set_bind_password(directory, "other", "uid=deploy,ou=services")
    pass_to(1)
    static = {"credential_refused:postgresql/changed", "credential_refused:ldap/deploy"}
    await_problems(lab, static | {"check_inconclusive:postgresql/barred"})
    assert lab.root.read("postgresql/static-creds/barred")["password"]
    psql(database, "alter role barred login")
    pass_to(2)
    await_problems(lab, static)

    psql(database, "alter role engine password 'other'")
    set_bind_password(directory, "other")
    lab.clock.shift(2 * DAY + 7200)
    own = {
        f"probe_failed:{name}" for name in ("postgresql/lab", "postgresql/second", "ldap/config", "auth/ldap/config")
    }
    await_problems(lab, static | own)
    for day in range(3, 8):
        pass_to(day)
        if day in (3, 5):
            restart(lab)
    await_problems(lab, static | own)
    assert refusals() == (["changed", "engine"], 3)
    verbs = set(sql.find(r"engine LOG:  (?:statement|execute <unnamed>): (\w+)"))
    assert verbs == {"BEGIN", "SHOW", "SELECT", "ROLLBACK"}
    assert ldap.find(r"op=\d+ (ADD|MOD|DEL|MODRDN|PASSMOD) ") == ["PASSMOD"] * 2, "only those of the test"

    for problem in (
        "probe_failed:postgresql/lab",
        "credential_refused:postgresql/changed",
        "probe_failed:ldap/config",
    ):
        assert "lasts" in lab.root.request("POST", "sys/problems/check", {"id": problem})["warnings"][0]
    assert refusals() == (["changed", "changed", "engine", "engine"], 4)

    password = lab.root.read("postgresql/static-creds/changed")["password"]
    psql(database, f"alter role engine password 'first'; alter role changed password '{password}'")
    set_bind_password(directory, "vault-pw")
    for problem in ("probe_failed:postgresql/lab", "credential_refused:postgresql/changed"):
        lab.root.write("sys/problems/check", id=problem)
    lab.root.login("auth/ldap/login/ann", password="ann-pw")
    lab.root.write("ldap/config", bindpass="vault-pw")
    lab.root.write("ldap/rotate-role/deploy")
    await_problems(lab, set())


@pytest.mark.parametrize("name", ["postgresql", "mysql", "redis", "mongodb"])
def test_requests_to_a_database_are_never_held_back(servers, tmp_path, name):
    lab = Lab(servers, tmp_path)
    engine = engines.DATABASES[name]()
    request = lab.engine(engine)
    lab.root.write(f"{name}/config/lab", password="wrong", verify_connection=False)
    errors = {str(lab.root.answer(*request).json["errors"]) for _ in range(5)}
    assert len(errors) == 1, "the database itself refuses each request"
    (problem,) = eventually(lambda: lab.root.read("sys/problems")["problems"], "the refusal is listed")
    assert problem["kind"] == "connection_failed" and "No check sends this password again" in problem["cause"]
    lab.root.write(f"{name}/config/lab", password=engine.system.administrator[1])
    lab.root.request(*request)


def test_a_probe_that_hangs_delays_no_rotation(servers, tmp_path):
    lab, engine = Lab(servers, tmp_path), engines.database(PostgreSQL)
    lab.engine(engine)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.settimeout(HANG_LIMIT)
        url = f"postgresql://a@127.0.0.1:{silent.getsockname()[1]}/?connect_timeout=60&sslmode=disable"
        lab.root.write(
            "postgresql/config/silent",
            plugin_name="postgresql-database-plugin",
            connection_url=url,
            verify_connection=False,
        )
        lab.clock.shift(3700)
        with silent.accept()[0]:
            psql(engine.system, "create role shop login")
            lab.root.write("postgresql/static-roles/shop", db_name="lab", username="shop", rotation_period="5s")
            first = lab.root.read("postgresql/static-creds/shop")["password"]
            eventually(lambda: lab.root.read("postgresql/static-creds/shop")["password"] != first, "it is rotated")
            assert lab.problems() == [], "the probe is still waiting"

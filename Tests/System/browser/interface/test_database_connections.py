"""The question before a database connection is deleted names what depends on it, and the API bears it out."""

import pytest

from engines.database.lab import CREATION, connection

PAGE = "/ui/setup/engines/db/config/main"


@pytest.fixture
def root(site, postgresql):
    postgresql.query("create role manager login superuser password 'first'; create role report login")
    site.root.write("sys/mounts/db", type="database")
    for name in ("main", "other"):
        login = {"username": "manager", "password": "first"} if name == "main" else {}
        site.root.write(f"db/config/{name}", **connection(postgresql.port, **login))
        site.root.write(f"db/roles/{name}-app", db_name=name, creation_statements=CREATION)
    return site.root


def test_the_question_names_leases_roles_and_the_rotated_password(person, root, postgresql):
    person.log_in(to=PAGE)
    person.press("Delete")
    person.await_text("It has no leases.")
    assert "only Coffer knows" not in person.text
    person.confirm("Cancel")

    root.write("db/static-roles/report", db_name="main", username="report", rotation_period="1h")
    root.write("db/rotate-root/main")
    leases = [root.request("GET", f"db/creds/{name}-app") for name in ("main", "main", "other")]
    person.press("Delete")
    person.await_text("2 leases stay valid")
    person.await_text("These roles stop issuing credentials: main-app.")
    person.await_text("serving their passwords: report.")
    person.await_text("Its password was rotated, so only Coffer knows it. Coffer erases it after the last lease.")
    assert root.read("db/config/main")
    person.confirm("Delete")
    person.await_text("Deleted main")

    assert [root.answer("GET", f"db/{path}").status for path in ("config/main", "creds/main-app")] == [404, 500]
    assert root.answer("GET", "db/static-creds/report").status == 500
    assert root.answer("PUT", "sys/leases/renew", {"lease_id": leases[0]["lease_id"]}).status == 400
    root.write("sys/leases/revoke-prefix/db/creds/main-app")
    assert postgresql.users() == {leases[2]["data"]["username"]}


def test_a_person_who_may_not_see_them_is_told_so(person, root):
    rules = 'path "db/config/main" { capabilities = ["read", "delete"] } path "sys/mounts" { capabilities = ["read"] }'
    root.write("sys/policies/acl/narrow", policy=rules)
    person.log_in(root.login("auth/token/create", policies=["narrow"]).token, to=PAGE)
    person.press("Delete")
    person.await_text("Your policies do not let you see its leases and roles.")
    person.await_text("If its password was rotated")

"""Each guide with a wrong input at each step. Whatever fails, the server is afterwards as it was."""

import os
import socket
import subprocess

import pytest

from harness.issuer import Issuer

from .test_guides import POD_ADDRESS, USERS_ONLY, answer, connect_postgresql, pass_test, paste, prepare_cluster

REMOVED = "Everything that the guide had created is removed again"
ERROR_AT_FOCUS = "return document.activeElement.closest('.field')?.querySelector('.problem')?.innerText ?? ''"


@pytest.fixture
def is_unchanged(site):
    def state():
        lists = ("sys/policies/acl", "identity/group/id", "secret/metadata")
        return [sorted(site.root.read(path)) for path in ("sys/mounts", "sys/auth")] + [
            site.root.answer("LIST", path).json.get("data") for path in lists
        ]

    before = state()
    return lambda: state() == before


def is_refused_at(person, label, reason):
    person.await_focus(label)
    person.wait(f"{label} does not say {reason!r}", lambda: reason in person.run(ERROR_AT_FOCUS))


def fail(person, path, button):
    with person.cut_off(path):
        person.press(button)
        # The page may still show an earlier failure.
        person.await_quiet()
        person.await_text("Failed")
        person.await_text(REMOVED)


def test_first_secret(site, person, is_unchanged):
    person.log_in(to="/ui/setup/guides/secret")
    person.press("More options")
    answer(person, {"Application": "shop", "Field": "a b", "Value": "x", "Path of the KV engine": "kv"})
    is_refused_at(person, "Field", "Use up to 63")
    answer(person, {"Field": "key"})
    fail(person, "auth/token/create-orphan", "Create")
    assert is_unchanged()

    # Without the right to test, the guide waits after it has created everything.
    rules = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }\n'
    site.root.write("sys/policies/acl/careful", policy=rules + 'path "auth/token/create-orphan" { policy = "deny" }')
    person.log_in(site.root.login("auth/token/create", policies=["careful"]).token, to="/ui/setup/guides/secret")
    person.press("More options")
    answer(person, {"Application": "shop", "Field": "key", "Value": "x", "Path of the KV engine": "kv"})
    person.press("Create")
    person.element("Change the answers")
    site.root.write("kv/data/theirs", data={"a": "1"})
    person.press("Change the answers")
    person.await_text("Somebody has changed or used kv/")
    assert site.root.request("LIST", "kv/metadata")["data"]["keys"] == ["theirs"]


def test_single_sign_on(site, person, is_unchanged, tmp_path):
    issuer = Issuer(tmp_path)
    site.servers.callback(issuer.close)
    person.log_in(to="/ui/setup/guides/sso")
    person.press("Continue")
    is_refused_at(person, "Group of users", "Name the group")
    answer(person, {"Group of administrators": "owners"})
    answer(person, {"Issuer URL": issuer.url + "/", "Client ID": "coffer", "Client secret": "s3cret"})
    is_refused_at(person, "Issuer URL", "the last slash counts")
    assert is_unchanged()
    answer(person, {"Issuer URL": issuer.url})
    fail(person, "identity/group-alias", "Create")
    assert is_unchanged()
    person.press("Create")
    person.element("Run the test")
    assert site.root.read("sys/auth")["oidc/"]["config"].get("listing_visibility") != "unauth"
    fail(person, "auth/oidc/oidc/auth_url", "Run the test")
    assert is_unchanged()


def test_kubernetes(site, person, is_unchanged, api_server):
    person.log_in(to="/ui/setup/guides/kubernetes")
    answer(person, {"Application": "shop", "Namespace": "a", "ServiceAccount": "*", "Address of Coffer": site.address})
    is_refused_at(person, "Address of Coffer", "the pod itself")
    answer(person, {"Address of Coffer": POD_ADDRESS})
    connection = prepare_cluster(person, api_server)
    answer(person, {**connection, "URL of the API server": site.server.url.replace("http:", "https:")})
    is_refused_at(person, "URL of the API server", "API server")
    answer(person, {**connection, "Token of the reviewer": "wrong"})
    is_refused_at(person, "Token of the reviewer", "does not accept")
    assert is_unchanged()
    answer(person, connection)
    person.press("Create")
    paste(person, {"Token of the ServiceAccount": "wrong"})
    assert site.root.read("auth/kubernetes/role/shop")["bound_service_account_names"] == ["*"]
    person.press("Run the test")
    person.await_text(REMOVED)
    assert is_unchanged()


def test_postgresql(site, person, is_unchanged, postgresql):
    person.log_in(to="/ui/setup/guides/postgresql")
    answer(person, {"Application": "shop", "Database": "a;b"})
    is_refused_at(person, "Database", "Use up to 63")
    answer(person, {"Database": "postgres"})
    answer(person, {"Host and port": f"127.0.0.1:{postgresql.port}", "Password": "first"})
    is_refused_at(person, "Host and port", "SSL")
    person.choose("TLS", "No encryption")
    person.press("Continue")
    is_refused_at(person, "Password", "password authentication failed")
    assert "error creating" not in person.text and is_unchanged()
    postgresql.query(person.value("SQL for the user"))
    privileges = person.value("SQL for the privileges")
    for name in ("Continue", "Create", "Run the test"):
        person.press(name)
    person.await_text('role "shop_reader" does not exist')
    person.await_text(REMOVED)
    assert is_unchanged() and postgresql.query("SELECT 1", "coffer", "first") == ["1"]
    postgresql.query(privileges)
    pass_test(person, verdict=USERS_ONLY)
    with pytest.raises(RuntimeError, match="password authentication failed"):
        postgresql.query("SELECT 1", "coffer", "first")


def paste_into_psql(postgresql, database, text):
    """Its errors. After one, psql goes on, and with this setting so does a transaction."""
    command = [os.path.join(postgresql.bin, "psql"), "-Xq", "-v", "ON_ERROR_ROLLBACK=on"]
    url = f"postgresql://root:rootpw@127.0.0.1:{postgresql.port}/{database}"
    return subprocess.run([*command, url], input=text, capture_output=True, text=True, check=True).stderr


def test_a_second_database_gets_its_own_user_and_grants(site, person, postgresql):
    postgresql.query("CREATE DATABASE billing")
    postgresql.query("CREATE TABLE invoices AS SELECT 7 AS id", dbname="billing")
    person.log_in(to="/ui/setup/guides")
    connect_postgresql(person, postgresql)
    person.press("Done")
    person.press("Connect PostgreSQL")
    answer(person, {"Application": "ledger", "Database": "billing"})
    person.choose("TLS", "No encryption")
    snippets = [person.value(f"SQL for the {name}") for name in ("user", "privileges")]
    errors = paste_into_psql(postgresql, "postgres", "\n".join(snippets))
    assert "Run this in the database billing, not in postgres" in errors and errors.count("ERROR") == 1
    assert postgresql.query("SELECT rolname FROM pg_roles WHERE rolname LIKE 'ledger%'") == []

    answer(person, {"Host and port": f"127.0.0.1:{postgresql.port}", "Coffer’s user": "coffer"})
    is_refused_at(person, "Coffer’s user", "database/postgres logs in as this user")
    answer(person, {"Coffer’s user": "coffer_billing"})
    person.press("Create")
    person.press("Run the test")
    person.await_text('role "ledger_reader" does not exist')
    assert paste_into_psql(postgresql, "billing", person.value("SQL for the privileges")) == ""
    pass_test(person, verdict=USERS_ONLY)
    for role, database, table, row in (("ledger", "billing", "invoices", "7"), ("shop", "postgres", "orders", "42")):
        login = site.root.read(f"database/creds/{role}")
        assert postgresql.query(f"SELECT id FROM {table}", login["username"], login["password"], dbname=database) == [
            row
        ]


def test_a_reload_during_the_check_of_a_provider_leaves_no_mount(site, person, is_unchanged):
    description = "A guide tries a connection here. You can disable it."
    person.log_in(to="/ui/setup/guides/sso")
    answer(person, {"Group of administrators": "owners"})
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.settimeout(60)
        issuer = f"http://127.0.0.1:{silent.getsockname()[1]}"
        answer(person, {"Issuer URL": issuer, "Client ID": "coffer", "Client secret": "s3cret"})
        with silent.accept()[0]:
            assert not is_unchanged()
            # An unloading page can sometimes send a last request.
            with person.cut_off("sys/auth/*"):
                person.go("/v1/sys/health")
    site.root.write("sys/auth/oidc-trial-1", type="oidc", description=description)
    running = f"oidc-trial-{person.run('return Date.now()')}"
    site.root.write(f"sys/auth/{running}", type="oidc", description=description)
    site.root.write("sys/auth/own-trial-2", type="oidc")
    person.go("/ui/setup/guides/sso")
    person.element("Continue")
    assert set(site.root.read("sys/auth")) == {"token/", f"{running}/", "own-trial-2/"}


def test_certificate_authority(site, person, is_unchanged):
    person.log_in(to="/ui/setup/guides/ca")
    answer(person, {"Domain": "*.acme.test"})
    is_refused_at(person, "Domain", "Use lower-case")
    answer(person, {"Domain": "acme.test"})
    answer(person, {"Organisation": "Acme", "Address of Coffer": "coffer"})
    is_refused_at(person, "Address of Coffer", "Type a URL")
    answer(person, {"Address of Coffer": site.address})
    fail(person, "pki/intermediate/set-signed", "Create")
    assert is_unchanged()
    fail(person, "pki/issue/web", "Create")
    assert is_unchanged()
    pass_test(person)

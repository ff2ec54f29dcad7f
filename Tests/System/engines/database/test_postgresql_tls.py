"""Certificates of PostgreSQL, of the server that connects to it, and of users without a password."""

from pathlib import Path

import pytest

from .lab import CREATION, connection

pytestmark = pytest.mark.independent

KEYS = [
    {"key_type": "rsa"},
    {"key_type": "rsa", "key_bits": 3072, "signature_bits": 512},
    {"key_type": "ec"},
    {"key_type": "ec", "key_bits": 384, "signature_bits": 384},
    {"key_type": "ec", "key_bits": 521},
    {"key_type": "ed25519"},
    {"key_type": "ec", "common_name_template": "c-{{.RoleName}}-{{random 8}}"},
]


@pytest.fixture
def database(lab):
    """With TLS. Its folder also has `other.pem` and `other.key`: an authority with the same name as its own."""
    database = lab.database
    database.query("create role certified login superuser; create role certified_users")
    rules = Path(database.data, "pg_hba.conf")
    # A superuser is no member of a group in these rules, unless it was added.
    rules.write_text("hostssl all +certified_users 127.0.0.1/32 cert\n" + rules.read_text())
    database.speak_tls()
    files = ["-keyout", "other.key", "-out", "other.pem"]
    database.openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=Trial CA", *files)
    return database


def test_the_server_verifies_the_database_and_shows_its_own_certificate(lab, database):
    def configure(options="?sslmode=verify-full", **fields):
        return lab.ask("POST", "db/config/tls", connection(database.port, options, **fields), expected=None).status

    right, wrong = database.pem("ca.pem"), database.pem("other.pem")
    assert configure(tls_ca=wrong) == 400
    # An authority that is named has to vouch for the database, whatever the URL says of encryption.
    for options in ("", "?sslmode=prefer", "?sslmode=allow"):
        assert configure(options, tls_ca=wrong) == 400, options
        assert configure(options, tls_ca=right) == 204, options
    assert configure(tls_ca=right) == 204
    lab.write("db/roles/tls", db_name="tls", creation_statements=CREATION)
    made = lab.credentials("tls")
    assert lab.log_in(made.username, made.password)

    assert configure(tls_ca=right, username="certified") == 400
    own = {"tls_certificate": database.pem("client.pem"), "private_key": database.pem("client.key")}
    assert configure(tls_ca=right, username="certified", **own) == 204
    shown = lab.read("db/config/tls")["connection_details"]
    assert "private_key" not in shown
    assert "password" not in shown
    assert lab.credentials("tls")
    sessions = database.query(
        "select count(*) from pg_stat_ssl s join pg_stat_activity a using (pid) "
        "where a.usename = 'certified' and s.ssl and s.client_dn = '/CN=certified'"
    )
    assert sessions != ["0"]

    descriptors = lab.server.descriptors()
    for _ in range(30):
        lab.ask("POST", "db/reset/tls")
        lab.credentials("tls")
    assert lab.server.descriptors() <= descriptors + 12


def write_role(lab, config, statements='CREATE ROLE "{{name}}" LOGIN IN ROLE certified_users'):
    """The status of the response."""
    role = {
        "db_name": "direct",
        "creation_statements": statements,
        "credential_type": "client_certificate",
        "credential_config": config,
        "default_ttl": "1h",
        "max_ttl": "4h",
    }
    return lab.ask("POST", "db/roles/fast", role, expected=None).status


def authority(database, certificate="ca.pem", key="ca.key"):
    return {"ca_cert": database.pem(certificate), "ca_private_key": database.pem(key)}


def log_in(database, data, user=None):
    """Whom the database lets in with these credentials. The certificate stays in `user.pem`."""
    folder = Path(database.folder)
    for name, field in (("user.pem", "client_certificate"), ("user.key", "private_key")):
        (folder / name).touch(0o600)
        (folder / name).write_text(data[field])
    files = {"sslrootcert": folder / "ca.pem", "sslcert": folder / "user.pem", "sslkey": folder / "user.key"}
    return database.query("select current_user", user or data["username"], "", sslmode="verify-full", **files)


def test_users_log_in_with_certificates_until_their_leases_end(lab, database):
    issued = []
    for config in KEYS:
        assert write_role(lab, {**authority(database), **config}) == 204, config
        made = lab.ask("GET", "db/creds/fast").json
        data = made["data"]
        assert set(data) == {"username", "client_certificate", "private_key", "private_key_type"}
        assert not made["renewable"]
        assert data["private_key_type"] == config["key_type"]
        assert log_in(database, data) == [data["username"]], config
        issued.append(made)
    first, last = issued[0]["data"], issued[-1]["data"]
    assert last["username"].startswith("c-fast-")
    assert "OK" in database.openssl("verify", "-purpose", "sslclient", "-CAfile", "ca.pem", "user.pem")
    assert last["username"] in database.openssl("x509", "-in", "user.pem", "-noout", "-subject")
    # This command fails if the certificate ends more than a minute before the lease.
    database.openssl("x509", "-in", "user.pem", "-noout", "-checkend", str(3600 - 60))

    with pytest.raises(RuntimeError):
        log_in(database, last, user=first["username"])
    assert write_role(lab, {"key_type": "ec", **authority(database, "other.pem", "other.key")}) == 204
    of_another_authority = lab.read("db/creds/fast")
    with pytest.raises(RuntimeError):
        log_in(database, of_another_authority)
    for made in issued:
        lab.revoke(made["lease_id"])
        with pytest.raises(RuntimeError):
            log_in(database, made["data"])
    lab.revoke_all()


def test_a_role_for_certificates_that_cannot_work_is_refused_and_leaves_no_login(lab, database):
    assert write_role(lab, {"key_type": "ec", **authority(database, "ca.pem", "other.key")}) == 400
    assert write_role(lab, {"key_type": "ec", **authority(database, "server.pem", "server.key")}) == 400
    assert write_role(lab, {"key_type": "ec"}) == 400
    # These statements need a password.
    assert write_role(lab, {"key_type": "ec", **authority(database)}, CREATION) == 204
    lab.ask("GET", "db/creds/fast", expected=[500])
    shown = lab.read("db/roles/fast")["credential_config"]
    assert "ca_private_key" not in shown
    assert shown["ca_cert"] == database.pem("ca.pem")
    lab.revoke_all()

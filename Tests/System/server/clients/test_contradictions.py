"""A restriction of an engine, auth method or audit device that has no effect in some mode causes a warning."""

import subprocess

import pytest

from harness.http_mock import MockHandler, MockServer

ARN = "arn:aws:iam::123456789012:role/app"
POSTGRESQL = {"plugin_name": "postgresql-database-plugin", "connection_url": "postgresql://u@PEER/db"}
MYSQL = {"plugin_name": "mysql-database-plugin", "connection_url": "u@tcp(PEER)/db?tls=true"}
MONGODB = {"plugin_name": "mongodb-database-plugin", "connection_url": "mongodb://PEER/db"}
REDIS = {"plugin_name": "redis-database-plugin", "host": "127.0.0.1", "port": "PORT", "username": "u", "password": "p"}
DIRECTORY = {"url": "ldap://PEER", "binddn": "cn=admin", "bindpass": "word"}
STAFF = "(&({{.UserAttr}}={{.Username}})(ou=staff))"
JWT_ROLE = {"role_type": "jwt", "user_claim": "sub", "bound_subject": "app", "allowed_redirect_uris": "http://PEER"}
SOCKET = {"address": "PEER", "skip_test": "true"}

# A path, fields that cause the warning, the beginning of the warning, and changes that end it.
CASES = [
    (
        "pki/roles/a",
        {"allowed_domains": "a.test", "allow_any_name": True},
        "allowed_domains",
        {"allow_any_name": False},
    ),
    ("pki/roles/a", {"key_type": "any", "key_bits": 4096}, "key_bits", {"key_type": "rsa"}),
    ("pki/roles/a", {"key_usage": "Signature"}, "key_usage", {"key_usage": "DigitalSignature"}),
    ("pki/issue/fixed", {"common_name": "a.test", "not_after": "2090-01-01T00:00:00Z"}, "not_after", {"not_after": ""}),
    ("pki/sign-verbatim", {"csr": "CSR", "key_usage": "KeyAgreement"}, "key_usage", {"key_usage": ""}),
    ("pki/sign-verbatim", {"csr": "CSR", "ext_key_usage": "Client"}, "ext_key_usage", {"ext_key_usage": "ClientAuth"}),
    ("pki/sign-verbatim/clients", {"csr": "CSR"}, "the role's rules", None),
    ("pki/config/acme", {"enabled": True}, "server_flag", {"allow_role_ext_key_usage": True}),
    (
        "aws/roles/a",
        {"credential_type": "iam_user", "default_sts_ttl": "1h"},
        "default_sts_ttl",
        {"default_sts_ttl": 0},
    ),
    (
        "aws/roles/b",
        {"credential_type": "iam_user", "role_arns": ARN},
        "role_arns",
        {"credential_type": "assumed_role"},
    ),
    ("database/config/a", POSTGRESQL | {"tls": True}, "tls", {"tls": False}),
    (
        "database/config/b",
        POSTGRESQL | {"connection_url": "postgresql://u@PEER/db?sslmode=disable", "tls_ca": "CA"},
        "tls_ca",
        POSTGRESQL,
    ),
    ("database/config/c", MYSQL | {"tls_server_name": "db.test"}, "tls_server_name", {"tls_ca": "CA"}),
    ("database/config/d", MONGODB | {"ca_cert": "CA"}, "ca_cert", {"ca_cert": "", "tls_ca": "CA"}),
    ("database/config/e", REDIS | {"ca_cert": "CA"}, "ca_cert", {"tls": True}),
    (
        "database/roles/a",
        {"db_name": "redis", "creation_statements": ['["+@all"]', '["-flushall"]']},
        "creation_statements",
        {"creation_statements": ['["+@all", "-flushall"]']},
    ),
    ("ldap/config", DIRECTORY | {"max_ttl": "1h"}, "max_ttl", {"max_ttl": 0}),
    ("ldap/config", DIRECTORY | {"certificate": "CA"}, "certificate", {"starttls": True}),
    ("auth/ldap/config", DIRECTORY | {"certificate": "CA"}, "certificate", {"url": "ldaps://PEER"}),
    ("auth/jwt/role/a", JWT_ROLE | {"max_age": "1h"}, "max_age", {"role_type": "oidc"}),
    ("auth/jwt/config", {"jwt_validation_pubkeys": "CA", "jwks_ca_pem": "CA"}, "jwks_ca_pem", {"jwks_ca_pem": ""}),
    (
        "auth/cert/certs/a",
        {"certificate": "CA", "ocsp_query_all_servers": True},
        "the settings",
        {"ocsp_enabled": True},
    ),
    (
        "auth/kubernetes/config",
        {"kubernetes_host": "http://PEER", "issuer": "a"},
        "issuer",
        {"disable_iss_validation": False},
    ),
    (
        "auth/gcp/role/a",
        {"type": "gce", "bound_projects": "shop", "bound_zones": "us-east1-b", "bound_regions": "europe-west1"},
        "bound_regions",
        {"bound_zones": []},
    ),
    (
        "auth/approle/role/a",
        {"bind_secret_id": False, "secret_id_num_uses": 1, "token_bound_cidrs": "127.0.0.1/32"},
        "secret_id_num_uses",
        {"bind_secret_id": True},
    ),
]


@pytest.fixture(scope="module")
def fill(root, tmp_path_factory):
    """Prepares the mounts. Returns a function that replaces the placeholders in fields."""
    for kind in ("pki", "aws", "database", "ldap"):
        root.write(f"sys/mounts/{kind}", type=kind, config={"max_lease_ttl": "876000h"})
    for kind in ("ldap", "jwt", "cert", "kubernetes", "gcp", "approle"):
        root.write(f"sys/auth/{kind}", type=kind)
    root.write("pki/root/generate/internal", common_name="Root", key_type="ec", not_after="2100-01-01T00:00:00Z")
    root.write("pki/config/cluster", path=root.server.url + "/v1/pki")
    root.write("pki/roles/fixed", allow_any_name=True, key_type="ec", not_after="2095-01-01T00:00:00Z")
    root.write("pki/roles/clients", allowed_domains="a.test", server_flag=False)
    words = "openssl req -new -newkey ed25519 -nodes -keyout key -subj /CN=b.test -addext keyUsage=digitalSignature"
    folder = tmp_path_factory.mktemp("request")
    csr = subprocess.run(words.split(), cwd=folder, check=True, capture_output=True, text=True).stdout
    texts = {"CA": root.read("pki/cert/ca")["certificate"], "CSR": csr}
    with MockServer(MockHandler) as peer:
        address = peer.url.removeprefix("http://")
        texts["PORT"] = address.split(":")[1]

        def filled(fields):
            return {
                name: texts.get(value, value.replace("PEER", address)) if isinstance(value, str) else value
                for name, value in fields.items()
            }

        root.write("database/config/redis", **filled(REDIS), verify_connection=False)
        yield filled


def warning(client, path, fields):
    """That of the header. The body must stay as clients of Vault expect it."""
    answer = client.answer("POST", path, fields)
    assert answer.status in (200, 204), answer
    assert "no effect" not in " ".join((answer.json or {}).get("warnings") or [])
    return answer.headers.get("x-coffer-warning", "")


@pytest.mark.parametrize(("path", "fields", "subject", "remedy"), CASES, ids=[f"{c[0]}-{c[2]}" for c in CASES])
def test_a_write_warns_of_a_restriction_without_effect(root, fill, path, fields, subject, remedy):
    if path.startswith("database/config/"):
        fields = fields | {"verify_connection": False}
    text = warning(root, path, fill(fields))
    assert text.startswith(subject) and "no effect" in text
    if remedy is not None:
        assert warning(root, path, fill(fields | remedy)) == ""


@pytest.mark.parametrize("cure", [{"discoverdn": True}, {"binddn": "cn=coffer", "bindpass": "secret"}], ids=str)
def test_a_user_filter_needs_a_search(root, fill, cure):
    path = "auth/" + next(iter(cure))
    root.write(f"sys/{path}", type="ldap")
    settings = fill({"url": "ldap://PEER", "userfilter": STAFF})
    root.is_refused("POST", f"{path}/config", settings, 400, "binddn and bindpass, or discoverdn")
    root.write(f"{path}/config", **settings, **cure)


@pytest.mark.parametrize(
    ("kind", "options", "subject"),
    [
        ("socket", SOCKET | {"socket_type": "udp", "chain": "true"}, "chain"),
        ("http", {"uri": "http://PEER", "skip_test": "true", "tls_server_name": "logs.test"}, "tls_server_name"),
        ("file", {"file_path": "discard", "log_raw": "true", "hmac_accessor": "true"}, "hmac_accessor"),
    ],
)
def test_an_audit_device_warns_of_options_without_effect(root, fill, kind, options, subject):
    # The filter keeps all entries away from the device, and the other device records them.
    root.answer("POST", "sys/audit/all", {"type": "file", "options": {"file_path": "/dev/null"}})
    fields = {"type": kind, "options": fill(options) | {"filter": 'mount_type == "none"'}}
    assert warning(root, f"sys/audit/{kind}", fields).startswith(f"{subject} has no effect")


@pytest.mark.parametrize("flag", ["-namespace=shop", "-auth-mounts=kubernetes", "-strict-logins"])
def test_the_manifests_of_the_injector_warn_of_the_flags_of_the_operator(terminal, flag):
    done = terminal.run("kubernetes", "manifests", "-injector", "-serve=vso", flag)
    assert f"{flag.split('=')[0]} has no effect" in done.stderr


def test_exec_heeds_or_warns_of_its_flags(root, terminal):
    root.write("secret/data/job", data={"v": "1"})
    program = ["-env=V=secret/job#v", "--", "/bin/echo", "ran"]
    done = terminal.run("exec", "-role=narrow", *program)
    assert done.stdout == "ran\n" and "-role has no effect" in done.stderr
    for flag in ("-output-policy", "-output-curl-string"):
        done = terminal.run("exec", flag, *program)
        assert done.stdout == "" and "has not started" in done.stderr

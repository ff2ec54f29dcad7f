"""An export is meant for Git, so no secret may be in it, wherever the server has it."""

import contextlib
import re

import pytest

from harness.issuer import Issuer

from .administrator import Administrator
from .objects import Broker, fill, serving

MARKER = "Hush-4711"
AUDIT_ONLY_PATCHES = {"skip_test": "true", "filter": 'operation == "patch"'}
UNVERIFIED = {"verify_connection": False, "allowed_roles": "*"}
URLS = {
    "postgresql": [
        f"postgresql://a:{MARKER}@db.invalid/x",
        f"host=db.invalid user=a password={MARKER}",
        f"postgresql://a@db.invalid/x?password={MARKER}",
        f"postgresql://{{{{username}}}}:{{{{password}}}}@db.invalid/x?sslpassword={MARKER}",
    ],
    "mysql": [f"a:{MARKER}@tcp(db.invalid:3306)/"],
    "mongodb": [f"mongodb://a:{MARKER}@db.invalid/admin"],
}
CONNECTIONS = [(plugin, url) for plugin, urls in URLS.items() for url in urls]


def connect(admin, name, plugin, url, **fields):
    admin.write(
        f"db/config/{name}", plugin_name=f"{plugin}-database-plugin", connection_url=url, **UNVERIFIED, **fields
    )


def text_of(folder):
    return "".join(file.read_text() for file in folder.rglob("*") if file.is_file())


def secrets(values, receiver):
    """Writes that put the marker, or a private key, into each place that can hold a secret."""
    certificate, both = values["CERTIFICATE"], values["AUTHORITY"]
    key = both.removeprefix(certificate)
    http = {"uri": f"{receiver}/collect/{MARKER}?token={MARKER}", "headers": f'{{"Authorization": ["{MARKER}"]}}'}
    login = {"username": "a", "password": MARKER} | UNVERIFIED
    yield "sys/audit/http", {"type": "http", "options": http | AUDIT_ONLY_PATCHES}
    yield "sys/audit/other", {"type": "file", "options": {"file_path": "stdout", "key": MARKER} | AUDIT_ONLY_PATCHES}
    yield "sys/mounts/options", {"type": "kv", "options": {"version": "2", "license": MARKER}}
    yield "sys/auth/options", {"type": "userpass", "options": {"license": MARKER}}
    for name in ("database", "ldap"):
        yield f"sys/mounts/{name}", {"type": name}
    for number, (plugin, url) in enumerate(CONNECTIONS):
        own = {"plugin_name": f"{plugin}-database-plugin", "connection_url": url, "passwd": MARKER, "pin": 47114711}
        yield f"database/config/url{number}", own | login
    yield "database/config/url0", {"tls_certificate": both, "private_key": key, "service_account_json": MARKER}
    yield "database/config/url4", {"tls_certificate_key": both}
    yield "database/config/redis", {"plugin_name": "redis-database-plugin", "host": "r.invalid", "port": 1} | login
    for name in ("password", "self_managed_password"):
        role = {"db_name": "url3", "username": name, "rotation_period": "24h", "skip_import_rotation": True}
        yield f"database/static-roles/{name}", role | {name: MARKER}
    for path in ("ldap/config", "auth/ldap/config"):
        account = {"url": "ldaps://directory.invalid", "binddn": "cn=a", "bindpass": MARKER}
        yield path, account | {"client_tls_cert": certificate, "client_tls_key": key}
    yield "auth/kubernetes/config", {"kubernetes_host": "https://k.invalid", "token_reviewer_jwt": MARKER}
    client = {"oidc_discovery_url": values["ISSUER"], "oidc_client_id": "a", "oidc_client_secret": MARKER}
    yield "auth/jwt/config", client | {"provider_config": {"provider": "azure", "key": MARKER}}
    yield "auth/aws/config/client", {"secret_key": MARKER}
    yield "auth/azure/config", {"client_secret": MARKER}
    yield "auth/gcp/config", {"credentials": values["ACCOUNT"]}
    yield "auth/userpass/users/ann", {"password": MARKER}
    yield "auth/userpass/users/bob", {"password_hash": "$2a$10$" + "47114711".ljust(53, "e")}
    yield "auth/approle/role/small/custom-secret-id", {"secret_id": MARKER}
    yield "kubernetes/config", {"kubernetes_host": "https://k.invalid", "service_account_jwt": MARKER}
    yield "aws/config/root", {"access_key": MARKER, "secret_key": MARKER}
    yield "rabbitmq/config/connection", {"connection_uri": values["BROKER"], "username": "a", "password": MARKER}
    yield "secret/data/a", {"data": {"password": MARKER}}


@pytest.fixture(scope="module")
def marked(module_servers, tmp_path_factory, values):
    """Objects of every kind, with secrets."""
    admin = Administrator(module_servers.start(dev=True), tmp_path_factory.mktemp("marked"))
    fill(admin, values)
    with serving(Broker) as receiver, contextlib.closing(Issuer(admin.folder)) as issuer:
        admin.secrets = list(secrets(values | {"ISSUER": issuer.url}, receiver))
        for path, fields in admin.secrets:
            admin.request("POST", path, fields)
        yield admin


def test_each_secret_field_of_the_api_is_marked(marked):
    document = marked.request("GET", "sys/internal/specs/openapi")
    unmarked = set()
    for pattern, operations in document["paths"].items():
        body = operations.get("post", {}).get("requestBody")
        if not body or "get" not in operations or not re.search(r"/(config|users|static-roles?)\b", pattern):
            continue
        schema = body["content"]["application/json"]["schema"]
        schema = document["components"]["schemas"].get(schema.get("$ref", "").rpartition("/")[2], schema)
        matches = re.compile(re.sub(r"\{\w+\}", ".+", pattern[1:])).fullmatch
        written = {name for path, fields in marked.secrets if matches(path) for name in fields}
        for name, field in schema.get("properties", {}).items():
            if field.get("x-vault-displayAttrs", {}).get("sensitive") and name not in written:
                unmarked.add(pattern)
    second_mounts = ("/auth/team/", "/auth/options/", "/databases/", "/directory/")
    # No export has an SSH CA, and a development server has no schedules.
    others = {"/ssh/config/ca", "/sys/storage/raft/snapshot-auto/config/{name}"}
    assert {pattern for pattern in unmarked if not pattern.startswith(second_mounts)} == others


@pytest.mark.parametrize("format", ["hcl", "tofu"])
def test_no_marker_is_exported(marked, format):
    done = marked.run(f"config export -format={format} {format}", says=["Success!"])
    text = text_of(marked.folder / format) + done.stdout + done.stderr
    markers = (MARKER, "47114711", "xxxxx", "value-that-no-file-may-contain", "vault-pw", "PRIVATE KEY")
    assert [line for line in text.splitlines() if any(secret in line for secret in markers)] == []
    assert "skip_test" in text and "{{username}}:{{password}}@database.invalid/x" in text


def test_applying_the_export_changes_nothing(marked):
    marked.run("config export again", says=["Success!"])
    marked.run("config apply -prune again", says=["No changes."])


def edit(admin, name, old, new):
    file = admin.folder / "files" / name
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def test_an_audit_device_gets_its_references(admin):
    def options():
        return admin.read("sys/audit")["http/"]["options"]

    with serving(Broker) as receiver:
        own = {"uri": f"{receiver}/{MARKER}", "headers": '{"A": ["b"]}'} | AUDIT_ONLY_PATCHES
        admin.write("sys/audit/file", type="file", options={"file_path": "discard"})
        admin.write("sys/audit/http", type="http", options=own)
        admin.run("config export files")
        admin.request("DELETE", "sys/audit/http")
        variables = {"HTTP_OPTIONS_URI": own["uri"], "HTTP_OPTIONS_HEADERS": own["headers"]}
        assert MARKER not in admin.run("config apply files", variables=variables).stdout
        assert options() == own

        edit(admin, "audit.hcl", '"skip_test"', '"timeout" = "3s"\n"skip_test"')
        assert MARKER not in admin.run("config apply -allow-destroy=audit/http files", variables=variables).stdout
        assert options() == own | {"timeout": "3s"}


def test_a_change_keeps_what_the_files_only_refer_to(admin):
    admin.write("sys/mounts/a", type="kv", description="first", options={"license": MARKER})
    admin.write("sys/auth/ldap", type="ldap")
    admin.write("auth/ldap/config", url="ldap://a.invalid/?x=y", userdn="first")
    url = admin.read("auth/ldap/config")["url"]
    admin.run("config export files")
    edit(admin, "mounts.hcl", '"first"', '"second"')
    edit(admin, "auth.hcl", '"first"', '"second"')
    admin.run("config apply files", says=["2 to change"])
    assert admin.read("sys/mounts/a")["options"]["license"] == MARKER
    assert admin.read("auth/ldap/config")["url"] == url

    edit(admin, "mounts.hcl", '"license"', '"other" = "${env.OTHER}"\n"license"')
    admin.run("config apply files", variables={"OTHER": "new", "A_OPTIONS_LICENSE": MARKER})
    assert admin.read("sys/mounts/a")["options"]["other"] == "new"


@pytest.mark.parametrize(("plugin", "url"), CONNECTIONS)
def test_the_mask_is_refused_as_a_password(admin, plugin, url):
    admin.write("sys/mounts/db", type="database")
    connect(admin, "main", plugin, url, username="a", password="b")
    masked = admin.read("db/config/main")["connection_details"]["connection_url"]
    answer = admin.answer("POST", "db/config/main", {"connection_url": masked})
    assert answer.status == 400 and "omit connection_url" in answer.json["errors"][0]
    admin.write("db/config/main", connection_url=url.replace("db.invalid", "xxxxx.invalid"))

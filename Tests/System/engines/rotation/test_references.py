"""Objects of the files that refer to a rotated field."""

import contextlib
import json
import secrets
import ssl
from pathlib import Path

import pytest

from harness.faults import Clock
from harness.http_mock import MockHandler, MockServer
from harness.issuer import Issuer
from harness.server_certificate import ServerCertificate
from harness.waiting import HANG_LIMIT, eventually
from server.configuration.objects import make_keys

from .owner import Owner

ROTATION = """
rotation "own" {
  secret   = "secret/own"
  host     = "127.0.0.1:%(port)d"
  ca_cert  = <<EOT
%(authority)sEOT
  interval = "90d"
  grace    = "0s"
  create {
    method = "POST"
    path   = "/keys"
    take   = { %(take)s }
  }
  check { path = "/keys/{{value.key}}" }
  %(revoke)s
}
"""
REVOKE = 'revoke {\nmethod = "DELETE"\npath = "/keys/{{value.key}}"\n}'
KEY = '"${kv.secret/own#key}"'
USERS = f"""
auth_method "userpass" {{ type = "userpass" }}
userpass_user "userpass" "ann" {{ password = {KEY} }}
userpass_user "userpass" "bob" {{ password = {KEY} }}
"""
SINGLE_SIGN_ON = """
auth_method "oidc" { type = "oidc" }
jwt_config "oidc" {
  oidc_discovery_url = "%s"
  oidc_client_id     = "coffer"
  oidc_client_secret = %s
}
"""
DATABASE = """
plugin_name = "postgresql-database-plugin"
connection_url = "postgresql://{{username}}:{{password}}@database.invalid/x"
username = "coffer"
verify_connection = false
"""
# For each block: its path, its settings, and the fields that a rotation may send. Nothing connects to these hosts.
KINDS = {
    'kubernetes_config "kubernetes"': (
        "auth/kubernetes/config",
        'kubernetes_host = "https://kubernetes.invalid"\nissuer = "a"\ntoken_reviewer_jwt = KEY',
        None,
    ),
    'jwt_config "oidc"': (
        "auth/oidc/config",
        'oidc_discovery_url = "ISSUER"\noidc_client_id = "coffer"\noidc_client_secret = KEY\ndefault_role = "a"',
        {"oidc_client_secret"},
    ),
    'jwt_config "jwt"': (
        "auth/jwt/config",
        'oidc_discovery_url = "ISSUER"\noidc_client_id = "${kv.secret/own#id}"\noidc_client_secret = KEY',
        None,
    ),
    'ldap_config "ldap"': (
        "auth/ldap/config",
        'url = "ldap://directory.invalid"\nbinddn = "cn=a"\nbindpass = KEY',
        {"bindpass"},
    ),
    'userpass_user "userpass" "ann"': ("auth/userpass/users/ann", 'password = KEY\ntoken_ttl = "1h"', {"password"}),
    'userpass_user "userpass" "copy"': (
        "auth/userpass/users/copy",
        'password = "${kv.secret/wiki/config#copied}"',
        {"password"},
    ),
    'aws_config "aws"': ("auth/aws/config/client", 'access_key = "AKIA0"\nsecret_key = KEY\nENDPOINTS', {"secret_key"}),
    'gcp_config "gcp"': ("auth/gcp/config", 'credentials = "${kv.secret/own#account}"', {"credentials"}),
    'database_connection "database" "a"': ("database/config/a", DATABASE + "password = KEY", {"password"}),
    'database_connection "database" "b"': (
        "database/config/b",
        DATABASE + 'password = "${env.PASSWORD}"\napplication_name = KEY',
        {"application_name"},
    ),
    'aws_secrets_config "aws"': (
        "aws/config/root",
        'access_key = "${kv.secret/own#id}"\nsecret_key = KEY\nusername_template = "a-{{random 8}}"\nENDPOINTS',
        {"access_key", "secret_key", "username_template"},
    ),
    'kubernetes_secrets_config "kubernetes"': (
        "kubernetes/config",
        'kubernetes_host = "https://kubernetes.invalid"\nservice_account_jwt = KEY',
        {"kubernetes_host", "service_account_jwt"},
    ),
    'ldap_secrets_config "ldap"': (
        "ldap/config",
        'url = "ldap://directory.invalid"\nbinddn = "cn=a"\nbindpass = KEY',
        {"bindpass"},
    ),
    'rabbitmq_connection "rabbitmq"': (
        "rabbitmq/config/connection",
        'connection_uri = "http://rabbitmq.invalid"\nusername = "a"\npassword = KEY\nverify_connection = false',
        None,
    ),
    'snapshot_schedule "a"': (
        "sys/storage/raft/snapshot-auto/config/a",
        'interval = "24h"\nstorage_type = "local"\npath_prefix = "FOLDER"\naws_session_token = KEY',
        {"aws_session_token"},
    ),
    'ssh_role "ssh" "a"': (
        "ssh/roles/a",
        'key_type = "ca"\nallow_user_certificates = true\ndefault_user = "${kv.secret/own#id}"\nallowed_users = KEY',
        None,
    ),
}


class Handler(MockHandler):
    def do_POST(self):
        key = "key-" + secrets.token_hex(8)
        self.server.keys.add(key)
        self.reply(200, json.dumps({"key": key, "id": "id-" + key[4:10], **self.server.more}))

    def do_GET(self):
        self.reply(200 if self.path.removeprefix("/keys/") in self.server.keys else 401)

    def do_DELETE(self):
        self.server.keys.discard(self.path.removeprefix("/keys/"))
        self.reply(204)


@pytest.fixture
def vendor(tmp_path):
    certificate = ServerCertificate(tmp_path, ["127.0.0.1"])
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate.certificate, certificate.key)
    authority = Path(certificate.authority).read_text()
    with MockServer(Handler, tls=context, keys={"key-first"}, more={}, authority=authority) as started:
        yield started


@pytest.fixture
def issuer(tmp_path):
    with contextlib.closing(Issuer(tmp_path)) as started:
        yield started


def declare(owner, vendor, text, *, revokes=True, **more):
    value = {"key": "key-first", "id": "id-first", **more}
    owner.write("secret/data/own", data=value)
    take = ", ".join(f'{name} = "/{name}"' for name in value)
    settings = {"port": vendor.server_port, "authority": vendor.authority, "take": take, "revoke": REVOKE * revokes}
    owner.save("main.hcl", text + ROTATION % settings)


def token_for(owner, command, more=""):
    owner.write("sys/policies/acl/own", policy=owner.run(command).stdout + more)
    return {"VAULT_TOKEN": owner.login("auth/token/create", policies=["own"]).token}


def logs_in(owner, name, password):
    return owner.answer("POST", f"auth/userpass/login/{name}", {"password": password}).status == 200


def test_each_kind_gets_the_new_value_and_keeps_its_settings(servers, vendor, issuer, tmp_path):
    owner = Owner(servers.start(), tmp_path)
    owner.write("sys/mounts/secret", type="kv-v2")
    first, second = make_keys(tmp_path), make_keys(tmp_path)
    vendor.more = {"account": second["ACCOUNT"], "bundle": second["AUTHORITY"]}
    text = 'app_defaults { kv_mount = "secret" }\n'
    text += 'app "wiki" {\nservice_accounts = []\ncopy "copied" { from = "secret/own#key" }\n}\n'
    for name in ("kubernetes", "oidc", "jwt", "ldap", "userpass", "aws", "gcp"):
        text += f'auth_method "{name}" {{ type = "{name}" }}\n'
    for name in ("database", "aws", "kubernetes", "ldap", "rabbitmq", "ssh", "pki"):
        text += f'mount "{name}" {{ type = "{name}" }}\n'
    text += "".join(f"{title} {{\n{settings}\n}}\n" for title, (_, settings, _) in KINDS.items())
    text += 'pki_issuer "pki" "a" {\npem_bundle = "${kv.secret/own#bundle}"\nleaf_not_after_behavior = "truncate"\n}\n'
    text += 'namespace "team" {\nmount "secret" { type = "kv-v2" }\n' + USERS + "}\n"
    endpoints = 'iam_endpoint = "ISSUER"\nsts_endpoint = "ISSUER"'
    for old, new in {"KEY": KEY, "ENDPOINTS": endpoints, "ISSUER": issuer.url, "FOLDER": f"{tmp_path}/saved"}.items():
        text = text.replace(old, new)
    declare(owner, vendor, text, account=first["ACCOUNT"], bundle=first["AUTHORITY"])
    owner.write("secret/data/wiki/config", data={"copied": "key-first"})
    owner.write("sys/namespaces/team")
    owner.write("team/sys/mounts/secret", type="kv-v2")
    owner.write("team/secret/data/own", data={"key": "of-the-team"})
    owner.run("config apply", variables={"PASSWORD": "first"})
    rotator = token_for(owner, "config rotate -output-policy own")
    owner.write("auth/kubernetes/config", kubernetes_host="https://by-hand.invalid", token_reviewer_jwt="a", issuer="b")

    def settings():
        details = {"rabbitmq/config/connection": "rabbitmq/config/details"}
        return json.dumps({path: owner.read(details.get(path, path)) for path, _, _ in KINDS.values()}, indent=1)

    before, log = settings(), tmp_path / "audit.log"
    owner.write("sys/audit/raw", type="file", options={"file_path": str(log), "log_raw": "true"})
    owner.run("config rotate own", variables=rotator)
    value = owner.value("own")
    assert vendor.keys == {value["key"]} and owner.problems() == []
    assert settings() == before.replace("id-first", value["id"]).replace("key-first", value["key"])
    entries = [json.loads(line) for line in log.read_text().splitlines()]
    requests = [each["request"] for each in entries if each["type"] == "request"]
    for path, _, fields in KINDS.values():
        (sent,) = (each["data"] for each in requests if each["path"] == path and each["operation"] != "read")
        assert {value["key"], value["account"]} & set(map(str, sent.values())), path
        assert fields in (None, set(sent)), path
    authority = owner.read("pki/issuer/a")
    assert authority["certificate"].strip() == second["CERTIFICATE"].strip()
    assert authority["leaf_not_after_behavior"] == "truncate"
    assert logs_in(owner, "ann", value["key"])
    owner.login("team/auth/userpass/login/ann", password="of-the-team")


@pytest.mark.parametrize("flag", ["", "-leaked"])
def test_an_object_that_the_caller_may_not_write_is_a_failure_until_apply_writes_it(owner, vendor, flag):
    declare(owner, vendor, USERS)
    owner.run("config apply")
    denial = 'path "auth/userpass/users/ann" { capabilities = ["deny"] }'
    rotator = token_for(owner, "config rotate -output-policy own", denial)
    said = owner.run(f"config rotate {flag} own", variables=rotator, status=2, says=['"ann" does not have it']).stderr
    key = owner.value("own")["key"]
    assert "bob" not in said and key not in said
    assert logs_in(owner, "bob", key) and logs_in(owner, "ann", "key-first")
    assert vendor.keys == ({key} if flag else {key, "key-first"})
    assert owner.problems() == ["rotation_failed:secret/own"]
    owner.run("config drift", status=2, says=['sends its value to userpass_user "userpass" "ann"'])

    owner.write("auth/userpass/users/bob", password="written-directly")
    reader = 'path "auth/userpass/users/ann" { capabilities = ["read"] }'
    owner.run("config apply", variables=token_for(owner, "config apply -output-policy", reader), status=2, says=["403"])
    owner.run("config apply", variables=token_for(owner, "config apply -output-policy"), says=["Success!"])
    assert logs_in(owner, "ann", key) and logs_in(owner, "bob", "written-directly")
    assert vendor.keys == {key} and owner.problems() == []
    owner.write("auth/userpass/users/ann", password="written-directly")
    owner.run("config apply", says=["No changes."])
    assert logs_in(owner, "ann", "written-directly")


@pytest.mark.parametrize("command", ["config apply", "config apply -watch"])
def test_the_next_run_finishes_after_a_kill_between_the_objects(servers, vendor, issuer, tmp_path, command):
    server = servers.prepare(dev=True)
    clock = Clock(server)
    server.start()
    owner = Owner(server, tmp_path)
    declare(owner, vendor, SINGLE_SIGN_ON % (issuer.url, KEY) + USERS, revokes=False)
    owner.run("config apply")
    runs = []

    class Killer(issuer.server.RequestHandlerClass):
        def do_POST(self):
            """The server tests the new client secret."""
            eventually(lambda: runs, "it runs")[0].process.kill()
            super().do_POST()

    issuer.server.RequestHandlerClass = Killer
    with owner.start("config rotate own") as run:
        runs.append(run)
        assert run.process.wait(HANG_LIMIT) == -9
    # Ends the lock.
    clock.shift(11)
    key = owner.value("own")["key"]
    assert key != "key-first" and logs_in(owner, "ann", "key-first")
    assert owner.problems() == ["rotation_failed:secret/own"]
    vendor.keys.remove("key-first")

    def is_finished():
        return owner.read("secret/rotation-status/own")["stage"] == ""

    if "-watch" in command:
        with owner.start(command):
            eventually(is_finished, "the watch finishes it")
    else:
        owner.run(command)
    assert logs_in(owner, "ann", key) and logs_in(owner, "bob", key)
    assert owner.problems() == [] and owner.version("own") == 2


def test_apply_finishes_a_rotation_that_was_killed_before_it_published(servers, vendor, tmp_path):
    server = servers.prepare(dev=True)
    clock = Clock(server)
    server.start()
    owner = Owner(server, tmp_path)
    declare(owner, vendor, USERS)
    (file,) = (each for each in tmp_path.rglob("*.hcl") if '"0s"' in each.read_text())
    file.write_text(file.read_text().replace('"0s"', '"1h"'))
    owner.run("config apply")
    runs = []

    class Killer(Handler):
        def do_GET(self):
            """The command checks the new key."""
            if len(vendor.keys) > 1:
                eventually(lambda: runs, "it runs")[0].process.kill()
            super().do_GET()

    vendor.RequestHandlerClass = Killer
    with owner.start("config rotate own") as run:
        runs.append(run)
        assert run.process.wait(HANG_LIMIT) == -9
    vendor.RequestHandlerClass = Handler
    # Ends the lock.
    clock.shift(11)
    owner.run("config drift", status=2, says=["is unfinished"])
    assert "The old key of the rotation own is still valid" in owner.run("config apply").stderr
    key = owner.value("own")["key"]
    assert key != "key-first" and logs_in(owner, "ann", key)


def test_the_watch_gives_objects_the_value_that_it_has_rotated(owner, vendor):
    declare(owner, vendor, USERS)
    owner.write("secret/metadata/own", custom_metadata={"rotation_due_version": "1"})
    with owner.start("config apply -watch"):
        eventually(lambda: "key-first" not in vendor.keys, "the old key is revoked")
    assert logs_in(owner, "ann", owner.value("own")["key"])

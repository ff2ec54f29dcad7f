"""A password or another secret that is too long is the client's error, not a failure of the server."""

import json

import pytest

from harness.client import Client
from harness.directory import ROOT, Directory
from harness.http_mock import MockHandler, MockServer

SIZES = [512, 5_000, 70_000, 500_000]


class Forge(MockHandler):
    def do_GET(self):
        self.reply(401, json.dumps({"message": "Bad credentials"}))


def assert_refused(client, path, field, /, **others):
    for size in SIZES:
        answer = client.answer("POST", path, {field: "a" * size, **others})
        assert answer.status in (400, 403), f"{path}, {size} bytes: {answer}"
        assert "a" * 100 not in str(answer.json), f"{path} repeats the secret"


def test_userpass_names_its_limit(root):
    password = "p" * 72
    root.write("auth/userpass/users/ann", password=password)
    nobody = Client(root.server)
    for name in ("ann", "unknown"):
        for size in SIZES:
            nobody.is_refused("POST", f"auth/userpass/login/{name}", {"password": "p" * size}, 400, "exceeds 511 bytes")
    # Other servers have stored longer passwords by their first 72 bytes.
    nobody.login("auth/userpass/login/ann", password="p" * 511)
    for path in ("users/ann", "users/ann/password"):
        root.is_refused("POST", f"auth/userpass/{path}", {"password": "p" * 5_000}, 400, "exceeds 72 bytes")


def test_a_change_of_the_own_password(root):
    root.write("sys/policies/acl/own", policy='path "auth/userpass/change-password" { capabilities = ["update"] }')
    root.write("auth/userpass/users/bob", password="right", token_policies="own")
    bob = root.login("auth/userpass/login/bob", password="right")
    assert_refused(bob, "auth/userpass/change-password", "current_password", password="new")
    assert_refused(bob, "auth/userpass/change-password", "password", current_password="right")


def test_ldap(root, request):
    directory = Directory()
    request.addfinalizer(directory.remove)
    root.write("sys/auth/ldap", type="ldap")
    root.write("auth/ldap/config", url=directory.url, userdn=ROOT)
    assert_refused(Client(root.server), "auth/ldap/login/vault", "password")


def test_github(root):
    with MockServer(Forge) as forge:
        root.write("sys/auth/github", type="github")
        root.write("auth/github/config", organization="example", organization_id=1, base_url=forge.url)
        assert_refused(Client(root.server), "auth/github/login", "token")


def test_approle(root):
    root.write("sys/auth/approle", type="approle")
    root.write("auth/approle/role/app")
    role_id = root.read("auth/approle/role/app/role-id")["role_id"]
    assert_refused(Client(root.server), "auth/approle/login", "secret_id", role_id=role_id)
    assert_refused(Client(root.server), "auth/approle/login", "role_id", secret_id="any")


def test_codes_of_engines(root):
    root.write("sys/mounts/totp", type="totp")
    root.write("totp/keys/ann", generate=True, issuer="shop", account_name="ann")
    for size in SIZES:
        answer = root.answer("POST", "totp/code/ann", {"code": "1" * size})
        assert answer.status == 400 or answer.json["data"] == {"valid": False}
    root.write("sys/mounts/ssh", type="ssh")
    assert_refused(root, "ssh/verify", "otp")


@pytest.mark.parametrize(
    "path", ["auth/token/lookup", "auth/token/renew", "sys/wrapping/unwrap", "sys/wrapping/lookup"]
)
def test_tokens(root, path):
    assert_refused(root, path, "token")

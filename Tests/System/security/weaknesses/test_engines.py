"""Engines and auth methods: other paths to the same object, and restrictions that must have an effect."""

import contextlib
import time

import pytest

from .bench import Bench

ALL = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }\n'
ROOT = {"common_name": "Root", "key_type": "ec", "ttl": "700h"}
LEAF = {"common_name": "a.test"}


@pytest.fixture(scope="module")
def bench(module_servers):
    server = module_servers.start(dev=True)
    with contextlib.closing(server.connection()) as connection:
        bench = Bench(server, connection)
        for name in ("aws", "ldap", "pki", "ssh", "transit"):
            bench.write("sys/mounts/" + name, {"type": name})
        for name in ("approle", "aws", "gcp", "github", "ldap", "userpass"):
            bench.write("sys/auth/" + name, {"type": name})
        root = bench.write("pki/root/generate/internal", {**ROOT, "issuer_name": "one", "key_name": "k"}).json["data"]
        bench.write("pki/root/generate/internal", {**ROOT, "issuer_name": "two"})
        bench.write("pki/roles/web", {"allow_any_name": True, "key_type": "ec", "max_ttl": "1h"})
        bench.write("transit/keys/k", {"exportable": True, "allow_plaintext_backup": True})
        bench.write("auth/approle/role/admin", {"token_policies": "a"})
        bench.write("auth/userpass/users/admin", {"password": "pw"})
        bench.values = {**root, **bench.read("transit/backup/k").json["data"]}
        yield bench


def denying(bench, *paths):
    return bench.token(ALL + "".join(f'path "{path}" {{ capabilities = ["deny"] }}\n' for path in paths))


@pytest.mark.parametrize(
    ("denied", "line", "fields"),
    [
        ("auth/approle/role/admin/*", "POST auth/approle/role/ADMIN/secret-id", {}),
        ("auth/approle/role/admin", "POST auth/approle/role/admin/policies", {"policies": "b"}),
        ("auth/approle/role/admin/role-id", "POST auth/approle/role/admin", {"role_id": "b"}),
        ("auth/approle/role/+/secret-id", "POST auth/approle/role/admin/custom-secret-id", {"secret_id": "b"}),
        ("auth/approle/role/+/secret-id-bound-cidrs", "POST auth/approle/role/admin/bound-cidr-list", {}),
        ("auth/approle/role/admin", "POST auth/approle/config/check", {"role": "Admin"}),
        ("auth/userpass/users/admin", "POST auth/userpass/users/ADMIN/password", {"password": "b"}),
        ("auth/userpass/users/+/password", "POST auth/userpass/users/admin", {"password": "b"}),
        ("auth/ldap/groups/admins", "POST auth/ldap/groups/ADMINS", {}),
        ("auth/github/map/teams/admins", "POST auth/github/map/teams/ADMINS", {}),
        ("auth/gcp/role/*", "LIST auth/gcp/roles", None),
        ("auth/aws/identity-whitelist/*", "DELETE auth/aws/identity-accesslist/i-1", None),
        ("auth/aws/roletag-denylist/v1:x", "DELETE auth/aws/roletag-denylist/djE6eA==", None),
        ("aws/creds/admin", "GET aws/sts/admin", None),
        ("ldap/static-cred/boss", "GET ldap/static-cred/boss/", None),
        ("secret/metadata/prod", "DELETE secret/metadata/prod/", None),
        ("secret/subkeys/prod", "GET secret/subkeys/prod/", None),
        ("pki/issuer/one", "DELETE pki/issuer/{issuer_id}", None),
        ("pki/issuer/one/*", "POST pki/issuer/default/revoke", {}),
        ("pki/issuer/one/*", "POST pki/root/sign-intermediate", {}),
        ("pki/issuer/one/*", "POST pki/issue/web", LEAF),
        ("pki/issuer/one", "DELETE pki/root", None),
        ("pki/root/*", "POST pki/issuers/generate/root/internal", ROOT),
        ("pki/issue/web", "POST pki/issuer/two/issue/web", LEAF),
        ("pki/key/k", "GET pki/key/{key_id}", None),
        ("pki/key/k", "POST pki/intermediate/cross-sign", LEAF),
        ("transit/hmac/k", "POST transit/hmac/k/sha2-256", {"input": ""}),
        ("transit/export/encryption-key/k", "GET transit/export/encryption-key/k/1", None),
        ("transit/export/encryption-key/k/1", "GET transit/export/encryption-key/k/latest", None),
        ("transit/restore/k", "POST transit/restore", {"backup": "{backup}", "force": "true"}),
        ("transit/restore/b", "POST transit/restore", {"backup": "{backup}", "name": "b"}),
    ],
)
def test_other_paths_in_engines(bench, denied, line, fields):
    method, path = line.format(**bench.values).split()
    fields = fields and {name: value.format(**bench.values) for name, value in fields.items()}
    assert bench.root.request(method, "/v1/" + path, fields, token=denying(bench, denied)).status == 403


def test_roles_still_choose_issuers_that_callers_cannot(bench):
    bench.write("pki/issue/web", LEAF, token=denying(bench, "pki/issuer/*"))


def test_names_that_stay_exact(bench):
    bench.write("auth/aws/config/sts/Account", {"sts_role": "arn:aws:iam::1:role/a"})
    assert bench.read("auth/aws/config/sts/account").status == 404


def test_rotation_list_leaves_out_what_is_denied(bench):
    for key in ("open", "hr/pay", "it/vpn", "closed"):
        bench.write("secret/data/" + key, {"data": {}})
        bench.write("secret/metadata/" + key, {"custom_metadata": {"rotation_interval": "1h"}})
    token = denying(bench, "secret/metadata/hr/*", "secret/rotation/it*", "secret/metadata/closed")
    answer = bench.root.request("LIST", "/v1/secret/rotation/?all=true", token=token).json
    assert (answer["data"]["keys"], answer["data"]["secrets"]) == (["open"], 1)
    assert "left out" in answer["warnings"][0]


def test_large_ocsp_requests_are_not_parsed(bench):
    def der(tag, *parts):
        content = b"".join(parts)
        return bytes([tag, 0x83]) + len(content).to_bytes(3, "big") + content

    def status(size):
        sha1, nonce = bytes.fromhex("300906052b0e03021a0500"), bytes.fromhex("06092b0601050507300102")
        item = der(0x30, der(0x30, sha1, der(4, bytes(20)), der(4, bytes(20)), b"\2\1\1"))
        extensions = der(0xA2, der(0x30, der(0x30, nonce, der(4, bytes(size)))))
        request = der(0x30, der(0x30, der(0x30, item), extensions))
        return bench.root.request("POST", "/v1/pki/ocsp", request).status

    assert (status(16), status(64 << 10)) == (401, 400)


def test_not_after_respects_max_ttl(bench):
    answer = bench.write("pki/issue/web", {**LEAF, "not_after": "2099-01-01T00:00:00Z"}).json
    assert answer["data"]["expiration"] <= time.time() + 3601
    assert "maxTTL" in answer["warnings"][0]


@pytest.mark.parametrize(
    ("path", "fields", "name"),
    [
        ("auth/aws/config/client", {"role_arn": "arn"}, "role_arn"),
        ("auth/gcp/config", {"rotation_period": "1h"}, "rotation_period"),
        ("aws/roles/a", {"credential_type": "assumed_role", "policy": "{}"}, "policy"),
        ("aws/roles/a", {"credential_type": "session_token", "policy_arns": "a"}, "policy_arns"),
        ("aws/roles/a", {"credential_type": "assumed_role", "permissions_boundary_arn": "a"}, "boundary"),
        ("pki/sign-verbatim", {"role": "web"}, "in the path"),
        ("ssh/config/ca", {"managed_key_name": "hsm", "key_type": "ed25519"}, "managed_key_name"),
    ],
)
def test_restrictions_without_effect_in_engines(bench, path, fields, name):
    assert name in str(bench.write(path, fields, status=(400,)).json["errors"])

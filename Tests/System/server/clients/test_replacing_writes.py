"""A write that replaces an object never loosens or breaks it unnoticed."""

import json
import os
import pty
import subprocess

import pytest

from harness.contradictions import NOWHERE, OTP
from harness.http_mock import MockHandler, MockServer
from harness.waiting import HANG_LIMIT

DOMAINS = {"allowed_domains": "lab.test", "allow_subdomains": True}
JWT_ROLE = {"role_type": "jwt", "user_claim": "sub", "bound_subject": "app"}
CLUSTER = {"kubernetes_host": f"https://{NOWHERE}", "disable_local_ca_jwt": True}
SIGNING = {"key_type": "ca", "allow_user_certificates": True}


@pytest.fixture(scope="module")
def root(root):
    for kind in ("pki", "ssh"):
        root.write(f"sys/mounts/{kind}", type=kind)
    for kind in ("jwt", "oidc", "kubernetes", "ldap"):
        root.write(f"sys/auth/{kind}", type=kind)
    root.write("pki/root/generate/internal", common_name="Root", key_type="ec")
    return root


def reset_by(client, path, /, **fields):
    """The names in the warning."""
    answer = client.answer("POST", path, fields)
    assert answer.status in (200, 204), answer
    names = answer.headers.get("x-coffer-warning", "").partition("has reset what it did not contain: ")[2]
    return names.split(", ") if names else []


@pytest.mark.parametrize(
    ("path", "kept", "omitted"),
    [
        ("pki/roles/web", DOMAINS, {"allow_ip_sans": False, "allow_wildcard_certificates": False, "max_ttl": "1h"}),
        ("pki/issuer/default", {"issuer_name": "root"}, {"usage": "crl-signing"}),
        ("ssh/roles/ca", SIGNING, {"default_critical_options": {"source-address": "10.0.0.1"}, "max_ttl": "1h"}),
        ("ssh/roles/otp", OTP, {"exclude_cidr_list": "127.0.0.2/32"}),
        ("auth/kubernetes/config", CLUSTER, {"token_reviewer_jwt": "e30.e30.YQ"}),
        ("auth/ldap/users/ann", {"policies": "a"}, {"groups": "staff"}),
        ("auth/jwt/role/a", JWT_ROLE, {"alias_metadata": {"team": "shop"}}),
        ("sys/quotas/rate-limit/a", {"rate": 900}, {"block_interval": "1m", "path": "pki/"}),
        ("sys/config/cors", {"allowed_origins": "https://a.test"}, {"allowed_headers": "X-Team"}),
        ("identity/mfa/method/totp", {"method_name": "a", "issuer": "a"}, {"max_validation_attempts": 2}),
    ],
)
def test_a_write_names_the_fields_that_it_resets(root, path, kept, omitted):
    root.write(path, **kept, **omitted)
    assert reset_by(root, path, **kept, **omitted) == []
    careful = root.answer("POST", path, kept, [("X-Coffer-Keep-Omitted", "true")])
    assert careful.status == 428 and all(name in careful.json["errors"][0] for name in omitted)
    assert set(reset_by(root, path, **kept)) >= set(omitted)
    assert reset_by(root, path, **kept) == []


def test_the_type_of_claims_changes_only_with_them(root):
    root.write("auth/jwt/role/ci", **JWT_ROLE, bound_claims_type="glob", bound_claims={"repository": "acme/*"})
    assert reset_by(root, "auth/jwt/role/ci", role_type="jwt", token_max_ttl="24h") == []
    assert root.read("auth/jwt/role/ci")["bound_claims_type"] == "glob"
    assert reset_by(root, "auth/jwt/role/ci", role_type="jwt", bound_claims={"ref": "*"}) == ["bound_claims_type"]
    assert root.read("auth/jwt/role/ci")["bound_claims_type"] == "string"


def test_an_oidc_client_goes_only_on_request(root):
    class Provider(MockHandler):
        def do_GET(self):
            self.reply(200, json.dumps({"issuer": provider.url, "jwks_uri": provider.url + "/keys", "keys": []}))

    with MockServer(Provider) as provider:
        source = {"oidc_discovery_url": provider.url}
        root.write("auth/oidc/config", **source, oidc_client_id="i", oidc_client_secret="s", bound_issuer="a")
        root.is_refused("POST", "auth/oidc/config", source | {"default_role": "r"}, 400, "empty oidc_client_id")
        assert root.read("auth/oidc/config")["oidc_client_id"] == "i"
        assert reset_by(root, "auth/oidc/config", **source, oidc_client_id="") == ["bound_issuer", "oidc_client_secret"]


@pytest.mark.parametrize(
    ("flags", "typed", "status", "is_reset"), [([], "no", 1, False), ([], "yes", 0, True), (["-force"], "", 0, True)]
)
def test_the_command_asks_first_on_a_terminal(root, terminal, flags, typed, status, is_reset):
    root.write("pki/roles/asked", **DOMAINS, allow_ip_sans=False)
    words = [root.server.binary, "write", *flags, "pki/roles/asked", "allowed_domains=b.test", "allow_subdomains=true"]
    ours, theirs = pty.openpty()
    with open(ours, "r+b", buffering=0) as screen, open(theirs, "r+b", buffering=0) as device:
        screen.write(f"{typed}\n".encode())
        environment = {"VAULT_ADDR": root.server.url, "VAULT_TOKEN": root.token}
        done = subprocess.run(
            words, env=environment, stdin=device, stdout=subprocess.DEVNULL, stderr=device, timeout=HANG_LIMIT
        )
        device.write(b"END")
        shown = b""
        while not shown.endswith(b"END"):
            shown += os.read(ours, 4096)
    assert done.returncode == status and (b"allow_ip_sans.\r\nReset these fields?" in shown) == bool(typed)
    assert root.read("pki/roles/asked")["allow_ip_sans"] == is_reset


def test_the_command_warns_in_a_script(root, terminal):
    root.write("ssh/roles/script", **OTP, max_ttl="1h")
    done = terminal.run("write", "ssh/roles/script", *(f"{name}={value}" for name, value in OTP.items()))
    assert "has reset what it did not contain: max_ttl" in done.stderr

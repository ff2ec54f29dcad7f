"""leftovers_fill VAULT: writes `leftovers.snap` and `leftovers.json` anew, with the program of HashiCorp."""

import json
import os
import sys
import tempfile
from pathlib import Path

from harness.ports import free_port
from harness.waiting import eventually

from .recorded import HERE
from .server import Vault

LONG = "175200h"
TOTP = "identity/mfa/method/totp"
READS = [
    "auth/github/map/teams/ops",
    "auth/github/map/users/bob",
    "transit/wrapping_key",
    "transit/cache-config",
    "pki/config/acme",
    "pki/config/auto-tidy",
    "pki/config/cluster",
    "pki/certs/revoked?list=true",
]


class Root:
    def __init__(self, server, token):
        self.server, self.token = server, token

    def send(self, method, path, body=None):
        answer = self.server.require(method, path, body, self.token)
        return answer.get("auth") or answer.get("data") or answer

    def write(self, path, /, **body):
        return self.send("POST", path, body)


def second_factors(root):
    root.write("sys/auth/userpass", type="userpass")
    method = root.write(TOTP, issuer="Team")["method_id"]
    urls = {}
    for name in ("destroyed", "kept"):
        root.write(f"auth/userpass/users/{name}", password="password")
        entity = root.write(f"auth/userpass/login/{name}", password="password")["entity_id"]
        urls[name] = root.write(f"{TOTP}/admin-generate", method_id=method, entity_id=entity)["url"]
        if name == "destroyed":
            root.write(f"{TOTP}/admin-destroy", method_id=method, entity_id=entity)
    root.write(f"{TOTP}/{method}", issuer="Team", algorithm="SHA256", digits=8)
    root.write("identity/mfa/login-enforcement/all", mfa_method_ids=[method], auth_method_types=["userpass"])
    return {"method": method, **urls}


def ssh_passwords(root):
    root.write("sys/mounts/ssh", type="ssh", config={"default_lease_ttl": LONG, "max_lease_ttl": LONG})
    for role in ("once", "anywhere"):
        root.write(f"ssh/roles/{role}", key_type="otp", default_user="deploy", cidr_list="127.0.0.0/8")
    root.write("ssh/config/zeroaddress", roles="anywhere")
    root.send("DELETE", "ssh/roles/anywhere")
    passwords = {name: root.write("ssh/creds/once", ip="127.0.0.1")["key"] for name in ("used", "unused")}
    root.write("ssh/verify", otp=passwords["used"])
    return passwords


def deleted_authority(root):
    root.write("sys/mounts/pki", type="pki", config={"max_lease_ttl": LONG})
    made = root.write("pki/root/generate/exported", common_name="Root", issuer_name="root", key_type="ec", ttl=LONG)
    for role in ("web", "other"):
        root.write(f"pki/roles/{role}", allow_any_name=True, key_type="ec")
    serial = root.write("pki/issue/web", common_name="web", ttl="175000h")["serial_number"]
    root.write("pki/revoke", serial_number=serial)
    root.write("pki/config/cluster", path="https://vault.example.com/v1/pki")
    root.write("pki/config/acme", enabled=True, allowed_roles="web", allowed_issuers="root")
    root.write("pki/config/auto-tidy", enabled=True, tidy_cert_store=True, safety_buffer="5h", pause_duration="1s")
    root.send("DELETE", "pki/roles/web")
    root.send("DELETE", "pki/root")
    return {"bundle": made["certificate"] + "\n" + made["private_key"], "revoked": serial}


def revoked_issuer(root):
    for mount in ("signer", "chain"):
        root.write(f"sys/mounts/{mount}", type="pki", config={"max_lease_ttl": LONG})
    parent = root.write("signer/root/generate/exported", common_name="Parent", key_type="ec", ttl=LONG)
    root.write("chain/issuers/import/bundle", pem_bundle=parent["certificate"] + "\n" + parent["private_key"])
    request = root.write("chain/intermediate/generate/internal", common_name="Child", key_type="ec")["csr"]
    child = root.write("signer/root/sign-intermediate", csr=request, ttl="175000h")
    (issuer,) = root.write("chain/intermediate/set-signed", certificate=child["certificate"])["imported_issuers"]
    root.write(f"chain/issuer/{issuer}/revoke")
    return child["serial_number"]


def identity_keys(root):
    root.write("identity/oidc/key/main", allowed_client_ids="*", rotation_period=LONG)
    root.write("identity/oidc/role/app", key="main")
    root.write("identity/oidc/key/main", algorithm="ES256")
    return sorted(key["kid"] for key in root.send("GET", "identity/oidc/.well-known/keys")["keys"])


def settings(root):
    root.write("sys/mounts/transit", type="transit")
    root.write("transit/cache-config", size=50)
    root.write("sys/auth/github", type="github")
    for path in ("teams/ops", "users/bob"):
        root.write(f"auth/github/map/{path}", value="deny-production")
    root.write("sys/auth/cert", type="cert")
    root.write("auth/cert/config", disable_binding=True)
    root.write("sys/mounts/before", type="kv")
    for name, path in {"moved": "before/", "login": "auth/cert/", "system": "sys/", "token": "auth/token/"}.items():
        root.write(f"sys/quotas/rate-limit/{name}", path=path, rate=1000)
    root.write("sys/remount", **{"from": "before", "to": "after"})
    eventually(lambda: "after/" in root.send("GET", "sys/mounts"), "the mount has moved")


def main():
    program = os.path.abspath(sys.argv[1])
    with tempfile.TemporaryDirectory() as folder, Vault(program, folder, folder, free_port()) as server:
        started = server.require("PUT", "sys/init", {"secret_shares": 2, "secret_threshold": 2})
        facts = {"keys": started["keys_base64"], "root": started["root_token"]}
        server.unseal(facts["keys"])
        root = Root(server, facts["root"])
        settings(root)
        for fill in (second_factors, ssh_passwords, deleted_authority, revoked_issuer, identity_keys):
            facts[fill.__name__] = fill(root)
        facts["reads"] = {path: root.send("GET", path) for path in READS}
        server.save_snapshot(HERE / "leftovers.snap", facts["root"])
    Path(HERE, "leftovers.json").write_text(json.dumps(facts, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()

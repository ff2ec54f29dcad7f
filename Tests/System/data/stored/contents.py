"""What a store of test data holds: the requests that write it, and those that must be answered the same ever after.

`{name}` stands for a value that an earlier answer gave.
"""

APP = """path "secret/data/app/*" {
  capabilities = ["read", "list"]
}
path "secret/data/{{identity.entity.name}}/*" {
  capabilities = ["create", "update"]
}
"""
# Tokens and wrapped answers must live as long as the archive.
LONG = "87600h"

# (method, path, body, {name: where the answer has the value})
WRITES = [
    ("POST", "sys/mounts/secret", {"type": "kv", "options": {"version": "2"}, "description": "shop"}, {}),
    ("POST", "sys/mounts/flat", {"type": "kv", "options": {"version": "1"}}, {}),
    ("POST", "sys/mounts/transit", {"type": "transit"}, {}),
    ("POST", "sys/mounts/ssh", {"type": "ssh"}, {}),
    ("POST", "sys/mounts/totp", {"type": "totp"}, {}),
    ("POST", "sys/auth/approle", {"type": "approle"}, {}),
    ("POST", "sys/auth/userpass", {"type": "userpass"}, {}),
    ("POST", "sys/mounts/secret/tune", {"max_lease_ttl": "100h"}, {}),
    ("POST", "sys/audit/file", {"type": "file", "options": {"file_path": "stdout"}}, {}),
    ("POST", "sys/policies/acl/app", {"policy": APP}, {}),
    ("POST", "secret/data/app/config", {"data": {"user": "app", "password": "one"}}, {}),
    ("POST", "secret/data/app/config", {"data": {"user": "app", "password": 'two "quoted"', "n": "5"}}, {}),
    ("POST", "secret/metadata/app/config", {"custom_metadata": {"owner": "shop"}, "max_versions": 7}, {}),
    ("POST", "secret/data/%C3%BCml%C3%A4ut/%E6%97%A5%E6%9C%AC", {"data": {"k": "wert ✓"}}, {}),
    *[("POST", f"secret/data/many/k{n}", {"data": {"n": str(n)}}, {}) for n in range(1, 121)],
    ("POST", "flat/smtp", {"host": "smtp.example.com", "port": "587"}, {}),
    ("POST", "transit/keys/k", {}, {}),
    ("POST", "transit/encrypt/k", {"plaintext": "b25l"}, {"ciphertext1": "data.ciphertext"}),
    ("POST", "transit/keys/k/rotate", {}, {}),
    ("POST", "transit/encrypt/k", {"plaintext": "dHdv"}, {"ciphertext2": "data.ciphertext"}),
    ("POST", "transit/keys/ed", {"type": "ed25519"}, {}),
    ("POST", "transit/sign/ed", {"input": "aGVsbG8="}, {"signature": "data.signature"}),
    ("POST", "auth/approle/role/ci", {"token_policies": "app", "token_ttl": "20m"}, {}),
    ("GET", "auth/approle/role/ci/role-id", None, {"role_id": "data.role_id"}),
    ("POST", "auth/approle/role/ci/secret-id", {}, {"secret_id": "data.secret_id"}),
    ("POST", "auth/userpass/users/ann", {"password": "p@ss wörd", "token_policies": "app"}, {}),
    ("POST", "identity/entity", {"name": "ann", "policies": "app", "metadata": {"team": "shop"}}, {}),
    ("POST", "identity/group", {"name": "ops", "policies": "app"}, {}),
    ("POST", "ssh/config/ca", {"generate_signing_key": True}, {}),
    (
        "POST",
        "ssh/roles/dev",
        {"key_type": "ca", "allow_user_certificates": True, "allowed_users": "*", "default_user": "dev", "ttl": "30m"},
        {},
    ),
    ("POST", "totp/keys/phone", {"generate": True, "issuer": "Shop", "account_name": "ann"}, {}),
    ("POST", "sys/quotas/rate-limit/r", {"rate": 100000, "path": "flat"}, {}),
    ("POST", "identity/oidc/key/main", {"algorithm": "ES256"}, {}),
    ("POST", "sys/config/cors", {"allowed_origins": ["https://ui.example.com"]}, {}),
    ("POST", "sys/auth/token/tune", {"max_lease_ttl": LONG}, {}),
    (
        "POST",
        "auth/token/create-orphan",
        {"policies": ["app"], "period": LONG, "display_name": "shop", "meta": {"team": "shop"}},
        {"app_token": "auth.client_token"},
    ),
    ("POST", "sys/wrapping/wrap", {"n": "5", "user": "app"}, {"wrapping_token": "wrap_info.token"}),
]
WRAP_TTL = ("X-Vault-Wrap-TTL", LONG)

# (method, path, body, the token's name); none where the request has none. A wrapped answer can be read once, so it comes last.
READS = [
    ("GET", "sys/mounts", None, "root_token"),
    ("GET", "sys/auth", None, "root_token"),
    ("GET", "sys/audit", None, "root_token"),
    ("LIST", "sys/policies/acl", None, "root_token"),
    ("GET", "sys/policies/acl/app", None, "root_token"),
    ("GET", "sys/policies/acl/default", None, "root_token"),
    ("GET", "secret/data/app/config", None, "root_token"),
    ("GET", "secret/data/app/config?version=1", None, "root_token"),
    ("GET", "secret/metadata/app/config", None, "root_token"),
    ("GET", "secret/data/%C3%BCml%C3%A4ut/%E6%97%A5%E6%9C%AC", None, "root_token"),
    ("LIST", "secret/metadata/many", None, "root_token"),
    ("GET", "secret/data/many/k77", None, "root_token"),
    ("GET", "flat/smtp", None, "root_token"),
    ("POST", "transit/decrypt/k", {"ciphertext": "{ciphertext1}"}, "root_token"),
    ("POST", "transit/decrypt/k", {"ciphertext": "{ciphertext2}"}, "root_token"),
    ("GET", "transit/keys/k", None, "root_token"),
    ("POST", "transit/verify/ed", {"input": "aGVsbG8=", "signature": "{signature}"}, "root_token"),
    ("GET", "auth/approle/role/ci", None, "root_token"),
    ("LIST", "auth/approle/role/ci/secret-id", None, "root_token"),
    ("GET", "auth/userpass/users/ann", None, "root_token"),
    ("GET", "identity/entity/name/ann", None, "root_token"),
    ("GET", "identity/group/name/ops", None, "root_token"),
    ("GET", "ssh/config/ca", None, "root_token"),
    ("GET", "ssh/roles/dev", None, "root_token"),
    ("GET", "totp/keys/phone", None, "root_token"),
    ("GET", "sys/quotas/rate-limit/r", None, "root_token"),
    ("GET", "identity/oidc/key/main", None, "root_token"),
    ("GET", "sys/config/cors", None, "root_token"),
    ("LIST", "auth/token/accessors", None, "root_token"),
    ("POST", "auth/approle/login", {"role_id": "{role_id}", "secret_id": "{secret_id}"}, None),
    ("POST", "auth/userpass/login/ann", {"password": "p@ss wörd"}, None),
    ("GET", "secret/data/app/config", None, "app_token"),
    ("GET", "auth/token/lookup-self", None, "app_token"),
    ("POST", "sys/wrapping/unwrap", {}, "wrapping_token"),
]

# Members of answers that are new each time, or tell of the program.
VOLATILE = {
    "auth/token/lookup-self": {"ttl"},
    "auth/approle/login": {"accessor", "client_token", "entity_id"},
    "auth/userpass/login/ann": {"accessor", "client_token", "entity_id"},
    "sys/mounts": {"running_plugin_version"},
    "sys/auth": {"running_plugin_version"},
}

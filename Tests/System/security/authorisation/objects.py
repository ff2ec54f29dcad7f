"""A real object for each route that has a name in its path."""

import base64
from dataclasses import dataclass, field

from harness.directory import ROOT

# Routes that the document lacks, because another pattern has the same form.
UNLISTED = {
    "ldap/library/manage/{name}/check-in": ["post"],
    "sys/mounts/{path}/tune": ["get", "post"],
    "sys/auth/{path}/tune": ["get", "post"],
    "sys/policies/password/{name}/generate": ["get"],
}

# Routes with a variable in their path, but without an object for it.
WITHOUT_OBJECT = {
    r".*\{exported\}|sys/tools/.*|transit/(random|hash)/.*": "the variable is an option, and no name",
    r"database/(reload|plugins)/.*": "names a part of the program",
    r"sys/(config/reload|events|pprof|plugins|internal/inspect)/.*": "names a part of the program",
    r"sys/(loggers|well-known)/.*": "names a part of the program",
    r"sys/config/watchers/.*": "a report, which cannot be read back by its name",
    r"sys/held-secrets/.*": "a report, of which a token gets only the paths that it may read",
    r"sys/wrapping/shares/entity/.*": "a report about an entity, which needs sudo",
    r"sys/policies/roles/.*": "a report about a role, whose spellings and denials test_logins.py tries",
    r"cubbyhole/.*": "each token has its own, so root cannot put an object there",
    r"ldap/library/manage/\{name\}": "stands for the route with /check-in",
    r"pki/.*/acme/new-eab": "notes the path in a new key, and looks up neither role nor issuer",
    r"sys/access/request/.*": "needs a member of the role's groups, whatever the policy grants",
    r"sys/access/grants/.*": "only a member of a role's groups can create one",
    r"sys/unseal-keys/.*": "changes need shares of the keys, whatever the policy says",
    r"pki/acme/mgmt/.*|auth/aws/identity-accesslist/.*": "only a client of ACME or a machine of EC2 can create one",
}

# For the variables of a path that do not name the object of the walk.
OTHER_VARIABLES = {
    "issuer_ref": "default",
    "role": "fixed",
    "type": "encryption-key",
    "plaintext": "plaintext",
    "urlalgorithm": "sha2-256",
    "url_mac_length": "16",
    "version": "1",
    "destination": "fixed",
    "source": "fixed",
    "mount_accessor": "USERPASS",
}


@dataclass
class Kind:
    """In all texts, NAME stands for what names the object in a path, and other words in capitals for its values."""

    # The routes to this kind. NAME is the variable of the route that names the object.
    routes: str
    # Where root reads and deletes the object.
    home: str
    # What creates the object, and what changes it.
    body: dict = field(default_factory=dict)
    change: dict = field(default_factory=dict)
    # Where it is created, if not at home.
    create: str = None
    # The field of that response which names the object, if the server chooses the name.
    named_by: str = None
    # The value that names the object, if no single request creates it.
    given: str = None
    # What comes before the name in the variable of the route.
    prefix: str = ""
    # Further requests that complete the object: (path, body).
    then: list = field(default_factory=list)
    # Further requests that show its state: (method, path, body).
    probes: list = field(default_factory=list)
    # Other ways to it: paths, and (path, body) for names in bodies.
    ways: list = field(default_factory=list)
    # The routes whose denial must close these ways, if not its home.
    ways_for: str = None
    # Whether it must be deleted before the next one is created.
    exclusive: bool = False


def plain(home, body=None, change=None, also=None, **more):
    """A kind whose routes are its home, those below it, and `also`."""
    return Kind(f"{home}(/.*)?" + (f"|{also}" if also else ""), home, body or {}, change or {}, **more)


def by_id(home, body, change, create, named_by="id", **more):
    return Kind(home, home, body, change, create, named_by, **more)


def identity(kind, body, change):
    """An entity or group by its name and by its ID."""
    ways = [f"identity/{kind}/name/LABEL", f"identity/{kind}/id/ID"]
    for path in (f"identity/{kind}", f"identity/lookup/{kind}"):
        ways += [(path, {"id": "ID"}), (path, {"name": "LABEL"}), (path, {"name": "CAPITALS"})]
    ways += [(f"identity/{kind}/name/other-LABEL", {"id": "ID"})]
    if kind == "entity":
        ways += [
            ("identity/entity/batch-delete", {"entity_ids": ["ID"]}),
            ("identity/entity/merge", {"from_entity_ids": ["ID"], "to_entity_id": "SPARE"}),
            ("identity/entity/merge", {"from_entity_ids": ["SPARE"], "to_entity_id": "ID"}),
            ("identity/entity-alias", {"canonical_id": "ID", "name": "LABEL", "mount_accessor": "USERPASS"}),
        ]
    else:
        ways += [("identity/group-alias", {"canonical_id": "ID", "name": "LABEL", "mount_accessor": "USERPASS"})]
    return [
        plain(f"identity/{kind}/name/NAME", body, change, ways=ways),
        by_id(f"identity/{kind}/id/NAME", body, change, f"identity/{kind}/name/LABEL", ways=ways),
    ]


def alias(kind, owner, older):
    body = {"name": "LABEL", "mount_accessor": "USERPASS", "canonical_id": owner}
    ways = [(f"identity/{name}", {"id": "ID"}) for name in [kind, *older]]
    change = {"name": "renamed"}
    return by_id(f"identity/{kind}/id/NAME", body, change, f"identity/{kind}", ways=ways, exclusive=True)


def second_factor(type, body, routes=None):
    home, create = f"identity/mfa/method/{type}/NAME", f"identity/mfa/method/{type}"
    ways = ["identity/mfa/method/NAME", home, (create, {"method_id": "NAME"}), (create, {"method_name": "LABEL"})]
    change = {"issuer": "other", "username_format": "other"}
    return Kind(
        routes or home, home, body | {"method_name": "LABEL"}, change, create, "method_id", ways=ways, ways_for=".*"
    )


def issuer(named_by):
    ways = ["pki/issuer/LABEL", "pki/issuer/ID"]
    body = {"common_name": "LABEL", "key_type": "ec", "issuer_name": "LABEL", "ttl": "100h"}
    change = {"leaf_not_after_behavior": "permit"}
    create = "pki/issuers/generate/root/internal"
    routes = "pki/issuer/NAME" + ("(/.*)?" if named_by == "issuer_name" else "")
    return Kind(routes, "pki/issuer/NAME", body, change, create, named_by, ways=ways, exclusive=True)


def issuer_key(named_by):
    body, ways = {"key_type": "ec", "key_name": "LABEL"}, ["pki/key/LABEL", "pki/key/ID"]
    return by_id("pki/key/NAME", body, {"key_name": "renamed"}, "pki/keys/generate/internal", named_by, ways=ways)


def transit_key(routes, type):
    body = {"type": type, "exportable": True, "allow_plaintext_backup": True}
    then = [("transit/keys/NAME/config", {"deletion_allowed": True})]
    ways = [("transit/restore", {"backup": "BACKUP", "force": True})]
    return Kind(
        routes,
        "transit/keys/NAME",
        body,
        {"auto_rotate_period": "48h"},
        then=then,
        ways=ways,
        ways_for="transit/restore/NAME",
    )


TTL = {"token_ttl": "7m"}
POLICY = {"policy": 'path "a" { capabilities = ["read"] }'}
CHARSET = 'length = {}\nrule "charset" {{\n  charset = "abcdefghij"\n}}\n'
LDIF = f"dn: cn={{{{.Username}}}},ou=people,{ROOT}\n"
PING = "use_base64_key=a2V5\nuse_signature=true\ntoken=a\nidp_url=https://a.invalid\norg_alias=a\n"
PING += "admin_url=https://a.invalid\nauthenticator_url=https://a.invalid\n"
REDIS = {"plugin_name": "redis-database-plugin", "host": "127.0.0.1", "port": "REDIS", "allowed_roles": "*"}
PKI_ROLE = {"allow_any_name": True, "key_type": "ec", "ttl": "1h"}
OTP_ROLE = {"key_type": "otp", "default_user": "a", "cidr_list": "127.0.0.0/8"}
EC2_ROLE = {"auth_type": "ec2", "bound_ami_id": "ami-1", "role_tag": "role"}
# Encrypting creates a missing key, so only a key that cannot encrypt makes a difference.
SIGNING = r"transit/((sign|verify|encrypt)/NAME(/.*)?|keys/NAME/(csr|set-certificate))"

KINDS = [
    # Secrets engines
    plain("aws/roles/NAME", {"credential_type": "session_token"}, {"default_sts_ttl": "2h"}, "aws/(creds|sts)/NAME"),
    plain(
        "aws/static-roles/NAME",
        {"username": "backup", "rotation_period": "720h"},
        {"rotation_period": "700h"},
        "aws/static-creds/NAME",
        exclusive=True,
    ),
    plain("kv/NAME", {"a": "1"}, {"a": "2"}),
    Kind(
        r"secret/\w+/NAME",
        "secret/metadata/NAME",
        {"data": {"a": "1"}},
        {"data": {"a": "2"}, "max_versions": 7},
        "secret/data/NAME",
        then=[("secret/data/NAME", {"data": {"a": "1"}}), ("secret/delete/NAME", {"versions": [1]})],
    ),
    plain(
        "database/config/NAME",
        REDIS | {"username": "ACCOUNT", "password": "pw", "verify_connection": False},
        {"allowed_roles": "other"},
        "database/(reset|rotate-root|users)/NAME",
    ),
    plain(
        "database/roles/NAME",
        {"db_name": "fixed", "creation_statements": '["+@read"]'},
        {"default_ttl": "7m"},
        "database/creds/NAME",
    ),
    plain(
        "database/static-roles/NAME",
        {"db_name": "fixed", "username": "ACCOUNT", "rotation_period": "24h"},
        {"rotation_period": "25h"},
        "database/(static-creds|rotate-role)/NAME",
    ),
    plain(
        "kubernetes/roles/NAME",
        {"allowed_kubernetes_namespaces": "a", "service_account_name": "a"},
        {"token_max_ttl": "2h"},
        "kubernetes/creds/NAME",
    ),
    plain(
        "ldap/static-role/NAME",
        {"username": "PERSON", "rotation_period": "24h"},
        {"rotation_period": "25h"},
        "ldap/(static-cred|rotate-role)/NAME",
    ),
    plain(
        "ldap/library/NAME",
        {"service_account_names": "PERSON", "ttl": "1h", "disable_check_in_enforcement": True},
        {"ttl": "2h"},
        "ldap/library/manage/NAME/check-in",
        probes=[("GET", "ldap/library/NAME/status", None)],
    ),
    plain(
        "ldap/role/NAME",
        {
            "creation_ldif": LDIF + "objectClass: person\ncn: {{.Username}}\nsn: a\n",
            "deletion_ldif": LDIF + "changetype: delete\n",
            "username_template": "v_{{random 12}}",
        },
        {"default_ttl": "7m"},
        "ldap/creds/NAME",
    ),
    issuer("issuer_name"),
    issuer("issuer_id"),
    issuer_key("key_name"),
    issuer_key("key_id"),
    plain(
        "pki/roles/NAME",
        PKI_ROLE,
        {"ttl": "2h"},
        r"pki/(issuer/\{issuer_ref\}/)?(issue|sign|sign-verbatim|roles)/NAME(/.*)?",
    ),
    Kind("pki/eab/NAME", None, create="pki/acme/new-eab", named_by="id", probes=[("LIST", "pki/eab", None)]),
    plain("rabbitmq/roles/NAME", {"tags": "monitoring"}, {"tags": "management"}, "rabbitmq/creds/NAME"),
    plain("ssh/roles/NAME", OTP_ROLE, {"default_user": "b"}, "ssh/creds/NAME"),
    Kind("ssh/(sign|issue)/NAME", "ssh/roles/NAME", {"key_type": "ca", "allow_user_certificates": True}),
    plain("totp/keys/NAME", {"key": "A" * 32}, {"period": 45}, "totp/code/NAME"),
    transit_key(SIGNING, "ecdsa-p256"),
    transit_key("transit/cmac/NAME(/.*)?", "aes256-cmac"),
    Kind(
        "transit/keys/NAME/import",
        "transit/keys/NAME",
        change={"type": "ecdsa-p256", "ciphertext": "", "public_key": "PUBLIC"},
    ),
    transit_key(
        rf"(?!{SIGNING}|transit/cmac/|.*/import$)transit/(?!random|hash)[\w-]+/(\{{\w+\}}/)?NAME.*", "aes256-gcm96"
    ),
    # Identity
    *identity("entity", {"policies": "a"}, {"policies": "b"}),
    *identity("group", {"policies": "a", "type": "external"}, {"policies": "b"}),
    alias("entity-alias", "ENTITY", ["alias", "persona"]),
    alias("group-alias", "GROUP", []),
    second_factor("totp", {"issuer": "a"}, "identity/mfa/method/(totp/)?NAME"),
    second_factor("duo", {"secret_key": "a", "integration_key": "a", "api_hostname": "a.invalid"}),
    second_factor("okta", {"org_name": "a", "api_token": "a", "base_url": "a.invalid"}),
    second_factor("pingid", {"settings_file_base64": base64.b64encode(PING.encode()).decode()}),
    plain(
        "identity/mfa/login-enforcement/NAME",
        {"mfa_method_ids": "FACTOR", "auth_method_types": "github"},
        {"auth_method_types": "azure"},
    ),
    plain("identity/oidc/key/NAME", {"algorithm": "ES256"}, {"rotation_period": "48h"}),
    plain("identity/oidc/role/NAME", {"key": "fixed"}, {"ttl": "7m"}, "identity/oidc/token/NAME"),
    plain("identity/oidc/scope/NAME", {"description": "a"}, {"description": "b"}),
    plain("identity/oidc/assignment/NAME", {}, {"entity_ids": "ENTITY"}),
    plain("identity/oidc/client/NAME", {"key": "fixed"}, {"id_token_ttl": "7m"}),
    plain("identity/oidc/provider/NAME", {}, {"allowed_client_ids": "*"}),
    # Auth methods
    plain(
        "auth/approle/role/NAME",
        {"token_policies": "a"},
        TTL,
        then=[("auth/approle/role/NAME/secret-id", {})],
        probes=[("GET", "auth/approle/role/NAME/role-id", None), ("LIST", "auth/approle/role/NAME/secret-id", None)],
    ),
    plain("auth/aws/config/certificate/NAME", {"aws_public_cert": "CERTIFICATE"}, {"type": "identity"}),
    plain("auth/aws/config/sts/NAME", {"sts_role": "arn:aws:iam::123456789012:role/a"}, {"external_id": "b"}),
    plain("auth/aws/role/NAME", EC2_ROLE, TTL),
    by_id(
        "auth/aws/roletag-denylist/NAME",
        {},
        {},
        "auth/aws/role/fixed/tag",
        "tag_value",
        then=[("auth/aws/roletag-denylist/NAME", {})],
    ),
    plain("auth/azure/role/NAME", {"bound_service_principal_ids": "*"}, TTL),
    plain("auth/cert/certs/NAME", {"certificate": "CERTIFICATE"}, TTL),
    plain("auth/cert/crls/NAME", {"crl": "CRL"}),
    Kind("auth/gcp/role/NAME/labels", "auth/gcp/role/NAME", {"type": "gce", "bound_projects": "a"}),
    Kind(
        "auth/gcp/role/NAME(/service-accounts)?",
        "auth/gcp/role/NAME",
        {"type": "iam", "bound_service_accounts": "a@a.iam.gserviceaccount.com"},
        TTL,
    ),
    plain("auth/github/map/teams/NAME", {"value": "a"}, {"value": "b"}),
    plain("auth/github/map/users/NAME", {"value": "a"}, {"value": "b"}),
    plain("auth/jwt/role/NAME", {"role_type": "jwt", "user_claim": "sub", "bound_audiences": "a"}, TTL),
    plain(
        "auth/kubernetes/role/NAME", {"bound_service_account_names": "a", "bound_service_account_namespaces": "a"}, TTL
    ),
    plain("auth/ldap/users/NAME", {"policies": "a"}, {"policies": "b"}),
    plain("auth/ldap/groups/NAME", {"policies": "a"}, {"policies": "b"}),
    plain("auth/token/roles/NAME", {"allowed_policies": "a"}, {"token_period": "7m"}, "auth/token/create/NAME"),
    plain("auth/userpass/users/NAME", {"password_hash": "HASH"}, TTL),
    # The system
    plain("sys/namespaces/NAME", {}, {"custom_metadata": {"a": "b"}}, "sys/namespaces/api-lock/lock/NAME"),
    Kind(
        "sys/namespaces/api-lock/unlock/NAME", "sys/namespaces/NAME", then=[("sys/namespaces/api-lock/lock/NAME", {})]
    ),
    plain(
        "sys/storage/raft/snapshot-auto/config/NAME",
        {"interval": "24h", "storage_type": "local", "path_prefix": "FOLDER", "file_prefix": "LABEL"},
        {"retain": 7},
        "sys/storage/raft/snapshot-auto/(status|save|files)/NAME",
    ),
    plain(
        "sys/mounts/NAME",
        {"type": "kv"},
        {"description": "b"},
        ways=[("sys/remount", {"from": "NAME", "to": "moved-LABEL"})],
    ),
    plain("sys/auth/NAME", {"type": "userpass"}, {"description": "b"}, "sys/mounts/auth/NAME/tune"),
    Kind(
        "sys/remount/status/NAME",
        "sys/remount/status/NAME",
        {"from": "MOUNT", "to": "LABEL"},
        {},
        "sys/remount",
        "migration_id",
    ),
    Kind(
        "sys/(leases/)?(renew|revoke|revoke-prefix|revoke-force)/NAME",
        None,
        {},
        {"sync": True},
        "aws/creds/fixed",
        "lease_id",
        probes=[("POST", "sys/leases/lookup", {"lease_id": "NAME"})],
    ),
    Kind(
        "sys/leases/lookup/NAME",
        None,
        prefix="ssh/creds/",
        create="ssh/roles/NAME",
        body=OTP_ROLE,
        then=[("ssh/creds/NAME", {"ip": "127.0.0.1"})],
        probes=[("LIST", "sys/leases/lookup/ssh/creds/NAME", None)],
    ),
    Kind("sys/policies/explain/NAME", None, given="DENIAL"),
    Kind("sys/policies/holders/NAME", "sys/policies/acl/NAME", POLICY),
    Kind("sys/policies/effective/NAME", "identity/entity/id/NAME", {}, {}, "identity/entity/name/LABEL", "id"),
    Kind(
        r"sys/locked-users/\{mount_accessor\}/unlock/NAME",
        None,
        given="LOCKED",
        probes=[("GET", "sys/locked-users", None)],
    ),
    plain("sys/policies/acl/NAME", POLICY, {"policy": POLICY["policy"] + "\n"}, "sys/policy/NAME"),
    plain("sys/policies/password/NAME", {"policy": CHARSET.format(20)}, {"policy": CHARSET.format(21)}),
    plain(
        "sys/audit/NAME",
        {"type": "file", "options": {"file_path": "FILE", "chain": "true"}},
        also=r"sys/audit-\w+/NAME",
        probes=[("GET", "sys/audit", None)],
        exclusive=True,
    ),
    plain("sys/config/auditing/request-headers/NAME", {"hmac": False}, {"hmac": True}),
    plain("sys/config/ui/headers/NAME", {"values": ["a"]}, {"values": ["b"]}),
    plain("sys/config/owners/NAME", {"pruned": "a/"}, {"pruned": "b/"}),
    plain("sys/access/roles/NAME", {"policies": "a", "requester_groups": "a", "approvals": 0}, {"ttl": "2h"}),
    plain("sys/emergency-access/NAME", {"policies": "everything", "ttl": "1h"}, {"ttl": "2h"}),
    plain("sys/quotas/rate-limit/NAME", {"rate": 1000, "path": "totp/"}, {"rate": 2000}, exclusive=True),
    plain("sys/quotas/lease-count/NAME", {"max_leases": 10, "path": "totp/"}, {"max_leases": 20}, exclusive=True),
]

# Values for the fields that a route declares, so that its requests have an effect.
FIELDS = {
    "add": "a:b",
    "backup": "BACKUP",
    "bind_secret_id": True,
    "certificate": "CERTIFICATE",
    "ciphertext": "vault:v1:" + "A" * 40,
    "client_id": "CLIENT",
    "common_name": "a.example",
    "csr": "CSR",
    "exportable": True,
    "force": True,
    "input": "YQ==",
    "ip": "127.0.0.1",
    "kubernetes_namespace": "a",
    "plaintext": "YQ==",
    "redirect_uri": "https://a.invalid/",
    "response_type": "code",
    "role_id": "changed-LABEL",
    "scope": "openid",
    "secret_id": "changed",
    "secret_id_accessor": "a",
    "service_account_name": "a",
    "service_account_namespace": "a",
    "signature": "vault:v1:YQ==",
    "versions": [1, 2],
}

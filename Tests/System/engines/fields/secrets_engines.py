"""The roles and configurations of secrets engines."""

from .subject import (
    ACCOUNT,
    AWS_KEY,
    CLIENT_CERTIFICATE,
    LDAP_SAMPLES,
    LDIF,
    NETWORKS,
    POLICY,
    SECRET,
    SELECTOR,
    URLS,
    Subject,
)

POOL = {"max_open_connections": 7, "max_idle_connections": 3, "max_connection_lifetime": "90s"}
LOGIN = {"username": "Admin", "password": SECRET}
POSTGRESQL = {
    "plugin_name": "postgresql-database-plugin",
    "connection_url": "postgresql://{{username}}:{{password}}@127.0.0.1:1/shop",
    "verify_connection": False,
}
LIVE_DATABASE = (
    "database/config/db",
    {
        "plugin_name": "postgresql-database-plugin",
        "connection_url": "{{postgresql}}",
        "username": "root",
        "password": "rootpw",
        "allowed_roles": "*",
    },
)
DIRECTORY = {
    "url": "{{directory}}",
    "binddn": "cn=vault,dc=example,dc=com",
    "bindpass": "vault-pw",
    "userdn": "dc=example,dc=com",
}
ROOT_CA = (
    "pki/root/generate/internal",
    {"common_name": "Root", "key_type": "ec", "issuer_name": "x", "key_name": "x", "ttl": "100h"},
)
AWS_ENGINE_ROLE = {
    "arn": f"{ACCOUNT}:policy/Read",
    "policy": POLICY,
    "policy_document": POLICY,
    "policy_arns": [f"{ACCOUNT}:policy/Two", f"{ACCOUNT}:policy/one"],
    "role_arns": [f"{ACCOUNT}:role/Two", f"{ACCOUNT}:role/one"],
    "permissions_boundary_arn": f"{ACCOUNT}:policy/Limit",
    "mfa_serial_number": f"{ACCOUNT}:mfa/Phone",
    "user_path": "/Shop/",
}
NO_ACCOUNT = {"service_account_name": ""}


def connection(name, base, samples, companions=None):
    """The fields of a database plugin, which the OpenAPI document does not name."""
    samples = {**LOGIN, **samples}
    return Subject(
        name,
        "database/config/x",
        {**base, **LOGIN, "verify_connection": False},
        samples,
        companions or {},
        only=tuple(samples),
    )


ENGINES = [
    Subject(
        "aws-lease",
        "aws/config/lease",
        {"lease": "1h", "lease_max": "3h"},
        {"lease": "90m", "lease_max": "4h"},
        reset="mount",
    ),
    Subject(
        "aws-root",
        "aws/config/root",
        AWS_KEY,
        {
            "region": "eu-west-1",
            "sts_fallback_endpoints": ["{{mock}}/two", "{{mock}}/one"],
            "sts_fallback_regions": ["us-west-2", "eu-west-2"],
        },
        {
            "sts_fallback_endpoints": {"sts_fallback_regions": ["us-west-2", "eu-west-2"]},
            "sts_fallback_regions": {"sts_fallback_endpoints": ["{{mock}}/two", "{{mock}}/one"]},
        },
        reset="mount",
    ),
    *(
        Subject(
            f"aws-{kind.replace('_', '-')}",
            "aws/roles/x",
            {"credential_type": kind, **base},
            {**AWS_ENGINE_ROLE, "credential_type": kind},
        )
        for kind, base in (
            ("iam_user", {"policy_arns": [f"{ACCOUNT}:policy/Base"]}),
            ("assumed_role", {"role_arns": [f"{ACCOUNT}:role/Base"]}),
            ("federation_token", {"policy_arns": [f"{ACCOUNT}:policy/Base"]}),
            ("session_token", {}),
        )
    ),
    Subject(
        "aws-older-role",
        "aws/roles/x",
        {"policy": POLICY},
        AWS_ENGINE_ROLE,
        {"arn": {"policy": None}},
        only=("arn", "policy"),
    ),
    Subject(
        "database-config",
        "database/config/x",
        POSTGRESQL | LOGIN,
        {"plugin_name": "postgresql-database-plugin", "plugin_version": "v1.0.0", "verify_connection": False},
    ),
    connection(
        "postgresql",
        POSTGRESQL,
        {
            **POOL,
            "username_template": "v-{{random 8}}",
            "connection_url": "postgres://{{username}}:{{password}}@Db.example/shop?sslmode=require",
            "disable_escaping": True,
            "password_authentication": "scram-sha-256",
            "tls_ca": "{{certificate}}",
            "tls_certificate": "{{certificate}}",
            "private_key": "{{key}}",
            "auth_type": "",
            "self_managed": False,
        },
        {"tls_certificate": {"private_key": "{{key}}"}, "private_key": {"tls_certificate": "{{certificate}}"}},
    ),
    connection(
        "mysql",
        {"plugin_name": "mysql-database-plugin", "connection_url": "{{username}}:{{password}}@tcp(127.0.0.1:1)/"},
        {
            **POOL,
            "username_template": "v-{{random 8}}",
            "connection_url": "{{username}}:{{password}}@tcp(Db.example:3306)/shop",
            "tls_ca": "{{certificate}}",
            "tls_certificate_key": "{{certificate}}{{key}}",
            "tls_server_name": "Db.example",
            "tls_skip_verify": True,
            "auth_type": "",
        },
    ),
    connection(
        "mongodb",
        {
            "plugin_name": "mongodb-database-plugin",
            "connection_url": "mongodb://{{username}}:{{password}}@127.0.0.1:1/admin",
        },
        {
            "username_template": "v-{{random 8}}",
            "connection_url": "mongodb://{{username}}:{{password}}@Db.example/admin?tls=true",
            "tls_ca": "{{certificate}}",
            "tls_certificate_key": "{{certificate}}{{key}}",
            "write_concern": '{"wmode": "majority"}',
            **dict.fromkeys(["socket_timeout", "connect_timeout", "server_selection_timeout"], 20_000_000_000),
        },
    ),
    connection(
        "redis",
        {"plugin_name": "redis-database-plugin", "host": "127.0.0.1", "port": 1},
        {"host": "Db.example", "port": 6380, "tls": True, "insecure_tls": True, "ca_cert": "{{certificate}}"},
        {"tls": {"ca_cert": "{{certificate}}"}},
    ),
    Subject(
        "database-role",
        "database/roles/x",
        {"db_name": "db", "creation_statements": ["SELECT 1"]},
        {"credential_type": "rsa_private_key", "credential_config": {"password_policy": "letters"}},
    ),
    Subject(
        "database-static-role",
        "database/static-roles/x",
        {"db_name": "db", "username": "app", "rotation_period": "3h"},
        {
            "db_name": "db",
            "username": "app",
            "credential_type": "password",
            "credential_config": {"password_policy": "letters"},
            "rotation_statements": ["ALTER ROLE \"{{name}}\" PASSWORD '{{password}}'"],
            "self_managed_password": SECRET,
        },
        {
            "rotation_schedule": {"rotation_period": None},
            "rotation_window": {"rotation_period": None, "rotation_schedule": "0 3 * * SAT"},
        },
        needs=(LIVE_DATABASE,),
        varying=("last_vault_rotation",),
    ),
    Subject(
        "kubernetes-config",
        "kubernetes/config",
        {"kubernetes_host": "https://127.0.0.1:6443"},
        {"kubernetes_host": "https://Cluster.example:6443/", "service_account_jwt": SECRET},
    ),
    Subject(
        "kubernetes-role",
        "kubernetes/roles/x",
        {"allowed_kubernetes_namespaces": ["shop"], "service_account_name": "app"},
        {
            "allowed_kubernetes_namespace_selector": SELECTOR,
            "generated_role_rules": "rules: [{apiGroups: [apps], resources: [deployments], verbs: [get]}]",
            "kubernetes_role_type": "clusterrole",
            "name_template": "v-{{random 8 | lowercase}}",
        },
        {"generated_role_rules": NO_ACCOUNT, "kubernetes_role_name": NO_ACCOUNT},
    ),
    Subject(
        "kv-config",
        "secret/config",
        {"cas_required": False},
        reset={"cas_required": False, "delete_version_after": 0, "max_versions": 0},
    ),
    Subject(
        "kv-metadata",
        "secret/metadata/x",
        {"cas_required": False},
        varying=("created_time", "updated_time", "last_updated_by", "created_by"),
    ),
    Subject(
        "ldap-config",
        "ldap/config",
        {"binddn": "cn=one", "bindpass": SECRET, "url": "ldap://127.0.0.1:1389"},
        {**LDAP_SAMPLES, "credential_type": "phrase", "length": 20},
        CLIENT_CERTIFICATE,
    ),
    Subject(
        "ldap-racf-config",
        "ldap/config",
        {"binddn": "cn=one", "bindpass": SECRET, "schema": "racf"},
        {"userattr": "Text"},
        only=("userattr",),
    ),
    Subject(
        "ldap-library",
        "ldap/library/x",
        {"service_account_names": ["deploy"]},
        {"service_account_names": ["report", "deploy"], "max_ttl": "48h"},
        needs=(("ldap/config", DIRECTORY),),
    ),
    Subject(
        "ldap-role",
        "ldap/role/x",
        {"creation_ldif": LDIF, "deletion_ldif": LDIF},
        dict.fromkeys(["creation_ldif", "deletion_ldif", "rollback_ldif"], LDIF.replace("cn=", "uid=")),
    ),
    Subject(
        "ldap-static-role",
        "ldap/static-role/x",
        {"username": "deploy", "rotation_period": "3h"},
        {"username": "deploy", "dn": "uid=deploy,ou=services,dc=example,dc=com"},
        needs=(("ldap/config", DIRECTORY),),
        varying=("last_vault_rotation",),
    ),
    Subject(
        "pki-acme",
        "pki/config/acme",
        {"enabled": False},
        {
            "allowed_issuers": ["x"],
            "allowed_roles": ["web"],
            "challenge_excluded_ip_ranges": NETWORKS,
            "challenge_permitted_ip_ranges": NETWORKS,
            "default_directory_policy": "role:web",
            "dns_resolver": "127.0.0.1:5353",
            "eab_policy": "new-account-required",
        },
        {"allowed_roles": {"default_directory_policy": "role:web"}},
        needs=(ROOT_CA, ("pki/roles/web", {}), ("pki/config/cluster", {"path": "https://coffer.example/v1/pki"})),
        reset="mount",
    ),
    Subject(
        "pki-auto-tidy",
        "pki/config/auto-tidy",
        {"tidy_cert_store": True},
        {"pause_duration": "2s", "min_startup_backoff_duration": "2m"},
        {"publish_stored_certificate_count_metrics": {"maintain_stored_certificate_counts": True}},
        reset="mount",
    ),
    Subject(
        "pki-cluster", "pki/config/cluster", {"path": URLS[1]}, {"path": URLS[0], "aia_path": URLS[0]}, reset="mount"
    ),
    Subject(
        "pki-crl",
        "pki/config/crl",
        {"disable": False},
        {"auto_rebuild_grace_period": "90m", "delta_rebuild_interval": "90m", "expiry": "48h", "ocsp_expiry": "90m"},
        {"enable_delta": {"auto_rebuild": True}},
        reset="mount",
    ),
    Subject(
        "pki-issuers",
        "pki/config/issuers",
        {"default": "x"},
        {"default": "x"},
        needs=(ROOT_CA,),
        reset="mount",
        varying=("default",),
    ),
    Subject("pki-urls", "pki/config/urls", {"enable_templating": False}, reset="mount"),
    Subject(
        "pki-issuer",
        "pki/issuer/default",
        {"issuer_name": "x"},
        {
            "leaf_not_after_behavior": "truncate",
            "manual_chain": ["self"],
            "revocation_signature_algorithm": "ecdsawithsha384",
            "usage": ["read-only", "issuing-certificates"],
        },
        needs=(ROOT_CA,),
        reset="mount",
        varying=("ca_chain", "certificate", "issuer_id", "key_id", "manual_chain"),
        route="pki/issuer/{}",
    ),
    Subject(
        "pki-key",
        "pki/key/default",
        {"key_name": "x"},
        needs=(ROOT_CA,),
        reset="mount",
        varying=("key_id", "subject_key_id"),
        route="pki/key/{}",
    ),
    Subject(
        "pki-role",
        "pki/roles/x",
        {"allow_any_name": False},
        {
            "allowed_other_sans": ["1.2.3;UTF8:Two"],
            "cn_validations": ["hostname"],
            "ext_key_usage": ["ServerAuth", "clientauth"],
            "ext_key_usage_oids": ["1.2.4", "1.2.3"],
            "issuer_ref": "x",
            "key_bits": 3072,
            "key_type": "ec",
            "key_usage": ["KeyAgreement", "digitalsignature"],
            "not_after": "9999-12-31T23:59:59Z",
            "policy_identifiers": ["1.2.4", "1.2.3"],
            "serial_number_source": "json",
            "signature_bits": 384,
        },
        needs=(ROOT_CA,),
    ),
    Subject("rabbitmq-lease", "rabbitmq/config/lease", {"ttl": "1h"}, reset="mount"),
    Subject(
        "rabbitmq-role",
        "rabbitmq/roles/x",
        {"tags": "management"},
        {"vhosts": '{"/": {"read": ".*"}}', "vhost_topics": '{"/": {"amq.topic": {"write": ".*"}}}'},
    ),
    Subject(
        "ssh-ca",
        "ssh/config/ca",
        {"key_type": "ed25519"},
        {"key_type": "ec", "key_bits": 256},
        only=("generate_signing_key", "key_bits", "key_type"),
        varying=("public_key",),
    ),
    Subject(
        "ssh-zero-address",
        "ssh/config/zeroaddress",
        {"roles": ["one"]},
        {"roles": ["two", "one"]},
        needs=tuple((f"ssh/roles/{name}", {"key_type": "otp", "default_user": "app"}) for name in ("one", "two")),
    ),
    *(
        Subject(
            f"ssh-{kind}-role",
            "ssh/roles/x",
            {"key_type": kind, **base},
            {
                "key_type": kind,
                "algorithm_signer": "rsa-sha2-512",
                "allowed_user_key_lengths": {"rsa": [4096, 2048], "ec": 256},
                "cidr_list": ",".join(NETWORKS),
                "exclude_cidr_list": ",".join(NETWORKS),
            },
        )
        for kind, base in (("ca", {"allow_user_certificates": True}), ("otp", {"default_user": "app"}))
    ),
    Subject(
        "totp-key",
        "totp/keys/x",
        {"generate": True, "issuer": "Shop", "account_name": "alice", "qr_size": 0},
        {
            "algorithm": "SHA256",
            "digits": 8,
            "key": "ONSWG4TFOQQGWZLZ",
            "key_size": 32,
            "qr_size": 100,
            "skew": 1,
            "url": "otpauth://totp/Bank:Bob?secret=ONSWG4TFOQQGWZLZ&digits=8&period=60",
        },
        {"key": {"generate": False}, "url": {"generate": False}},
    ),
    Subject("transit-cache", "transit/cache-config", {"size": 20}, {"size": 50}, reset="mount"),
    Subject("transit-config", "transit/config/keys", {"disable_upsert": False}, reset="mount"),
    Subject(
        "transit-key",
        "transit/keys/x",
        {"exportable": False},
        {"context": "YQ==", "key_size": 64, "type": "chacha20-poly1305"},
        {"convergent_encryption": {"derived": True}, "key_size": {"type": "hmac"}},
        reset="mount",
        varying=("keys",),
    ),
    Subject(
        "transit-key-config",
        "transit/keys/x/config",
        {"deletion_allowed": False},
        {"min_decryption_version": 2, "min_encryption_version": 2},
        needs=(("transit/keys/x", {}), ("transit/keys/x/rotate", {})),
        reset="mount",
        read="transit/keys/x",
        varying=("keys",),
    ),
]

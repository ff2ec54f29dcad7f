"""Writes with a restriction that would have no effect. Coffer refuses them, and 0.6.0 has stored them."""

from typing import NamedTuple

ARN = "arn:aws:iam::123456789012:role/app"
NOWHERE = "127.0.0.1:1"
UNTESTED = {"verify_connection": False}
POSTGRESQL = {"plugin_name": "postgresql-database-plugin", "connection_url": f"postgresql://u@{NOWHERE}/db"} | UNTESTED
MYSQL = {"plugin_name": "mysql-database-plugin", "connection_url": f"u@tcp({NOWHERE})/db?tls=true"} | UNTESTED
MONGODB = {"plugin_name": "mongodb-database-plugin", "connection_url": f"mongodb://{NOWHERE}/db"} | UNTESTED
REDIS = {"plugin_name": "redis-database-plugin", "host": "127.0.0.1", "port": 1, "username": "u", "password": "p"}
REDIS |= UNTESTED
DIRECTORY = {"url": f"ldap://{NOWHERE}", "binddn": "cn=admin", "bindpass": "word"}
JWT_ROLE = {"role_type": "jwt", "user_claim": "sub", "bound_subject": "app", "allowed_redirect_uris": "http://a.test"}
OTP = {"key_type": "otp", "default_user": "ann", "cidr_list": "127.0.0.0/8"}


class Case(NamedTuple):
    path: str
    fields: dict
    # The error names both.
    field: str
    other: str
    # Changes that make the write valid.
    cure: dict
    # The heading of the object in configuration files, if a plan can find the contradiction.
    block: str = ""
    is_stored: bool = True

    def __str__(self):
        return f"{self.path}-{self.field}"


CASES = [
    Case("pki/roles/any", {"allowed_domains": "b.test,a.test", "allow_any_name": True}, "allowed_domains",
         "allow_any_name", {"allow_any_name": False}, 'pki_role "pki" "any"'),
    Case("pki/roles/bits", {"key_type": "any", "key_bits": 4096}, "key_bits", "key_type", {"key_type": "rsa"},
         'pki_role "pki" "bits"'),
    Case("pki/roles/usage", {"key_usage": "Signature"}, "key_usage", "DigitalSignature",
         {"key_usage": "DigitalSignature"}, 'pki_role "pki" "usage"'),
    Case("pki/roles/clients", {"server_flag": False}, "server_flag", "allow_role_ext_key_usage", {"server_flag": True}),
    Case("aws/roles/a", {"credential_type": "iam_user", "default_sts_ttl": "1h"}, "default_sts_ttl", "credential_type",
         {"default_sts_ttl": 0}, 'aws_secrets_role "aws" "a"'),
    Case("aws/roles/b", {"credential_type": "iam_user", "role_arns": ARN}, "role_arns", "credential_type",
         {"credential_type": "assumed_role"}, 'aws_secrets_role "aws" "b"'),
    Case("aws/roles/c", {"credential_type": "assumed_role", "role_arns": ARN, "iam_tags": {"a": "b"}}, "iam_tags",
         "credential_type", {"iam_tags": {}}, 'aws_secrets_role "aws" "c"'),
    Case("database/config/a", POSTGRESQL | {"tls": True}, "tls", "plugin_name", {"tls": False},
         'database_connection "database" "a"'),
    Case("database/config/b",
         POSTGRESQL | {"connection_url": f"postgresql://u@{NOWHERE}/db?sslmode=disable", "tls_ca": "CA"},
         "tls_ca", "sslmode", POSTGRESQL, 'database_connection "database" "b"'),
    Case("database/config/c", MYSQL | {"tls_server_name": "db.test"}, "tls_server_name", "tls_ca", {"tls_ca": "CA"},
         'database_connection "database" "c"'),
    Case("database/config/d", MONGODB | {"ca_cert": "CA"}, "ca_cert", "plugin_name", {"ca_cert": "", "tls_ca": "CA"},
         'database_connection "database" "d"'),
    Case("database/config/e", REDIS | {"ca_cert": "CA"}, "ca_cert", "tls=true", {"tls": True}),
    Case("database/roles/a", {"db_name": "redis", "creation_statements": ['["+@all"]', '["-flushall"]']},
         "creation_statements", "plugin_name", {"creation_statements": ['["+@all", "-flushall"]']}),
    Case("ldap/config", DIRECTORY | {"max_ttl": "1h"}, "max_ttl", "role", {"max_ttl": 0}, is_stored=False),
    Case("ldap/config", DIRECTORY | {"certificate": "CA"}, "certificate", "starttls", {"starttls": True}),
    Case("auth/ldap/config", {"url": f"ldap://{NOWHERE}", "certificate": "CA"}, "certificate", "url",
         {"url": f"ldaps://{NOWHERE}"}, 'ldap_config "ldap"'),
    Case("auth/jwt/role/a", JWT_ROLE | {"max_age": "1h"}, "max_age", "role_type", {"role_type": "oidc"},
         'jwt_role "jwt" "a"'),
    Case("auth/jwt/config", {"jwt_validation_pubkeys": ["CA"], "jwks_ca_pem": "CA"}, "jwks_ca_pem", "jwks_url",
         {"jwks_ca_pem": ""}, 'jwt_config "jwt"'),
    Case("auth/cert/certs/a", {"certificate": "CA", "ocsp_servers_override": "http://ocsp.test"},
         "ocsp_servers_override", "ocsp_enabled", {"ocsp_enabled": True}, 'cert_role "cert" "a"'),
    Case("auth/gcp/role/a",
         {"type": "gce", "bound_projects": "shop", "bound_zones": "us-east1-b", "bound_regions": "europe-west1"},
         "bound_regions", "bound_zones", {"bound_zones": []}, 'gcp_role "gcp" "a"'),
    Case("ssh/roles/ca", {"key_type": "ca", "allow_user_certificates": True, "cidr_list": "127.0.0.0/8"}, "cidr_list",
         "key_type", {"cidr_list": ""}, 'ssh_role "ssh" "ca"', is_stored=False),
    Case("ssh/roles/otp", OTP | {"default_critical_options": {"force-command": "true"}}, "default_critical_options",
         "key_type", {"default_critical_options": {}}, 'ssh_role "ssh" "otp"', is_stored=False),
    Case("ssh/roles/anywhere", OTP | {"exclude_cidr_list": "127.0.0.2/32"}, "exclude_cidr_list", "zeroaddress",
         {"exclude_cidr_list": ""}),
    Case("keeping/metadata/team/a", {"max_versions": 2}, "max_versions", "config", {"max_versions": 0}),
    Case("keeping/metadata/b", {"delete_version_after": "1h"}, "delete_version_after", "config",
         {"delete_version_after": "0s"}),
    Case("sys/mounts/history/tune", {"options": {"version": "2", "max_versions": "50"}}, "max_versions", "options",
         {"options": {"version": "2", "max_versions": ""}}),
    Case("sys/auth/jwt/tune", {"options": {"max_lease_ttl": "1h"}}, "max_lease_ttl", "options",
         {"options": {"max_lease_ttl": ""}}),
]  # fmt: skip


def prepare(root):
    """Creates what the cases need."""
    for kind in ("pki", "aws", "database", "ldap", "ssh"):
        root.write(f"sys/mounts/{kind}", type=kind, config={"max_lease_ttl": "876000h"})
    for kind in ("ldap", "jwt", "cert", "gcp"):
        root.write(f"sys/auth/{kind}", type=kind)
    for name in ("keeping", "history"):
        root.write(f"sys/mounts/{name}", type="kv-v2")
    root.write("keeping/config", max_versions=5, delete_version_after="-1s")
    root.write("pki/root/generate/internal", common_name="Root", key_type="ec", not_after="2100-01-01T00:00:00Z")
    root.write("pki/config/cluster", path="https://coffer.test/v1/pki")
    root.write("pki/config/acme", enabled=True)
    root.write("database/config/redis", **REDIS)
    root.write("ssh/roles/anywhere", **OTP)
    root.write("ssh/config/zeroaddress", roles="anywhere")


def filled(value, root):
    """With the certificate of the mount `pki` in place of `CA`."""
    match value:
        case "CA":
            return root.read("pki/cert/ca")["certificate"]
        case dict():
            return {name: filled(each, root) for name, each in value.items()}
        case list():
            return [filled(each, root) for each in value]
    return value

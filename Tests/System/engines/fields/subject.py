"""A role or configuration whose fields are written and read, and values for fields that many have.

`{{name}}` stands for a value that differs from run to run: see `surroundings.py`.
"""

from dataclasses import dataclass, field

# Each secret contains this text, or is the private key. So a response that reveals one is recognised.
SECRET = "s3cret"
PASSWORD_HASH = "$2a$05$abcdefghijklmnopqrstuuLK7U1u6pVRmL7L1BBM2aS35PSZnDXlK"

# By the type of a field in Vault's OpenAPI document. Capitals and disorder show what a server normalises.
SAMPLES_BY_TYPE = {
    "array": ["Two", "one"],
    "boolean": True,
    "duration": "2h",
    "integer": 4,
    "number": 2.5,
    "object": {"Two": "B", "one": "a"},
    "string": "Text",
}

NETWORKS = ["10.1.0.0/16", "10.0.0.1/32"]
URLS = ["http://two.example/A", "http://one.example/a"]
ACCOUNT = "arn:aws:iam::123456789012"
TENANT = "11111111-2222-3333-4444-555555555555"
POLICY = '{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}'
SELECTOR = '{"matchLabels": {"team": "Shop"}}'
LDIF = "dn: cn={{.Username}},dc=example,dc=com\nchangetype: delete\n"

# For fields of these names in all subjects.
SAMPLES_BY_NAME = {
    **dict.fromkeys(["bound_cidrs", "bound_cidr_list", "secret_id_bound_cidrs", "token_bound_cidrs"], NETWORKS),
    **dict.fromkeys(["certificate", "kubernetes_ca_cert", "client_tls_cert"], "{{certificate}}"),
    **dict.fromkeys(["bindpass", "client_secret", "oidc_client_secret", "password", "secret_key"], SECRET),
    **dict.fromkeys(["endpoint", "iam_endpoint", "sts_endpoint"], "{{mock}}/aws"),
    **dict.fromkeys(["crl_distribution_points", "delta_crl_distribution_points"], URLS),
    **dict.fromkeys(["issuing_certificates", "ocsp_servers", "ocsp_servers_override"], URLS),
    "password_policy": "letters",
    "role_arn": f"{ACCOUNT}:role/Server",
    "rotation_schedule": "0 3 * * SAT",
    "sts_region": "eu-west-1",
    "token_type": "batch",
    "username_template": "v-{{random 8}}",
}


@dataclass
class Subject:
    """A role or configuration. A trial writes `base` together with one more field."""

    name: str
    path: str
    base: dict = field(default_factory=dict)
    # Values for fields that do not accept the usual ones, and fields that the OpenAPI document lacks.
    samples: dict = field(default_factory=dict)
    # For a field that is only valid together with others: their values.
    companions: dict = field(default_factory=dict)
    # Only these fields, because another subject covers the rest of the route.
    only: tuple = ()
    # Not the settings of tokens, because another subject covers them for the route.
    is_variant: bool = False
    # Writes that come first: (path, fields), or (path, fields, the name under which the response's ID is kept).
    needs: tuple = ()
    # How a trial gets a new object: "delete" it, "mount" the engine again, or write these fields.
    reset: str | dict = "delete"
    read: str = ""
    # Members of a read that differ from run to run.
    varying: tuple = ()
    # The path in the OpenAPI document, if it is not `path` with a placeholder for the name `x`.
    route: str = ""


LDAP_SAMPLES = {
    "client_tls_key": "{{key}}",
    "dereference_aliases": "always",
    "rotation_url": "ldap://127.0.0.1:1389",
    "schema": "ad",
    "tls_max_version": "tls13",
    "tls_min_version": "tls11",
    "url": "ldap://Two.example,ldaps://one.example",
    "userfilter": "(uid={{.Username}})",
    "groupfilter": "(member={{.UserDN}})",
}
CLIENT_CERTIFICATE = {
    "client_tls_cert": {"client_tls_key": "{{key}}"},
    "client_tls_key": {"client_tls_cert": "{{certificate}}"},
}
AWS_KEY = {"access_key": "AKIA0", "secret_key": SECRET}

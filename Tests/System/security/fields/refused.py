"""The restrictions of OpenBao that Coffer refuses."""

from typing import NamedTuple


class Refused(NamedTuple):
    paths: str  # A pattern, as in harmless-fields.txt.
    field: str
    restricting: tuple
    defaults: tuple = ()


AUTHORITIES = ("pki/root/*", "pki/issuers/generate/root/*", "pki/issuer/{}/sign-intermediate")
REFUSED = [
    Refused("auth/*", "token_strictly_bind_ip", (True, "true", "maybe"), (False, "false")),
    Refused("auth/jwt/config", "override_allowed_server_names", ("a", ["a"]), ([],)),
    Refused("auth/jwt/role/{}", "cel_program", ({"expression": "false"},), ({},)),
    Refused("identity/oidc/client/{}", "authorization_code", (False, "false"), (True, "true")),
    Refused("sys/polic*", "ttl", ("2s", 2), (0, "0s")),
    Refused("sys/polic*", "expiration", ("2060-01-01T00:00:00Z",), ("0001-01-01T00:00:00Z",)),
    Refused("sys/polic*", "cas", (-1, 0, 7)),
    Refused("sys/polic*", "cas_required", (True,), (False,)),
    Refused("secret/*", "metadata_cas", (0, 7)),
    Refused("secret/*", "metadata_cas_required", (True,), (False,)),
    Refused("transit/datakey/*", "associated_data", ("YQ==",)),
    Refused("pki/roles/{}", "allowed_ip_sans_cidr", ("10.0.0.0/8", ["10.0.0.0/8"]), ([],)),
    Refused("pki/roles/{}", "not_after_bound", ("forbid", "ttl-limited", "2030-01-01T00:00:00Z"), ("permit",)),
    Refused("pki/roles/{}", "not_before_bound", ("forbid", "duration"), ("permit",)),
    Refused("pki/*", "not_before", ("2060-01-01T00:00:00Z",)),
    *(Refused(paths, "ext_key_usage", ("ServerAuth",), ([],)) for paths in AUTHORITIES),
    *(Refused(paths, "ext_key_usage_oids", ("1.2.3",), ([],)) for paths in AUTHORITIES),
    Refused("ssh/roles/{}", "issuer_ref", ("second",), ("default",)),
]

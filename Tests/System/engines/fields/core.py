"""The objects of identities and of the server itself."""

from .subject import URLS, Subject

ENTITY = ("identity/entity", {"name": "alice"}, "entity")
GROUP = ("identity/group", {"name": "staff"}, "group")
TOTP_METHOD = ("identity/mfa/method/totp", {"issuer": "Shop"}, "method")
SIGNING_KEY = ("identity/oidc/key/signing", {"algorithm": "ES256", "allowed_client_ids": ["*"]})
TIMES = ("id", "creation_time", "last_update_time")
TUNING = {
    "default_lease_ttl": "90m",
    "max_lease_ttl": "1000h",
    "listing_visibility": "unauth",
    "user_lockout_config": {"lockout_threshold": "7", "lockout_duration": "20m"},
    "identity_token_key": "default",
}
MOUNT = {
    "config": {
        "default_lease_ttl": "90m",
        "max_lease_ttl": "3h",
        "force_no_cache": True,
        "listing_visibility": "unauth",
        "audit_non_hmac_request_keys": ["Two", "one"],
        "audit_non_hmac_response_keys": ["Two", "one"],
        "passthrough_request_headers": ["X-Two", "x-one"],
        "allowed_response_headers": ["X-Two", "x-one"],
    }
}
MOUNT_IDS = ("accessor", "uuid", "running_plugin_version", "running_sha256")
PASSWORD_POLICY = 'length = 20\nrule "charset" { charset = "abcdefgh" }'

CORE = [
    Subject("entity", "identity/entity/name/x", {"disabled": False}, varying=TIMES),
    Subject(
        "group",
        "identity/group/name/x",
        {"policies": ["base"]},
        {"member_entity_ids": ["{{entity}}"], "member_group_ids": ["{{group}}"], "type": "external"},
        needs=(ENTITY, GROUP),
        varying=(*TIMES, "modify_index"),
    ),
    Subject(
        "login-enforcement",
        "identity/mfa/login-enforcement/x",
        {"mfa_method_ids": ["{{method}}"], "auth_method_types": ["approle"]},
        {
            "mfa_method_ids": ["{{method}}"],
            "auth_method_accessors": ["{{accessor}}"],
            "auth_method_types": ["userpass", "approle"],
            "identity_entity_ids": ["{{entity}}"],
            "identity_group_ids": ["{{group}}"],
        },
        needs=(ENTITY, GROUP, TOTP_METHOD),
        varying=("id",),
    ),
    Subject(
        "totp-method",
        "identity/mfa/method/totp/{{new}}",
        {"issuer": "Shop"},
        {"algorithm": "SHA256", "digits": 8, "key_size": 32, "qr_size": 100, "skew": 1},
        varying=("id",),
    ),
    Subject(
        "entity-alias",
        "identity/entity-alias/id/{{new}}",
        {"name": "alice", "canonical_id": "{{entity}}", "mount_accessor": "{{accessor}}"},
        {"canonical_id": "{{entity}}", "entity_id": "{{entity}}", "mount_accessor": "{{accessor}}"},
        needs=(ENTITY,),
        varying=(*TIMES, "canonical_id"),
    ),
    Subject(
        "group-alias",
        "identity/group-alias/id/{{new}}",
        {"name": "staff", "canonical_id": "{{external}}", "mount_accessor": "{{accessor}}"},
        {"canonical_id": "{{external}}", "mount_accessor": "{{accessor}}"},
        needs=(("identity/group", {"name": "outside", "type": "external"}, "external"),),
        varying=(*TIMES, "canonical_id"),
    ),
    Subject("oidc-assignment", "identity/oidc/assignment/x", {"entity_ids": []}),
    Subject(
        "oidc-client",
        "identity/oidc/client/x",
        {"key": "signing"},
        {"assignments": ["staff", "allow_all"], "client_type": "public", "key": "signing", "redirect_uris": URLS},
        needs=(SIGNING_KEY, ("identity/oidc/assignment/staff", {})),
        varying=("client_id", "client_secret"),
    ),
    Subject(
        "oidc-config",
        "identity/oidc/config",
        {"issuer": "https://one.example"},
        {"issuer": "https://Two.example:8200"},
        reset={"issuer": ""},
    ),
    Subject(
        "oidc-key", "identity/oidc/key/x", {"algorithm": "ES256"}, {"algorithm": "EdDSA", "rotation_period": "12h"}
    ),
    Subject(
        "oidc-provider",
        "identity/oidc/provider/x",
        {"allowed_client_ids": []},
        {"issuer": "https://Two.example:8200", "scopes_supported": ["profile", "groups"]},
        needs=tuple(
            (f"identity/oidc/scope/{name}", {"template": f'{{"{name}": 1}}'}) for name in ("profile", "groups")
        ),
    ),
    Subject(
        "oidc-token-role",
        "identity/oidc/role/x",
        {"key": "signing", "client_id": "one"},
        {"key": "signing", "template": '{"who": {{identity.entity.name}}}'},
        needs=(SIGNING_KEY,),
        varying=("client_id",),
    ),
    Subject(
        "oidc-scope", "identity/oidc/scope/x", {"description": "one"}, {"template": '{"who": {{identity.entity.name}}}'}
    ),
    Subject("auth-mount", "sys/auth/x", {"type": "approle"}, {**MOUNT, "type": "userpass"}, varying=MOUNT_IDS),
    Subject(
        "auth-tuning", "sys/auth/userpass/tune", {"description": "one"}, TUNING, reset="mount", route="sys/auth/{}/tune"
    ),
    Subject("engine-mount", "sys/mounts/x", {"type": "totp"}, {**MOUNT, "type": "transit"}, varying=MOUNT_IDS),
    Subject(
        "engine-tuning",
        "sys/mounts/totp/tune",
        {"description": "one"},
        {**TUNING, "delegated_auth_accessors": ["{{accessor}}"]},
        reset="mount",
        route="sys/mounts/{}/tune",
    ),
    Subject("audited-header", "sys/config/auditing/request-headers/x", {"hmac": False}),
    Subject(
        "cors",
        "sys/config/cors",
        {"allowed_origins": ["https://one.example"]},
        {"allowed_origins": ["https://Two.example", "https://one.example"], "allowed_headers": ["X-Two", "x-one"]},
    ),
    Subject("ui-header", "sys/config/ui/headers/x", {"values": ["one"]}),
    Subject(
        "acl-policy", "sys/policies/acl/x", {"policy": "# one"}, {"policy": 'path "Two" { capabilities = ["read"] }\n'}
    ),
    Subject(
        "old-policy",
        "sys/policy/x",
        {"policy": "# one"},
        dict.fromkeys(["policy", "rules"], 'path "Two" { capabilities = ["read"] }\n'),
        {"rules": {"policy": None}},
    ),
    Subject(
        "password-policy",
        "sys/policies/password/x",
        {"policy": PASSWORD_POLICY},
        {"policy": PASSWORD_POLICY + "\n", "entropy_source": "platform"},
    ),
    Subject(
        "quota-config",
        "sys/quotas/config",
        {"enable_rate_limit_audit_logging": False},
        reset={
            "absolute_rate_limit_exempt_paths": [],
            "rate_limit_exempt_paths": [],
            "enable_rate_limit_response_headers": False,
        },
    ),
    Subject(
        "rate-limit",
        "sys/quotas/rate-limit/x",
        {"rate": 100000, "path": "auth/approle/"},
        {"group_by": "ip", "path": "secret", "rate": 90000.5, "role": "web", "type": "rate-limit"},
        needs=(("auth/approle/role/web", {}),),
    ),
    Subject(
        "key-rotation",
        "sys/rotate/config",
        {"enabled": True},
        {"interval": "48h", "max_operations": 2000000},
        reset={"enabled": True, "interval": 0, "max_operations": 3865470566},
    ),
]

"""The roles and configurations of auth methods."""

from .subject import (
    ACCOUNT,
    AWS_KEY,
    CLIENT_CERTIFICATE,
    LDAP_SAMPLES,
    NETWORKS,
    PASSWORD_HASH,
    SECRET,
    SELECTOR,
    TENANT,
    URLS,
    Subject,
)

AWS_CLIENT = (
    "auth/aws/config/client",
    {**AWS_KEY, **dict.fromkeys(["endpoint", "iam_endpoint", "sts_endpoint"], "{{mock}}/aws"), "max_retries": 0},
)
AWS_ROLE = {
    "auth_type": "ec2",
    "bound_iam_instance_profile_arn": [f"{ACCOUNT}:instance-profile/Web"],
    "bound_iam_principal_arn": [f"{ACCOUNT}:role/Two", f"{ACCOUNT}:user/one"],
    "bound_iam_role_arn": [f"{ACCOUNT}:role/Web"],
    "inferred_aws_region": "eu-west-1",
    "inferred_entity_type": "ec2_instance",
}
SERVICE_ACCOUNTS = ["two@shop.iam.gserviceaccount.com", "one@shop.iam.gserviceaccount.com"]
GCP_ROLE = {
    "bound_labels": ["two:b", "one:a"],
    "bound_service_accounts": SERVICE_ACCOUNTS,
    "service_accounts": SERVICE_ACCOUNTS,
    "max_jwt_exp": "20m",
}
ZONE = {"bound_zones": ["europe-west1-b"]}
JWT_ROLE = {"allowed_redirect_uris": URLS, "bound_claims_type": "glob"}
PROVIDER = {"oidc_discovery_url": "{{mock}}", "oidc_client_id": "Client", "oidc_client_secret": SECRET}
NO_KEYS = {"jwt_validation_pubkeys": []}

AUTH_METHODS = [
    Subject(
        "approle-role",
        "auth/approle/role/x",
        {"token_num_uses": 0},
        companions={"bind_secret_id": {"secret_id_bound_cidrs": NETWORKS}},
    ),
    Subject(
        "aws-certificate",
        "auth/aws/config/certificate/x",
        {"aws_public_cert": "{{certificate}}"},
        {"aws_public_cert": "{{certificate}}", "type": "identity"},
    ),
    Subject(
        "aws-client",
        "auth/aws/config/client",
        AWS_KEY,
        {"allowed_sts_header_values": ["X-Custom", "x-other"]},
        companions={"sts_endpoint": {"sts_region": "eu-west-1"}, "sts_region": {"sts_endpoint": "{{mock}}/aws"}},
    ),
    Subject(
        "aws-identity",
        "auth/aws/config/identity",
        {"iam_alias": "role_id"},
        {
            "ec2_alias": "image_id",
            "iam_alias": "full_arn",
            "ec2_metadata": ["region", "ami_id"],
            "iam_metadata": ["client_arn", "account_id"],
        },
        reset="mount",
    ),
    Subject(
        "aws-sts",
        "auth/aws/config/sts/123456789012",
        {"sts_role": f"{ACCOUNT}:role/One"},
        {"sts_role": f"{ACCOUNT}:role/Two"},
        route="auth/aws/config/sts/{}",
    ),
    *(
        Subject(f"aws-tidy-{name}", f"auth/aws/config/tidy/{name}", {"disable_periodic_tidy": False})
        for name in ("identity-accesslist", "identity-whitelist", "roletag-blacklist", "roletag-denylist")
    ),
    Subject(
        "aws-iam-role",
        "auth/aws/role/x",
        {"auth_type": "iam", "bound_iam_principal_arn": [f"{ACCOUNT}:role/*"], "resolve_aws_unique_ids": False},
        {**AWS_ROLE, "auth_type": "iam"},
        {
            "inferred_aws_region": {"inferred_entity_type": "ec2_instance"},
            "inferred_entity_type": {"inferred_aws_region": "eu-west-1"},
        },
        needs=(AWS_CLIENT,),
        varying=("role_id",),
    ),
    Subject(
        "aws-ec2-role",
        "auth/aws/role/x",
        {"auth_type": "ec2", "bound_ami_id": ["ami-1"]},
        AWS_ROLE,
        {"bound_iam_principal_arn": {"resolve_aws_unique_ids": False}},
        needs=(AWS_CLIENT,),
        varying=("role_id",),
        is_variant=True,
    ),
    Subject(
        "azure-config",
        "auth/azure/config",
        {"tenant_id": TENANT, "resource": "https://coffer.example"},
        {"tenant_id": TENANT.replace("1", "A"), "environment": "AzureChinaCloud"},
    ),
    Subject("azure-role", "auth/azure/role/x", {"bound_subscription_ids": ["one"]}),
    Subject(
        "cert-role",
        "auth/cert/certs/x",
        {"certificate": "{{certificate}}"},
        {
            "ocsp_ca_certificates": "{{certificate}}",
            "allowed_metadata_extensions": ["1.2.4", "1.2.3"],
            "required_extensions": ["1.2.4:B", "1.2.3:a"],
        },
    ),
    Subject(
        "cert-config",
        "auth/cert/config",
        {"disable_binding": False},
        {"ocsp_cache_size": 50, "role_cache_size": 50},
        reset="mount",
    ),
    Subject(
        "gcp-config",
        "auth/gcp/config",
        {"iam_alias": "role_id"},
        {
            "credentials": "{{google_key}}",
            "custom_endpoint": {"api": "{{mock}}/api", "iam": "{{mock}}/iam"},
            "gce_alias": "instance_id",
            "iam_alias": "unique_id",
            "gce_metadata": ["zone", "project_id"],
            "iam_metadata": ["role", "project_id"],
            "google_certs_endpoint": "{{mock}}/keys",
        },
        reset="mount",
    ),
    Subject(
        "gcp-gce-role",
        "auth/gcp/role/x",
        {"type": "gce", "bound_projects": ["shop"]},
        {**GCP_ROLE, "type": "gce"},
        {"project_id": {"bound_projects": None}, "bound_instance_group": ZONE, "bound_instance_groups": ZONE},
        varying=("role_id",),
        is_variant=True,
    ),
    Subject(
        "gcp-iam-role",
        "auth/gcp/role/x",
        {"type": "iam", "bound_service_accounts": SERVICE_ACCOUNTS[:1]},
        {**GCP_ROLE, "type": "iam"},
        varying=("role_id",),
    ),
    Subject(
        "github-config",
        "auth/github/config",
        {"organization": "shop", "organization_id": 7, "base_url": "{{mock}}/github/"},
        {"base_url": "{{mock}}/github"},
        reset="mount",
    ),
    Subject("github-team", "auth/github/map/teams/x", {"value": "one"}),
    Subject("github-user", "auth/github/map/users/x", {"value": "one"}),
    Subject(
        "jwt-config",
        "auth/jwt/config",
        {"jwt_validation_pubkeys": ["{{public_key}}"]},
        {
            **PROVIDER,
            "jwks_url": "{{mock}}/keys",
            "jwks_ca_pem": "{{certificate}}",
            "oidc_discovery_ca_pem": "{{certificate}}",
            "jwks_pairs": [{"jwks_url": "{{mock}}/keys", "jwks_ca_pem": ""}],
            "jwt_supported_algs": ["RS256", "ES256"],
            "jwt_validation_pubkeys": ["{{certificate}}", "{{public_key}}"],
            "oidc_response_mode": "form_post",
            "oidc_response_types": ["code"],
            "provider_config": {"provider": "azure"},
            "unsupported_critical_cert_extensions": ["1.2.3"],
        },
        {
            "jwks_url": NO_KEYS,
            "jwks_pairs": NO_KEYS,
            "jwks_ca_pem": {**NO_KEYS, "jwks_url": "{{mock}}/keys"},
            **dict.fromkeys(
                [*PROVIDER, "oidc_discovery_ca_pem", "oidc_response_mode", "oidc_response_types", "provider_config"],
                NO_KEYS | PROVIDER,
            ),
        },
        reset="mount",
    ),
    Subject(
        "jwt-role",
        "auth/jwt/role/x",
        {"role_type": "jwt", "user_claim": "sub", "bound_audiences": ["coffer"]},
        {**JWT_ROLE, "role_type": "jwt"},
    ),
    Subject(
        "oidc-role",
        "auth/jwt/role/x",
        {"user_claim": "sub", "allowed_redirect_uris": URLS[:1]},
        {**JWT_ROLE, "role_type": "oidc"},
        is_variant=True,
    ),
    Subject(
        "kubernetes-login-config",
        "auth/kubernetes/config",
        {"kubernetes_host": "https://127.0.0.1:6443", "disable_local_ca_jwt": True},
        {
            "kubernetes_host": "https://Cluster.example:6443/",
            "pem_keys": ["{{public_key}}"],
            "token_reviewer_jwt": SECRET,
        },
        reset="mount",
    ),
    Subject(
        "kubernetes-login-role",
        "auth/kubernetes/role/x",
        {"bound_service_account_names": ["app"], "bound_service_account_namespaces": ["shop"]},
        {"alias_name_source": "serviceaccount_name", "bound_service_account_namespace_selector": SELECTOR},
    ),
    Subject(
        "ldap-login-config",
        "auth/ldap/config",
        {"url": "ldap://127.0.0.1:1389"},
        LDAP_SAMPLES,
        CLIENT_CERTIFICATE,
        reset="mount",
    ),
    Subject("ldap-group", "auth/ldap/groups/x", {"policies": ["one"]}),
    Subject("ldap-user", "auth/ldap/users/x", {"policies": ["one"]}),
    Subject("token-role", "auth/token/roles/x", {"orphan": False}, {"token_type": "service"}),
    # A hash spares the server the time to compute one.
    Subject(
        "userpass-user",
        "auth/userpass/users/x",
        {"password_hash": PASSWORD_HASH},
        {"password_hash": PASSWORD_HASH},
        {"password": {"password_hash": ""}},
    ),
]

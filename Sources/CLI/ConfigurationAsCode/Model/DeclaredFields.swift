// `make reference` generates this file from the schemas of records.
// swift-format-ignore-file
internal import Primitives

/// The fields that a write sets and a read returns, in the notation of `FieldList`, by their path at the default mount.
let declaredFields: StringMap<String> = [
  "auth/approle/role/{name}": """
    duration secret_id_ttl token_explicit_max_ttl token_max_ttl token_period token_ttl
    fixed flag local_secret_ids
    flag bind_secret_id=true token_no_default_policy
    list kubernetes_check_roles secret_id_bound_cidrs token_bound_cidrs token_policies
    map alias_metadata
    number secret_id_num_uses token_num_uses
    text token_type=default
    """,
  "auth/aws/config/certificate/{name}": """
    text aws_public_cert type=pkcs7
    """,
  "auth/aws/config/client": """
    duration identity_token_ttl
    flag disable_automated_rotation
    list allowed_sts_header_values
    number max_retries=-1
    text access_key endpoint iam_endpoint iam_server_id_header_value rotation_policy sts_endpoint sts_region
    """,
  "auth/aws/config/identity": """
    list ec2_metadata=account_id,auth_type iam_metadata=account_id,auth_type
    text ec2_alias=role_id iam_alias=role_id
    """,
  "auth/aws/config/sts/{name}": """
    text external_id sts_role
    """,
  "auth/aws/config/tidy/identity-accesslist": """
    duration safety_buffer
    flag disable_periodic_tidy
    """,
  "auth/aws/config/tidy/identity-whitelist": """
    duration safety_buffer
    flag disable_periodic_tidy
    """,
  "auth/aws/config/tidy/roletag-blacklist": """
    duration safety_buffer
    flag disable_periodic_tidy
    """,
  "auth/aws/config/tidy/roletag-denylist": """
    duration safety_buffer
    flag disable_periodic_tidy
    """,
  "auth/aws/role/{name}": """
    duration token_explicit_max_ttl token_max_ttl token_period token_ttl
    flag allow_instance_migration disallow_reauthentication resolve_aws_unique_ids=true token_no_default_policy
    list bound_account_id bound_ami_id bound_ec2_instance_id bound_iam_instance_profile_arn
    list bound_iam_principal_arn bound_iam_role_arn bound_region bound_subnet_id bound_vpc_id
    list kubernetes_check_roles token_bound_cidrs token_policies
    map alias_metadata
    number token_num_uses
    text auth_type=iam role_tag token_type=default
    """,
  "auth/azure/config": """
    duration identity_token_ttl root_password_ttl=15768000s
    flag disable_automated_rotation
    number max_retries=3
    text client_id environment resource rotation_policy tenant_id
    """,
  "auth/azure/role/{name}": """
    duration token_explicit_max_ttl token_max_ttl token_period token_ttl
    flag token_no_default_policy
    list bound_group_ids bound_resource_groups bound_scale_sets bound_service_principal_ids
    list bound_subscription_ids kubernetes_check_roles token_bound_cidrs token_policies
    map alias_metadata
    number token_num_uses
    text token_type=default
    """,
  "auth/cert/certs/{name}": """
    duration ocsp_this_update_max_age token_explicit_max_ttl token_max_ttl token_period token_ttl
    flag ocsp_enabled ocsp_fail_open ocsp_query_all_servers token_no_default_policy
    list allowed_common_names allowed_dns_sans allowed_email_sans allowed_metadata_extensions allowed_names
    list allowed_organizational_units allowed_organizations allowed_uri_sans ocsp_servers_override
    list required_extensions token_bound_cidrs token_policies
    map alias_metadata
    number ocsp_max_retries=4 token_num_uses
    text certificate display_name ocsp_ca_certificates token_type=default
    """,
  "auth/cert/config": """
    flag disable_binding enable_identity_alias_metadata enable_metadata_on_failures
    number ocsp_cache_size role_cache_size
    """,
  "auth/gcp/config": """
    duration identity_token_ttl
    flag disable_automated_rotation
    list gce_metadata=instance_creation_timestamp,instance_id,instance_name,project_id,project_number,role,service_account_id,service_account_email,zone
    list iam_metadata=project_id,role,service_account_email
    map custom_endpoint
    text gce_alias=role_id iam_alias=role_id rotation_policy
    """,
  "auth/gcp/role/{name}": """
    duration max_jwt_exp=900s token_explicit_max_ttl token_max_ttl token_period token_ttl
    flag add_group_aliases allow_gce_inference=true token_no_default_policy
    list bound_instance_groups bound_labels bound_projects bound_regions bound_service_accounts bound_zones
    list kubernetes_check_roles token_bound_cidrs token_policies
    map alias_metadata
    number token_num_uses
    text token_type=default type=iam
    """,
  "auth/github/config": """
    duration token_explicit_max_ttl token_max_ttl token_period token_ttl
    flag token_no_default_policy
    list token_bound_cidrs token_policies
    map alias_metadata
    number organization_id token_num_uses
    text base_url organization token_type=default
    """,
  "auth/github/map/teams/{name}": """
    text value
    """,
  "auth/github/map/users/{name}": """
    text value
    """,
  "auth/jwt/config": """
    flag namespace_in_state=true
    list jwt_supported_algs jwt_validation_pubkeys oidc_response_types unsupported_critical_cert_extensions
    map provider_config
    text bound_issuer default_role jwks_ca_pem jwks_url oidc_client_id oidc_discovery_ca_pem oidc_discovery_url
    text oidc_response_mode
    """,
  "auth/jwt/role/{name}": """
    duration clock_skew_leeway expiration_leeway max_age not_before_leeway poll_interval=5s token_explicit_max_ttl
    duration token_max_ttl token_period token_ttl
    flag token_no_default_policy user_claim_json_pointer verbose_oidc_logging
    list allowed_redirect_uris bound_audiences kubernetes_check_roles oidc_scopes token_bound_cidrs
    list token_policies
    map alias_metadata bound_claims claim_mappings
    number token_num_uses
    text bound_claims_type=string bound_subject callback_mode=client groups_claim role_type=oidc
    text token_type=default user_claim
    """,
  "auth/kubernetes/config": """
    flag disable_iss_validation=true disable_local_ca_jwt local_validation use_annotations_as_alias_metadata
    list pem_keys
    text issuer kubernetes_ca_cert kubernetes_host
    """,
  "auth/kubernetes/role/{name}": """
    duration token_explicit_max_ttl token_max_ttl token_period token_ttl
    flag shared_account token_no_default_policy
    list bound_service_account_names bound_service_account_namespaces kubernetes_check_roles token_bound_cidrs
    list token_policies
    map alias_metadata
    number token_num_uses
    text alias_name_source=serviceaccount_uid audience bound_service_account_namespace_selector
    text token_type=default
    """,
  "auth/ldap/config": """
    duration connection_timeout=30s request_timeout=90s token_explicit_max_ttl token_max_ttl token_period token_ttl
    flag anonymous_group_search case_sensitive_names disable_automated_rotation discoverdn
    flag enable_samaccountname_login insecure_tls starttls token_no_default_policy use_token_groups
    flag username_as_alias
    list token_bound_cidrs token_policies
    map alias_metadata
    number max_page_size token_num_uses
    text binddn certificate dereference_aliases=never groupattr=cn groupdn
    text groupfilter=(|(memberUid={{.Username}})(member={{.UserDN}})(uniqueMember={{.UserDN}})) password_policy
    text rotation_policy rotation_url schema=openldap tls_max_version=tls12 tls_min_version=tls12
    text token_type=default upndomain url=ldap://127.0.0.1 userattr=cn userdn
    text userfilter=({{.UserAttr}}={{.Username}})
    """,
  "auth/ldap/groups/{name}": """
    list policies
    """,
  "auth/ldap/users/{name}": """
    list policies
    """,
  "auth/oidc/config": """
    flag namespace_in_state=true
    list jwt_supported_algs jwt_validation_pubkeys oidc_response_types unsupported_critical_cert_extensions
    map provider_config
    text bound_issuer default_role jwks_ca_pem jwks_url oidc_client_id oidc_discovery_ca_pem oidc_discovery_url
    text oidc_response_mode
    """,
  "auth/oidc/role/{name}": """
    duration clock_skew_leeway expiration_leeway max_age not_before_leeway poll_interval=5s token_explicit_max_ttl
    duration token_max_ttl token_period token_ttl
    flag token_no_default_policy user_claim_json_pointer verbose_oidc_logging
    list allowed_redirect_uris bound_audiences kubernetes_check_roles oidc_scopes token_bound_cidrs
    list token_policies
    map alias_metadata bound_claims claim_mappings
    number token_num_uses
    text bound_claims_type=string bound_subject callback_mode=client groups_claim role_type=oidc
    text token_type=default user_claim
    """,
  "auth/token/roles/{name}": """
    duration token_explicit_max_ttl token_max_ttl token_period token_ttl
    flag orphan renewable=true token_no_default_policy
    list allowed_entity_aliases allowed_policies allowed_policies_glob disallowed_policies
    list disallowed_policies_glob token_bound_cidrs token_policies
    number token_num_uses
    text path_suffix token_type=default-service
    """,
  "auth/userpass/users/{name}": """
    duration token_explicit_max_ttl token_max_ttl token_period token_ttl
    flag token_no_default_policy
    list token_bound_cidrs token_policies
    map alias_metadata
    number token_num_uses
    text token_type=default
    """,
  "aws/config/lease": """
    duration lease lease_max
    """,
  "aws/config/root": """
    duration identity_token_ttl
    flag disable_automated_rotation
    list sts_fallback_endpoints sts_fallback_regions
    number max_retries=-1
    text access_key iam_endpoint region rotation_policy sts_endpoint sts_region username_template
    """,
  "aws/roles/{name}": """
    duration default_sts_ttl max_sts_ttl
    list iam_groups policy_arns role_arns
    map iam_tags session_tags
    text credential_type=iam_user external_id mfa_serial_number permissions_boundary_arn policy_document
    text user_path
    """,
  "aws/static-roles/{name}": """
    duration rotation_period
    text username
    """,
  "database/config/{name}": """
    flag disable_automated_rotation skip_static_role_import_rotation verify_connection=true
    list allowed_roles
    text password_policy plugin_name plugin_version rotation_policy
    """,
  "database/roles/{name}": """
    duration default_ttl max_ttl
    list creation_statements renew_statements revocation_statements rollback_statements
    text db_name
    """,
  "database/static-roles/{name}": """
    list rotation_statements
    text db_name username
    """,
  "identity/mfa/login-enforcement/{name}": """
    list auth_method_accessors auth_method_types identity_entity_ids identity_group_ids mfa_method_ids
    """,
  "identity/mfa/method/duo/": """
    flag use_passcode
    text api_hostname integration_key username_format
    """,
  "identity/mfa/method/duo/{name}": """
    flag use_passcode
    text api_hostname integration_key username_format
    """,
  "identity/mfa/method/okta/": """
    flag primary_email
    text base_url org_name username_format
    """,
  "identity/mfa/method/okta/{name}": """
    flag primary_email
    text base_url org_name username_format
    """,
  "identity/mfa/method/pingid/": """
    text username_format
    """,
  "identity/mfa/method/pingid/{name}": """
    text username_format
    """,
  "identity/mfa/method/totp/": """
    duration period=30s
    number digits=6 key_size=20 max_validation_attempts=5 qr_size=200 skew=1
    text algorithm=SHA1 issuer
    """,
  "identity/mfa/method/totp/{name}": """
    duration period=30s
    number digits=6 key_size=20 max_validation_attempts=5 qr_size=200 skew=1
    text algorithm=SHA1 issuer
    """,
  "identity/oidc/assignment/{name}": """
    list entity_ids group_ids
    """,
  "identity/oidc/client/{name}": """
    duration access_token_ttl=86400s id_token_ttl=86400s
    list assignments redirect_uris
    text client_type=confidential key=default
    """,
  "identity/oidc/key/{name}": """
    duration rotation_period=86400s verification_ttl=86400s
    list allowed_client_ids
    text algorithm=RS256
    """,
  "identity/oidc/provider/{name}": """
    list allowed_client_ids scopes_supported
    text issuer
    """,
  "identity/oidc/role/{name}": """
    duration ttl=86400s
    text client_id key template
    """,
  "identity/oidc/scope/{name}": """
    text description template
    """,
  "kubernetes/config": """
    flag disable_local_ca_jwt
    text kubernetes_ca_cert kubernetes_host
    """,
  "kubernetes/roles/{name}": """
    duration token_default_ttl token_max_ttl
    list allowed_kubernetes_namespaces token_default_audiences
    map extra_annotations extra_labels
    text allowed_kubernetes_namespace_selector generated_role_rules kubernetes_role_name
    text kubernetes_role_type=Role name_template service_account_name
    """,
  "ldap/config": """
    duration connection_timeout=30s request_timeout=90s
    flag anonymous_group_search case_sensitive_names disable_automated_rotation discoverdn
    flag enable_samaccountname_login insecure_tls skip_static_role_import_rotation starttls use_token_groups
    flag username_as_alias
    number max_page_size
    text binddn certificate credential_type=password dereference_aliases=never groupattr=cn groupdn
    text groupfilter=(|(memberUid={{.Username}})(member={{.UserDN}})(uniqueMember={{.UserDN}})) password_policy
    text rotation_policy rotation_url schema=openldap tls_max_version=tls12 tls_min_version=tls12 upndomain
    text url=ldap://127.0.0.1 userattr=cn userdn userfilter=({{.UserAttr}}={{.Username}})
    """,
  "ldap/library/{name}": """
    duration max_ttl=86400s ttl=86400s
    flag disable_check_in_enforcement
    list service_account_names
    """,
  "ldap/role/{name}": """
    duration default_ttl max_ttl
    text creation_ldif deletion_ldif rollback_ldif username_template
    """,
  "ldap/static-role/{name}": """
    duration rotation_period
    text dn username
    """,
  "pki/config/acme": """
    duration max_ttl=7776000s
    flag allow_role_ext_key_usage enabled
    list allowed_issuers=* allowed_roles=* challenge_excluded_ip_ranges challenge_permitted_ip_ranges
    text default_directory_policy=forbid dns_resolver eab_policy=always-required
    """,
  "pki/config/auto-tidy": """
    duration acme_account_safety_buffer=2592000s interval_duration=43200s issuer_safety_buffer=31536000s
    duration max_startup_backoff_duration=900s min_startup_backoff_duration=300s pause_duration=0s
    duration revocation_queue_safety_buffer=172800s safety_buffer=259200s
    flag enabled maintain_stored_certificate_counts publish_stored_certificate_count_metrics tidy_acme
    flag tidy_cert_metadata tidy_cert_store tidy_cmpv2_nonce_store tidy_cross_cluster_revoked_certs
    flag tidy_expired_issuers tidy_move_legacy_ca_bundle tidy_revocation_queue
    flag tidy_revoked_cert_issuer_associations tidy_revoked_certs
    """,
  "pki/config/cluster": """
    text aia_path path
    """,
  "pki/config/crl": """
    duration auto_rebuild_grace_period=12h delta_rebuild_interval=15m expiry=72h ocsp_expiry=12h
    flag auto_rebuild disable enable_delta ocsp_disable
    number max_crl_entries=100000
    """,
  "pki/config/urls": """
    flag enable_templating
    list crl_distribution_points delta_crl_distribution_points issuing_certificates ocsp_servers
    """,
  "pki/issuer/{name}": """
    flag enable_aia_url_templating
    list crl_distribution_points delta_crl_distribution_points issuing_certificates ocsp_servers
    """,
  "pki/roles/{name}": """
    duration max_ttl not_before_duration=30s ttl
    flag allow_any_name allow_bare_domains allow_glob_domains allow_ip_sans=true allow_localhost=true
    flag allow_subdomains allow_token_displayname allow_wildcard_certificates=true allowed_domains_template
    flag allowed_uri_sans_template basic_constraints_valid_for_non_ca client_flag=true code_signing_flag
    flag email_protection_flag enforce_hostnames=true generate_lease no_store require_cn=true server_flag=true
    flag use_csr_common_name=true use_csr_sans=true use_pss
    list allowed_domains allowed_other_sans allowed_serial_numbers allowed_uri_sans allowed_user_ids
    list cn_validations=email,hostname country ext_key_usage ext_key_usage_oids
    list key_usage=DigitalSignature,KeyAgreement,KeyEncipherment locality organization ou policy_identifiers
    list postal_code province street_address
    number key_bits signature_bits
    text issuer_ref=default key_type=rsa not_after serial_number_source=json-csr
    """,
  "rabbitmq/config/lease": """
    duration max_ttl ttl
    """,
  "rabbitmq/roles/{name}": """
    list tags
    text vhost_topics vhosts
    """,
  "ssh/roles/{name}": """
    duration max_ttl not_before_duration=30s ttl
    flag allow_bare_domains allow_commas_in_identity_templates allow_empty_principals allow_host_certificates
    flag allow_subdomains allow_user_certificates allow_user_key_ids allowed_domains_template
    flag allowed_users_template default_extensions_template default_user_template
    map allowed_user_key_lengths default_critical_options default_extensions
    number port=22
    text algorithm_signer=default allowed_critical_options allowed_domains allowed_extensions allowed_users
    text cidr_list default_user exclude_cidr_list key_id_format
    """,
  "sys/access/roles/{name}": """
    duration max_ttl ttl=3600s
    list approver_groups policies requester_groups
    number approvals=1
    """,
  "sys/config/control-group": """
    duration max_ttl=86400s
    """,
  "sys/config/owners/{name}": """
    list pruned removed secrets
    map applications objects
    text source
    """,
  "sys/quotas/config": """
    flag enable_rate_limit_audit_logging enable_rate_limit_response_headers
    list absolute_rate_limit_exempt_paths
    list rate_limit_exempt_paths=sys/generate-recovery-token/attempt,sys/generate-recovery-token/update,sys/generate-root/attempt,sys/generate-root/update,sys/health,sys/seal-status,sys/unseal
    """,
  "sys/quotas/lease-count/{name}": """
    flag inheritable
    number max_leases
    text path role
    """,
  "sys/quotas/rate-limit/{name}": """
    duration block_interval interval=1s
    flag inheritable
    number rate
    text group_by=ip path role
    """,
  "sys/storage/raft/autopilot/configuration": """
    duration dead_server_last_contact_threshold=24h0m0s last_contact_threshold=10s server_stabilization_time=10s
    flag cleanup_dead_servers disable_upgrade_migration
    number max_trailing_logs=1000 min_quorum
    """,
  "totp/keys/{name}": """
    duration period=30s
    number digits=6
    text account_name algorithm=SHA1 issuer
    """,
]

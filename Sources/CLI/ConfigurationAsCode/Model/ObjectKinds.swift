internal import Primitives

/// The table of all kinds of objects. Objects are created in this order and deleted in the opposite one, so a kind
/// comes after the kinds that it refers to. `FieldList` explains the notation of fields.
package enum ObjectKinds {
  package static func named(_ name: String) -> ObjectKind? { byName[name] }

  /// The position of a kind in the table.
  package static func position(_ kind: ObjectKind) -> Int { positions[kind.name] ?? all.count }

  package static let all: [ObjectKind] = [
    serverKinds, authKinds, cloudLoginKinds, engineKinds, accountEngineKinds, identityKinds,
    [accessRole, controlGroupConfig, snapshotSchedule, namespace],
  ].flatMap { $0 }

  private static let byName = StringMap(uniqueKeysWithValues: all.map { ($0.name, $0) })
  private static let positions = StringMap(uniqueKeysWithValues: all.enumerated().map { ($1.name, $0) })

  /// The settings that secrets engines and auth methods share.
  private static let mount = """
    fixed text type
    text description
    map options
    fixed flag local seal_wrap
    duration default_lease_ttl max_lease_ttl
    text listing_visibility
    list audit_non_hmac_request_keys audit_non_hmac_response_keys passthrough_request_headers allowed_response_headers
    optional text plugin_version
    private options
    public options.version options.max_versions options.cas_required options.delete_version_after
    """

  /// The settings that the tokens of all auth methods share.
  static let token = """
    declared token_ttl token_max_ttl token_explicit_max_ttl token_period token_policies token_bound_cidrs
    declared token_no_default_policy token_num_uses token_type alias_metadata
    """

  /// The settings of the roles with which pipelines can log in.
  static let roleToken = "\(token)\ncomputed list kubernetes_check_roles"

  // MARK: The server

  private static let serverKinds: [ObjectKind] = [
    auditDevice, plugin, secretsMount, authMethod, policy, passwordPolicy, rateLimit, rateLimitConfig, leaseLimit,
  ]

  private static let auditDevice = ObjectKind(
    "audit_device", at: "sys/audit/{name}",
    """
    fixed text type description
    fixed flag local
    fixed map options
    private options
    public options.elide_list_responses options.exclude options.fallback options.filter options.format
    public options.hmac_accessor options.log_raw options.skip_test options.chain options.chain_key_file
    public options.file_path options.mode options.path options.socket_type options.write_timeout options.facility
    public options.tag options.timeout options.tls_ca_cert options.tls_client_cert options.tls_client_key
    public options.tls_server_name
    address options.address
    """
  ).with { $0.holdsData = true }

  /// An entry of the catalog, with a name such as `secret/consul`. The server never tells whether it has variables, so no
  /// response has their mark.
  private static let plugin: ObjectKind = ObjectKind(
    "plugin", at: "sys/plugins/catalog/{name}",
    """
    computed text version
    text command sha256
    statements args
    private args
    secret env=env_set
    """
  ).with { $0.secretVersionField = "env_version" }

  private static let secretsMount = ObjectKind("mount", at: "sys/mounts/{name}", mount).with {
    $0.updatePath = "sys/mounts/{name}/tune"
    $0.holdsData = true
  }

  private static let authMethod = ObjectKind(
    "auth_method", at: "sys/auth/{name}",
    """
    \(mount)
    text token_type=default-service
    number user_lockout_threshold
    duration user_lockout_duration user_lockout_counter_reset_duration
    flag user_lockout_disable
    """
  ).with {
    $0.updatePath = "sys/auth/{name}/tune"
    $0.holdsData = true
  }

  private static let policy = ObjectKind("policy", at: "sys/policies/acl/{name}", "text policy").with {
    $0.ignoresCase = true
    $0.builtinNames = ["root", "default", "response-wrapping", "control-group"]
  }

  private static let passwordPolicy = ObjectKind(
    "password_policy", at: "sys/policies/password/{name}", "text policy")

  private static let rateLimit = ObjectKind(
    "rate_limit", at: "sys/quotas/rate-limit/{name}",
    "declared rate path role group_by interval block_interval")

  private static let rateLimitConfig = ObjectKind(
    "rate_limit_config", at: "sys/quotas/config",
    """
    declared enable_rate_limit_audit_logging enable_rate_limit_response_headers
    list rate_limit_exempt_paths
    declared absolute_rate_limit_exempt_paths
    """)

  private static let leaseLimit = ObjectKind(
    "lease_limit", at: "sys/quotas/lease-count/{name}", "declared max_leases path role")

  /// The server does not tell whether it has a session token or a key for Google, so no response has their marks.
  private static let snapshotSchedule = ObjectKind(
    "snapshot_schedule", at: "sys/storage/raft/snapshot-auto/config/{name}",
    """
    text schedule
    duration interval
    number retain=1
    flag follow_changes follow_changes_if_locked
    number follow_max_time_percent=5 follow_max_bytes_per_day=1000000000
    number follow_retain_files=100 follow_retain_bytes=1000000000
    text storage_type path_prefix file_prefix=coffer-snapshot
    text aws_s3_bucket aws_s3_region aws_s3_endpoint aws_s3_kms_key aws_access_key_id
    secret aws_secret_access_key=aws_access_key_id aws_session_token=aws_session_token_set
    flag aws_s3_disable_tls aws_s3_force_path_style aws_s3_server_side_encryption aws_s3_enable_kms
    text google_gcs_bucket google_endpoint
    secret google_service_account_key=google_service_account_key_set
    flag google_disable_tls
    text azure_container_name azure_account_name azure_endpoint
    secret azure_account_key=azure_account_name
    address aws_s3_endpoint google_endpoint azure_endpoint
    """
  ).with { $0.repeatedWithSecrets = [] }

  /// Its block also contains the blocks of its objects.
  private static let namespace: ObjectKind = ObjectKind("namespace", at: "sys/namespaces/{name}", "map custom_metadata")
    .with { $0.holdsData = true }

  private static let accessRole: ObjectKind = ObjectKind(
    "access_role", at: "sys/access/roles/{name}",
    """
    list policies requester_groups approver_groups
    number approvals=1
    duration ttl=1h max_ttl
    """
  ).with { $0.ignoresCase = true }

  private static let controlGroupConfig: ObjectKind = ObjectKind(
    "control_group_config", at: "sys/config/control-group", "duration max_ttl=24h")

  // MARK: Auth methods

  private static let authKinds: [ObjectKind] = [
    kubernetesConfig, jwtConfig, ldapConfig, githubConfig, certConfig, kubernetesRole, jwtRole, approleRole,
    userpassUser, ldapGroup, ldapUser, githubTeam, githubUser, certRole, tokenRole,
  ]

  private static let kubernetesConfig = ObjectKind(
    "kubernetes_config", at: "auth/{mount}/config", of: .authMethod(["kubernetes"]),
    """
    declared kubernetes_host kubernetes_ca_cert issuer
    secret token_reviewer_jwt=token_reviewer_jwt_set
    statements pem_keys
    declared disable_iss_validation disable_local_ca_jwt use_annotations_as_alias_metadata local_validation
    address kubernetes_host
    """
  ).with { $0.updateClearsSecrets = true }

  private static let jwtConfig = ObjectKind(
    "jwt_config", at: "auth/{mount}/config", of: .authMethod(["jwt", "oidc"]),
    """
    declared oidc_discovery_url oidc_discovery_ca_pem oidc_client_id
    secret oidc_client_secret=oidc_client_id
    declared oidc_response_mode jwks_url jwks_ca_pem bound_issuer default_role
    statements jwt_validation_pubkeys
    declared oidc_response_types jwt_supported_algs provider_config namespace_in_state
    address oidc_discovery_url jwks_url
    private provider_config
    public provider_config.provider unsupported_critical_cert_extensions
    """
  ).with {
    $0.updateClearsSecrets = true
    $0.repeatedWithSecrets = []
  }

  private static let ldapConfig = ObjectKind(
    "ldap_config", at: "auth/{mount}/config", of: .authMethod(["ldap"]),
    """
    text url
    declared binddn
    secret bindpass=binddn
    declared userdn groupdn upndomain certificate userattr groupattr userfilter groupfilter dereference_aliases
    declared tls_min_version tls_max_version
    flag deny_null_bind=true
    declared anonymous_group_search case_sensitive_names discoverdn insecure_tls starttls use_token_groups
    declared username_as_alias enable_samaccountname_login request_timeout connection_timeout
    address url rotation_url
    public password_policy rotation_policy schema
    \(token)
    """
  ).with { $0.repeatedWithSecrets = [] }

  private static let githubConfig = ObjectKind(
    "github_config", at: "auth/{mount}/config", of: .authMethod(["github"]),
    """
    declared organization base_url organization_id
    address base_url
    \(token)
    """)

  private static let certConfig = ObjectKind(
    "cert_config", at: "auth/{mount}/config", of: .authMethod(["cert"]),
    """
    declared disable_binding enable_identity_alias_metadata enable_metadata_on_failures
    computed number ocsp_cache_size role_cache_size
    """)

  private static let kubernetesRole = ObjectKind(
    "kubernetes_role", at: "auth/{mount}/role/{name}", of: .authMethod(["kubernetes"]),
    """
    declared bound_service_account_names bound_service_account_namespaces bound_service_account_namespace_selector
    declared audience alias_name_source
    computed flag shared_account
    \(roleToken)
    """
  ).with { $0.ignoresCase = true }

  private static let jwtRole = ObjectKind(
    "jwt_role", at: "auth/{mount}/role/{name}", of: .authMethod(["jwt", "oidc"]),
    """
    declared role_type user_claim groups_claim bound_subject bound_audiences allowed_redirect_uris oidc_scopes
    declared bound_claims claim_mappings bound_claims_type callback_mode poll_interval clock_skew_leeway
    declared expiration_leeway not_before_leeway max_age user_claim_json_pointer verbose_oidc_logging
    \(roleToken)
    """
  ).with { $0.ignoresCase = true }

  private static let approleRole = ObjectKind(
    "approle_role", at: "auth/{mount}/role/{name}", of: .authMethod(["approle"]),
    """
    declared bind_secret_id local_secret_ids secret_id_bound_cidrs secret_id_num_uses secret_id_ttl
    \(roleToken)
    """
  ).with { $0.ignoresCase = true }

  private static let userpassUser = ObjectKind(
    "userpass_user", at: "auth/{mount}/users/{name}", of: .authMethod(["userpass"]), "secret password\n\(token)"
  ).with {
    $0.ignoresCase = true
    $0.repeatedWithSecrets = []
  }

  private static let ldapGroup = ObjectKind(
    "ldap_group", at: "auth/{mount}/groups/{name}", of: .authMethod(["ldap"]), "declared policies")

  private static let ldapUser = ObjectKind(
    "ldap_user", at: "auth/{mount}/users/{name}", of: .authMethod(["ldap"]), "declared policies\nlist groups")

  private static let githubTeam = ObjectKind(
    "github_team", at: "auth/{mount}/map/teams/{name}", of: .authMethod(["github"]), "list value"
  ).with { $0.ignoresCase = true }

  private static let githubUser = ObjectKind(
    "github_user", at: "auth/{mount}/map/users/{name}", of: .authMethod(["github"]), "list value"
  ).with { $0.ignoresCase = true }

  private static let certRole = ObjectKind(
    "cert_role", at: "auth/{mount}/certs/{name}", of: .authMethod(["cert"]),
    """
    declared certificate
    computed text display_name
    declared allowed_names allowed_common_names allowed_dns_sans allowed_email_sans allowed_uri_sans
    declared allowed_organizational_units allowed_organizations required_extensions allowed_metadata_extensions
    declared ocsp_ca_certificates ocsp_servers_override ocsp_enabled ocsp_fail_open ocsp_query_all_servers
    address ocsp_servers_override
    \(token)
    """
  ).with { $0.ignoresCase = true }

  private static let tokenRole = ObjectKind(
    "token_role", at: "auth/token/roles/{name}",
    """
    declared allowed_policies disallowed_policies allowed_policies_glob disallowed_policies_glob allowed_entity_aliases
    declared token_bound_cidrs orphan token_no_default_policy renewable path_suffix token_type token_period
    declared token_explicit_max_ttl token_num_uses
    public token_policies
    """)

  // MARK: Secrets engines

  private static let engineKinds: [ObjectKind] = [
    databaseConnection, databaseRole, databaseStaticRole, pkiCluster, pkiURLs, pkiCRLConfig, pkiIssuer,
    pkiDefaultIssuer, pkiRole, pkiACME, sshRole, transitKey,
  ]

  private static let databaseConnection = ObjectKind(
    "database_connection", at: "{mount}/config/{name}", of: .secretsEngine(["database"]),
    """
    declared plugin_name
    text connection_url username
    secret password=username
    declared allowed_roles
    statements root_rotation_statements
    declared password_policy verify_connection
    number max_open_connections max_idle_connections
    duration max_connection_lifetime
    secret private_key=tls_certificate
    duration rotation_period rotation_window
    text rotation_schedule
    declared disable_automated_rotation
    without rotation_policy skip_static_role_import_rotation
    connection connection_url
    address host
    public auth_type ca_cert connect_timeout disable_escaping insecure_tls keep_sessions password_authentication
    public plugin_version port server_selection_timeout socket_timeout tls tls_ca tls_certificate tls_server_name
    public tls_skip_verify username_template write_concern
    """
  ).with {
    $0.hasOtherFields = true
    $0.repeatedWithSecrets = []
  }

  private static let databaseCredential = """
    text credential_type=password
    map credential_config
    private credential_config
    public credential_config.password_policy credential_config.key_bits credential_config.format
    public credential_config.ca_cert credential_config.common_name_template credential_config.key_type
    public credential_config.signature_bits
    unreadable credential_config.ca_private_key
    """

  private static let databaseRole = ObjectKind(
    "database_role", at: "{mount}/roles/{name}", of: .secretsEngine(["database"]),
    """
    declared db_name
    statements creation_statements revocation_statements rollback_statements renew_statements
    declared default_ttl max_ttl
    \(databaseCredential)
    """)

  private static let databaseStaticRole = ObjectKind(
    "database_static_role", at: "{mount}/static-roles/{name}", of: .secretsEngine(["database"]),
    """
    fixed text db_name username
    duration rotation_period rotation_window
    text rotation_schedule
    statements rotation_statements
    \(databaseCredential)
    """)

  private static let pkiCluster = ObjectKind(
    "pki_cluster", at: "{mount}/config/cluster", of: .secretsEngine(["pki"]), "declared path aia_path")

  private static let pkiURLs = ObjectKind(
    "pki_urls", at: "{mount}/config/urls", of: .secretsEngine(["pki"]),
    """
    declared issuing_certificates crl_distribution_points delta_crl_distribution_points ocsp_servers enable_templating
    """)

  private static let pkiCRLConfig = ObjectKind(
    "pki_crl", at: "{mount}/config/crl", of: .secretsEngine(["pki"]),
    """
    declared expiry auto_rebuild_grace_period delta_rebuild_interval ocsp_expiry disable auto_rebuild enable_delta
    declared ocsp_disable max_crl_entries
    """)

  private static let pkiIssuer = ObjectKind(
    "pki_issuer", at: "{mount}/issuer/{name}", of: .secretsEngine(["pki"]),
    """
    secret pem_bundle=key_id
    fixed computed text certificate
    text leaf_not_after_behavior=err revocation_signature_algorithm
    list usage=crl-signing,issuing-certificates,ocsp-signing
    statements manual_chain
    declared issuing_certificates crl_distribution_points delta_crl_distribution_points ocsp_servers
    declared enable_aia_url_templating
    """
  ).with { $0.holdsData = true }

  private static let pkiDefaultIssuer = ObjectKind(
    "pki_default_issuer", at: "{mount}/config/issuers", of: .secretsEngine(["pki"]),
    """
    computed text default
    flag default_follows_latest_issuer
    """)

  private static let pkiACME = ObjectKind(
    "pki_acme", at: "{mount}/config/acme", of: .secretsEngine(["pki"]),
    """
    declared enabled allow_role_ext_key_usage allowed_roles allowed_issuers challenge_permitted_ip_ranges
    declared challenge_excluded_ip_ranges default_directory_policy eab_policy dns_resolver max_ttl
    """)

  private static let pkiRole = ObjectKind(
    "pki_role", at: "{mount}/roles/{name}", of: .secretsEngine(["pki"]),
    """
    declared issuer_ref not_after ttl max_ttl not_before_duration allowed_domains allowed_uri_sans allowed_other_sans
    declared allowed_serial_numbers allowed_user_ids allow_localhost allow_wildcard_certificates enforce_hostnames
    declared allow_ip_sans require_cn use_csr_common_name use_csr_sans server_flag client_flag allow_bare_domains
    declared allow_subdomains allow_glob_domains allow_any_name allow_token_displayname allowed_domains_template
    declared allowed_uri_sans_template code_signing_flag email_protection_flag use_pss
    declared basic_constraints_valid_for_non_ca no_store generate_lease key_type
    computed number key_bits signature_bits
    declared key_usage cn_validations ext_key_usage ext_key_usage_oids policy_identifiers country province locality
    declared street_address postal_code organization ou
    public serial_number_source
    """)

  private static let sshRole = ObjectKind(
    "ssh_role", at: "{mount}/roles/{name}", of: .secretsEngine(["ssh"]),
    """
    text key_type
    declared default_user allowed_users allowed_domains key_id_format allowed_extensions allowed_critical_options
    declared algorithm_signer cidr_list exclude_cidr_list default_extensions default_critical_options
    declared allowed_user_key_lengths ttl max_ttl not_before_duration allow_user_certificates allow_host_certificates
    declared allow_bare_domains allow_subdomains allow_user_key_ids allowed_users_template allowed_domains_template
    declared default_user_template default_extensions_template allow_empty_principals
    declared allow_commas_in_identity_templates
    computed number port
    """)

  private static let transitKey = ObjectKind(
    "transit_key", at: "{mount}/keys/{name}", of: .secretsEngine(["transit"]),
    """
    fixed text type=aes256-gcm96
    fixed flag derived convergent_encryption
    flag exportable allow_plaintext_backup
    duration auto_rotate_period
    fixed computed number key_size
    """
  ).with {
    $0.updatePath = "{mount}/keys/{name}/config"
    $0.holdsData = true
  }

  // MARK: Identity

  private static let identityKinds: [ObjectKind] = [
    group, oidcConfig, oidcKey, oidcScope, oidcAssignment, oidcClient, oidcRole, oidcProvider,
  ]

  private static let group = ObjectKind(
    "group", at: "identity/group/name/{name}",
    """
    fixed text type=internal
    list policies
    map metadata
    list member_groups member_entities
    text alias alias_auth_method
    """)

  private static let oidcConfig = ObjectKind("oidc_config", at: "identity/oidc/config", "text issuer")

  private static let oidcKey = ObjectKind(
    "oidc_key", at: "identity/oidc/key/{name}",
    """
    declared algorithm rotation_period verification_ttl
    list allowed_clients
    without allowed_client_ids
    """
  ).with {
    $0.holdsData = true
    $0.builtinNames = ["default"]
  }

  private static let oidcScope = ObjectKind(
    "oidc_scope", at: "identity/oidc/scope/{name}", "declared description template")

  private static let oidcAssignment = ObjectKind(
    "oidc_assignment", at: "identity/oidc/assignment/{name}", "list entities groups\nwithout entity_ids group_ids"
  ).with { $0.builtinNames = ["allow_all"] }

  private static let oidcClient = ObjectKind(
    "oidc_client", at: "identity/oidc/client/{name}",
    """
    fixed text client_type=confidential key=default
    declared redirect_uris assignments id_token_ttl access_token_ttl
    """
  ).with { $0.holdsData = true }

  private static let oidcRole = ObjectKind(
    "oidc_role", at: "identity/oidc/role/{name}",
    """
    declared key template
    computed text client_id
    declared ttl
    """)

  private static let oidcProvider = ObjectKind(
    "oidc_provider", at: "identity/oidc/provider/{name}",
    "declared issuer\nlist allowed_clients\ndeclared scopes_supported\nwithout allowed_client_ids"
  ).with { $0.builtinNames = ["default"] }
}

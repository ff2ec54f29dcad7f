internal import Primitives

/// The resources of the Vault provider, by the names of their kinds.
/// `Tests/System/server/configuration/test_provider.py` checks them.
enum OpenTofuResources {
  private typealias Resource = OpenTofuResource

  static let all: StringMap<OpenTofuResource> = [server, logins, cloudLogins, engines, accountEngines, identity]
    .reduce(into: [:]) { all, part in all.merge(part) { $1 } }

  static let mount = OpenTofuResource(
    type: "vault_mount", id: "{name}", name: "path",
    renamed: ["default_lease_ttl": "default_lease_ttl_seconds", "max_lease_ttl": "max_lease_ttl_seconds"],
    optional: ["plugin_version"])

  static let authMethod = OpenTofuResource(
    type: "vault_auth_backend", id: "{name}", name: "path",
    unsupported: [
      "options", "seal_wrap", "user_lockout_threshold", "user_lockout_duration",
      "user_lockout_counter_reset_duration", "user_lockout_disable",
    ])

  /// The fields of roles that Vault does not have.
  private static let ownRoleFields = ["kubernetes_check_roles"]

  private static let server: StringMap<Resource> = [
    "audit_device": Resource(type: "vault_audit", id: "{name}", name: "path", explicit: ["options"]),
    "plugin": Resource(type: "vault_plugin"),
    "mount": mount,
    "auth_method": authMethod,
    "policy": Resource(type: "vault_policy", id: "{name}"),
    "password_policy": Resource(type: "vault_password_policy", id: "{name}"),
    "rate_limit": Resource(type: "vault_quota_rate_limit", id: "{name}"),
    "rate_limit_config": Resource(type: "vault_quota_config"),
    "lease_limit": Resource(type: "vault_quota_lease_count", id: "{name}"),
  ]

  private static let logins: StringMap<Resource> = [
    "kubernetes_config": Resource(
      type: "vault_kubernetes_auth_backend_config", unsupported: ["local_validation"],
      explicit: ["disable_iss_validation"]),
    "jwt_config": Resource(
      type: "vault_jwt_auth_backend", id: "{mount}", mount: "path", ignored: ["description", "disable_remount"],
      includesMount: true),
    "ldap_config": Resource(
      type: "vault_ldap_auth_backend", id: "{mount}", mount: "path", unsupported: ["type"],
      ignored: ["max_page_size"], includesMount: true),
    "github_config": Resource(
      type: "vault_github_auth_backend", id: "{mount}", mount: "path", unsupported: ["type", "local"],
      includesMount: true),
    "kubernetes_role": Resource(
      type: "vault_kubernetes_auth_backend_role", name: "role_name", unsupported: ownRoleFields + ["shared_account"]),
    "jwt_role": Resource(
      type: "vault_jwt_auth_backend_role", name: "role_name",
      unsupported: ownRoleFields + ["callback_mode", "poll_interval"]),
    "approle_role": Resource(type: "vault_approle_auth_backend_role", name: "role_name", unsupported: ownRoleFields),
    "ldap_group": Resource(type: "vault_ldap_auth_backend_group", name: "groupname"),
    "ldap_user": Resource(type: "vault_ldap_auth_backend_user", name: "username", spellings: ["groups": .list]),
    "github_team": Resource(
      type: "vault_github_team", name: "team", renamed: ["value": "policies"], spellings: ["value": .list]),
    "github_user": Resource(
      type: "vault_github_user", name: "user", renamed: ["value": "policies"], spellings: ["value": .list]),
    "token_role": Resource(type: "vault_token_auth_backend_role", name: "role_name"),
    "cert_role": Resource(type: "vault_cert_auth_backend_role", isImportable: false),
  ]

  private static let awsBindings = [
    "iam_principal_arn", "account_id", "region", "vpc_id", "subnet_id", "ami_id", "ec2_instance_id",
    "iam_instance_profile_arn", "iam_role_arn",
  ]

  private static let cloudLogins: StringMap<Resource> = [
    "aws_config": Resource(type: "vault_aws_auth_backend_client", renamed: ["endpoint": "ec2_endpoint"]),
    "aws_identity": Resource(
      type: "vault_aws_auth_backend_config_identity", explicit: ["iam_metadata", "ec2_metadata"]),
    "aws_sts_role": Resource(type: "vault_aws_auth_backend_sts_role", name: "account_id"),
    "aws_certificate": Resource(
      type: "vault_aws_auth_backend_cert", name: "cert_name", ignored: ["aws_public_cert"]),
    "aws_accesslist_tidy": Resource(
      type: "vault_aws_auth_backend_identity_whitelist", id: "auth/{mount}/config/tidy/identity-whitelist",
      explicit: ["safety_buffer"]),
    "aws_denylist_tidy": Resource(
      type: "vault_aws_auth_backend_roletag_blacklist", id: "auth/{mount}/config/tidy/roletag-blacklist",
      explicit: ["safety_buffer"]),
    "aws_role": Resource(
      type: "vault_aws_auth_backend_role", name: "role",
      renamed: StringMap(uniqueKeysWithValues: awsBindings.map { ("bound_\($0)", "bound_\($0)s") }),
      unsupported: ownRoleFields),
    "azure_config": Resource(
      type: "vault_azure_auth_backend_config", ignored: ["max_retries", "max_retry_delay", "retry_delay"]),
    "azure_role": Resource(type: "vault_azure_auth_backend_role", name: "role", unsupported: ownRoleFields),
    "gcp_config": Resource(
      type: "vault_gcp_auth_backend", id: "{mount}", mount: "path", spellings: ["custom_endpoint": .endpoints],
      unsupported: ["type"], includesMount: true),
    "gcp_role": Resource(
      type: "vault_gcp_auth_backend_role", name: "role", spellings: ["bound_labels": .labels, "max_jwt_exp": .seconds],
      unsupported: ownRoleFields,
      explicit: ["bound_service_accounts", "bound_zones", "bound_regions", "bound_instance_groups", "bound_labels"],
      ignored: ["allow_gce_inference"]),
  ]

  private static let engines: StringMap<Resource> = [
    "database_connection": Resource(type: "vault_database_secret_backend_connection", ignored: ["verify_connection"]),
    "database_role": Resource(type: "vault_database_secret_backend_role", explicit: ["creation_statements"]),
    "database_static_role": Resource(type: "vault_database_secret_backend_static_role"),
    "pki_cluster": Resource(type: "vault_pki_secret_backend_config_cluster"),
    "pki_urls": Resource(type: "vault_pki_secret_backend_config_urls", unsupported: ["delta_crl_distribution_points"]),
    "pki_crl": Resource(
      type: "vault_pki_secret_backend_crl_config",
      spellings: [
        "expiry": .stored, "auto_rebuild_grace_period": .stored, "delta_rebuild_interval": .stored,
        "ocsp_expiry": .stored,
      ], explicit: ["expiry"], ignored: ["backend"]),
    "pki_acme": Resource(
      type: "vault_pki_secret_backend_config_acme", explicit: ["enabled", "default_directory_policy", "eab_policy"]),
    "pki_role": Resource(
      type: "vault_pki_secret_backend_role",
      spellings: ["ttl": .seconds, "max_ttl": .seconds, "not_before_duration": .goDuration],
      unsupported: ["allow_token_displayname"], explicit: ["key_bits", "key_usage", "cn_validations"]),
    "ssh_role": Resource(
      type: "vault_ssh_secret_backend_role",
      spellings: [
        "ttl": .seconds, "max_ttl": .seconds, "not_before_duration": .seconds, "exclude_cidr_list": .list,
        "allowed_user_key_lengths": .keyLengths,
      ]),
    // The provider would otherwise allow old versions of a key again, which kinds do not describe.
    "transit_key": Resource(
      type: "vault_transit_secret_backend_key",
      ignored: ["deletion_allowed", "min_decryption_version", "min_encryption_version"]),
  ]

  private static let accountEngines: StringMap<Resource> = [
    "aws_secrets_config": Resource(
      type: "vault_aws_secret_backend", id: "{mount}", mount: "path", includesMount: true, updateDamagesSecrets: true),
    "aws_secrets_role": Resource(type: "vault_aws_secret_backend_role"),
    "aws_secrets_static_role": Resource(type: "vault_aws_secret_backend_static_role"),
    "kubernetes_secrets_config": Resource(
      type: "vault_kubernetes_secret_backend", id: "{mount}", mount: "path", includesMount: true,
      updateDamagesSecrets: true),
    "kubernetes_secrets_role": Resource(type: "vault_kubernetes_secret_backend_role"),
    "ldap_secrets_config": Resource(
      type: "vault_ldap_secret_backend", id: "{mount}", mount: "path",
      unsupported: [
        "rotation_url", "dereference_aliases", "tls_min_version", "tls_max_version", "length", "max_page_size",
      ], ignored: ["certificate", "disable_remount"], includesMount: true, requiresSecret: true),
    "ldap_secrets_role": Resource(type: "vault_ldap_secret_backend_dynamic_role", isImportable: false),
    "ldap_secrets_static_role": Resource(type: "vault_ldap_secret_backend_static_role", isImportable: false),
    "ldap_secrets_library": Resource(type: "vault_ldap_secret_backend_library_set", isImportable: false),
    "rabbitmq_connection": Resource(
      type: "vault_rabbitmq_secret_backend", id: "{mount}", mount: "path", includesMount: true, requiresSecret: true,
      updateDamagesSecrets: true),
    "rabbitmq_role": Resource(
      type: "vault_rabbitmq_secret_backend_role",
      spellings: ["tags": .stored, "vhosts": .virtualHosts, "vhost_topics": .topics]),
  ]

  private static let identity: StringMap<Resource> = [
    "group": Resource(type: "vault_identity_group"),
    "oidc_key": Resource(type: "vault_identity_oidc_key", id: "{name}", unsupported: ["allowed_clients"]),
    "oidc_scope": Resource(type: "vault_identity_oidc_scope"),
    "oidc_role": Resource(type: "vault_identity_oidc_role", id: "{name}"),
    "oidc_assignment": Resource(type: "vault_identity_oidc_assignment", isImportable: false),
    "oidc_client": Resource(type: "vault_identity_oidc_client", isImportable: false),
    "oidc_provider": Resource(type: "vault_identity_oidc_provider", isImportable: false),
  ]
}

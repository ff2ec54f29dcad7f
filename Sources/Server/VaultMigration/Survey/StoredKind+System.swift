internal import Primitives

extension StoredKind {
  /// In the folder `sys/`.
  static let system: [StoredKind] =
    [
      .fields(
        "policy/", "Version DataVersion Raw Templated Type Modified Expiration AllowSlashesInIdentityTemplates"),
      .fields("password_policy/", "policy entropy_source"),
      .fields("config/cors", "enabled allowed_origins allowed_headers"), .fields("uiconfig", "headers"),
      .fields(
        "quotas/rate-limit/",
        "id type name group_by namespace_path mount_path role path_suffix inheritable rate interval block_interval"),
      .fields(
        "quotas/config",
        """
        enable_rate_limit_audit_logging enable_rate_limit_response_headers rate_limit_exempt_paths
        absolute_rate_limit_exempt_paths
        """),
      fields(
        "expire/id/",
        """
        lease_id client_token token_type path data secret auth issue_time expire_time last_renewal_time login_role
        version revokeErr
        """
      ).anonymous, .numbers("login-mfa/method/", 1...10), .numbers("login-mfa/enforcement/", 1...8),
    ]
    + whole(
      """
      token/ expire/token/ counters/ billing/ mfa/totpkeys/ audited-headers-config/ uiconfig_plaintext
      quotas/lease-count/ quotas/default_rate_limit_exempt_paths_toggle
      """)

  /// In the folder `sys/token/`.
  static let tokens: [StoredKind] =
    [
      fields(
        "id/",
        """
        type id accessor parent policies path meta display_name num_uses creation_time ttl explicit_max_ttl role
        period entity_id no_identity_policies bound_cidrs namespace_id cubbyhole_id
        """
      ).anonymous,
      // Vault stores the settings of all auth methods in a role, but uses neither its TTLs nor its policies.
      .fields(
        "roles/", token,
        """
        name allowed_policies disallowed_policies allowed_policies_glob disallowed_policies_glob orphan period
        path_suffix renewable explicit_max_ttl bound_cidrs allowed_entity_aliases
        """),
    ] + whole("accessor/ parent/ salt")

  /// In the folder of the mount `identity/`.
  static let identity: [StoredKind] =
    [
      .fields(
        "oidc_provider/client/",
        """
        name namespace_id redirect_uris assignments key id_token_ttl access_token_ttl type client_id client_secret
        """), .fields("oidc_provider/provider/", "issuer allowed_client_ids scopes_supported"),
      .fields("oidc_provider/scope/", "template description"),
      .fields("oidc_provider/assignment/", "group_ids entity_ids"), .fields("oidc_tokens/config/", "issuer"),
      .fields("oidc_tokens/roles/", "token_ttl key template client_id"),
      .fields(
        "oidc_tokens/named_keys/",
        """
        signing_algorithm verification_ttl rotation_period key_ring signing_key next_signing_key next_rotation
        allowed_client_ids
        """),
    ] + whole("oidc_tokens/public_keys/ packer/ casesensitivity")

  // The messages in the buckets of `packer/`.

  static let entity: StoredKind = .numbers("entity/", 1...12)
  static let group: StoredKind = .numbers("group/", 1...13)
  static let alias: StoredKind = .numbers("alias/", 1...14)

  static let namespace: StoredKind = .fields("", "id uuid path tainted unlock_key custom_metadata")
  static let autopilot: StoredKind = .fields(
    "",
    """
    cleanup_dead_servers cleanup_dead_servers_value dead_server_last_contact_threshold last_contact_threshold
    server_stabilization_time max_trailing_logs min_quorum
    """)

  /// An entry in a table of mounts or of audit devices.
  static let mount: StoredKind = .fields(
    "",
    """
    table path type description uuid backend_aware_uuid accessor options local seal_wrap external_entropy_access
    namespace_id plugin_version running_plugin_version running_sha256 config.default_lease_ttl config.max_lease_ttl
    config.force_no_cache config.listing_visibility config.audit_non_hmac_request_keys
    config.audit_non_hmac_response_keys config.passthrough_request_headers config.allowed_response_headers
    config.allowed_managed_keys config.delegated_auth_accessors config.identity_token_key
    config.trim_request_trailing_slashes config.token_type config.user_lockout_config
    """)
}

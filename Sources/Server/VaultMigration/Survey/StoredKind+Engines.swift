internal import Primitives

extension StoredKind {
  /// By the type of the mount. The first kind that matches an entry counts.
  static let secretsEngines: StringMap<[StoredKind]> = [
    "transit": transit, "ssh": ssh, "pki": pki, "database": database, "aws": aws, "ldap": ldap,
    "totp": [.fields("key/", "key issuer account_name period algorithm digits skew")],
    "kubernetes": [
      .fields("config", "kubernetes_host kubernetes_ca_cert service_account_jwt disable_local_ca_jwt"),
      .forwarded("roles/"),
    ],
    "rabbitmq": [.forwarded("config/connection"), .fields("config/lease", "ttl max_ttl"), .forwarded("role/")],
  ]

  /// In the folder with the second UUID of a mount of version 2. The field 401 counts the changes of the metadata.
  static let versionedSecrets: [StoredKind] =
    [.numbers("config", 1...3), .numbers("metadata/", 1...11, 401...401)]
    + whole("versions/ archive/ policy/ salt upgrading")

  private static let transit: [StoredKind] =
    [
      .fields(
        "policy/",
        """
        name keys key_size derived kdf convergent_encryption convergent_version exportable min_decryption_version
        min_encryption_version latest_version archive_version archive_min_version min_available_version
        deletion_allowed type backup_info restore_info allow_plaintext_backup auto_rotate_period Imported
        AllowImportedKeyRotation ParameterSet
        """), .forwarded("config/keys"), .forwarded("config/cache"),
    ] + whole("archive/")

  private static let ssh: [StoredKind] =
    [
      .forwarded("roles/"), .fields("config/issuer/", "id name public_key private_key version"),
      .fields("config/issuers", "default"), .fields("config/zeroaddress", "roles"),
    ] + whole("config/ca_private_key config/ca_public_key config/migrationLog otp/ salt")

  private static let pki: [StoredKind] =
    [
      .forwarded("role/", except: "allowed_base_domain allow_base_domain"), .forwarded("config/auto-tidy"),
      .fields(
        "config/issuer/",
        """
        id name key_id certificate ca_chain manual_chain serial_number not_after_behavior usage
        revocation_signature_algorithm revoked revocation_time revocation_time_utc last_modified version
        """, urls.map { "aia_uris." + $0 }.joined(separator: " ")),
      .fields("config/key/", "id name private_key_type private_key"),
      .fields("config/issuers", "default default_follows_latest_issuer"), .fields("config/keys", "default"),
      .fields("config/cluster", "path aia_path"), .fields("urls", urls.joined(separator: " ")),
      .fields(
        "config/crl",
        """
        version expiry disable ocsp_disable ocsp_expiry auto_rebuild auto_rebuild_grace_period enable_delta
        delta_rebuild_interval max_crl_entries
        """),
      .fields(
        "config/acme",
        """
        enabled allowed_issuers= allowed_roles allow_role_ext_key_usage default_directory_policy dns_resolver
        eab_policy_name max_ttl challenge_permitted_ip_ranges challenge_excluded_ip_ranges
        """),
      .fields("revoked/", "certificate_bytes revocation_time revocation_time_utc issuer_id"),
    ]
    + whole(
      """
      certs/ crls/ crl unified-crls/ delta-wal/ acme/ cel/role/ ca config/ca_bundle config/ca_bundle.bak
      config/legacyMigrationBundleLog config/auto-tidy-last-run
      """)

  private static let urls: [String] = [
    "issuing_certificates", "crl_distribution_points", "delta_crl_distribution_points", "ocsp_servers",
    "enable_templating",
  ]

  private static let databaseRole: String = """
    name db_name default_ttl max_ttl credential_type credential_config skip_import_rotation statements.creation
    statements.revocation statements.rollback statements.renewal statements.rotation
    """

  private static let database: [StoredKind] = [
    .fields(
      "config/", rotationDetails,
      """
      plugin_name plugin_version connection_details allowed_roles root_credentials_rotate_statements password_policy
      verify_connection skip_static_role_import_rotation
      """), .fields("role/", databaseRole),
    .fields(
      "static-role/", databaseRole,
      account(
        """
        username password self_managed_password last_vault_rotation next_vault_rotation rotation_period
        rotation_schedule rotation_window schedule
        """)), .fields("wal/", "type data created_at"),
  ]

  private static let aws: [StoredKind] =
    [
      .fields(
        "config/root", rotationDetails,
        """
        access_key secret_key region iam_endpoint sts_endpoint sts_region max_retries username_template
        sts_fallback_endpoints sts_fallback_regions role_arn identity_token_audience rotation_period rotation_schedule
        rotation_window
        """), .fields("config/lease", "Lease LeaseMax"), .forwarded("role/"),
      .fields("static-roles/", "name id username rotation_period assume_role_arn assume_role_session_name external_id"),
      .fields("static-creds/", "access_key secret_key expiration"),
    ] + whole("policy/")

  private static let ldap: [StoredKind] =
    [
      .fields(
        "config", rotationDetails,
        """
        LDAP password_policy length skip_static_role_import_rotation rotation_period rotation_schedule rotation_window
        """), .fields("role/", "name creation_ldif deletion_ldif rollback_ldif username_template default_ttl max_ttl"),
      .fields(
        "static-role/",
        account("dn username password last_password last_vault_rotation next_vault_rotation rotation_period")),
      .fields("library/", "service_account_names ttl max_ttl disable_check_in_enforcement"),
      .fields("checkout/", "is_available borrower_entity_id borrower_client_token"),
    ] + whole("password/")

  private static func account(_ names: String) -> String {
    names.utf8.split { $0.isASCIIWhitespace }.map { "static_account." + String(decoding: $0, as: UTF8.self) }
      .joined(separator: " ")
  }
}

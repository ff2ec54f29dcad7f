internal import Primitives

extension StoredKind {
  /// By the type of the mount.
  static let authMethods: StringMap<[StoredKind]> = [
    "userpass": [.fields("user/", token, "Password PasswordHash Policies TTL MaxTTL BoundCIDRs")],
    "approle": appRole, "jwt": jwt, "oidc": jwt, "kubernetes": kubernetesLogins, "ldap": ldapLogins, "cert": cert,
    "github": [
      .fields("config", token, "organization organization_id base_url ttl max_ttl"),
      .fields("struct/map/", "key value"),
    ] + whole("salt"),
    "aws": awsLogins, "gcp": gcp, "azure": azure,
  ]

  /// The settings for tokens that all auth methods share.
  static let token: String = """
    token_policies token_num_uses token_no_default_policy token_bound_cidrs alias_metadata token_ttl token_max_ttl
    token_explicit_max_ttl token_period token_type
    """
  private static let olderToken: String = "policies ttl max_ttl period num_uses bound_cidrs"
  /// Details that have no effect without a schedule or an audience, which are reported.
  static let rotationDetails: String = "disable_automated_rotation identity_token_ttl"

  private static let secretID: String = """
    secret_id_accessor secret_id_num_uses secret_id_ttl creation_time expiration_time last_updated_time metadata
    cidr_list token_cidr_list
    """

  private static let appRole: [StoredKind] =
    [
      .fields(
        "role/", token,
        """
        name role_id hmac_key policies period secret_id_num_uses secret_id_ttl bind_secret_id bound_cidr_list
        bound_cidr_list_list secret_id_bound_cidrs lower_case_role_name secret_id_prefix
        """),
      fields("secret_id/", secretID).anonymous, fields("secret_id_local/", secretID).anonymous,
    ] + whole("accessor/ accessor_local/ role_id/ salt")

  private static let jwt: [StoredKind] =
    [
      .fields(
        "config",
        """
        oidc_discovery_url oidc_discovery_ca_pem oidc_client_id oidc_client_secret oidc_response_mode
        oidc_response_types jwks_url jwks_ca_pem jwks_pairs jwt_validation_pubkeys jwt_supported_algs bound_issuer
        default_role provider_config namespace_in_state
        """), .forwarded("role/"),
    ] + whole("cel/role/")

  private static let kubernetesLogins: [StoredKind] = [
    .fields(
      "config",
      """
      host ca_cert token_reviewer_jwt pem_keys issuer disable_iss_validation disable_local_ca_jwt
      use_annotations_as_alias_metadata
      """), .forwarded("role/"),
  ]

  private static let ldapLogins: [StoredKind] = [
    .forwarded("config", except: "rotation_schedule rotation_window rotation_period rotation_policy"),
    .fields("group/", "Policies"), .fields("user/", "Policies Groups"),
  ]

  private static let cert: [StoredKind] =
    [
      .fields(
        "cert/", token, AuthMethodSettings.certificateFields.map(\.0).joined(separator: " "),
        "Name Policies TTL MaxTTL Period BoundCIDRs OcspThisUpdateMaxAge"), .forwarded("config"),
    ] + whole("crls/")

  private static let awsLogins: [StoredKind] =
    [
      .fields(
        "config/client", rotationDetails,
        """
        access_key secret_key endpoint iam_endpoint sts_endpoint sts_region use_sts_region_from_client
        iam_server_id_header_value allowed_sts_header_values max_retries
        """),
      .fields("config/identity", "iam_alias ec2_alias iam_auth_metadata_handler ec2_auth_metadata_handler"),
      .fields("config/certificate/", "aws_public_cert type"), .fields("config/sts/", "sts_role external_id"),
      .fields("config/tidy/", "safety_buffer disable_periodic_tidy"),
      .fields(
        "role/", token, olderToken,
        """
        role_id auth_type inferred_entity_type inferred_aws_region resolve_aws_unique_ids role_tag hmac_key version
        allow_instance_migration disallow_reauthentication
        """,
        [
          "ami_id", "account_id", "ec2_instance_id", "iam_principal_arn", "iam_principal_id", "iam_role_arn",
          "iam_instance_profile_arn", "region", "subnet_id", "vpc_id",
        ].map { "bound_\($0) bound_\($0)_list" }.joined(separator: " ")),
      .fields(
        "whitelist/identity/",
        "role client_nonce creation_time disallow_reauthentication pending_time expiration_time last_updated_time"),
      fields("blacklist/roletag/", "creation_time expiration_time").anonymous,
    ] + whole("config/version")

  private static let gcp: [StoredKind] = [
    .fields(
      "config", rotationDetails,
      """
      credentials iam_alias gce_alias iam_auth_metadata_handler gce_auth_metadata_handler api_custom_endpoint
      iam_custom_endpoint crm_custom_endpoint compute_custom_endpoint
      """),
    .fields(
      "role/", token, olderToken,
      """
      role_id role_type bound_service_accounts bound_projects project_id bound_zones bound_zone bound_regions
      bound_region bound_instance_groups bound_instance_group bound_labels allow_gce_inference add_group_aliases
      max_jwt_exp
      """),
  ]

  private static let azure: [StoredKind] = [
    // The server has no account in Azure, so it neither needs a secret nor repeats calls.
    .fields(
      "config", rotationDetails,
      """
      tenant_id resource environment client_id client_secret client_secret_key_id new_client_secret
      new_client_secret_created new_client_secret_expiration_date new_client_secret_key_id root_password_ttl
      root_password_expiration_date max_retries max_retry_delay retry_delay
      """), .forwarded("role/"),
  ]
}

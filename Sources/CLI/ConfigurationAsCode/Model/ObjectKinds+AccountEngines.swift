internal import Primitives

/// The secrets engines with accounts in AWS, Kubernetes, directories and RabbitMQ. `_secrets` in a name tells an
/// engine's kinds from those of the auth method with the same type.
extension ObjectKinds {
  static let accountEngineKinds: [ObjectKind] = [
    awsSecretsConfig, awsSecretsLease, awsSecretsRole, awsSecretsStaticRole, kubernetesSecretsConfig,
    kubernetesSecretsRole, ldapSecretsConfig, ldapSecretsRole, ldapSecretsStaticRole, ldapSecretsLibrary,
    rabbitMQConnection, rabbitMQLease, rabbitMQRole,
  ]

  // MARK: AWS

  /// `rotate-root` also replaces the key's ID, so the ID counts as a part of the secret and is not compared.
  private static let awsSecretsConfig = ObjectKind(
    "aws_secrets_config", at: "{mount}/config/root", of: .secretsEngine(["aws"]),
    """
    secret access_key secret_key
    declared region iam_endpoint sts_endpoint sts_region
    statements sts_fallback_endpoints sts_fallback_regions
    computed text username_template
    declared max_retries
    address iam_endpoint sts_endpoint sts_fallback_endpoints
    public rotation_policy
    """
  ).with {
    $0.existsOnlyIfWritten = true
    $0.repeatedWithSecrets = ["username_template"]
  }

  private static let awsSecretsLease = ObjectKind(
    "aws_secrets_lease", at: "{mount}/config/lease", of: .secretsEngine(["aws"]), "declared lease lease_max"
  ).with { $0.existsOnlyIfWritten = true }

  private static let awsSecretsRole = ObjectKind(
    "aws_secrets_role", at: "{mount}/roles/{name}", of: .secretsEngine(["aws"]),
    """
    text credential_type
    declared policy_document external_id permissions_boundary_arn user_path mfa_serial_number role_arns policy_arns
    declared iam_groups iam_tags session_tags default_sts_ttl max_sts_ttl
    """)

  private static let awsSecretsStaticRole = ObjectKind(
    "aws_secrets_static_role", at: "{mount}/static-roles/{name}", of: .secretsEngine(["aws"]),
    "fixed text username\ndeclared rotation_period")

  // MARK: Kubernetes

  private static let kubernetesSecretsConfig = ObjectKind(
    "kubernetes_secrets_config", at: "{mount}/config", of: .secretsEngine(["kubernetes"]),
    """
    declared kubernetes_host kubernetes_ca_cert
    secret service_account_jwt=service_account_jwt_set
    declared disable_local_ca_jwt
    address kubernetes_host
    """
  ).with {
    $0.readPath = "{mount}/config/details"
    $0.existsOnlyIfWritten = true
    $0.repeatedWithSecrets = ["kubernetes_host"]
  }

  private static let kubernetesSecretsRole = ObjectKind(
    "kubernetes_secrets_role", at: "{mount}/roles/{name}", of: .secretsEngine(["kubernetes"]),
    """
    declared allowed_kubernetes_namespaces token_default_audiences allowed_kubernetes_namespace_selector
    declared service_account_name kubernetes_role_name generated_role_rules kubernetes_role_type name_template
    declared token_default_ttl token_max_ttl extra_labels extra_annotations
    """)

  // MARK: LDAP

  /// The server does not tell whether it has a client certificate, so no response has the mark `client_tls_set`.
  private static let ldapSecretsConfig = ObjectKind(
    "ldap_secrets_config", at: "{mount}/config", of: .secretsEngine(["ldap"]),
    """
    declared url binddn
    secret bindpass client_tls_cert=client_tls_set client_tls_key=client_tls_set
    declared schema credential_type password_policy rotation_url userdn userattr upndomain certificate
    declared dereference_aliases tls_min_version tls_max_version insecure_tls starttls skip_static_role_import_rotation
    number length
    declared max_page_size request_timeout connection_timeout
    address url rotation_url
    public groupattr groupdn groupfilter rotation_policy userfilter
    """
  ).with { $0.repeatedWithSecrets = [] }

  private static let ldapSecretsRole = ObjectKind(
    "ldap_secrets_role", at: "{mount}/role/{name}", of: .secretsEngine(["ldap"]),
    "declared creation_ldif deletion_ldif rollback_ldif username_template default_ttl max_ttl")

  private static let ldapSecretsStaticRole = ObjectKind(
    "ldap_secrets_static_role", at: "{mount}/static-role/{name}", of: .secretsEngine(["ldap"]),
    """
    fixed text username dn
    declared rotation_period
    transient flag skip_import_rotation
    """)

  private static let ldapSecretsLibrary = ObjectKind(
    "ldap_secrets_library", at: "{mount}/library/{name}", of: .secretsEngine(["ldap"]),
    "declared service_account_names ttl max_ttl disable_check_in_enforcement")

  // MARK: RabbitMQ

  private static let rabbitMQConnection = ObjectKind(
    "rabbitmq_connection", at: "{mount}/config/connection", of: .secretsEngine(["rabbitmq"]),
    """
    text connection_uri username
    secret password
    text password_policy username_template
    transient flag verify_connection=true
    address connection_uri
    """
  ).with {
    $0.readPath = "{mount}/config/details"
    $0.updateClearsSecrets = true
  }

  private static let rabbitMQLease = ObjectKind(
    "rabbitmq_lease", at: "{mount}/config/lease", of: .secretsEngine(["rabbitmq"]), "declared ttl max_ttl"
  ).with { $0.existsOnlyIfWritten = true }

  private static let rabbitMQRole = ObjectKind(
    "rabbitmq_role", at: "{mount}/roles/{name}", of: .secretsEngine(["rabbitmq"]),
    "declared tags\nmap vhosts vhost_topics")
}

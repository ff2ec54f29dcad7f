internal import Primitives

/// The auth methods for identities of AWS, Azure and Google Cloud.
extension ObjectKinds {
  static let cloudLoginKinds: [ObjectKind] = [
    awsConfig, awsIdentity, awsAccount, awsCertificate,
    awsTidying("aws_accesslist_tidy", list: "identity-accesslist", buffer: "72h"),
    awsTidying("aws_denylist_tidy", list: "roletag-denylist", buffer: "4320h"),
    awsRole, azureConfig, azureRole, gcpConfig, gcpRole,
  ]

  // MARK: AWS

  private static let awsConfig = ObjectKind(
    "aws_config", at: "auth/{mount}/config/client", of: .authMethod(["aws"]),
    """
    declared access_key
    secret secret_key=access_key
    declared endpoint iam_endpoint sts_endpoint sts_region iam_server_id_header_value allowed_sts_header_values
    declared max_retries
    address endpoint iam_endpoint sts_endpoint
    public rotation_policy
    """
  ).with {
    $0.existsOnlyIfWritten = true
    $0.repeatedWithSecrets = []
  }

  private static let awsIdentity = ObjectKind(
    "aws_identity", at: "auth/{mount}/config/identity", of: .authMethod(["aws"]),
    "declared iam_alias ec2_alias iam_metadata ec2_metadata")

  private static let awsAccount = ObjectKind(
    "aws_sts_role", at: "auth/{mount}/config/sts/{name}", of: .authMethod(["aws"]), "declared sts_role external_id")

  private static let awsCertificate = ObjectKind(
    "aws_certificate", at: "auth/{mount}/config/certificate/{name}", of: .authMethod(["aws"]),
    "declared aws_public_cert type"
  ).with { $0.namesPath = "auth/{mount}/config/certificates" }

  private static func awsTidying(_ name: String, list: String, buffer: String) -> ObjectKind {
    ObjectKind(
      name, at: "auth/{mount}/config/tidy/\(list)", of: .authMethod(["aws"]),
      "duration safety_buffer=\(buffer)\nflag disable_periodic_tidy"
    ).with { $0.existsOnlyIfWritten = true }
  }

  private static let awsRole = ObjectKind(
    "aws_role", at: "auth/{mount}/role/{name}", of: .authMethod(["aws"]),
    """
    fixed text auth_type=iam
    declared bound_iam_principal_arn bound_account_id bound_region bound_vpc_id bound_subnet_id bound_ami_id
    declared bound_ec2_instance_id bound_iam_instance_profile_arn bound_iam_role_arn
    text inferred_entity_type inferred_aws_region
    declared role_tag resolve_aws_unique_ids disallow_reauthentication allow_instance_migration
    \(roleToken)
    """
  ).with { $0.ignoresCase = true }

  // MARK: Azure

  private static let azureConfig = ObjectKind(
    "azure_config", at: "auth/{mount}/config", of: .authMethod(["azure"]),
    "declared tenant_id resource environment client_id\npublic rotation_policy")

  private static let azureRole = ObjectKind(
    "azure_role", at: "auth/{mount}/role/{name}", of: .authMethod(["azure"]),
    """
    declared bound_service_principal_ids bound_group_ids bound_subscription_ids bound_resource_groups bound_scale_sets
    \(roleToken)
    """
  ).with { $0.ignoresCase = true }

  // MARK: Google Cloud

  private static let gcpConfig = ObjectKind(
    "gcp_config", at: "auth/{mount}/config", of: .authMethod(["gcp"]),
    """
    secret credentials=client_email
    declared iam_alias gce_alias iam_metadata gce_metadata custom_endpoint
    address custom_endpoint
    public rotation_policy
    """
  ).with { $0.repeatedWithSecrets = [] }

  private static let gcpRole = ObjectKind(
    "gcp_role", at: "auth/{mount}/role/{name}", of: .authMethod(["gcp"]),
    """
    fixed text type
    declared bound_service_accounts bound_projects bound_zones bound_regions bound_instance_groups
    map bound_labels
    declared add_group_aliases allow_gce_inference max_jwt_exp
    \(roleToken)
    """
  ).with { $0.ignoresCase = true }
}

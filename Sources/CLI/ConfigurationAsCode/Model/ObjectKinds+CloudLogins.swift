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
    text access_key
    secret secret_key=access_key
    text endpoint iam_endpoint sts_endpoint sts_region iam_server_id_header_value
    list allowed_sts_header_values
    number max_retries=-1
    """
  ).with { $0.existsOnlyIfWritten = true }

  private static let awsIdentity = ObjectKind(
    "aws_identity", at: "auth/{mount}/config/identity", of: .authMethod(["aws"]),
    """
    text iam_alias=role_id ec2_alias=role_id
    list iam_metadata=account_id,auth_type ec2_metadata=account_id,auth_type
    """)

  private static let awsAccount = ObjectKind(
    "aws_sts_role", at: "auth/{mount}/config/sts/{name}", of: .authMethod(["aws"]), "text sts_role external_id")

  private static let awsCertificate = ObjectKind(
    "aws_certificate", at: "auth/{mount}/config/certificate/{name}", of: .authMethod(["aws"]),
    "text aws_public_cert type=pkcs7"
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
    list bound_iam_principal_arn bound_account_id bound_region bound_vpc_id bound_subnet_id bound_ami_id
    list bound_ec2_instance_id bound_iam_instance_profile_arn bound_iam_role_arn
    text inferred_entity_type inferred_aws_region role_tag
    flag resolve_aws_unique_ids=true disallow_reauthentication allow_instance_migration
    \(roleToken)
    """
  ).with { $0.ignoresCase = true }

  // MARK: Azure

  private static let azureConfig = ObjectKind(
    "azure_config", at: "auth/{mount}/config", of: .authMethod(["azure"]),
    "text tenant_id resource environment client_id")

  private static let azureRole = ObjectKind(
    "azure_role", at: "auth/{mount}/role/{name}", of: .authMethod(["azure"]),
    """
    list bound_service_principal_ids bound_group_ids bound_subscription_ids bound_resource_groups bound_scale_sets
    \(roleToken)
    """
  ).with { $0.ignoresCase = true }

  // MARK: Google Cloud

  private static let gcpAccountMetadata = "project_id,role,service_account_email"
  private static let gcpMachineMetadata =
    "service_account_id,instance_creation_timestamp,instance_id,instance_name,project_number,zone"

  private static let gcpConfig = ObjectKind(
    "gcp_config", at: "auth/{mount}/config", of: .authMethod(["gcp"]),
    """
    secret credentials=client_email
    text iam_alias=role_id gce_alias=role_id
    list iam_metadata=\(gcpAccountMetadata) gce_metadata=\(gcpAccountMetadata),\(gcpMachineMetadata)
    map custom_endpoint
    """)

  private static let gcpRole = ObjectKind(
    "gcp_role", at: "auth/{mount}/role/{name}", of: .authMethod(["gcp"]),
    """
    fixed text type
    list bound_service_accounts bound_projects bound_zones bound_regions bound_instance_groups
    map bound_labels
    flag add_group_aliases allow_gce_inference=true
    duration max_jwt_exp=15m
    \(roleToken)
    """
  ).with { $0.ignoresCase = true }
}

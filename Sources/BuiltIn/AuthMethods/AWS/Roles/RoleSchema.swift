internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

private enum Fields {
  static let kind: Field<String> = AWSRole.Kind.field(
    "auth_type", "Who logs in: iam for users and roles of AWS, ec2 for machines. It cannot change.")
  static let inferredType: Field<String> = .string(
    "inferred_entity_type",
    "ec2_instance if only machines may use the role of AWS. Then the restrictions for machines apply, too.")
  static let inferredRegion: Field<String> = .string("inferred_aws_region", "The region of these machines.")
}

extension AWSRole: Record {
  /// Clients expect the fields of both types in responses.
  static let schema: RecordSchema<Self> = RecordSchema("a role") { role in
    role.state(\.id, "id").essential().shown(as: "role_id")
    role.rule { role, call in
      if !role.id.isEmpty, let sent = try call[Fields.kind], !sent.isEmpty, sent != role.kind.rawValue {
        throw EngineError.invalid("changing auth_type on a role is not allowed")
      }
    }
    role.field(\.kind, Fields.kind).stored(as: "type")
      .ignoredIfEmpty().unknownChoice { "unrecognized auth_type: \($0)" }
    role.include(
      \.token, TokenParameters.schema(legacyNames: [.policies, .ttl, .maxTTL, .period], isRole: true), storedAs: "token"
    )
    role.field(\.accounts, "bound_account_id", "The IDs of the accounts to which they must belong.")
      .withoutEmptyItems().stored(as: "accounts").essential()
    declareMachines(role)
    declarePrincipals(role)
    role.rule { role, _ in try role.check() }
  }

  /// The fields that are only for the type `iam`.
  private static func declarePrincipals(_ role: SchemaBuilder<Self>) {
    role.field(
      \.principalARNs, "bound_iam_principal_arn",
      "The ARNs of the users and roles that can log in. * at the end matches any characters."
    ).withoutEmptyItems().stored(as: "arns").essential()
    role.state(\.principalIDs, "ids").essential().shown(as: "bound_iam_principal_id")
    role.field(
      \.resolvesIDs, "resolve_aws_unique_ids",
      """
      Whether to store the IDs of the users and roles, so that new ones with the same names cannot log in. The \
      server needs `iam:GetRole` and `iam:GetUser` for that.
      """
    ).stored(as: "resolves_ids").essential()
    role.state(\.inferredRegion, "inferred_region").stored(.unlessDefault).shown(as: Fields.inferredRegion.name)
    role.show(Fields.inferredType.name) { .string($0.inferredRegion.isEmpty ? "" : inferredType) }
    role.rule(reading: [Fields.inferredType.description, Fields.inferredRegion.description]) { role, call in
      try role.updateInference(from: call)
    }
  }

  private static func declareMachines(_ role: SchemaBuilder<Self>) {
    @discardableResult func bound(_ bound: MachineBound, _ help: String) -> FieldDeclaration<[String], [String]> {
      role.field(\.machines[bound], bound.rawValue, help).withoutEmptyItems().stored(.never)
    }
    role.state(\.machines, "machines").stored(.unlessDefault)
    bound(.image, "The images (AMI) of machines that can log in.")
    bound(.machine, "The machines that can log in.").nullIfEmpty()
    bound(.profile, "The instance profiles (ARN) that machines can have. * at the end matches any characters.")
    bound(.role, "The roles (ARN) in instance profiles that machines can have. * at the end matches any characters.")
    bound(.region, "The regions in which machines can be.")
    bound(.subnet, "The subnets in which machines can be.")
    bound(.vpc, "The VPCs in which machines can be.")
    role.field(
      \.reauthentication.isDisallowed, "disallow_reauthentication",
      "For ec2: whether each machine can log in only once, until its entry in identity-accesslist is deleted."
    ).stored(.unlessDefault, as: "disallows_reauthentication")
    role.field(
      \.reauthentication.allowsMigration, "allow_instance_migration",
      "For ec2: whether a machine can log in without its nonce after it was stopped and started."
    ).stored(.unlessDefault, as: "allows_migration")
    role.state(\.tag, "tag")
    role.field(
      \.tagKey, "role_tag",
      "For ec2: the key of a tag that machines must have. role/NAME/tag creates its values, which restrict the tokens."
    ).stored(.never).checked("length of role tag exceeds the EC2 key limit of 127 characters") { $0.utf8.count <= 127 }
  }

  /// Another key keeps the secret. A new tag has none until the role is stored.
  private var tagKey: String {
    get { tag?.key ?? "" }
    set {
      tag = newValue.isEmpty ? nil : tag ?? TagSettings()
      tag?.key = newValue
    }
  }

  private mutating func updateInference(from call: Call) throws(EngineError) {
    let type = try call[Fields.inferredType]
    let region = try call[Fields.inferredRegion]
    if type == nil && region == nil { return }
    if let type, !type.isEmpty, type != Self.inferredType {
      throw .invalid("specified invalid inferred_entity_type: \(type)")
    }
    let newRegion = region ?? inferredRegion
    let infers = type.map { !$0.isEmpty } ?? !inferredRegion.isEmpty
    if infers && !IdentityDocument.isPlain(newRegion) {
      throw .invalid("specified inferred_entity_type but not inferred_aws_region")
    }
    if !infers && !(region ?? "").isEmpty {
      throw .invalid("specified inferred_aws_region but not inferred_entity_type")
    }
    inferredRegion = infers ? newRegion : ""
  }

  private func check() throws(EngineError) {
    if principalARNs.isEmpty && accounts.isEmpty && machines.isEmpty {
      throw .invalid("at least one bound parameter should be specified on the role")
    }
    for arn in principalARNs where !arn.hasPrefix("arn:") {
      throw .invalid("bound_iam_principal_arn must contain ARNs, not \"\(arn)\"")
    }
    switch kind {
    case .iam:
      // A restriction that nothing enforces is an error.
      if inferredRegion.isEmpty, let bound = MachineBound.allCases.first(where: { !machines[$0].isEmpty }) {
        throw .invalid("specified \(bound.rawValue) but not specifying ec2 auth_type or inferring \(Self.inferredType)")
      }
      if reauthentication != Reauthentication() || tag != nil {
        throw .invalid("role_tag, disallow_reauthentication and allow_instance_migration need auth_type ec2")
      }
    case .ec2:
      if !principalARNs.isEmpty { throw .invalid("specified bound_iam_principal_arn but not specifying iam auth_type") }
      if !inferredRegion.isEmpty { throw .invalid("specified inferred_entity_type but didn't allow iam auth_type") }
      if reauthentication.isDisallowed && reauthentication.allowsMigration {
        throw .invalid(
          "cannot specify both disallow_reauthentication=true and allow_instance_migration=true")
      }
    }
  }
}

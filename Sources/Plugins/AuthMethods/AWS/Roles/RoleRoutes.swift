internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI
internal import TokenParameters

private enum Fields {
  static let name = Field.string("name", "The name of the role. Case-insensitive.")
  static let kind = Field.string(
    "auth_type", "Who logs in: iam (the default) for users and roles of AWS, ec2 for machines. It cannot change.")
  static let accounts = Field.commaStrings("bound_account_id", "The IDs of the accounts to which they must belong.")
  static let legacyNames: TokenParameters.LegacyFieldNames = [.policies, .ttl, .maxTTL, .period]

  // Only for the type `iam`.
  static let principals = Field.commaStrings(
    "bound_iam_principal_arn", "The ARNs of the users and roles that can log in. * at the end matches any characters.")
  static let resolvesIDs = Field.bool(
    "resolve_aws_unique_ids",
    "Whether to store the IDs of the users and roles, so that new ones with the same names cannot log in. True by "
      + "default. The server asks IAM for them.")
  static let inferredType = Field.string(
    "inferred_entity_type",
    "ec2_instance if only machines may use the role of AWS. Then the restrictions for machines apply, too.")
  static let inferredRegion = Field.string("inferred_aws_region", "The region of these machines.")

  // Only for machines.
  static func bound(_ bound: MachineBounds.Bound) -> Field<[String]> {
    let what =
      switch bound {
      case .image: "images (AMI) of machines that can log in"
      case .machine: "machines that can log in"
      case .profile: "instance profiles (ARN) that machines can have. * at the end matches any characters"
      case .role: "roles (ARN) in instance profiles that machines can have. * at the end matches any characters"
      case .region: "regions in which machines can be"
      case .subnet: "subnets in which machines can be"
      case .vpc: "VPCs in which machines can be"
      }
    return Field.commaStrings(bound.rawValue, "The \(what).")
  }
  static let reauthentication = Field.bool(
    "disallow_reauthentication",
    "For ec2: whether each machine can log in only once, until its entry in identity-accesslist is deleted.")
  static let migration = Field.bool(
    "allow_instance_migration",
    "For ec2: whether a machine can log in without its nonce after it was stopped and started.")
  static let tag = Field.string(
    "role_tag",
    "For ec2: the key of a tag that machines must have. role/NAME/tag creates its values, which restrict the tokens.")

  static let all: [FieldDescription] =
    [
      name.description, kind.description, accounts.description, principals.description, resolvesIDs.description,
      inferredType.description, inferredRegion.description, reauthentication.description, migration.description,
      tag.description,
    ] + MachineBounds.Bound.allCases.map { bound($0).description } + TokenFields.all
    + [TokenFields.checkedRoles.description] + TokenFields.legacy(legacyNames)
}

extension AWSMethod: StoresRoles {
  /// The list has two names here, so it is among the other routes.
  static let roleRoutes = makeRoleRoutes(Fields.all, writes: "A write changes only the fields that it contains.")
    .filter { $0.pattern != "role/" }
  static let otherRoleRoutes: [Route<AWSMethod>] = [
    roleList("role/", or: "roles/"), roleList("roles/", or: "role/"),
  ]

  private static func roleList(_ pattern: RoutePattern, or other: RoutePattern) -> Route<AWSMethod> {
    Route(
      pattern, otherNames: [other], fields: ListPage.fields, summary: "List the roles",
      [.list: { engine, call in try ListPage(call).reply("role/", in: engine.storage) }])
  }

  func roleFields(_ name: String) throws -> JSONObject? { try role(named: name)?.responseFields }

  func writeRole(_ name: String, _ call: Call) throws -> Reply {
    let key = Self.roleKey(name)
    let stored = try storage.get(key)
    var role =
      try stored.map { try AWSRole($0.bytes) } ?? AWSRole(id: context.random.uuid(), kind: AWSRole.newKind(call))
    let previous = role
    try role.update(from: call, newTagSecret: context.random.uuid())
    if role.principalARNs != previous.principalARNs || role.resolvesIDs != previous.resolvesIDs {
      role.principalIDs = role.resolvesIDs ? try ids(of: role.principalARNs.filter { !$0.hasSuffix("*") }) : []
    }
    // IAM took time to respond, so another request may have changed the role.
    var batch = WriteBatch()
    batch.put(key, role.encoded)
    batch.preconditions = [stored.map { .unchanged(key: key, since: $0.index) } ?? .absent(key: key)]
    _ = try storage.commit(batch)
    return .none
  }

  private func ids(of arns: [String]) throws -> [String] {
    try arns.map { arn in
      func failure(_ reason: String) -> EngineError {
        .invalid("unable to resolve ARN \"\(arn)\" to internal ID: \(reason)")
      }
      guard let (kind, name) = Self.principal(arn) else { throw failure("it names no user and no role") }
      let directory = try directory(for: arn)
      let entry: PrincipalDirectory.Entry
      do throws(EngineError) { entry = try directory.entry(kind, name) } catch { throw failure(error.description) }
      // IAM only knows the account that asks. In another one, the name can belong to somebody else.
      guard entry.arn == arn || AWSRole.withoutPath(entry.arn) == arn else {
        throw failure("it belongs to another account than the server's credentials: write a role there to config/sts")
      }
      return entry.uniqueID
    }
  }

  /// The kind and name of the user or role with this ARN.
  static func principal(_ arn: String) -> (AWSPrincipal.Kind, String)? {
    let resource = arn.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false).last ?? "".utf8[...]
    let parts = resource.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
    guard parts.count >= 2, let kind = AWSPrincipal.Kind(rawValue: parts[0]), let name = parts.last else { return nil }
    return (kind, name)
  }
}

extension AWSRole {
  /// `arn:aws:iam::ACCOUNT:role/PATH/NAME` as `arn:aws:iam::ACCOUNT:role/NAME`.
  static func withoutPath(_ arn: String) -> String {
    let parts = arn.utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
    guard parts.count > 2, let first = parts.first, let last = parts.last else { return arn }
    return first + "/" + last
  }

  fileprivate static func newKind(_ call: Call) throws(EngineError) -> Kind {
    let text = try call[Fields.kind] ?? ""
    if text.isEmpty { return .iam }
    guard let kind = Kind(rawValue: text) else { throw .invalid("unrecognized auth_type: \(text)") }
    return kind
  }

  /// Changes the fields that the request contains, and validates the role.
  fileprivate mutating func update(from call: Call, newTagSecret: String) throws(EngineError) {
    if let text = try call[Fields.kind], !text.isEmpty, text != kind.rawValue {
      throw .invalid("changing auth_type on a role is not allowed")
    }
    try token.update(from: call, legacyNames: Fields.legacyNames)
    try token.updateCheckedRoles(from: call)
    if let value = try call[Fields.principals] { principalARNs = value.filter { !$0.isEmpty } }
    if let value = try call[Fields.accounts] { accounts = value.filter { !$0.isEmpty } }
    if let value = try call[Fields.resolvesIDs] { resolvesIDs = value }
    for bound in MachineBounds.Bound.allCases {
      if let value = try call[Fields.bound(bound)] { machines[bound] = value.filter { !$0.isEmpty } }
    }
    if let value = try call[Fields.reauthentication] { reauthentication.isDisallowed = value }
    if let value = try call[Fields.migration] { reauthentication.allowsMigration = value }
    if let value = try call[Fields.tag] {
      if value.utf8.count > 127 { throw .invalid("length of role tag exceeds the EC2 key limit of 127 characters") }
      let secret = tag?.secret ?? SecretBytes(copying: newTagSecret.utf8)
      tag = value.isEmpty ? nil : TagSettings(key: value, secret: secret)
    }
    try updateInference(from: call)
    try check()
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
      if inferredRegion.isEmpty, let bound = MachineBounds.Bound.allCases.first(where: { !machines[$0].isEmpty }) {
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

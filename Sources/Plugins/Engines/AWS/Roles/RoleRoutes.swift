internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

private enum Fields {
  static let type = Field.string(
    "credential_type", "iam_user, assumed_role, federation_token or session_token.", required: true)
  static let roles = Field.commaStrings("role_arns", "The roles that clients can assume.")
  static let policies = Field.commaStrings("policy_arns", "Policies for the credentials.")
  static let policyDocument = Field.string("policy_document", "A policy in JSON for the credentials.").asFreeText
  static let groups = Field.commaStrings(
    "iam_groups", "The groups of new IAM users. Their policies limit temporary credentials.")
  static let userTags = Field.keyValues("iam_tags", "The tags of new IAM users.")
  static let sessionTags = Field.keyValues("session_tags", "The tags of sessions with an assumed role.")
  static let externalID = Field.string("external_id", "The external ID that the assumed role requires.")
  static let boundary = Field.string("permissions_boundary_arn", "The permissions boundary of new IAM users.")
  static let userPath = Field.string("user_path", "The path of new IAM users. Default: /.")
  static let device = Field.string(
    "mfa_serial_number", "An MFA device of the engine's user. Requests then need its code.")
  static let defaultTTL = Field.duration("default_sts_ttl", "How long temporary credentials last by default.")
  static let maxTTL = Field.duration("max_sts_ttl", "How long they last at most.")
  static let olderARN = Field.string("arn", "Use role_arns or policy_arns.", deprecated: true)
  static let olderPolicy = Field.string("policy", "Use policy_document.", deprecated: true).asFreeText
}

extension AWSMount {
  private static let roles = "roles/"

  static let roleRoutes: [Route<AWSMount>] = [
    Route(
      "roles/", summary: "The names of all roles",
      [.list: { mount, _ in .keys(try mount.storage.list(roles)) }]),
    Route(
      "roles/{name}",
      fields: [
        name.description, Fields.type.description, Fields.roles.description, Fields.policies.description,
        Fields.policyDocument.description, Fields.groups.description, Fields.userTags.description,
        Fields.sessionTags.description, Fields.externalID.description, Fields.boundary.description,
        Fields.userPath.description, Fields.device.description, Fields.defaultTTL.description,
        Fields.maxTTL.description, Fields.olderARN.description, Fields.olderPolicy.description,
      ], summary: "A role: which credentials it issues, and with which rights",
      [
        .read: { mount, call in
          guard let role = try mount.role(call.capture(name.name)) else { return .none }
          return .data(role.object)
        },
        .update: { mount, call in
          let key = roles + call.capture(name.name)
          let older = try RoleRecord(olderFieldsOf: call)
          try mount.storage.transaction { transaction in
            let role = try RoleRecord(call, existing: try older ?? transaction.get(key).map { try RoleRecord($0) })
            if let older, role != older {
              throw EngineError.invalid("cannot supply deprecated role or policy parameters with other settings")
            }
            transaction.put(key, JSONText(role.object).bytes)
          }
          return older == nil ? .none : .warning("arn and policy are deprecated: use credential_type and its settings")
        },
        .delete: { mount, call in
          try mount.storage.delete(roles + call.capture(name.name))
          return .none
        },
      ]),
  ]

  func role(_ name: String) throws -> RoleRecord? {
    try storage.get(Self.roles + name).map { try RoleRecord($0.bytes) }
  }
}

extension RoleRecord {
  private static func invalid(_ reason: String) -> EngineError {
    .invalid(#"error(s) validating supplied role data: "1 error occurred:\n\t* \#(reason)\n\n""#)
  }

  /// The role that `arn` or `policy` describes. It replaces an existing one. Nil if the request has neither.
  fileprivate init?(olderFieldsOf call: Call) throws(EngineError) {
    let (arn, policy) = (try call[Fields.olderARN] ?? "", try call[Fields.olderPolicy] ?? "")
    if arn.isEmpty && policy.isEmpty { return nil }
    guard arn.isEmpty || policy.isEmpty else { throw .invalid("only one of policy or arn should be provided") }
    guard (try call[Fields.type] ?? "").isEmpty else {
      throw .invalid("cannot supply deprecated role or policy parameters with an explicit credential_type")
    }
    let parts = arn.split(separator: ":", omittingEmptySubsequences: false)
    let resource = parts.count == 6 && parts[0] == "arn" && parts[2] == "iam" ? String(parts[5]) : ""
    if arn.isEmpty {
      self.init(.userOrFederationToken)
      policyDocument = try Self.document(policy)
    } else if resource.hasPrefix("role/") {
      self.init(.assumedRole)
      roles = [arn]
    } else if resource.hasPrefix("policy/") {
      self.init(.user)
      policies = [arn]
    } else {
      throw .invalid("arn must be the ARN of a role or a policy")
    }
  }

  /// The policy without white space.
  private static func document(_ text: String) throws(EngineError) -> String {
    if text.isEmpty { return "" }
    guard let document = try? JSONParser.parse(text), document.objectValue != nil else {
      throw .invalid("cannot parse policy document: \"\(text)\"")
    }
    return JSONText(document).string
  }

  /// Changes the fields that the request contains, and validates the role.
  fileprivate init(_ call: Call, existing: RoleRecord?) throws(EngineError) {
    let name = try call[Fields.type].flatMap { $0.isEmpty ? nil : $0 } ?? existing?.type.rawValue ?? ""
    if name.isEmpty { throw Self.invalid("did not supply credential_type") }
    guard let type = CredentialType(rawValue: name) else { throw Self.invalid("unrecognized credential type: \(name)") }
    self = existing ?? RoleRecord(type)
    self.type = type
    if let value = try call[Fields.roles] { roles = value.filter { !$0.isEmpty } }
    if let value = try call[Fields.policies] { policies = value.filter { !$0.isEmpty } }
    if let value = try call[Fields.policyDocument] { policyDocument = try Self.document(value) }
    if let value = try call[Fields.groups] { groups = value.filter { !$0.isEmpty } }
    if let value = try call[Fields.userTags] { userTags = value }
    if let value = try call[Fields.sessionTags] { sessionTags = value }
    if let value = try call[Fields.externalID] { externalID = value }
    if let value = try call[Fields.boundary] { permissionsBoundary = value }
    if let value = try call[Fields.userPath] { userPath = value }
    if let value = try call[Fields.device] { mfaDevice = value }
    if let value = try call[Fields.defaultTTL] { defaultTTL = value }
    if let value = try call[Fields.maxTTL] { maxTTL = value }
    if maxTTL > .zero, defaultTTL > maxTTL {
      throw Self.invalid("\"default_sts_ttl\" value must be less than or equal to \"max_sts_ttl\" value")
    }
    let withoutEffect: [(String, Bool)] = [
      (Fields.groups.name, type == .sessionToken && !groups.isEmpty),
      (Fields.boundary.name, type != .user && !permissionsBoundary.isEmpty),
      (Fields.maxTTL.name, [.user, .userOrFederationToken].contains(type) && maxTTL > .zero),
      (Fields.policies.name, type == .sessionToken && !policies.isEmpty),
      (Fields.policyDocument.name, type == .sessionToken && !policyDocument.isEmpty),
    ]
    for (field, isSet) in withoutEffect where isSet { throw Self.invalid("\(field) does not apply to \(name)") }
    if !userPath.isEmpty, !userPath.hasPrefix("/") || !userPath.hasSuffix("/") {
      throw Self.invalid("user_path must begin and end with /")
    }
  }
}

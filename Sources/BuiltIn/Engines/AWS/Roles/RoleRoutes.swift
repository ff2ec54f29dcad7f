internal import EngineAPI
internal import Primitives

private enum Fields {
  static let olderARN = Field.string(
    "arn", "Use role_arns or policy_arns. It describes a whole role, so writing it resets the other settings.",
    deprecated: true)
  static let olderPolicy = Field.string(
    "policy", "Use policy_document. It describes a whole role, so writing it resets the other settings.",
    deprecated: true
  ).asFreeText
}

extension AWSMount {
  static let roleRoutes: [Route<AWSMount>] = [
    Route("roles/", summary: "The names of all roles").listing(\.roles),
    Route(
      "roles/{name}", fields: [name.description, Fields.olderARN.description, Fields.olderPolicy.description],
      summary: "A role: which credentials it issues, and with which rights",
      [.update: { mount, call in try mount.writeRole(call) }]
    ).storing(\.roles, [.read, .delete]),
  ]

  private func writeRole(_ call: Call) throws -> Reply {
    let older: AWSRoleRecord? = try AWSRoleRecord(olderFieldsOf: call)
    try roles[call.capture("name")].change { (role: inout AWSRoleRecord, isNew: Bool) in
      if let older {
        role = older
      } else if isNew, try (call[AWSRoleRecord.typeField] ?? "").isEmpty {
        throw AWSRoleRecord.invalid("did not supply credential_type")
      }
      try role.update(from: call, isNew: isNew)
      if let older, role != older {
        throw EngineError.invalid("cannot supply deprecated role or policy parameters with other settings")
      }
    }
    if older == nil { return .none }
    return .warning("arn and policy are deprecated: use credential_type and its settings")
  }
}

extension AWSRoleRecord {
  /// The role that `arn` or `policy` describes. It replaces an existing one. Nil if the request has neither.
  fileprivate init?(olderFieldsOf call: Call) throws(EngineError) {
    let arn = try call[Fields.olderARN] ?? ""
    let policy = try call[Fields.olderPolicy] ?? ""
    if arn.isEmpty && policy.isEmpty { return nil }
    guard arn.isEmpty || policy.isEmpty else { throw .invalid("only one of policy or arn should be provided") }
    guard (try call[Self.typeField] ?? "").isEmpty else {
      throw .invalid("cannot supply deprecated role or policy parameters with an explicit credential_type")
    }
    let parts = arn.split(separator: ":", omittingEmptySubsequences: false)
    let resource = parts.count == 6 && parts[0] == "arn" && parts[2] == "iam" ? String(parts[5]) : ""
    if arn.isEmpty {
      self.init(type: .userOrFederationToken)
      policyDocument = try Self.document(policy)
    } else if resource.hasPrefix("role/") {
      self.init(type: .assumedRole)
      roles = [arn]
    } else if resource.hasPrefix("policy/") {
      self.init(type: .user)
      policies = [arn]
    } else {
      throw .invalid("arn must be the ARN of a role or a policy")
    }
  }
}

internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let policy = Field.string("policy", "The policy in HCL or JSON, optionally encoded in base64.").asFreeText
  static let rules = Field.string("rules", "The legacy name of `policy`.", deprecated: true).olderName(of: "policy")
    .asFreeText
  static let name = Field.string("name", "The policy's name.")
  static let checkPaths: Field<Bool> = Field.bool(
    "check_paths", "Also compare the rules with the mounts that the caller may see, and return `findings`.")
}

extension SystemEngine {
  static let policyRoutes: [Route<SystemEngine>] = [
    Route(
      "policy/", traits: [.dataAtTop], summary: "List the policies", otherPaths: { _, _ in ["policies/acl"] },
      [.read: { try names($1, isLegacyPath: true) }, .list: { try names($1, isLegacyPath: true) }]),
    Route(
      "policy/{name...}", names: [.lowercased, .trimmed], otherNames: ["policies/acl/{name...}"],
      traits: [.dataAtTop, .pureReads],
      fields: [Fields.name.description, Fields.policy.description, Fields.rules.description],
      summary: "Read, write and delete a policy",
      [
        .read: { try read($1, field: "rules") }, .update: { try write($1, acceptsRules: true) },
        .delete: { try delete($1) },
      ]),
    Route(
      "policies/acl/", traits: .pureReads, summary: "List the policies", otherPaths: { _, _ in ["policy"] },
      [.list: { try names($1, isLegacyPath: false) }]),
    Route(
      "policies/acl/{name...}", names: [.lowercased, .trimmed], otherNames: ["policy/{name...}"], traits: .pureReads,
      fields: [Fields.name.description, Fields.policy.description], summary: "Read, write and delete a policy",
      [
        .read: { try read($1, field: "policy") }, .update: { try write($1, acceptsRules: false) },
        .delete: { try delete($1) },
      ]),
    Route(
      "policies/check", traits: [.noPolicy, .keepsConfiguration],
      fields: [Fields.policy.description, Fields.checkPaths.description],
      summary: "Check the text of a policy without storing it", [.update: { try check($1) }]),
  ]

  private static func name(_ call: Call) -> String { call.capture("name") }

  private static func names(_ call: Call, isLegacyPath: Bool) throws -> Reply {
    let names = try call.namespace.policies.names() + (call.namespace.id.isRoot ? [Policy.rootName] : [])
    if isLegacyPath { return .data(["keys": .strings(names), "policies": .strings(names)]) }
    return .keys(names)
  }

  private static func read(_ call: Call, field: String) throws -> Reply {
    let name = name(call)
    if name == "root", try call.namespace.id.isRoot { return .data(["name": "root", field: ""]) }
    guard let policy = try call.namespace.policies.policy(name) else { return .none }
    return .data(["name": .string(name), field: .string(policy.text)])
  }

  private static func write(_ call: Call, acceptsRules: Bool) throws -> Reply {
    let name = name(call)
    var warnings: [String] = []
    if call.spellings["name"] != name { warnings.append("policy name was converted to \(name)") }
    var text = try call[Fields.policy] ?? ""
    if text.isEmpty && acceptsRules, let rules = try call[Fields.rules], !rules.isEmpty {
      text = rules
      warnings.append("'rules' is deprecated, please use 'policy' instead")
    }
    guard !text.isEmpty else { throw EngineError.invalid("'policy' parameter not supplied or empty") }
    let policy: Policy
    do { policy = try Policy(new: name, text: PolicyText.decoded(text)) } catch {
      throw EngineError.invalid(error.description)
    }
    if name.containsByte(where: { $0 < 0x20 || $0 == 0x7F }) {
      throw EngineError.invalid("the name of a policy cannot contain control characters")
    }
    if name.contains("..") { throw EngineError.invalid("relative paths not supported") }
    if PolicyStore.immutable.contains(name) { throw EngineError.invalid("cannot update \"\(name)\" policy") }
    try call.refuseIneffectiveDenials(in: policy)
    try call.namespace.policies.put(policy)
    warnings += try policy.warnings + call.session.replacedFactors(around: policy)
    return Reply.warnings(warnings).warningInHeaders(call.hints(about: policy))
  }

  /// For editors. An invalid policy gets a normal response here, not an error.
  private static func check(_ call: Call) throws -> Reply {
    let text = try call[Fields.policy] ?? ""
    let policy: Policy
    do { policy = try Policy(new: "checked", text: PolicyText.decoded(text)) } catch {
      return .data(["valid": false, "error": .string(error.description), "warnings": []])
    }
    var data: JSONObject = ["valid": true, "error": "", "warnings": .strings(policy.warnings)]
    data["rules"] = policy.ruleSummary
    if try call[Fields.checkPaths] == true {
      data["findings"] = .array(try RuleCheck(policy.outlines, call).findings().map(\.json))
    }
    return .data(data)
  }

  private static func delete(_ call: Call) throws -> Reply {
    let name = name(call)
    if PolicyStore.immutable.contains(name) { throw EngineError.invalid("cannot delete \"\(name)\" policy") }
    if name == "default" { throw EngineError.invalid("cannot delete default policy") }
    // A policy that cannot be read exists.
    let exists = (try? call.namespace.policies.exists(name)) ?? true
    try call.namespace.policies.delete(name)
    return exists ? .none : .unchanged(because: "no policy has this name")
  }
}

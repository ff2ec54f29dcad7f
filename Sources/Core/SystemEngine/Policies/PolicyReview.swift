internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

extension SystemEngine {
  static let policyReviewRoutes: [Route<SystemEngine>] = [
    Route(
      "policies/review", traits: .sudo, summary: "List the stored rules that do not do just what they say",
      [.read: { try review($1) }])
  ]

  private static func review(_ call: Call) throws -> Reply {
    let namespace = try call.namespace
    let policies = try namespace.policies.names().compactMap { try namespace.policies.policy($0) }
    let withheld = WithheldRules(
      of: policies, subjects: namespace.identity.entityIDs.lazy.compactMap { namespace.templateSubject($0) })
    let findings = try policies.flatMap { policy in
      try policy.findings(withheld) { path in
        let destination = try call.destination(of: path)
        let rights = PathRights(.read, path: destination.path, in: try destination.call.session)
        let prefix = destination.prefix
        return (prefix + rights.path, rights.meaning.seenFromAbove(prefix: prefix), rights.hasOtherPaths)
      }.map { finding -> JSONValue in
        [
          "policy": .string(policy.name), "line": .int(finding.line), "path": .string(finding.path),
          "kind": .string(finding.kind.rawValue), "text": .string(finding.text),
        ]
      }
    }
    let ineffective = try policies.flatMap { policy in
      try call.rulesWithoutData(in: policy).map { found -> JSONValue in
        let denies = found.rule.denies
        return [
          "policy": .string(policy.name), "line": .int(found.rule.line), "path": .string(found.rule.path),
          "kind": denies ? "ineffective_deny" : "ineffective_grant",
          "text": .string("This \(denies ? "deny" : "rule") \(found.consequence)"),
        ]
      }
    }
    return .data(["findings": .array(ineffective + findings)])
  }
}

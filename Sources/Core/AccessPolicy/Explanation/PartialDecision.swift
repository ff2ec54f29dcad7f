package import JSONText
internal import Primitives

/// The decision about a request if some of its values are unknown, as in an audit log.
package enum PartialDecision: Sendable, Equatable {
  /// The rules that grant the request.
  case allowed([RuleReference])
  /// The reason and the rules that decide.
  case refused(DenialReason, [RuleReference])
  case missingSudo([RuleReference])
  /// Why no decision is possible.
  case unknown(String)
}

extension PolicySet {
  /// - Parameters:
  ///   - isHidden: whether a parameter's value is only a hash.
  ///   - knowsSubject: false if some template values are unknown. A rule that is omitted for that reason could decide.
  package func judge(
    _ request: AccessRequest, isHidden: (JSONValue) -> Bool, knowsSubject: Bool
  ) -> PartialDecision {
    if acl.isRoot || request.operation == .help { return .allowed([]) }
    let path = acl.bytes(request.path, of: request.operation)
    if !knowsSubject, let source = unresolved.first(where: { path.starts(with: $0.literalPrefix) }) {
      return .unknown("a template in \"\(source.policy.name)\" has an unknown value")
    }
    guard let rule = acl.rule(for: request.operation, path: request.path) else { return .refused(.noRule, []) }
    let stanzas = sources[acl.pattern(of: rule, path: path)] ?? []
    let parameters = rule.permissions.parameters
    let hidden = request.parameters.members.filter { member in
      guard request.operation.hasParameters, Self.containsHidden(member.value, isHidden) else { return false }
      let name = member.name.lowercased()
      return parameters.allowed[name]?.isEmpty == false || parameters.denied[name]?.isEmpty == false
    }
    // First assume that all hidden values are allowed. If the request is denied nevertheless, the decision is certain.
    let verdict = request.route.ofRules.verdict {
      acl.decide(request.operation, path: request.path, meaning: RequestMeaning()) {
        $0.withoutValues(of: hidden.map { $0.name.lowercased() })
          .refusal(request.operation, request.parameters, nil, wrapTTL: request.wrapTTL)
      }
    }
    switch (verdict, hidden.first) {
    case (.denied(.missingSudo), _): return .missingSudo(stanzas.map(\.reference))
    case (.denied(let refusal), _): return .refused(refusal, stanzas.map(\.reference))
    case (_, let member?):
      return .unknown("the rule compares the value of \"\(member.name)\", which the log does not show")
    case (.needsApproval, nil): return .refused(.needsApproval, stanzas.map(\.reference))
    case (.open, nil), (.allowed, nil), (.routeDecides, nil):
      let needed = CapabilitySet(request.operation)
      return .allowed(stanzas.filter { $0.rule.permissions.capabilities.contains(needed) }.map(\.reference))
    }
  }

  private static func containsHidden(_ value: JSONValue, _ isHidden: (JSONValue) -> Bool) -> Bool {
    switch value {
    case .array(let values): values.contains { containsHidden($0, isHidden) }
    case .object(let object): object.members.contains { containsHidden($0.value, isHidden) }
    default: isHidden(value)
    }
  }

  /// All rules of a policy.
  package func rules(of policy: String) -> [RuleReference] {
    levels.flatMap { level in
      level.policies.filter { $0.name == policy }.flatMap(\.rules).map {
        $0.reference(in: PolicyName(policy, in: level.namespace))
      }
    }
  }
}

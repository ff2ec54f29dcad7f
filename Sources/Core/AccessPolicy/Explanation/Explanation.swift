internal import JSONText
internal import Primitives

/// Why a request is allowed or denied: the checked policies, the rule that decides, and what is missing.
package struct Explanation: Sendable {
  /// A rule that matches the path, and its priority.
  package struct MatchingRule: Sendable {
    /// The path as in a policy, with the values of templates.
    package let pattern: String
    package let sources: [RuleReference]
    /// The combined capabilities of the sources.
    package let capabilities: [String]
    package let decides: Bool
    /// Why the rule decides or does not decide.
    package let why: String
  }

  /// How one policy of the token contributes.
  package struct PolicySummary: Sendable {
    package let policy: String
    package let namespace: String
    package let exists: Bool
    package let rules: Int
    package let matching: Int
  }

  package struct MissingRight: Sendable, Equatable {
    /// `capability`, `sudo`, `approval`, `wrapping`, `required_parameter`, `denied_parameter` or `allowed_parameter`.
    package let kind: String
    /// The capability or the parameter; empty for wrapping.
    package let name: String
    package let text: String
  }

  package let request: AccessRequest
  /// The namespace to which the request's path is relative.
  package let namespace: String
  /// The namespace to which the patterns and the smallest rule are relative.
  package let tokenNamespace: String
  package let isAllowed: Bool
  package let isRoot: Bool
  package let refusal: DenialReason?
  /// Not empty if their approvals are all that the request lacks.
  package let factors: [ControlGroup.Factor]
  package let reason: String
  package let policies: [PolicySummary]
  /// The matching rules, sorted by priority. The first one decides.
  package let candidates: [MatchingRule]
  package let missing: [MissingRight]
  /// Rules that could match if their templates had values for the token's entity.
  package let skipped: [RuleReference]
  /// HCL; nil if the request is allowed, or if no additional rule helps.
  package let minimalRule: String?
  /// A side effect of adding the rule, or why there is no rule.
  package let note: String

  package var needsApproval: Bool { !factors.isEmpty }
}

extension PolicySet {
  /// The maximum number of matching rules in an explanation.
  private static let maxMatchingRules = 50
  private static let withheldNote =
    "the rule grants nothing, because the value of a template is empty or has a slash; see allow_slashes_in_templates"

  /// - Parameter recorded: the recorded reason of an earlier denial. Use it if the values of the parameters are no
  ///   longer available.
  package func explain(_ request: AccessRequest, refusal recorded: DenialReason? = nil) -> Explanation {
    let decision = decide(request)
    var control: ControlGroup?
    var refusal = recorded
    switch request.route.ofRules.verdict({ decision }) {
    case .needsApproval(let missing, _) where recorded == nil:
      control = missing
      refusal = .needsApproval
    case .denied(let reason): refusal = recorded ?? reason
    default: break
    }
    let isAllowed = refusal == nil
    // A request can lack `sudo` and something else. The explanation names both.
    let lacksSudo = request.needsSudo && !(decision.controlled?.hasSudo ?? decision.hasSudo)
    if refusal == .missingSudo { refusal = nil }
    let deciding =
      decision.isRoot || request.operation == .help ? nil : decidingRule(request)
    let path = acl.bytes(request.path, of: request.operation)
    let winner = deciding.map { acl.pattern(of: $0, path: path) }
    let matching = decision.isRoot ? [] : matchingRules(request, winner: winner)
    let isWithheld = winner.flatMap { sources[$0] }?.contains { $0.isWithheld } == true
    var minimalRule = MinimalRule.none
    if recorded?.parameter != nil {
      minimalRule = .withoutParameters
    } else if !isAllowed, control == nil {
      minimalRule = MinimalRule(for: request, in: self, deciding: deciding?.permissions, pattern: winner)
    }
    return Explanation(
      request: request, namespace: target, tokenNamespace: levels.first?.namespace ?? target, isAllowed: isAllowed,
      isRoot: decision.isRoot, refusal: refusal, factors: control?.factors ?? [],
      reason: reason(request, decision, refusal, lacksSudo: lacksSudo), policies: policySummaries(matching),
      candidates: candidates(matching, winner: winner, deciding),
      missing: missingRights(request, refusal, lacksSudo: lacksSudo),
      skipped: unresolved.filter { path.starts(with: $0.literalPrefix) }.map(\.reference),
      minimalRule: minimalRule.text, note: isWithheld && !isAllowed ? Self.withheldNote : minimalRule.note)
  }

  /// All matching rules: the one that decides, then the others by priority.
  private func matchingRules(_ request: AccessRequest, winner: PolicyPath?) -> [(pattern: PolicyPath, order: RuleOrder)]
  {
    let path = acl.bytes(request.path, of: request.operation)
    var rules = sources.keys.compactMap { pattern in
      RuleOrder(
        pattern.normalized(for: request.meaning.prefixed(acl.base)), path: path, isList: request.operation.listsNames
      ).map {
        (pattern: pattern, order: $0)
      }
    }.sorted { $0.order < $1.order }
    guard let winner else { return rules }
    var order = rules.firstIndex { $0.pattern == winner }.map { rules.remove(at: $0).order } ?? RuleOrder(.otherPath)
    if let next = rules.first?.order, !(order < next),
      next.attempt != .patternWithoutSlash || order.attempt != .pattern
    {
      order = RuleOrder(.otherSpelling)
    }
    return [(winner, order)] + rules
  }

  private func candidates(
    _ matching: [(pattern: PolicyPath, order: RuleOrder)], winner: PolicyPath?, _ deciding: DecidingRule?
  ) -> [Explanation.MatchingRule] {
    let first = matching.first { $0.pattern == winner }
    return matching.prefix(Self.maxMatchingRules).map { pattern, order in
      let decides = pattern == winner
      let isOfCeiling = decides && (sources[pattern] == nil || deciding?.denies == true)
      let stanzas = (isOfCeiling ? ceilingSources[pattern] : nil) ?? sources[pattern] ?? []
      var joined = stanzas.first?.rule.permissions ?? .denied
      for stanza in stanzas.dropFirst() { joined.join(stanza.rule.permissions) }
      let why: String
      if decides {
        let next = matching.first { $0.pattern != winner }
        why =
          next.map { "has priority over \"\($0.pattern.policySyntax)\": " + order.reasonForPriority(over: $0.order) }
          ?? "the only rule that matches"
      } else {
        why =
          first.map {
            "has lower priority than \"\($0.pattern.policySyntax)\": " + $0.order.reasonForPriority(over: order)
          } ?? ""
      }
      return Explanation.MatchingRule(
        pattern: pattern.policySyntax, sources: stanzas.map(\.reference), capabilities: joined.names, decides: decides,
        why: why)
    }
  }

  private func policySummaries(_ matching: [(pattern: PolicyPath, order: RuleOrder)]) -> [Explanation.PolicySummary] {
    let hits = matching.flatMap { sources[$0.pattern] ?? [] }
    return levels.flatMap { level -> [Explanation.PolicySummary] in
      func summary(_ name: String, _ policy: Policy?) -> Explanation.PolicySummary {
        Explanation.PolicySummary(
          policy: name, namespace: level.namespace, exists: policy != nil, rules: policy?.rules.count ?? 0,
          matching: hits.count { $0.policy == PolicyName(name, in: level.namespace) })
      }
      return level.policies.map { summary($0.name, $0) } + level.absent.map { summary($0, nil) }
    }
  }

  private func quoted(_ policy: PolicyName) -> String {
    let place = policy.namespace.isEmpty ? "the root namespace" : "the namespace \(policy.namespace)"
    return "\"\(policy.name)\"" + (policy.namespace == target ? "" : " of " + place)
  }

  private func reason(
    _ request: AccessRequest, _ decision: AccessDecision, _ refusal: DenialReason?, lacksSudo: Bool
  ) -> String {
    if decision.isRoot { return "the root policy allows everything" }
    if request.operation == .help { return "every valid token can read the help of a path" }
    if let refusal { return refusal.description }
    if lacksSudo { return DenialReason.missingSudo.description }
    return "granted by " + decision.grantingPolicies.map(quoted).joined(separator: ", ")
  }

  private func missingRights(
    _ request: AccessRequest, _ refusal: DenialReason?, lacksSudo: Bool
  ) -> [Explanation.MissingRight] {
    var missingRights: [Explanation.MissingRight] = []
    if let refusal {
      let name = refusal.parameter ?? (refusal.kind == "capability" ? request.operation.rawValue : "")
      let text = refusal.kind == "capability" ? "the capability \"\(name)\" on the path" : refusal.description
      missingRights.append(Explanation.MissingRight(kind: refusal.kind, name: name, text: text))
    }
    if lacksSudo {
      missingRights.append(
        Explanation.MissingRight(
          kind: "sudo", name: "sudo", text: "the capability \"sudo\", because the path is protected"))
    }
    return missingRights
  }
}

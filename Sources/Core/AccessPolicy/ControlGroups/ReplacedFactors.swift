internal import Primitives

extension Policy {
  package var hasFactors: Bool { rules.contains { !$0.permissions.control.isEmpty } }

  /// Warnings about the rules of this policy that take priority over a controlled rule of `other`, and grant without
  /// its factors what it controls.
  package func replacedFactors(of other: Policy) -> [String] {
    // The work grows with the product of the rules and of their lengths, and a warning is not worth much of it.
    var budget = 20_000_000
    var warnings: [String] = []
    for general in other.rules where !general.permissions.control.isEmpty {
      for rule in rules {
        budget -= (rule.text.utf8.count + 16) * (general.text.utf8.count + 16)
        if budget < 0 { return warnings }
        guard rule.replacesFactors(of: general) else { continue }
        warnings.append(
          "path \"\(rule.text)\" of the policy \(name) is more specific than \"\(general.text)\" of \(other.name), "
            + "and replaces its control_group for tokens that have both rules")
      }
    }
    return warnings
  }
}

extension Policy.Rule {
  fileprivate func replacesFactors(of general: Policy.Rule) -> Bool {
    let lost = general.permissions.control.concerning(permissions.capabilities)?.factors ?? []
    guard !lost.allSatisfy(permissions.control.factors.contains),
      let theirs = PolicyPath(general.path.sample).precedence,
      PolicyPath(path.sample).precedence.map({ $0 > theirs }) ?? true
    else { return false }
    return RuleOutline(rule: self).shape.overlaps(RuleOutline(rule: general).shape)
  }
}

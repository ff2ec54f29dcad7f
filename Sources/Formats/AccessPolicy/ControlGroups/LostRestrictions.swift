internal import Primitives

/// What a rule can take away from the grants of other rules.
package enum Restrictions: Sendable {
  case factors
  /// Also `deny` and the filters of lists.
  case all
}

extension [PolicyLevel] {
  /// A policy with a rule that `remaining` lacks, and without which `remaining` can grant more.
  package func policy(imposing restrictions: Restrictions, on remaining: [PolicyLevel], target: String) -> PolicyName? {
    let kept: [PlacedRule] = remaining.rules(for: target).filter { $0.pattern != nil }
    let keptByPattern: [PolicyPath?: [PlacedRule]] = Dictionary(grouping: kept, by: \.pattern)
    // The work grows with the product of the rules and of their lengths. Beyond this, a rule counts as needed.
    var budget: Int = 200_000_000
    for lost in rules(for: target) where lost.pattern != nil {
      guard lost.rule.permissions.imposes(restrictions, on: Permissions(.everything)),
        keptByPattern[lost.pattern]?.contains(where: { $0.policy == lost.policy }) != true
      else { continue }
      for other in kept {
        budget -= (lost.rule.text.utf8.count + 16) * (other.rule.text.utf8.count + 16)
        if budget < 0 { return lost.policy }
        if lost.rule.permissions.imposes(restrictions, on: other.rule.permissions), lost.overrides(other) {
          return lost.policy
        }
      }
    }
    return nil
  }
}

extension Permissions {
  fileprivate func imposes(_ restrictions: Restrictions, on other: Permissions) -> Bool {
    guard other.capabilities.grantsAnything else { return false }
    if restrictions == .all, capabilities.contains(.deny) || !keyFilters.isEmpty { return true }
    return control.concerning(other.capabilities)?.factors.allSatisfy(other.control.factors.contains) == false
  }
}

extension PlacedRule {
  /// Whether this rule has a say about a path that the other one matches.
  fileprivate func overrides(_ other: PlacedRule) -> Bool {
    if let mine: Precedence = pattern?.precedence {
      guard let theirs: Precedence = other.pattern?.precedence, theirs <= mine else { return false }
    }
    return shape.overlaps(other.shape)
  }

  private var shape: PathShape {
    (PathShape(String(decoding: prefix, as: UTF8.self)) + RuleOutline(rule: rule).shape).lowercased
  }
}

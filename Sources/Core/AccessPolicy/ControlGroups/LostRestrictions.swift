internal import Primitives

/// What a rule can take away from the grants of other rules.
package enum Restrictions: Sendable {
  case factors
  /// Also `deny` and the filters of lists.
  case all
}

extension [PolicyLevel] {
  /// A policy with a rule that `remaining` lacks, and without which `remaining` can grant more.
  /// - Parameter routes: those of the mounts that a rule with this literal start can name.
  package func policy(
    imposing restrictions: Restrictions, on remaining: [PolicyLevel], target: String,
    routes: (_ start: String) throws -> [LinkedRoute]
  ) rethrows -> PolicyName? {
    let kept = remaining.rules(for: target).filter { $0.pattern != nil }
    let keptByPattern = Dictionary(grouping: kept, by: \.pattern)
    // The work grows with the product of the rules and of their lengths. Beyond this, a rule counts as needed.
    var budget = 200_000_000
    for lost in rules(for: target) where lost.pattern != nil {
      let imposed = lost.permissions
      guard imposed.imposes(restrictions, on: Permissions(.everything)) else { continue }
      let alike = keptByPattern[lost.pattern] ?? []
      if alike.contains(where: { $0.policy == lost.policy && $0.rule.text == lost.rule.text }) { continue }
      let linked =
        imposed.control.isEmpty ? [] : try routes(String(decoding: lost.literalPrefix, as: UTF8.self))
      for other in kept {
        budget -= (lost.rule.text.utf8.count + 16 + linked.count) * (other.rule.text.utf8.count + 16)
        if budget < 0 { return lost.policy }
        guard imposed.imposes(restrictions, on: other.permissions) else { continue }
        if lost.overrides(other) || lost.controls(other, through: linked) { return lost.policy }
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
    guard let pattern, let otherPattern = other.pattern else { return false }
    let mine = shape
    let theirs = other.shape
    let slash = PathShape("/")
    // A scan also returns the names below its folder, unless a rule for them hides them.
    if other.rule.permissions.capabilities.contains(.scan), !otherPattern.parts.isOpen,
      mine.overlaps(theirs + .anyText)
    {
      return true
    }
    // Only a rule that spells the names alike makes an exception.
    if let rank = pattern.precedence, pattern.isSpelledLike(otherPattern) {
      guard let otherRank = otherPattern.precedence, otherRank <= rank else { return false }
    }
    // Lists and some routes mean the same with and without a final slash.
    return mine.overlaps(theirs) || (mine + slash).overlaps(theirs) || mine.overlaps(theirs + slash)
  }

  /// Whether this rule's factors can apply, by another name or path, to a request that the other rule allows.
  fileprivate func controls(_ other: PlacedRule, through routes: [LinkedRoute]) -> Bool {
    if routes.isEmpty { return false }
    // Then it competes for each such request itself.
    if case .prefix(let start)? = pattern, other.literalPrefix.starts(with: start) { return false }
    // Nearly every token has `default`. Its rules for leases and the own entity would reach all of their mounts.
    let isDefault = other.policy.name == "default"
    let mine = shape
    let theirs = other.shape
    return routes.contains { $0.leads(from: theirs, to: mine, nearby: isDefault) }
  }

  private var shape: PathShape {
    (PathShape(String(decoding: prefix, as: UTF8.self)) + RuleOutline(rule: rule).shape).lowercased
  }
}

package import Primitives

/// How the access of one token to some paths differs between two sets of policies.
package struct AccessDifference: Sendable {
  package enum Effect: String, Sendable, CaseIterable {
    case gains, loses
    /// Those of `gains` that a `deny` has withheld.
    case liftedDenials = "lifted_denials"
    case liftedApprovals = "lifted_approvals"
    case addedApprovals = "added_approvals"
    /// Other rules on parameters or wrapping, or other filters of lists, apply.
    case changedLimits = "changed_limits"
  }

  /// A deciding rule's paths, and the policies that have such a rule.
  struct Decider: Hashable {
    let region: PathRegion
    let policies: [PolicyName]
  }

  /// Gives the request for an operation: the normal form of its path, and what its route declares.
  package typealias Meaning = (_ operation: AccessOperation, _ path: String, _ acl: CompiledACL) -> AccessRequest

  let region: PathRegion
  package let before: PathOutcome
  package let after: PathOutcome
  let deciders: (before: Decider?, after: Decider?)

  /// In the syntax of policies. A more specific difference, or an unchanged more specific rule, is an exception.
  package var path: String { region.text }

  package func capabilities(_ effect: Effect) -> StringSet {
    let kept = StringSet(before.capabilities.filter(after.capabilities.contains))
    return switch effect {
    case .gains: after.capabilities.subtracting(kept)
    case .loses: before.capabilities.subtracting(kept)
    case .liftedDenials: before.isDenied ? after.capabilities : []
    case .liftedApprovals: StringSet(kept.filter { !before.factors(of: $0).isSubset(of: after.factors(of: $0)) })
    case .addedApprovals: StringSet(kept.filter { !after.factors(of: $0).isSubset(of: before.factors(of: $0)) })
    case .changedLimits: before.limits == after.limits ? [] : kept
    }
  }

  package var isEmpty: Bool { Effect.allCases.allSatisfy { capabilities($0).isEmpty } }

  /// Whether somebody who may read only some policies could work out `path`.
  package func isKnown(mayRead: (_ policy: String, _ isAfter: Bool) throws -> Bool) rethrows -> Bool {
    let known = try [(deciders.before, false), (deciders.after, true)].map { decider, isAfter in
      (decider?.region, try decider?.policies.contains { try mayRead($0.name, isAfter) } ?? true)
    }
    return known.allSatisfy(\.1) || known.contains { $0.1 && ($0.0 == region || $0.0?.folder == region) }
  }
}

extension CompiledACL {
  private static let maxPairsOfRules: Int = 500_000

  /// Finds all differences to other policies. Nil if they have too many rules for that.
  ///
  /// The most specific rule decides. So access can change only where a changed rule decides on one side, and it is the
  /// same throughout the paths that this rule has in common with the deciding rule of the other side.
  package func differences(to after: CompiledACL, meaning: AccessDifference.Meaning) -> [AccessDifference]? {
    let changed = Set(rules.keys).union(after.rules.keys).filter { pattern in
      rules[pattern].flatMap { old in after.rules[pattern].map(old.decidesLike) } != true
    }
    return comparisons(with: after, around: changed, meaning: meaning)?.filter { !$0.isEmpty }
  }

  /// One comparison for each pair of rules that decide, on the two sides, about paths of these patterns.
  func comparisons(with after: CompiledACL, around patterns: Set<PolicyPath>, meaning: AccessDifference.Meaning)
    -> [AccessDifference]?
  {
    let all = Set(rules.keys).union(after.rules.keys).map(PathRegion.init)
    guard patterns.count * all.count <= Self.maxPairsOfRules else { return nil }
    let regions = Set(patterns.map(PathRegion.init).flatMap { region in all.compactMap(region.intersection) })
    let maxDepth = (all.map(\.depth).max() ?? 0) + 1
    var found: [[AccessDifference.Decider?]: AccessDifference] = [:]
    var folders: [PathRegion: AccessDifference] = [:]
    for region in regions {
      for path in region.samples(maxDepth: maxDepth) where !path.hasSuffix("/") {
        let deciders = [decider(of: path), after.decider(of: path)]
        guard found[deciders] == nil, let first = deciders[0] ?? deciders[1] else { continue }
        let common = deciders[1]?.region.intersection(first.region) ?? first.region
        found[deciders] = comparison(with: after, at: path, as: common, meaning)
      }
      guard let folder = region.folder ?? (region.text.hasSuffix("/") ? region : nil),
        let path = folder.samples(maxDepth: 0).first, let inner = region.samples(maxDepth: 0).first
      else { continue }
      let list = comparison(with: after, at: path, as: folder, meaning)
      let contents = comparison(with: after, at: inner, as: region, meaning)
      if folder == region || !list.listsLike(contents) { folders[folder] = list }
    }
    return (Array(found.values) + folders.values).sorted { $0.path < $1.path }
  }

  private func comparison(
    with after: CompiledACL, at path: String, as region: PathRegion, _ meaning: AccessDifference.Meaning
  ) -> AccessDifference {
    // The paths of a pattern can have different routes, so there only the rules are compared.
    func outcome(_ acl: CompiledACL) -> PathOutcome {
      if region.isOnePath { return acl.outcome(at: path, meaning) }
      return acl.outcome(ofRulesFor: meaning(AccessOperation(askedAt: path), path, acl))
    }
    return AccessDifference(
      region: region, before: outcome(self), after: outcome(after),
      deciders: (decider(of: path), after.decider(of: path)))
  }

  private func decider(of path: String) -> AccessDifference.Decider? {
    let operation = AccessOperation(askedAt: path)
    return rule(for: operation, path: path).map { rule in
      AccessDifference.Decider(
        region: PathRegion(pattern(of: rule, path: bytes(path, of: operation))), policies: rule.permissions.policyNames)
    }
  }
}

extension AccessDifference {
  fileprivate func listsLike(_ other: AccessDifference) -> Bool {
    ["list", "scan"].allSatisfy { name in
      [(before, other.before), (after, other.after)].allSatisfy { mine, theirs in
        mine.capabilities.contains(name) == theirs.capabilities.contains(name)
          && mine.factors(of: name) == theirs.factors(of: name)
      }
    }
  }
}

extension Policy {
  /// The policy for a holder that is no person, with each template as a name of its own.
  package var withLiteralTemplates: Policy {
    guard templated else { return self }
    var policy = self
    for index in rules.indices { policy.rules[index].path = rules[index].path.asLiteral }
    return policy
  }
}

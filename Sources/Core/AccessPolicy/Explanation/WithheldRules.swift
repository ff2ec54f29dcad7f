package import IdentityTemplates
internal import Primitives

/// Counts the entities to which a templated rule grants nothing. Most rules use the same few templates, so each entity
/// is examined once for each distinct use, not for each rule.
package struct WithheldRules {
  private struct Use: Hashable {
    let placements: [PathTemplate.Placement]
    let allowsSlashes: Bool

    /// Nil for a rule that is never withheld.
    init?(_ rule: Policy.Rule) {
      guard rule.path.isTemplated, !rule.permissions.capabilities.contains(.deny) else { return nil }
      placements = rule.path.placements
      allowsSlashes = rule.allowsSlashes
    }
  }

  private let counts: [Use: Int]

  /// - Parameter subjects: all entities. They are read only if a rule has a template.
  package init(of policies: [Policy], subjects: some Sequence<TemplateSubject>) {
    let examples = Dictionary(policies.flatMap(\.rules).compactMap { rule in Use(rule).map { ($0, rule) } }) { $1 }
    var counts: [Use: Int] = [:]
    if !examples.isEmpty {
      for subject in subjects {
        for (use, rule) in examples where rule.isWithheld(from: subject) { counts[use, default: 0] += 1 }
      }
    }
    self.counts = counts
  }

  func entityCount(of rule: Policy.Rule) -> Int { Use(rule).flatMap { counts[$0] } ?? 0 }
}

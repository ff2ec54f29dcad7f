package import AccessPolicy
internal import EngineAPI
internal import Primitives

extension Session {
  private static let comparisonTime: TimeSpan = .seconds(1)
  private static let maximumWarnings: Int = 10

  /// Warnings about the rules that replace factors, between a stored policy and those that the caller may read.
  package func replacedFactors(around policy: Policy) throws -> [String] {
    guard let store = namespace?.policies else { return [] }
    let deadline = Deadline(after: Self.comparisonTime)
    var warnings = policy.replacedFactors(of: policy)
    for name in try policy.hasFactors ? store.names() : store.namesThatMayHaveFactors() where name != policy.name {
      if deadline.hasPassed || warnings.count >= Self.maximumWarnings { break }
      guard let other = try? store.policy(name), try wouldAllow(.read, path: "sys/policies/acl/" + name) else {
        continue
      }
      warnings += policy.replacedFactors(of: other) + other.replacedFactors(of: policy)
    }
    return Array(warnings.prefix(Self.maximumWarnings))
  }
}

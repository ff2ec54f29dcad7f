internal import Identity
internal import Primitives
internal import Tokens

/// The tokens that the rows of entities need, in limited memory.
///
/// Tokens of one entity with the same policies have the same access. So one of them can stand for the others, which are
/// only counted.
struct TokenSamples {
  /// Beyond this number, an entity keeps one token for each set of policies.
  private static let maxTokens: Int = 2000

  private var byEntity: StringMap<[PolicyHolder]> = [:]
  private var count: Int = 0
  /// The entities that came after a report's rows were all taken.
  private(set) var omittedEntityIDs: StringSet = []

  /// Sorted.
  var entityIDs: [String] { byEntity.keys.sorted() }

  subscript(entityID: String) -> [PolicyHolder] { byEntity[entityID] ?? [] }

  mutating func add(_ token: PolicyHolder) {
    guard let id = token.entity?.id else { return }
    guard byEntity[id] != nil || byEntity.count < HolderRows.maxOfKind else {
      omittedEntityIDs.insert(id)
      return
    }
    let alike = self[id].filter { $0.hasSameAccess(as: token) }
    if let last = alike.last, count >= Self.maxTokens || alike.count >= HolderReport.maxSources {
      last.omittedTokens += 1
    } else {
      byEntity[id, default: []].append(token)
      count += 1
    }
  }
}

extension PolicyHolder {
  fileprivate func hasSameAccess(as other: PolicyHolder) -> Bool {
    policies == other.policies && identityPolicies == other.identityPolicies && approvalID == other.approvalID
      && hasNamedPolicies == other.hasNamedPolicies
  }
}

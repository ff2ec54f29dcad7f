internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

/// Examines all holders of a namespace, without ever having all entities or tokens in memory.
extension HolderReport {
  /// How many tokens and entities a quick report examines.
  private static let quickCount: Int = 2000

  /// - Parameters:
  ///   - listsTokensOfEntities: false if the row of an entity is enough for its tokens.
  ///   - judge: sees an entity with only those of its tokens that it has accepted themselves. It must accept an entity
  ///     that has such a token.
  func rows(
    ofAllIn directory: HolderDirectory, _ call: Call, isQuick: Bool = false, listsTokensOfEntities: Bool = true,
    judge: Judge
  ) throws -> [JSONValue] {
    let maxCount = isQuick ? Self.quickCount : .max
    let named = try rows(directory.all, judge: judge)
    var tokens = HolderRows()
    var samples = TokenSamples()
    gaps += try LiveTokens(call, maxCount: maxCount).forEach { token in
      guard let fields = try judge(token) else { return }
      samples.add(token)
      if listsTokensOfEntities || token.entity == nil { try add(token, to: &tokens, fields: fields) }
    }
    let entities = try rowsOfEntities(call, maxCount: maxCount, samples, judge: judge)
    return named + entities + finish(tokens)
  }

  private func rowsOfEntities(_ call: Call, maxCount: Int, _ samples: TokenSamples, judge: Judge) throws -> [JSONValue]
  {
    let identity = try call.namespace.identity
    let count = identity.entityCount
    // The row of a token refers to that of its entity, so the entities of accepted tokens are always examined.
    let ids = count <= maxCount ? identity.entityIDs : samples.entityIDs
    let deadline = Deadline(after: HolderDirectory.timeLimit)
    var rows = HolderRows()
    var examined = 0
    for id in ids where !deadline.hasPassed {
      examined += 1
      if samples.omittedEntityIDs.contains(id) {
        rows.omit(.entity)
      } else if let entity = identity.entity(id: id) {
        let holder = PolicyHolder(entity, tokens: samples[id])
        if let fields = try judge(holder) { try add(holder, to: &rows, fields: fields) }
      }
    }
    if examined < ids.count || count > maxCount { gaps.append("Only \(examined) of \(count) entities were examined.") }
    return finish(rows)
  }
}

internal import Primitives
internal import StorageAPI

/// Earlier releases gave an orphan the entity of its maker, and with it the policies of that entity.
extension TokenStore {
  /// True for such an orphan, and for a child that an interrupted removal has left. The records of earlier releases do
  /// not tell whether the entity came from `entity_alias`; the caller has to find that out.
  func mayHaveMakersEntity(_ entry: TokenEntry) throws -> Bool {
    guard !entry.entityID.isEmpty, entry.isMadeByToken, !entry.keepsEntity else { return false }
    guard let parent = entry.parent else { return true }
    return try load(parent.key)?.entry.removedEntityID == entry.entityID
  }

  /// Removes the entity from the token and from the descendants that have inherited it. Parents come first: from then
  /// on, their new children and their batch tokens do not get it.
  /// - Parameter isInherited: false for a descendant that has the same entity by its own `entity_alias`.
  /// - Returns: the number of changed tokens.
  func removeEntity(from entry: TokenEntry, isInherited: (TokenEntry) throws -> Bool) throws -> Int {
    var open = try removeEntity(keys: [entry.key]) { $0.accessor == entry.accessor && $0.entityID == entry.entityID }
    var count = open.count
    while let parent = open.popLast() {
      var after: String?
      repeat {
        let children = try store.list(TokenPaths.children(parent.key), after: after, limit: Self.changesPerBatch)
        let changed = try removeEntity(keys: children) {
          try $0.parent?.accessor == parent.accessor && $0.entityID == entry.entityID && !$0.keepsEntity
            && isInherited($0)
        }
        open += changed
        count += changed.count
        after = children.count == Self.changesPerBatch ? children.last : nil
      } while after != nil
    }
    return count
  }

  private static let changesPerBatch = 128

  /// Changes the matching tokens in one commit. Standbys drop them from their caches, as after any other change.
  private func removeEntity(keys: [String], where matches: (TokenEntry) throws -> Bool) throws -> [TokenEntry] {
    while true {
      let tokens = try keys.compactMap { try read($0) }.filter { try matches($0.entry) }
      var batch = WriteBatch()
      for token in tokens {
        var entry = token.entry
        entry.removedEntityID = entry.entityID
        entry.entityID = ""
        batch.put(TokenPaths.token(entry.key), TokenRecord.encode(entry))
      }
      if try batch.isEmpty || commit(batch, ifUnchanged: tokens) { return tokens.map(\.entry) }
    }
  }
}

extension TokenEntry {
  /// For a batch token, and for a new token whose request began before the removal.
  mutating func dropEntity(removedFrom parent: TokenEntry) {
    if !keepsEntity, entityID == parent.removedEntityID { entityID = "" }
  }
}

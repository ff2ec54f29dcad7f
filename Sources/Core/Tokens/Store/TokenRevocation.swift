internal import EngineAPI
internal import Primitives
internal import StorageAPI

extension TokenStore {
  /// Revokes the token and all tokens that depend on it. They are invalid from the first commit on. The rest is deleted
  /// in batches of limited size. If that is interrupted, the next start continues it.
  package func revoke(_ entry: TokenEntry) throws {
    if entry.type == .batch { return }
    guard let token = try read(entry.key), token.entry.accessor == entry.accessor else { return }
    let start = WallClock.monotonicNanoseconds()
    defer { timings?.revokeTree.observe(since: start) }
    try revoke(key: entry.key)
  }

  /// Revokes only this token. Its children become orphans.
  func revokeOrphan(_ entry: TokenEntry) throws {
    // The children cannot ask their ancestors for these facts afterwards.
    var entry = entry
    entry.inheritedLoginTime = try loginTime(of: entry)
    entry.keepsEntity = try ancestor(of: entry) { $0.keepsEntity || !$0.isMadeByToken } != nil
    // The policies of ancestors restrict what a token may request, and an orphan has only its own.
    let losesNothing = try ancestors(withEntityOf: entry).allSatisfy(entry.hasAllPolicies)
    entry.isEntityVerified = try hasVerifiedEntity(entry) && losesNothing
    try orphanChildren(of: entry)
    while let token = try read(entry.key), token.entry.accessor == entry.accessor {
      var batch = WriteBatch()
      batch.writes = removal(token.entry)
      guard try commit(batch, ifUnchanged: [token]) else { continue }
      announceRevocation([token.entry])
      break
    }
    // Children that were created in the meantime. Now that the parent is deleted, there can be no new ones.
    try orphanChildren(of: entry)
  }

  /// Revokes all tokens that were created by an API path or a path below it, for example all logins of an auth mount,
  /// and the tokens that depend on them.
  func revokePrefix(_ path: String, in namespace: NamespaceID) throws {
    try revokeInBatches { add in try eachOrigin(below: TokenPaths.origin(path, in: namespace), add) }
  }

  /// Revokes the tokens whose keys `find` passes to its argument. Several share a commit, which waits for the disk.
  func revokeInBatches(_ find: ((_ key: String) throws -> Void) throws -> Void) throws {
    var keys: [String] = []
    func revokeFound() throws {
      // A token that keeps changing must not keep the others of its batch valid.
      if try !revokeIfUnchanged(keys) { for key in keys { try revoke(key: key) } }
      keys = []
    }
    try find { key in
      keys.append(key)
      if keys.count == Self.removalsPerBatch { try revokeFound() }
    }
    try revokeFound()
  }

  /// Deletes what is left of invalid tokens from storage: expired tokens that were missed, and tokens without their
  /// parent. The root does this for all namespaces.
  func tidy(in namespace: NamespaceID, now: Timestamp) throws {
    var removed = 0
    func removeIfInvalid(_ key: String) throws {
      if expiry.withLock({ $0.isStopping }) { return }
      if try live(key, now: now) != nil { return }
      // A request that uses a token for the last time revokes it itself.
      if let token = try read(key), token.entry.numberOfUses < 0, token.entry.isAlive(now) { return }
      try revoke(key: key)
      removed += 1
    }
    if namespace.isRoot {
      // If the token still exists, the marker belongs to a request that is using the token for the last time.
      try store.forEachName(below: TokenPaths.revocations) { key in
        if try read(key) == nil { try finishRevocation(key) }
      }
      try store.forEachName(below: TokenPaths.tokens, removeIfInvalid)
    } else {
      try forEachAccessor(in: namespace) { try removeIfInvalid($0.key) }
    }
    log("finished tidying tokens: \(removed) removed")
  }

  func revoke(key: String) throws { while try !revokeIfUnchanged([key]) {} }

  /// Returns false, and revokes nothing, if one of the tokens has changed meanwhile.
  private func revokeIfUnchanged(_ keys: [String]) throws -> Bool {
    let tokens = try keys.compactMap(read)
    var batch = WriteBatch()
    for token in tokens {
      batch.writes += removal(token.entry)
      if try hasChildren(token.entry.key) { batch.writes.append(.marker(TokenPaths.revocation(token.entry.key))) }
    }
    guard try batch.isEmpty || commit(batch, ifUnchanged: tokens) else { return false }
    announceRevocation(tokens.map(\.entry))
    expiry.withLock { state in for key in keys { state.next.cancel(key) } }
    for key in keys { try finishRevocation(key) }
    return true
  }

  /// Continues all interrupted revocations.
  func finishRevocations() throws {
    try store.forEachName(below: TokenPaths.revocations) { key in
      if expiry.withLock({ $0.lastUses.contains(key) }) { return }
      // A usable token is a later one with the same ID.
      if let token = try read(key), token.entry.numberOfUses < 0 {
        try revoke(key: key)
      } else {
        try finishRevocation(key)
      }
    }
  }

  /// Deletes the descendants of a revoked token, starting at the top. Keeps the children of a later token with the same
  /// ID.
  func finishRevocation(_ key: String) throws {
    var open = [key]
    while let parent = open.popLast() {
      let mark = try store.get(TokenPaths.revocation(parent))
      var after: String?
      while true {
        let children = try store.list(TokenPaths.children(parent), after: after, limit: Self.removalsPerBatch)
        if !children.isEmpty { open += try remove(children, of: parent) }
        guard children.count == Self.removalsPerBatch, let last = children.last else { break }
        after = last
      }
      guard let mark else { continue }
      var batch = WriteBatch()
      batch.delete(TokenPaths.revocation(parent))
      batch.preconditions = [.unchanged(key: TokenPaths.revocation(parent), since: mark.index)]
      do { _ = try store.commit(batch) } catch { if error != .conflict { throw error } }
    }
  }

  /// Deletes the children that depend on a revoked token, in one batch. Returns those that have children themselves.
  private func remove(_ children: [String], of parent: String) throws -> [String] {
    while true {
      var found: [(key: String, token: CachedToken?)] = []
      for child in children { found.append((child, try read(child))) }
      // Read the parent after the children, because a parent exists before its children.
      let parentAccessor = try read(parent)?.entry.accessor
      var batch = WriteBatch()
      var dead: [CachedToken] = []
      var unrelated: [CachedToken] = []
      var next: [String] = []
      for (child, token) in found {
        guard let token else {
          batch.delete(TokenPaths.children(parent) + child)
          batch.preconditions.append(.absent(key: TokenPaths.token(child)))
          continue
        }
        guard let link = token.entry.parent, link.key == parent else {
          batch.delete(TokenPaths.children(parent) + child)
          unrelated.append(token)
          continue
        }
        if link.accessor == parentAccessor { continue }
        dead.append(token)
        batch.writes += removal(token.entry)
        if try hasChildren(child) {
          batch.writes.append(.marker(TokenPaths.revocation(child)))
          next.append(child)
        }
      }
      if batch.isEmpty { return [] }
      guard try commit(batch, ifUnchanged: dead + unrelated) else { continue }
      announceRevocation(dead.map(\.entry))
      expiry.withLock { state in for token in dead { state.next.cancel(token.entry.key) } }
      return next
    }
  }

  private func orphanChildren(of parent: TokenEntry) throws {
    var after: String?
    while true {
      let children = try store.list(TokenPaths.children(parent.key), after: after, limit: Self.removalsPerBatch)
      if !children.isEmpty {
        var batch = WriteBatch()
        var orphans: [CachedToken] = []
        for child in children {
          guard let token = try read(child), token.entry.parent?.accessor == parent.accessor else { continue }
          var orphan = token.entry
          orphan.parent = nil
          orphan.inheritedLoginTime = parent.inheritedLoginTime
          if parent.keepsEntity { orphan.keepsEntity = true }
          orphan.isEntityVerified =
            orphan.entityID == parent.entityID
            ? parent.isEntityVerified && orphan.hasAllPolicies(of: parent) : parent.isRoot
          orphans.append(token)
          batch.put(TokenPaths.token(child), TokenRecord.encode(orphan))
          batch.delete(TokenPaths.children(parent.key) + child)
        }
        guard try batch.isEmpty || commit(batch, ifUnchanged: orphans) else { continue }
      }
      guard children.count == Self.removalsPerBatch, let last = children.last else { return }
      after = last
    }
  }

  private func hasChildren(_ key: String) throws -> Bool {
    try !store.list(TokenPaths.children(key), after: nil, limit: 1).isEmpty
  }

  func eachOrigin(below folder: String, _ body: (String) throws -> Void) throws {
    try store.forEachName(below: folder) { name in
      if name.utf8.last == UInt8(ascii: "/") { try eachOrigin(below: folder + name, body) } else { try body(name) }
    }
  }

  /// The writes that delete a token's own records. The records of its children remain.
  /// - Parameter isOpened: for a wrapping token whose response is handed out without a use of the token.
  func removal(_ entry: TokenEntry, isOpened: Bool = false) -> [WriteBatch.Write] {
    var batch = WriteBatch()
    batch.delete(TokenPaths.token(entry.key))
    if let secrets = try? secrets() { batch.delete(TokenPaths.accessor(secrets.key(accessor: entry.accessor))) }
    batch.delete(TokenPaths.revocation(entry.key))
    if let parent = entry.parent { batch.delete(TokenPaths.children(parent.key) + entry.key) }
    if let time = entry.expireTime {
      batch.delete(TokenPaths.expiry.key(entry.key, at: time))
      batch.delete(TokenPaths.origin(entry.path, in: entry.namespaceID) + entry.key)
    }
    batch.writes += cubbyholes(of: entry).map { .deletePrefix($0) }
    batch.writes += endOfShare(entry, isOpened: isOpened)
    return batch.writes + writesOnRevocation(entry)
  }

  private static let removalsPerBatch = 32
}

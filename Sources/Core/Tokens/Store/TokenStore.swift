package import EngineAPI
package import Primitives
package import StorageAPI

/// The tokens of all namespaces, with their lifetimes and dependencies. Handlers use `NamespaceTokens`.
///
/// A token is identified by a salted digest; the token itself is never stored. Every change is one batch with
/// preconditions, so it fails if the data on which it is based has changed. A token without its parent is invalid, even
/// if its own record still exists. So revoking a token invalidates all of its descendants at once, even if deleting
/// their records is interrupted.
package final class TokenStore: Sendable {
  let store: any LogicalStore
  let cubbyholePrefix: String
  let clock: WallClock
  let random: RandomSource
  let log: @Sendable (String) -> Void
  let timings: TokenTimings?
  let cache = TokenCache()
  let expiry = ConditionLocked(ExpiryState())
  let tidying: TidyQueue = TidyQueue()
  let thread = Locked<BackgroundThread?>(nil)
  private let cachedSecrets = Locked<TokenSecrets?>(nil)
  private struct Listener {
    let writes: @Sendable (TokenEntry) -> [WriteBatch.Write]
    let committed: @Sendable (TokenEntry) -> Void
  }
  private let listeners = Locked<[Listener]>([])
  private struct CountListener { let changed: @Sendable (Int) -> Void }
  private let leaseCountListener: Locked<CountListener?> = Locked(nil)
  /// Called before a token is stored. It can return a closure that is called afterwards with the new token, or with nil
  /// if storing failed.
  package typealias Admission = @Sendable (TokenEntry) throws -> (@Sendable (TokenEntry?) -> Void)?
  let admission = Locked(AdmissionHook())

  /// Wraps the closure in a struct. Without it, Swift adds a thunk each time generic code such as `Locked` returns the
  /// closure, until a call overflows the stack.
  struct AdmissionHook: Sendable { var admit: Admission? }

  /// - Parameters:
  ///   - cubbyholePrefix: the storage prefix of the root's cubbyhole mount, with a trailing "/".
  ///   - timings: nil if nobody reads the metrics.
  package init(
    store: any LogicalStore, cubbyholePrefix: String, clock: WallClock, random: RandomSource,
    timings: TokenTimings? = nil, log: @escaping @Sendable (String) -> Void
  ) {
    self.store = store
    self.cubbyholePrefix = cubbyholePrefix
    self.clock = clock
    self.random = random
    self.log = log
    self.timings = timings
  }

  /// Registers a function that returns additional writes for the batch that revokes a token. `body` must have no side
  /// effects. `committed` is called after the commit.
  package func onRevoked(
    _ body: @escaping @Sendable (TokenEntry) -> [WriteBatch.Write],
    committed: @escaping @Sendable (TokenEntry) -> Void = { _ in }
  ) {
    listeners.withLock { $0.append(Listener(writes: body, committed: committed)) }
  }

  /// Calls `body` with the difference after each commit that changes the number of tokens with a lease.
  package func onLeaseCountChanged(_ body: @escaping @Sendable (_ difference: Int) -> Void) {
    leaseCountListener.withLock { $0 = CountListener(changed: body) }
  }

  /// Calls `body` before each new token is stored. An error that it throws goes to the caller that creates the token.
  package func admit(_ body: @escaping Admission) { admission.withLock { $0.admit = body } }

  func writesOnRevocation(_ entry: TokenEntry) -> [WriteBatch.Write] {
    listeners.withLock { $0 }.flatMap { $0.writes(entry) }
  }

  func announceRevocation(_ entries: [TokenEntry]) {
    for listener in listeners.withLock({ $0 }) { for entry in entries { listener.committed(entry) } }
  }

  // MARK: Who holds a token

  /// The result of checking a token.
  package enum Identification: Sendable {
    case valid(CachedToken)
    /// A valid token, but this client address may not use it.
    case wrongAddress
    /// Not a token, or expired or revoked.
    case unknown
  }

  /// - Throws: `StoreError`, which says nothing about the token.
  package func identification(_ tokenText: String, now: Timestamp, remoteAddress: String) throws -> Identification {
    guard let token = try find(tokenText, now: now) else { return .unknown }
    return token.entry.allows(remoteAddress: remoteAddress) ? .valid(token) : .wrongAddress
  }

  /// The valid token, or nil if there is none or this address may not use it.
  /// - Throws: `StoreError`, which says nothing about the token.
  package func identify(_ tokenText: String, now: Timestamp, remoteAddress: String) throws -> TokenEntry? {
    guard case .valid(let token) = try identification(tokenText, now: now, remoteAddress: remoteAddress) else {
      return nil
    }
    return token.entry
  }

  /// The valid token, regardless of the client address.
  package func lookup(_ tokenText: String, now: Timestamp) throws -> TokenEntry? {
    try find(tokenText, now: now)?.entry
  }

  /// The namespace in the token's own record, also if the token is no longer valid. Nil if there is no record.
  package func namespaceID(ofToken text: String) throws -> NamespaceID? {
    let secrets = try secrets()
    return try (TokenSecrets.isBatch(text) ? secrets.open(text) : load(secrets.key(text))?.entry)?.namespaceID
  }

  private func find(_ tokenText: String, now: Timestamp) throws -> CachedToken? {
    if tokenText.isEmpty { return nil }
    let secrets = try secrets()
    guard TokenSecrets.isBatch(tokenText) else { return try live(secrets.key(tokenText), now: now) }
    guard var entry = secrets.open(tokenText), entry.isAlive(now) else { return nil }
    if let parent = entry.parent {
      guard let current = try live(parent.key, now: now) else { return nil }
      // Batch tokens of Vault do not contain the accessor of their parent.
      if parent.accessor.isEmpty { entry.parent?.accessor = current.entry.accessor }
      guard current.entry.accessor == entry.parent?.accessor else { return nil }
      entry.dropEntity(removedFrom: current.entry)
    }
    // Batch tokens are not stored, so there is no commit index. No commit ever checks it.
    return CachedToken(entry: entry, index: 0)
  }

  package func entry(accessor: String, now: Timestamp) throws -> TokenEntry? {
    guard let key = try key(accessor: accessor) else { return nil }
    return try live(key, now: now)?.entry
  }

  /// The current entry, even while the token's last use is in progress; nil if the token no longer exists.
  package func current(_ entry: TokenEntry) throws -> TokenEntry? {
    if entry.type == .batch { return entry }
    guard let token = try load(entry.key), token.entry.accessor == entry.accessor else { return nil }
    return token.entry
  }

  /// True if `tokenText` is the token of this entry.
  func isText(_ tokenText: String, of entry: TokenEntry) throws -> Bool { try secrets().key(tokenText) == entry.key }

  /// The current entry of a token that was valid earlier; nil if it is no longer valid.
  package func revalidated(_ entry: TokenEntry, now: Timestamp) throws -> TokenEntry? {
    if entry.type == .service {
      guard let token = try live(entry.key, now: now), token.entry.accessor == entry.accessor else { return nil }
      return token.entry
    }
    guard entry.isAlive(now) else { return nil }
    guard let parent = entry.parent else { return entry }
    guard let current = try live(parent.key, now: now)?.entry, current.accessor == parent.accessor else { return nil }
    var entry = entry
    entry.dropEntity(removedFrom: current)
    return entry
  }

  /// Calls `body` for all stored tokens, including invalid ones that are not deleted yet.
  package func forEachStored(_ body: (TokenEntry) throws -> Void) throws {
    try store.forEachName(below: TokenPaths.tokens) { key in if let entry = try storedEntry(key) { try body(entry) } }
  }

  /// One page of the stored tokens of a namespace, read past the cache, and the `after` of the next page.
  func storedTokens(
    in namespace: NamespaceID, after: String?, limit: Int
  ) throws -> (found: [TokenEntry], next: String?) {
    // The root saves the second read for each token.
    let folder = namespace.isRoot ? TokenPaths.tokens : TokenPaths.accessors(in: namespace)
    let names = try store.list(folder, after: after, limit: limit)
    let found = try names.compactMap { try namespace.isRoot ? storedEntry($0) : entry(ownerID: $0) }
    return (found.filter { $0.namespaceID == namespace }, names.count == limit ? names.last : nil)
  }

  func forEachAccessor(in namespace: NamespaceID, _ body: (AccessorRecord) throws -> Void) throws {
    let folder = TokenPaths.accessors(in: namespace)
    try store.forEachName(below: folder) { name in
      if let record = try store.get(folder + name).flatMap({ AccessorRecord($0.bytes) }) {
        try body(record)
      }
    }
  }

  // MARK: Uses

  /// Consumes one of the token's uses. Returns true if this was the last use: the caller must then call `revokeLater`.
  /// Returns false if uses remain or are unlimited, and nil if no use was left.
  package func spendUse(_ entry: TokenEntry) throws -> Bool? {
    if entry.type == .batch || entry.numberOfUses == 0 { return false }
    while true {
      guard let token = try load(entry.key), token.entry.accessor == entry.accessor else { return nil }
      let uses = token.entry.numberOfUses
      guard uses > 0 else { return uses == 0 ? false : nil }
      if try uses == 1 ? spendLastUse(token) : setUses(uses - 1, of: token) { return uses == 1 }
    }
  }

  /// Returns false if the token has changed.
  private func spendLastUse(_ token: CachedToken) throws -> Bool {
    let key = token.entry.key
    // Before the commit, because the expiry thread may be looking for interrupted revocations at this moment.
    expiry.withLock { _ = $0.lastUses.insert(key) }
    var isSpent = false
    defer { if !isSpent { expiry.withLock { _ = $0.lastUses.remove(key) } } }
    // If the process ends before the revocation, the next start completes it.
    isSpent = try setUses(-1, of: token, marker: .marker(TokenPaths.revocation(key)))
    return isSpent
  }

  private func setUses(_ uses: Int64, of token: CachedToken, marker: WriteBatch.Write? = nil) throws -> Bool {
    var entry = token.entry
    entry.numberOfUses = uses
    var batch = WriteBatch()
    batch.put(TokenPaths.token(entry.key), TokenRecord.encode(entry))
    if let marker { batch.writes.append(marker) }
    return try commit(batch, ifUnchanged: [token])
  }

  // MARK: Reading

  /// The token with this key, valid or not.
  func load(_ key: String) throws -> CachedToken? {
    if let token = cache.find(key) { return token }
    let start = WallClock.monotonicNanoseconds()
    defer { timings?.lookup.observe(since: start) }
    let ticket = cache.ticket(key)
    guard let token = try read(key) else { return nil }
    cache.insert(key, token, ticket: ticket)
    return token
  }

  /// The same as `load`, without the cache.
  func read(_ key: String) throws -> CachedToken? {
    guard let stored = try store.get(TokenPaths.token(key)) else { return nil }
    return CachedToken(entry: try Self.decode(stored, key: key), index: stored.index)
  }

  /// The same as `read`, without the values that only requests need.
  func storedEntry(_ key: String) throws -> TokenEntry? {
    guard let stored = try store.get(TokenPaths.token(key)) else { return nil }
    return try Self.decode(stored, key: key)
  }

  private static func decode(_ stored: StoredValue, key: String) throws -> TokenEntry {
    guard let entry = TokenRecord.decode(stored.bytes, key: key) else {
      throw StoreError.damaged("a token's record cannot be read")
    }
    return entry
  }

  /// The token with this key if it and all tokens that it depends on are valid.
  func live(_ key: String, now: Timestamp) throws -> CachedToken? {
    guard let token = try load(key), token.isAlive(now), try isValid(parent: token.entry.parent, now: now) else {
      return nil
    }
    return token
  }

  /// True if the parent and all its ancestors are valid, and for an orphan.
  func isValid(parent: TokenEntry.Parent?, now: Timestamp) throws -> Bool {
    var parent = parent
    while let link = parent {
      guard let ancestor = try load(link.key), ancestor.entry.accessor == link.accessor, ancestor.isAlive(now) else {
        return false
      }
      parent = ancestor.entry.parent
    }
    return true
  }

  func key(accessor: String) throws -> String? {
    if accessor.isEmpty { return nil }
    guard let stored = try store.get(TokenPaths.accessor(try secrets().key(accessor: accessor))) else { return nil }
    return AccessorRecord(stored.bytes)?.key
  }

  /// Returns the memory of the cached tokens that were not used since the last call.
  package func trimCache() { cache.dropUnused() }

  /// Another node has changed the value with this storage key.
  /// - Returns: true if this node may be using the token, or if the change concerns all tokens.
  package func forget(storageKey: String) -> Bool {
    if storageKey == TokenPaths.keys {
      cachedSecrets.withLock { $0 = nil }
      return true
    }
    guard storageKey.hasPrefix(TokenPaths.tokens) else { return false }
    return cache.invalidate(String(decoding: storageKey.utf8.dropFirst(TokenPaths.tokens.utf8.count), as: UTF8.self))
  }

  // MARK: Writing

  /// Commits if the tokens have not changed since they were read. Returns false if they have; nothing was written.
  func commit(_ batch: WriteBatch, ifUnchanged tokens: [CachedToken], absent: [String] = []) throws -> Bool {
    var batch = batch
    for token in tokens {
      batch.preconditions.append(.unchanged(key: TokenPaths.token(token.entry.key), since: token.index))
    }
    for key in absent { batch.preconditions.append(.absent(key: TokenPaths.token(key))) }
    // Invalidate the cache in all cases: after an error the outcome of the commit is unknown, and after a conflict the
    // cached entry was outdated.
    defer { for token in tokens { cache.invalidate(token.entry.key) } }
    do {
      _ = try store.commit(batch)
      let growth = TokenPaths.expiry.growth(by: batch)
      if growth != 0 { leaseCountListener.withLock { $0 }?.changed(growth) }
      return true
    } catch {
      if error == .conflict { return false }
      throw error
    }
  }

  func secrets() throws -> TokenSecrets {
    if let secrets = cachedSecrets.withLock({ $0 }) { return secrets }
    let secrets = try readSecrets()
    cachedSecrets.withLock { $0 = secrets }
    return secrets
  }

  private func readSecrets() throws -> TokenSecrets {
    while true {
      if let stored = try store.get(TokenPaths.keys) {
        guard let secrets = TokenSecrets(stored.bytes, vaultKeys: try store.get(TokenPaths.vaultKeys)?.bytes) else {
          throw StoreError.damaged("the keys of the tokens are damaged; restore a snapshot")
        }
        return secrets
      }
      var batch = WriteBatch()
      batch.put(TokenPaths.keys, random.bytes(TokenSecrets.byteCount))
      batch.preconditions = [.absent(key: TokenPaths.keys)]
      do { _ = try store.commit(batch) } catch { if error != .conflict { throw error } }
    }
  }
}

/// The stored record of an accessor.
struct AccessorRecord {
  var key: String
  var accessor: String

  init(key: String, accessor: String) {
    self.key = key
    self.accessor = accessor
  }

  init?(_ bytes: [UInt8]) {
    let parts = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
    guard parts.count == 2 else { return nil }
    self.init(key: String(parts[0]), accessor: String(parts[1]))
  }

  var bytes: [UInt8] { Array("\(key)\n\(accessor)".utf8) }
}

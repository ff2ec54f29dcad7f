internal import EngineAPI
package import Primitives
package import StorageAPI

/// The token that owns a lease. Revoking it revokes the lease.
package struct LeaseOwner: Sendable, Equatable {
  /// A digest of the token's accessor. It distinguishes the token from a later one with the same ID.
  package let id: String
  fileprivate let key: String
  fileprivate let accessor: String
}

extension TokenStore {
  /// The token that owns leases created with `entry`: the token itself, or the parent of a batch token, because batch
  /// tokens are not stored. Nil for a batch token without a parent.
  package func owner(of entry: TokenEntry) throws -> LeaseOwner? {
    if entry.type == .service {
      return LeaseOwner(id: try ownerID(accessor: entry.accessor), key: entry.key, accessor: entry.accessor)
    }
    guard let parent = entry.parent else { return nil }
    return LeaseOwner(id: try ownerID(accessor: parent.accessor), key: parent.key, accessor: parent.accessor)
  }

  /// Commits the batch if the owner still exists, and marks the owner, so that its revocation includes the lease.
  /// - Returns: false if the owner no longer exists; nothing was written.
  /// - Throws: `StoreError.conflict` if a precondition of the batch itself fails.
  package func commit(_ batch: WriteBatch, ownedBy owner: LeaseOwner) throws -> Bool {
    let conditions = batch.preconditions
    while true {
      guard let token = try load(owner.key), token.entry.accessor == owner.accessor else { return false }
      var batch = batch
      if !token.entry.hasLeases {
        var entry = token.entry
        entry.hasLeases = true
        batch.put(TokenPaths.token(entry.key), TokenRecord.encode(entry))
      }
      if try commit(batch, ifUnchanged: [token]) { return true }
      for condition in conditions where try !holds(condition) { throw StoreError.conflict }
    }
  }

  private func holds(_ condition: WriteBatch.Precondition) throws(StoreError) -> Bool {
    switch condition {
    case .absent(let key): try store.get(key) == nil
    case .unchanged(let key, let since): try store.get(key)?.index == since
    }
  }

  package func ownerExists(_ id: String) throws -> Bool { try store.get(TokenPaths.accessor(id)) != nil }

  /// The token with this `LeaseOwner.id`; nil if it no longer exists.
  package func entry(ownerID id: String) throws -> TokenEntry? {
    guard !id.isEmpty, let stored = try store.get(TokenPaths.accessor(id)) else { return nil }
    return try AccessorRecord(stored.bytes).flatMap { try storedEntry($0.key) }
  }

  package func ownerID(accessor: String) throws -> String { try secrets().key(accessor: accessor) }
}

/// Clients see tokens as leases with the ID `<path that created it>/h<key>`, and the suffix of the namespace.
extension TokenStore {
  package static func isTokenLease(_ id: String) -> Bool { key(inLeaseID: id) != nil }

  package func leaseID(of entry: TokenEntry) -> String {
    let folder = TokenPaths.origin(entry.path, in: .root).dropFirst(TokenPaths.origins.utf8.count)
    return "\(folder)h\(entry.key)\(entry.namespaceID.suffix)"
  }

  /// The live token with this lease ID. Nil if there is none, and for tokens that do not expire, which have no lease.
  package func entry(leaseID: String, now: Timestamp) throws -> TokenEntry? {
    // Policies have seen this text, so no other spelling may find the token.
    guard let key = Self.key(inLeaseID: leaseID), let entry = try live(key, now: now)?.entry,
      entry.expireTime != nil, leaseID == self.leaseID(of: entry)
    else { return nil }
    return entry
  }

  /// The number of tokens by the hour in which they expire (hours since the epoch).
  package func countsByHour() throws -> [Int64: Int] {
    var counts: [Int64: Int] = [:]
    try TokenPaths.expiry.forEachEntry(in: store) { hour, _, _ in counts[hour, default: 0] += 1 }
    return counts
  }

  private static func key(inLeaseID id: String) -> String? {
    guard let slash = id.lastIndex(of: "/") else { return nil }
    let name = id[id.index(after: slash)...].utf8.dropLast(NamespaceID(suffixOf: id).suffix.utf8.count)
    guard name.count == 65, name.first == UInt8(ascii: "h"), name.dropFirst().allSatisfy(isHex) else { return nil }
    return String(name.dropFirst())
  }

  private static func isHex(_ c: UInt8) -> Bool {
    (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(c) || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains(c)
  }
}

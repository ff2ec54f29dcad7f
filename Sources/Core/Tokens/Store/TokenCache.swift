package import EngineAPI
package import Primitives
internal import StorageAPI

/// A token entry as of one commit. All requests with the token share this object while it is in the cache.
package final class CachedToken: Sendable {
  package let entry: TokenEntry
  /// The commit that wrote the entry.
  let index: CommitIndex
  /// The token's holder, as engines see it.
  package let principal: Principal
  package var isRoot: Bool { principal.isRoot }
  /// Stored, because asking the entry copies it.
  package let isWrapping: Bool
  package let derivedData: Locked<DerivedData> = Locked(DerivedData())

  /// What the kernel derives from the token, and caches with it.
  package struct DerivedData: Sendable {
    package var access: (any AnyObject & Sendable)?
    package var audit: (any AnyObject & Sendable)?
  }

  package convenience init(inQuestion entry: TokenEntry) { self.init(entry: entry, index: CommitIndex(0)) }

  init(entry: TokenEntry, index: CommitIndex) {
    self.entry = entry
    self.index = index
    isWrapping = entry.isWrapping
    principal = Principal(
      displayName: entry.displayName, accessor: entry.accessor, policies: entry.policies, entityID: entry.entityID,
      type: entry.type, metadata: entry.metadata ?? [:], cubbyholeID: entry.cubbyholeID, clientID: entry.clientID,
      isRoot: entry.isRoot, expires: entry.expireTime)
  }

  /// False if the token has expired or is used up. Does not check its parent.
  func isAlive(_ now: Timestamp) -> Bool { entry.numberOfUses >= 0 && entry.isAlive(now) }
}

/// A cache of recently used tokens.
///
/// A reader takes a ticket before it reads a token from storage. `insert` accepts the token only if the ticket is still
/// valid, which means that no write to the same part of the cache happened in between. So the cache never contains an
/// entry that was changed or revoked in the meantime.
final class TokenCache: Sendable {
  private struct Part {
    // When `recent` is full, it replaces `older`. This drops the entries that were not used since the last replacement.
    var recent: StringMap<CachedToken> = [:]
    var older: StringMap<CachedToken> = [:]
    var writes: UInt64 = 0
  }

  private static let partCount = 32
  private let parts: [Locked<Part>]
  private let partCapacity: Int

  init(capacity: Int = 32_768) {
    parts = (0..<Self.partCount).map { _ in Locked(Part()) }
    partCapacity = max(1, capacity / Self.partCount / 2)
  }

  func find(_ key: String) -> CachedToken? {
    part(key).withLock { part in
      if let token = part.recent[key] { return token }
      guard let token = part.older[key] else { return nil }
      remember(key, token, in: &part)
      return token
    }
  }

  func ticket(_ key: String) -> UInt64 { part(key).withLock { $0.writes } }

  func insert(_ key: String, _ token: CachedToken, ticket: UInt64) {
    part(key).withLock { part in
      if part.writes == ticket { remember(key, token, in: &part) }
    }
  }

  /// Call this after a commit that wrote the token, before any caller learns about the commit.
  /// - Returns: true if the token was in the cache.
  @discardableResult
  func invalidate(_ key: String) -> Bool {
    part(key).withLock { part in
      part.writes &+= 1
      let recent = part.recent.removeValue(forKey: key)
      return part.older.removeValue(forKey: key) != nil || recent != nil
    }
  }

  /// Drops the tokens that were not used since the last call.
  func dropUnused() {
    for part in parts {
      // They are freed after the lock.
      _ = part.withLock { part in
        defer {
          part.older = part.recent
          part.recent = [:]
        }
        return part.older
      }
    }
  }

  private func remember(_ key: String, _ token: CachedToken, in part: inout Part) {
    if part.recent.count >= partCapacity {
      part.older = part.recent
      part.recent = [:]
    }
    part.recent[key] = token
    part.older[key] = nil
  }

  /// Keys are salted digests, so a few of their digits spread them evenly.
  private func part(_ key: String) -> Locked<Part> {
    parts[key.utf8.suffix(4).reduce(0) { $0 * 5 + Int($1) } % Self.partCount]
  }
}

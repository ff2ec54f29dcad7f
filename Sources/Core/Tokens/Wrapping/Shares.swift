internal import EngineAPI
package import JSONText
internal import Primitives
internal import StorageAPI

/// A wrapping token that its sender has passed on and keeps track of. Its record outlives it, and does not contain it.
package struct Share: Sendable {
  package enum State: String, Sendable {
    case waiting, opened, expired, withdrawn
    /// The token was removed by a release that does not know shares.
    case unknown
  }

  package let id: String
  package fileprivate(set) var state: State
  fileprivate var ended: Timestamp?
  fileprivate let description: String
  fileprivate let created: Timestamp
  fileprivate let expires: Timestamp
  fileprivate let token: CachedToken?

  package var json: JSONObject {
    [
      "description": .string(description), "state": .string(state.rawValue),
      "creation_time": .string(created.rfc3339), "expire_time": .string(expires.rfc3339),
      "end_time": ended.map { .string($0.rfc3339) } ?? .null,
    ]
  }
}

extension TokenStore {
  /// The member of a wrapping token's `methodData` that has the folder of its share.
  private static let shareMember: String = "share"
  private static let sharesPerSender: Int = 500
  /// Counted from the token's expiry.
  private static let shareRetention: TimeSpan = .hours(30 * 24)

  /// Starts to track a wrapping token, and returns the ID of the share.
  func addShare(_ text: String, description: String, sender: TokenEntry, in namespace: NamespaceID, now: Timestamp)
    throws -> String
  {
    guard let senderFolder = try shareFolder(of: sender, in: namespace) else {
      throw EngineError.invalid("a batch token without an entity cannot track shares")
    }
    guard let token = try live(try secrets().key(text), now: now), token.entry.isWrapping,
      token.entry.namespaceID == namespace, token.entry.purpose == nil, let expires = token.entry.expireTime
    else { throw Wrapping.invalidToken }
    // Otherwise a recipient could hide the opening from the sender.
    guard token.entry.methodData[Self.shareMember] == nil else {
      throw EngineError.invalid("the wrapping token is already tracked")
    }
    let id = random.base62(24)
    let folder: String = senderFolder + id + "/"
    var entry = token.entry
    entry.methodData[Self.shareMember] = .string(folder)
    let link = ShareLink(key: entry.key, description: description, created: entry.creationTime, expires: expires)
    let due = TokenPaths.dueShares(in: namespace)
    var batch = try roomForShare(in: senderFolder, due: due, now: now)
    batch.put(TokenPaths.token(entry.key), TokenRecord.encode(entry))
    batch.put(folder + "link", link.encoded)
    batch.put(due.key(id, at: expires + Self.shareRetention), Array(folder.utf8))
    guard try commit(batch, ifUnchanged: [token]) else { throw Wrapping.invalidToken }
    return id
  }

  /// The newest first.
  func shares(of sender: TokenEntry, in namespace: NamespaceID, now: Timestamp) throws -> [Share] {
    try shareFolder(of: sender, in: namespace).map { try shares(in: $0, now: now) } ?? []
  }

  /// Revokes the token if it is still waiting.
  /// - Returns: the share afterwards; nil if the sender has none with this ID.
  func withdrawShare(_ id: String, of sender: TokenEntry, in namespace: NamespaceID, now: Timestamp) throws -> Share? {
    try shareFolder(of: sender, in: namespace).flatMap { try withdrawShare(id, in: $0, now: now) }
  }

  /// The shares of a person that can still be opened.
  /// - Parameters:
  ///   - id: of the entity, or the accessor of a token that it has created.
  ///   - withdraws: revokes them, and returns their states afterwards.
  func waitingShares(ofEntity id: String, withdraws: Bool, in namespace: NamespaceID, now: Timestamp) throws -> [Share]
  {
    let folder = try shareFolder(named: id, in: namespace)
    let waiting = try shares(in: folder, now: now).filter { $0.state == .waiting }
    return withdraws ? try waiting.compactMap { try withdrawShare($0.id, in: folder, now: now) } : waiting
  }

  private func withdrawShare(_ id: String, in folder: String, now: Timestamp) throws -> Share? {
    while let share = try share(id, in: folder, now: now) {
      guard share.state == .waiting, let token = share.token else { return share }
      if try commit(WriteBatch(writes: removal(token.entry)), ifUnchanged: [token]) {
        announceRevocation([token.entry])
      }
    }
    return nil
  }

  /// Part of every removal of a token, so that no way to open a share goes unnoticed.
  func endOfShare(_ entry: TokenEntry, isOpened: Bool) -> [WriteBatch.Write] {
    guard let folder = entry.methodData[Self.shareMember]?.stringValue, entry.isWrapping,
      folder.hasPrefix(TokenPaths.shares(in: entry.namespaceID))
    else { return [] }
    let now = clock.now()
    let state = isOpened ? .opened : Self.shareState(entry, now: now)
    let end = ShareEnd(
      state: (state == .waiting ? .withdrawn : state).rawValue, time: min(now, entry.expireTime ?? now))
    return [.put(key: folder + "end", value: end.encoded)]
  }

  private static func shareState(_ entry: TokenEntry, now: Timestamp) -> Share.State {
    entry.numberOfUses < 0 ? .opened : entry.isAlive(now) ? .waiting : .expired
  }

  /// Shares belong to the entity, so that the next login finds them.
  private func shareFolder(of sender: TokenEntry, in namespace: NamespaceID) throws -> String? {
    let name = sender.entityID.isEmpty ? sender.accessor : sender.entityID
    return name.isEmpty ? nil : try shareFolder(named: name, in: namespace)
  }

  private func shareFolder(named name: String, in namespace: NamespaceID) throws -> String {
    TokenPaths.shares(in: namespace) + (try secrets().key(name)) + "/"
  }

  private func shares(in folder: String, now: Timestamp) throws -> [Share] {
    try store.list(folder, after: nil, limit: .max).compactMap {
      try share(String($0.dropLast()), in: folder, now: now)
    }
    .sorted { $0.created > $1.created }
  }

  private func share(_ id: String, in folder: String, now: Timestamp) throws -> Share? {
    guard let link = try store.get(folder + id + "/link").map({ try ShareLink(encoded: $0.bytes) }) else { return nil }
    let token = try read(link.key)
    var share = Share(
      id: id, state: token.map { Self.shareState($0.entry, now: now) } ?? .unknown, description: link.description,
      created: link.created, expires: link.expires, token: token)
    if token == nil, let end = try store.get(folder + id + "/end").map({ try ShareEnd(encoded: $0.bytes) }) {
      share.state = Share.State(rawValue: end.state) ?? .unknown
      share.ended = end.time
    }
    return share
  }

  /// Deletes some of anybody's outdated shares, and the oldest ended one of a sender who is at the limit.
  private func roomForShare(in folder: String, due: HourlyIndex, now: Timestamp) throws -> WriteBatch {
    var batch = WriteBatch()
    try due.forEachEntry(in: store, through: HourlyIndex.hour(of: now) - 1) { _, _, key in
      guard batch.writes.count < 64, let outdated = try store.get(key) else { return }
      batch.writes += [.deletePrefix(String(decoding: outdated.bytes, as: UTF8.self)), .delete(key: key)]
    }
    if try store.list(folder, after: nil, limit: Self.sharesPerSender).count < Self.sharesPerSender { return batch }
    guard let oldest = try shares(in: folder, now: now).last(where: { $0.token == nil }) else {
      throw EngineError.invalid("\(Self.sharesPerSender) of your shares are still waiting: withdraw one")
    }
    batch.writes.append(.deletePrefix(folder + oldest.id + "/"))
    batch.delete(due.key(oldest.id, at: oldest.expires + Self.shareRetention))
    return batch
  }
}

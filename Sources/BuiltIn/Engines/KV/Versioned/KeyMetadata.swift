internal import Primitives

/// The author of a change, which the metadata of a key shows. A class, because many versions share one.
final class Attribution: Hashable, Sendable {
  let actor: String
  let clientID: String
  let entityID: String
  let operation: String

  init(actor: String, clientID: String, entityID: String, operation: String) {
    self.actor = actor
    self.clientID = clientID
    self.entityID = entityID
    self.operation = operation
  }

  static func == (a: Attribution, b: Attribution) -> Bool {
    a === b
      || a.operation == b.operation && a.actor == b.actor && a.clientID == b.clientID && a.entityID == b.entityID
  }

  func hash(into hasher: inout Hasher) {
    hasher.combine(actor)
    hasher.combine(clientID)
  }
}

/// The metadata of one version.
struct VersionState: Equatable {
  var created: Timestamp
  /// The time of deletion. It is in the future if the version expires.
  var deletion: Timestamp?
  var destroyed = false
  var createdBy: Attribution?
  var deletedBy: Attribution?

  /// Whether the value can be read at that time.
  func isReadable(at now: Timestamp) -> Bool {
    if destroyed { return false }
    guard let deletion else { return true }
    return now < deletion
  }
}

/// The metadata of a key of version 2. Callers store it and pass the current time.
struct KeyMetadata: Equatable {
  /// The maximum number of versions if neither the mount nor the key sets one.
  static let defaultLimit: Int64 = 10

  var maxVersions: Int64 = 0
  var casRequired = false
  /// Spares the writes of other secrets a look for a `StoredRotation`.
  var hasRotationState: Bool = false
  /// Whole seconds; zero if not set.
  var deleteVersionAfter: TimeSpan = .zero
  /// A JSON object, or `null`. It is stored as text because every read returns it.
  var customMetadata: [UInt8] = Array("null".utf8)
  var created: Timestamp
  var updated: Timestamp
  /// The number of the latest version, or 0 if there is none yet.
  var current: Int64 = 0
  /// 0 until the number of versions first reaches the limit.
  var oldest: Int64 = 0
  /// Consecutive versions. The last one is the current version.
  var versions: [VersionState] = []
  var lastUpdatedBy: Attribution?

  init(created: Timestamp) {
    self.created = created
    updated = created
  }

  /// The number of the oldest stored version.
  var first: Int64 { current - Int64(versions.count) + 1 }
  var numbers: [Int64] { versions.indices.map { first + Int64($0) } }

  /// Nil if the version never existed or was trimmed.
  subscript(number: Int64) -> VersionState? { index(number).map { versions[$0] } }

  private func index(_ number: Int64) -> Int? {
    guard number >= 1, number >= first, number <= current else { return nil }
    return Int(number - first)
  }

  /// Adds the next version and removes the oldest ones beyond the limit.
  ///
  /// - Returns: the numbers of the removed versions.
  mutating func addVersion(at now: Timestamp, deletion: Timestamp?, by author: Attribution?, keeping limit: Int64)
    -> [Int64]
  {
    current += 1
    versions.append(VersionState(created: now, deletion: deletion, createdBy: author))
    updated = now
    lastUpdatedBy = author
    guard current - oldest >= limit else { return [] }
    let lastTrimmed = current - limit
    let trimmed = numbers.prefix { $0 <= lastTrimmed }
    versions.removeFirst(trimmed.count)
    oldest = lastTrimmed + 1
    return Array(trimmed)
  }

  /// Returns false if nothing changes, because the version does not exist, or is already destroyed or deleted.
  mutating func delete(_ number: Int64, at now: Timestamp, by author: Attribution?) -> Bool {
    guard let index = index(number), versions[index].isReadable(at: now) else { return false }
    versions[index].deletion = now
    versions[index].deletedBy = author
    lastUpdatedBy = author
    return true
  }

  /// Sets the deletion time that a new version would get. Returns false if the version does not exist or is destroyed.
  mutating func undelete(_ number: Int64, deletion: Timestamp?, by author: Attribution?) -> Bool {
    guard let index = index(number), !versions[index].destroyed else { return false }
    versions[index].deletion = deletion
    versions[index].deletedBy = nil
    lastUpdatedBy = author
    return true
  }

  /// Returns false if the version does not exist or is already destroyed.
  mutating func destroy(_ number: Int64) -> Bool {
    guard let index = index(number), !versions[index].destroyed else { return false }
    versions[index].destroyed = true
    return true
  }

  /// The maximum number of versions: the larger of the mount's and the key's limit.
  func limit(_ mount: VersionedConfiguration) -> Int64 {
    let limit = max(mount.maxVersions, maxVersions)
    return limit > 0 ? limit : Self.defaultLimit
  }

  /// The deletion time of a version created now, from the shorter of the mount's and the key's duration. Nil if neither
  /// is set or the mount disables deletion by time.
  func deletionTime(_ mount: VersionedConfiguration, now: Timestamp) -> Timestamp? {
    if mount.deleteVersionAfter < .zero { return nil }
    let durations = [mount.deleteVersionAfter, deleteVersionAfter].filter { $0 > .zero }
    return durations.min().map { now + $0 }
  }
}

/// The settings of the mount.
struct VersionedConfiguration: Equatable {
  var maxVersions: Int64 = 0
  var casRequired = false
  /// Whole seconds. A negative value disables deletion by time for all keys.
  var deleteVersionAfter: TimeSpan = .zero
}

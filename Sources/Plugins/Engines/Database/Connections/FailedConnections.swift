internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// The connections that a request has failed on since they were last tried.
struct UnverifiedConnections: Sendable {
  var names: StringSet = []
  var lastAttempt: Timestamp?
}

/// Finds out whether a failed request was the fault of its connection, and tries that until it works again.
extension DatabaseMount {
  /// An attempt can take the whole timeout, and delays the work of other mounts.
  private static let pauseBetweenAttempts: TimeSpan = .seconds(15)

  func scheduleCheck(connection name: String) {
    if unverifiedConnections.withLock({ $0.names.insert(name).inserted }) { context.requestWork(context.clock.now()) }
  }

  func failedConnections() throws -> [EngineProblem] {
    try storage.list(Folder.failures).compactMap { name in
      try storage.get(Folder.failures + name).map {
        EngineProblem(.connection, of: name, error: String(decoding: $0.bytes, as: UTF8.self))
      }
    }
  }

  func retryFailedConnections(now: Timestamp) throws -> Timestamp? {
    let failed = StringSet(try storage.list(Folder.failures))
    let (unverified, last): (StringSet, Timestamp?) = unverifiedConnections.withLock { ($0.names, $0.lastAttempt) }
    if failed.isEmpty, unverified.isEmpty { return nil }
    if let last, last <= now, now < last + Self.pauseBetweenAttempts { return last + Self.pauseBetweenAttempts }
    for name in failed.union(unverified) {
      unverifiedConnections.withLock { _ = $0.names.remove(name) }
      do {
        if try connection(name) != nil { try database(name).verify() }
        if failed.contains(name) { try storage.delete(Folder.failures + name) }
      } catch let error as DatabaseError {
        if failed.contains(name) { continue }
        var batch = WriteBatch()
        batch.put(Folder.failures + name, Array(error.message.utf8))
        _ = try storage.commit(batch)
      }
    }
    let end = context.clock.now()
    unverifiedConnections.withLock { $0.lastAttempt = end }
    return end + Self.pauseBetweenAttempts
  }
}

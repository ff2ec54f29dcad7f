internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// The database connections on which a request has failed, and which the background check has not tried since.
struct UnverifiedConnections: Sendable {
  var names: StringSet = []
  var lastAttempt: Timestamp?
}

/// Checks in the background whether a failed request was caused by its database connection. A broken connection is
/// reported as a problem, and retried until it works again.
extension DatabaseMount {
  /// The pause between checks of failed connections. A check can take the whole connection timeout, and delays the
  /// background work of other mounts.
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
        if try storage.get(Folder.failures + name)?.bytes == Array(error.message.utf8) { continue }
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

internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// Reports the sessions that outlast a revocation, and keeps trying to end them until they are gone.
extension DatabaseMount {
  var watchedSessions: StoredCollection<WatchedSessions> { StoredCollection(storage, Folder.openSessions) }

  /// - Parameter sessions: nil if the user has none any more.
  func note(_ sessions: OpenSessions?, of username: String, in connection: String) throws {
    try changeWatchedSessions(of: connection) { $0.set(sessions, of: username) }
    if sessions != nil { sessionRounds.requestSoon() }
  }

  func sessionProblems() throws -> [EngineProblem] {
    try watchedSessions.names().compactMap { name in
      try watchedSessions[name].get().map { EngineProblem(.sessions, of: "config/" + name, error: $0.description) }
    }
  }

  /// Returns when to try again.
  func endOpenSessions(now: Timestamp) throws -> Timestamp? {
    try sessionRounds.run(now: now, endWatchedSessions)
  }

  /// - Returns: whether there were any.
  private func endWatchedSessions() throws -> Bool {
    var hasOpenSessions = false
    for name in try watchedSessions.names() {
      guard let users = try watchedSessions[name].get()?.users, !users.isEmpty else { continue }
      hasOpenSessions = true
      do {
        let database = try databaseForCheck(name)
        // Rotations wait for this work. The users who get no turn come first in the next round.
        let deadline = Deadline(after: .seconds(2))
        var results: [(before: OpenSessions, after: OpenSessions?)] = []
        for user in users where !deadline.hasPassed { results.append((user, try database.endSessions(user))) }
        if results.count == users.count, results.allSatisfy({ $0.before == $0.after }) { continue }
        try changeWatchedSessions(of: name) { watched in
          for (before, after) in results where watched.users.contains(before) {
            watched.set(after, of: before.username)
          }
        }
      } catch is DatabaseError {
        // The sessions stay reported while their database cannot be asked.
      }
    }
    return hasOpenSessions
  }

  private func changeWatchedSessions(of connection: String, _ change: (inout WatchedSessions) -> Void) throws {
    let record = watchedSessions[connection]
    try storage.transaction { transaction in
      let before = try record.get(in: &transaction) ?? WatchedSessions()
      var watched = before
      change(&watched)
      if watched == before { return }
      if watched == WatchedSessions() { transaction.delete(record.key) } else { record.put(watched, in: &transaction) }
    }
  }
}

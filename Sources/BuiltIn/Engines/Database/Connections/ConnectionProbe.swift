internal import EngineAPI
internal import LoginBrakes
internal import ManagedAccounts
internal import Primitives

/// Each connection is a system of its own.
extension DatabaseMount: ProbedEngine {
  func systems() throws -> [String] { try storage.list(Folder.connections) }

  func probe(_ name: String, now: Timestamp) throws -> ProbeResult {
    guard try connections[name].exists() else { return .unused }
    // A plugin gets only real requests.
    if try isExternal(name) { return .unused }
    do {
      try verifyOwnLogin(to: name)
      return try database(name).isReadOnly() ? .fails("the database accepts logins, but no writes") : .works
    } catch let error as DatabaseError { return .fails(error.message) }
  }

  /// Checks that the database accepts the connection's password, unless it has refused that before.
  /// - Throws: `DatabaseError`.
  func verifyOwnLogin(to name: String) throws {
    guard let record = try connections[name].get() else { throw DatabaseError(Self.connectionNotFound(name)) }
    let brake = try brake(record)
    var failure: DatabaseError?
    do {
      try databaseForCheck(name).verify()
      // Open connections hide a changed password. Other errors of a further one, such as a limit, stop no client.
      let fresh = try open(record, brake: brake)
      defer { fresh.close() }
      try? fresh.verify()
    } catch let error as DatabaseError { failure = error }
    if let objection = brake.objectionToCheck { throw DatabaseError(objection, isUnavailable: true) }
    if let failure { throw failure }
  }

  func permitOneLogin(to name: String) throws { try? brake(name)?.permitOneAttempt() }

  func system(ofRole name: String) throws -> String? {
    try roles[name].get()?.connection ?? staticRoles[name].get()?.connection
  }

  func resumeWork(now: Timestamp) { rotations.queue.withLock { $0.retryFailed(at: now) } }
}

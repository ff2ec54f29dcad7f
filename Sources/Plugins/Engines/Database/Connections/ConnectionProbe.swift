internal import EngineAPI
internal import LoginBrakes
internal import ManagedAccounts
internal import Primitives

/// Each connection is a system of its own.
extension DatabaseMount: ProbedEngine {
  func systems() throws -> [String] { try storage.list(Folder.connections) }

  func probe(_ name: String, now: Timestamp) throws -> ProbeResult {
    guard let record = try connections[name].get() else { return .unused }
    do {
      let database = try databaseForCheck(name)
      try database.verify()
      if try database.isReadOnly() { return .fails("the database accepts logins, but no writes") }
      // Open connections hide a changed password. Other errors of a further one, such as a limit, stop no client.
      let brake = try brake(record)
      let fresh = try open(record, brake: brake)
      defer { fresh.close() }
      try? fresh.verify()
      return brake.objectionToCheck.map { .fails($0) } ?? .works
    } catch let error as DatabaseError { return .fails((try? brake(record))?.objectionToCheck ?? error.message) }
  }

  func permitOneLogin(to name: String) throws { try? brake(name)?.permitOneAttempt() }

  func system(ofRole name: String) throws -> String? {
    try roles[name].get()?.connection ?? staticRoles[name].get()?.connection
  }

  func resumeWork(now: Timestamp) { rotations.queue.withLock { $0.retryFailed(at: now) } }
}

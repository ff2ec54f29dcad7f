internal import EngineAPI
internal import ManagedAccounts
internal import Primitives

/// Each connection is a system of its own.
extension DatabaseMount: ProbedEngine {
  func systems() throws -> [String] { try storage.list(Folder.connections) }

  func probe(_ name: String, now: Timestamp) throws -> ProbeResult {
    guard try connection(name) != nil else { return .unused }
    do {
      let database = try database(name)
      try database.verify()
      return try database.isReadOnly() ? .fails("the database accepts logins, but no writes") : .works
    } catch let error as DatabaseError { return .fails(error.message) }
  }

  func system(ofRole name: String) throws -> String? {
    try roles[name].get()?.connection ?? staticRoles[name].get()?.connection
  }

  func resumeWork(now: Timestamp) { rotations.queue.withLock { $0.retryFailed(at: now) } }
}

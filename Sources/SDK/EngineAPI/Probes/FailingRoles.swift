internal import Primitives

/// Finds the roles that have issued credentials before, and keep failing although their system works: for example,
/// because the engine's account has lost a right. It only watches the requests of clients.
final class FailingRoles: Sendable {
  private struct Failure: Record {
    var path: String = ""
    var role: String = ""
    var error: String = ""

    static let schema: RecordSchema<Failure> = RecordSchema("the failure of a role") { failure in
      failure.state(\.path, "path").essential()
      failure.state(\.role, "role").essential()
      failure.state(\.error, "error")
    }
  }

  private let context: MountContext
  private let failures: StoredCollection<Failure>
  private let histories: Locked<StringMap<RoleHistory>> = Locked([:])

  init(_ context: MountContext) {
    self.context = context
    failures = StoredCollection(context.storage, "role-failures/")
  }

  func noteSuccess(of role: String, _ call: Call) throws {
    histories.withLock { $0[role, default: RoleHistory()].noteSuccess(of: call.fields) }
    try endFailure(of: role)
  }

  func noteFailure(of role: String, in system: String, _ call: Call, _ error: EngineError) throws {
    let now = context.clock.now()
    let schedule = context.probes.schedule.withLock { $0 }
    // The system's own problem says more.
    if schedule.isFailing(system) { return histories.withLock { $0[role]?.forgetFailures() } }
    guard let since = histories.withLock({ $0[role, default: RoleHistory()].noteFailure(of: call.fields, now: now) }),
      schedule.hasWorked(system, since: since), try !record(of: role).exists(),
      // After a restart, only its leases show that a role has worked.
      try histories.withLock({ $0[role]?.hasWorked == true }) || !context.leaseData(call.path + "/").isEmpty
    else { return }
    let text = String(decoding: error.description.utf8.prefix(1000), as: UTF8.self)
    try record(of: role).put(Failure(path: call.path, role: role, error: text))
  }

  func noteChange(of role: String, isDeleted: Bool) throws {
    histories.withLock { if isDeleted { $0[role] = nil } else { $0[role]?.forgetFailures() } }
    try endFailure(of: role)
  }

  /// Failures from before or during an outage must not add up with those of the next one.
  func noteEndOfOutage() { histories.withLock { for role in $0.keys { $0[role]?.forgetFailures() } } }

  func problems() throws -> [EngineProblem] {
    try failures.names().compactMap { try failures[$0].get() }.map {
      EngineProblem(.role, of: $0.role, error: $0.error)
    }
  }

  private func record(of role: String) -> StoredRecord<Failure> { failures[PercentEncoding.encode(role)] }

  private func endFailure(of role: String) throws { if try record(of: role).exists() { try record(of: role).delete() } }
}

internal import EngineAPI
internal import Primitives
internal import StorageAPI

/// Rotates the passwords of existing users when they are due.
extension DatabaseMount {
  /// The maximum number of rotations before other background tasks of the mount run.
  private static let batchSize = 32

  var staticRoles: StoredCollection<StaticRoleRecord> { StoredCollection(storage, Folder.staticRoles) }

  func staticRoleNames(of connection: String) throws -> [String] {
    try staticRoles.names().filter { try staticRoles[$0].get()?.connection == connection }
  }

  /// Rotates the passwords that are due. Returns when the next rotation is due.
  func rotateStaticRoles(now: Timestamp) throws -> Timestamp? {
    if !rotations.queue.withLock({ $0.isFilled }) { try fillQueue(now) }
    rotations.queue.withLock { $0.noteClock(now) }
    // Skip the other roles of a database that is unreachable. Each attempt would run into a timeout.
    var unavailable: StringSet = []
    for name in rotations.queue.withLock({ $0.takeDue(now, limit: Self.batchSize) }) {
      let done: Void? = rotations.withExclusiveAccess(to: name, timeout: .zero) {
        rotateIfDue(name, now: now, &unavailable)
      }
      if done == nil { rotations.queue.withLock { $0.postpone(name, until: now + .seconds(1)) } }
    }
    return rotations.queue.withLock { $0.next() }
  }

  private func fillQueue(_ now: Timestamp) throws {
    var times: StringMap<Timestamp> = [:]
    for name in try staticRoles.names() {
      do {
        times[name] = try staticRoles[name].get().map { $0.timing.corrected($0.due, now: now) }
      } catch StoreError.damaged(let reason) {
        context.log(
          "the password of a static role is not rotated, because its record cannot be read",
          ["role": name, "error": reason])
      }
    }
    for name in try storage.list(Folder.staticRotations) { times[name] = now }
    let filled = times
    rotations.queue.withLock { $0.fill(filled) }
  }

  private func rotateIfDue(_ name: String, now: Timestamp, _ unavailable: inout StringSet) {
    var connection = ""
    do {
      let isInterrupted = try storage.get(Folder.staticRotations + name) != nil
      if let role = try staticRoles[name].get() {
        connection = role.connection
        if !isInterrupted, try scheduleIfNotDue(name, role, now: now) { return }
      } else if !isInterrupted {
        return rotations.queue.withLock { $0.cancel(name) }
      }
      if !isInterrupted, context.delaysTimedWork() {
        return rotations.queue.withLock { $0.postpone(name, until: now + .seconds(1)) }
      }
      if unavailable.contains(connection) { return rotations.queue.withLock { $0.failed(name, at: now) } }
      try rotate(name)
    } catch let error as EngineError where error.code == .pluginIsDown {
      // The rotation has not begun, because another node is about to lead.
      rotations.queue.withLock { $0.postpone(name, until: now + .seconds(1)) }
    } catch {
      var reason = "internal error"
      switch error {
      case let failure as RotationFailure:
        reason = failure.error.message
        if failure.error.isUnavailable && !connection.isEmpty { unavailable.insert(connection) }
      case let error as DatabaseError: reason = error.message
      case let error as EngineError: reason = error.messages.joined(separator: "; ")
      default: break
      }
      context.log("a password could not be rotated; the rotation will be retried", ["role": name, "error": reason])
      if !connection.isEmpty { context.probes.noteFailure(connection, isUrgent: true) }
      let problem = EngineProblem(.rotation, of: name, error: reason)
      rotations.queue.withLock { $0.failed(name, at: now, problem: problem) }
    }
  }

  /// Whether the rotation is not due yet. If so, this schedules it in the queue.
  private func scheduleIfNotDue(_ name: String, _ role: StaticRoleRecord, now: Timestamp) throws -> Bool {
    let due = role.timing.corrected(role.due, now: now)
    guard case .wait(let time) = role.timing.decide(due: due, now: now) else { return false }
    if time != role.due {
      if time != due {
        context.log("a password was not rotated within its window", ["role": name, "next": time.rfc3339])
      }
      try storage.transaction { transaction in
        guard var role = try staticRoles[name].get(in: &transaction) else { return }
        role.due = time
        staticRoles[name].put(role, in: &transaction)
      }
    }
    rotations.queue.withLock { $0.schedule(name, at: time) }
    return true
  }
}

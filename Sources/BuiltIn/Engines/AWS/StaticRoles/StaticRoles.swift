internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import Rotations
internal import SecretMemory
internal import XMLText

/// An existing IAM user whose access key is rotated.
struct StaticRole: Record {
  static let folder: String = "static-roles/"

  var username: String = ""
  var period: TimeSpan = .zero
  var keyID = ""
  /// The key before the current one. It works until the next rotation, because IAM and clients need time to change.
  var previousKeyID = ""
  var secret = SecretBytes(copying: [])
  var due: Timestamp = Timestamp(seconds: 0)

  static let schema: RecordSchema<Self> = RecordSchema("a static AWS role", durations: .seconds) { role in
    role.field(\.username, "username", "An existing IAM user.").required().essential()
    role.field(\.period, "rotation_period", "The time between rotations, at least one minute.")
    role.rule { role, _ in
      if role.period < .minutes(1) { throw EngineError.invalid("rotation_period must be at least one minute") }
    }
    role.state(\.keyID, "access_key")
    role.state(\.previousKeyID, "previous_access_key")
    role.state(\.secret, "secret_key")
    role.state(\.due, "due").essential()
  }

  /// After a rotation while the clock was ahead, the next one is due now.
  func due(at now: Timestamp) -> Timestamp { due.isAhead(of: now + period) ? now : due }

  func object(name: String) -> JSONObject {
    JSONObject(members: [JSONObject.Member(name: "name", value: .string(name))] + responseFields.members)
  }

  /// The agent and the operator know when to read again by the same three fields as for rotated passwords:
  /// `last_vault_rotation`, `rotation_period` and `ttl`.
  func credentials(now: Timestamp) -> JSONObject {
    let lastRotation: Timestamp = due - period
    let remaining: TimeSpan = due - now
    return [
      "access_key": .string(keyID), "expiration": .string(due.rfc3339),
      "last_vault_rotation": .string(lastRotation.rfc3339), "rotation_period": .int(period.seconds),
      "secret_key": .string(secret.withBytes { String(decoding: $0, as: UTF8.self) }),
      "ttl": .int(max(0, remaining.seconds)),
    ]
  }
}

extension AWSMount {
  private static let timeout = TimeSpan.seconds(30)

  static let staticRoleRoutes: [Route<AWSMount>] = [
    Route("static-roles/", summary: "The names of all static roles").listing(\.staticRoles),
    Route(
      "static-roles/{name}", outbound: [.update, .delete], fields: [name.description] + StaticRole.fields,
      summary: "A static role: an existing IAM user whose access key is rotated",
      help: "The user gets a new key at once. If it has two keys already, the older one is deleted. "
        + "Deleting the role deletes the keys that it has made.",
      [
        .read: { mount, call in
          guard let role = try mount.staticRoles[call.capture(name.name)].get() else { return .none }
          return .data(role.object(name: call.capture(name.name)))
        },
        .update: { mount, call in try mount.writeStaticRole(call) },
        .delete: { mount, call in try mount.deleteStaticRole(call.capture(name.name)) },
      ]),
    Route(
      "static-creds/{name}", fields: [name.description], summary: "The current access key of a static role",
      [
        .read: { mount, call in
          try mount.restored.requireWorking(call.capture(name.name), of: mount)
          guard let role = try mount.staticRoles[call.capture(name.name)].get() else { return .none }
          return .data(role.credentials(now: call.now))
        }
      ]),
  ]

  /// A rotation that runs at the same time would store a deleted role again.
  func exclusively(_ name: String, _ body: () throws -> Reply) throws -> Reply {
    defer { if (try? journals[name].exists()) != false { rotations.scheduleRetry(name, context) } }
    do {
      if let reply = try rotations.withExclusiveAccess(to: name, timeout: Self.timeout, body) { return reply }
    } catch let error as AccountError { throw error.response }
    throw EngineError.busy("another request is changing this role; try again")
  }

  private func deleteStaticRole(_ name: String) throws -> Reply {
    try context.refuseWhilePaused()
    return try exclusively(name) {
      try discardRotation(name)
      guard let role = try staticRoles[name].get() else { return .none }
      // The role stays until its keys are gone. Otherwise, nothing would know of a key that still works.
      for key in [role.previousKeyID, role.keyID] where try !key.isEmpty && key != ownKeyID() {
        try service(.users).deleteKey(key, of: role.username)
      }
      try staticRoles[name].delete()
      try storage.transaction { try report(of: name).set([.outdated: nil], in: &$0) }
      rotations.queue.withLock { $0.cancel(name) }
      rotations.conflicts.invalidate()
      return .none
    }
  }

  private func discardRotation(_ name: String) throws {
    guard var journal = try journals[name].get() else { return }
    if journal.stage == .recorded { journal.stage = .discarding }
    try journals[name].put(journal)
    _ = try resume(name, isBackground: false)
  }

  private func writeStaticRole(_ call: Call) throws -> Reply {
    let name = call.capture(Self.name.name)
    return try exclusively(name) {
      let existing = try staticRoles[name].get()
      var role: StaticRole = existing ?? StaticRole()
      try role.update(from: call, isNew: existing == nil)
      if let existing {
        if existing.username != role.username { throw EngineError.invalid("the username cannot be changed") }
        role.due = existing.due + role.period - existing.period
        try staticRoles[name].put(role)
      } else {
        try context.refuseWhilePaused()
        try discardRotation(name)
        let journal: KeyJournal = try rotations.claiming {
          try checkIsFree(role.username)
          let journal: KeyJournal = try makeRoom(role)
          try journals[name].put(journal)
          return journal
        }
        var rotation = try KeyRotation(self, name, journal, isBackground: false)
        _ = try rotation.run(isResumed: false)
        role = try staticRoles[name].get() ?? role
      }
      schedule(name, role.due)
      return .data(role.object(name: name))
    }
  }

  /// Makes room for a new key. The current key is never deleted.
  private func makeRoom(_ role: StaticRole) throws -> KeyJournal {
    let users = try service(.users)
    let user: QueryService.Parameters = [("UserName", role.username)]
    let list = try users.call("ListAccessKeys", user)
    let keys = list.texts("AccessKeyId")
    if let own = try ownKeyID(), keys.contains(own) { throw AccountError(Self.ownUser) }
    let others = keys.filter { $0 != role.keyID }
    // A user can have two keys.
    if keys.contains(role.previousKeyID) {
      try users.deleteKey(role.previousKeyID, of: role.username)
    } else if keys.count > 1, let first = others.first {
      try users.deleteKey(others.count == 1 ? first : try Self.oldest(of: others, in: list), of: role.username)
    }
    return KeyJournal(began: context.clock.now(), role: role, earlierKeys: keys)
  }

  /// IAM lists keys in no particular order.
  private static func oldest(of candidates: [String], in list: XMLDocument) throws(AccountError) -> String {
    let keys = list.texts("AccessKeyId")
    let dates = list.texts("CreateDate").compactMap { Timestamp(rfc3339: $0) }
    guard keys.count == dates.count,
      let oldest = zip(keys, dates).filter({ candidates.contains($0.0) }).min(by: { $0.1 < $1.1 })
    else { throw AccountError("IAM does not say which access key of the user is older: delete one of them") }
    return oldest.0
  }

  // MARK: Schedule

  func schedule(_ name: String, _ due: Timestamp) {
    rotations.queue.withLock { $0.schedule(name, at: due) }
    rotations.queue.withLock { $0.noteClock(context.clock.now()) }
    context.requestWork(due)
  }

  /// Rotates the keys that are due. Returns when the next rotation is due.
  func rotateDueKeys(now: Timestamp) throws -> Timestamp? {
    if !rotations.queue.withLock({ $0.isFilled }) {
      var times: StringMap<Timestamp> = [:]
      for name in try staticRoles.names() { times[name] = try staticRoles[name].get()?.due(at: now) }
      for name in try journals.names() { times[name] = now }
      let filled = times
      rotations.queue.withLock { $0.fill(filled) }
    }
    rotations.queue.withLock { $0.noteClock(now) }
    for name in rotations.queue.withLock({ $0.takeDue(now, limit: 16) }) {
      let done: Void? = rotations.withExclusiveAccess(to: name, timeout: .zero) { rotateIfDue(name, now) }
      if done == nil { rotations.queue.withLock { $0.postpone(name, until: now + .seconds(1)) } }
    }
    return rotations.queue.withLock { $0.next() }
  }

  private func rotateIfDue(_ name: String, _ now: Timestamp) {
    do {
      var outcome: Rotation.Outcome? = try resume(name, isBackground: true)
      if let reason = outcome?.failure { throw AccountError(reason) }
      if outcome == nil, let role = try staticRoles[name].get(), role.due(at: now) <= now {
        if context.delaysTimedWork() { return rotations.queue.withLock { $0.postpone(name, until: now + .seconds(1)) } }
        var rotation = try KeyRotation(self, name, makeRoom(role), isBackground: true)
        outcome = try rotation.run(isResumed: false)
      }
      if outcome == .waiting { return rotations.queue.withLock { $0.postpone(name, until: now + .seconds(5)) } }
      guard let due = try staticRoles[name].get()?.due else {
        return rotations.queue.withLock { $0.cancel(name) }
      }
      rotations.queue.withLock { $0.schedule(name, at: due) }
    } catch {
      let reason: String = (error as? AccountError)?.message ?? "internal error"
      context.log("an access key could not be rotated; the rotation will be retried", ["role": name, "error": reason])
      context.probes.noteFailure(isUrgent: true)
      let problem = EngineProblem(.rotation, of: report(of: name).name, error: reason)
      rotations.queue.withLock { $0.failed(name, at: now, problem: problem) }
    }
  }
}

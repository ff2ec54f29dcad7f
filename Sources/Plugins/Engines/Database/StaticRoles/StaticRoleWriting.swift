internal import EngineAPI
internal import Primitives
internal import Schedules
internal import SecretMemory
internal import StorageAPI

/// Creates and updates static roles.
extension DatabaseMount {
  private static let shortestPeriod = TimeSpan.seconds(5)
  private static let shortestWindow = TimeSpan.hours(1)

  func writeStaticRole(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    var reply = try Reply.written([Self.rotationStatements], call)
    if let existing = try staticRole(name) {
      try updateStaticRole(name, existing, call)
      if call.has(StaticFields.skipImportRotation) {
        reply = Reply(
          .data(.null), warnings: reply.warnings + ["skip_import_rotation has no effect on updates"])
      }
      reply.event = Self.event("static-role-update", "static-roles/", name)
    } else {
      try createStaticRole(name, call)
      reply.event = Self.event("static-role-create", "static-roles/", name)
    }
    return reply
  }

  private static let rotationStatements = StatementsField(
    field: StaticFields.rotationStatements, placeholders: [.name, .username, .password])

  private func createStaticRole(_ name: String, _ call: Call) throws {
    if try storage.get(Folder.roles + name) != nil {
      throw EngineError.invalid("Role and Static Role names must be unique")
    }
    let connectionName = try call.value(Fields.connection) ?? ""
    if connectionName.isEmpty { throw EngineError.invalid("database name is a required field") }
    let username = try call.value(StaticFields.username) ?? ""
    if username.isEmpty { throw EngineError.invalid("username is a required field to create a static account") }
    guard let timing = try timing(call, existing: nil) else {
      throw EngineError.invalid(
        "one of rotation_schedule or rotation_period must be provided to create a static account")
    }
    let now = context.clock.now()
    var role = StaticRoleRecord(
      connection: connectionName, username: username, timing: timing, due: timing.next(after: now))
    try role.apply(call)
    let connection = try connectionForRotation(of: name, role)
    if role.isSelfManaged && !connection.usesStoredPassword {
      throw EngineError.invalid("self_managed_password needs {{username}} and {{password}} in the connection_url")
    }
    role.skipsImportRotation =
      try call.value(StaticFields.skipImportRotation) ?? connection.skipsStaticRoleImportRotation
    if let password = try call.value(StaticFields.password), !password.isEmpty {
      role.password = SecretBytes(copying: password.utf8)
    }
    if !role.skipsImportRotation { return try rotateForRequest(name, creating: role) }
    var batch = WriteBatch()
    batch.put(Folder.staticRoles + name, role.bytes)
    // Delete the record of an interrupted attempt to create the role.
    batch.delete(Folder.staticRotations + name)
    batch.preconditions = [.absent(key: Folder.staticRoles + name), .absent(key: Folder.roles + name)]
    _ = try storage.commit(batch)
    enqueue(name, role)
  }

  private func updateStaticRole(_ name: String, _ existing: StaticRoleRecord, _ call: Call) throws {
    guard try call.value(StaticFields.username) == existing.username else {
      throw EngineError.invalid("cannot update static account username")
    }
    let now = context.clock.now()
    let timing = try timing(call, existing: existing.timing)
    let connectionName = try call.value(Fields.connection)
    if connectionName == "" { throw EngineError.invalid("database name is a required field") }
    let role = try storage.transaction { transaction -> StaticRoleRecord? in
      guard let bytes = try transaction.get(Folder.staticRoles + name) else { return nil }
      var role = try Self.staticRole(name, bytes)
      if let connectionName { role.connection = connectionName }
      if let timing, timing != role.timing {
        role.timing = timing
        // A period starts at the last rotation. A schedule continues with its next time.
        if case .period = timing {
          role.due = timing.next(after: role.lastRotation ?? now)
        } else {
          role.due = timing.next(after: now)
        }
      }
      try role.apply(call)
      if role.connection != existing.connection { _ = try connectionForRotation(of: name, role) }
      transaction.put(Folder.staticRoles + name, role.bytes)
      return role
    }
    if let role { enqueue(name, role) }
  }

  private func enqueue(_ name: String, _ role: StaticRoleRecord) {
    rotations.queue.withLock { $0.schedule(name, at: role.due) }
    rotations.queue.withLock { $0.noteClock(context.clock.now()) }
    context.requestWork(role.due)
  }

  /// The timing in the request. Nil if the request does not contain any.
  private func timing(_ call: Call, existing: RotationTiming?) throws -> RotationTiming? {
    let period = try call.value(StaticFields.rotationPeriod)
    let schedule = try call.value(StaticFields.rotationSchedule).flatMap { $0.isEmpty ? nil : $0 }
    let window = try call.value(StaticFields.rotationWindow)
    if period != nil && schedule != nil {
      throw EngineError.invalid(
        "mutually exclusive fields rotation_period and rotation_schedule were both specified; only one of them can be "
          + "provided")
    }
    if let period {
      if period < Self.shortestPeriod {
        throw EngineError.invalid("rotation_period must be \(Self.shortestPeriod.seconds) seconds or more")
      }
      if window != nil { throw EngineError.invalid("rotation_window is invalid with use of rotation_period") }
      return .period(period)
    }
    if let window, window < Self.shortestWindow {
      throw EngineError.invalid("rotation_window must be \(Self.shortestWindow.seconds) seconds or more")
    }
    if let schedule {
      do throws(CronSchedule.ParseError) {
        let parsed = try CronSchedule(schedule)
        if case .schedule(_, let previous) = existing { return .schedule(parsed, window: window ?? previous) }
        return .schedule(parsed, window: window ?? .zero)
      } catch { throw EngineError.invalid("could not parse rotation_schedule: \(error.reason)") }
    }
    guard let window else { return nil }
    switch existing {
    case .schedule(let schedule, _): return .schedule(schedule, window: window)
    case .period: throw EngineError.invalid("rotation_window is invalid with use of rotation_period")
    case nil: return nil
    }
  }
}

extension StaticRoleRecord {
  /// Applies the fields that the request contains. Other settings keep their values.
  fileprivate mutating func apply(_ call: Call) throws {
    typealias Fields = DatabaseMount.Fields
    if let value = try call.value(DatabaseMount.StaticFields.rotationStatements) {
      rotationStatements = value
    }
    if let value = try call.value(DatabaseMount.StaticFields.selfManagedPassword), !value.isEmpty {
      isSelfManaged = true
      password = SecretBytes(copying: value.utf8)
    }
    let type = try call.value(Fields.credentialType).map { (text) throws(EngineError) in
      try CredentialType(field: text.isEmpty ? "password" : text)
    }
    let config = try call.value(Fields.credentialConfig)
    guard type != nil || config != nil else { return }
    let chosen = type ?? credential.type
    let previousConfig = chosen == credential.type ? (try? Coercion.keyValues(.object(credential.config))) ?? [:] : [:]
    credential = try CredentialSettings(chosen, config: config ?? previousConfig)
    // No supported database can rotate other types of credentials.
    if chosen != .password { throw CredentialType.unsupported(chosen) }
  }
}

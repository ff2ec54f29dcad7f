internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import Rotations
internal import SecretMemory
internal import StorageAPI

/// Why a rotation failed.
struct RotationFailure: Error {
  var error: DatabaseError
  /// The error's message for clients.
  var message: String
  /// Whether the outcome is unknown. Then the new password stays stored, and the rotation is retried until it succeeds.
  var needsRetry: Bool
}

/// Sets a new password for the user of a static role. Callers have exclusive access to the role.
extension DatabaseMount {
  var rotationIntents: StoredCollection<RotationIntent> { StoredCollection(storage, Folder.staticRotations) }

  func report(ofRole name: String) -> RotationReport {
    RotationReport(context, name: name, path: "static-roles/" + name)
  }

  /// Rotates the password, or finishes an interrupted rotation, and schedules the next one.
  /// - Parameter newRole: the role that is being created. It is stored if the rotation succeeds.
  /// - Returns: warnings.
  /// - Throws: `RotationFailure` if the database failed, `EngineError` if the rotation did not start.
  @discardableResult
  func rotate(_ name: String, creating newRole: StaticRoleRecord? = nil) throws -> [String] {
    var pending = try rotationIntents[name].get()
    guard let role = try newRole ?? staticRoles[name].get() ?? pending?.role else {
      rotations.queue.withLock { $0.cancel(name) }
      return []
    }
    let connection = try connection(role.connection, forRole: name)
    // The user's own change could not be confirmed, so an interrupted one could lose its password.
    if role.isSelfManaged, type(connection)?.isExternal == true {
      throw EngineError.invalid("self_managed_password needs a built-in plugin")
    }
    if let database = try? database(role.connection),
      database.account(role.username, statements: role.rotationStatements).overlaps(database.ownAccount)
    {
      throw EngineError.invalid(AccountOwners.dependency(of: role.connection, on: role.username))
    }
    let ticket = try beginRotation(on: connection)
    defer { ticket?.end() }
    if pending?.role.username != role.username || pending?.role.connection != role.connection { pending = nil }
    var target = StaticPassword(
      mount: self, name: name, connection: connection, isNew: newRole != nil,
      intent: RotationIntent(password: try pending?.password ?? newPassword(for: role, connection), role: role))
    let kind: Rotation.Kind = role.isSelfManaged ? .ownPassword : .password
    let outcome = try Rotation(kind, resuming: pending == nil ? nil : .recorded).run(&target)
    try report(ofRole: name).note(outcome)
    guard let reason = outcome.failure else {
      context.report(Self.event("rotate", "rotate-role/", name, dataFolder: "static-creds/"))
      if !role.isSelfManaged { context.probes.noteSuccess(role.connection) }
      return try outcome.warnings + savingWarnings(of: role.connection)
    }
    if pending != nil, !outcome.isUnfinished { return try rotate(name, creating: newRole) }
    context.report(Self.event("rotate-fail", "rotate-role/", name, dataFolder: "static-creds/", isModified: false))
    let isListed = type(connection)?.listsRotationErrors == true
    throw RotationFailure(
      error: DatabaseError(reason, isUnavailable: target.isUnavailable),
      message: isListed ? EngineError.list(status: 500, [reason]).messages.joined() : reason,
      needsRetry: outcome.isUnfinished)
  }

  fileprivate func newPassword(for role: StaticRoleRecord, _ connection: ConnectionRecord) throws -> SecretBytes {
    guard case .password(let policy) = role.credential else { throw CredentialType.unsupported(role.credential.type) }
    return try newPassword(policy: policy, connection: connection)
  }

  /// Changes the password in the database.
  fileprivate func change(_ intent: RotationIntent, connection: ConnectionRecord) throws(DatabaseError) {
    let role = intent.role
    let change = UserChange.credential(.password(intent.password))
    guard role.isSelfManaged else {
      let database: any DatabasePlugin
      // If the database cannot be opened, nothing has changed.
      do { database = try self.database(role.connection) } catch {
        let reason = (error as? DatabaseError)?.message ?? "the connection \(role.connection) cannot be read"
        throw DatabaseError(reason)
      }
      return try database.updateUser(role.username, change, statements: role.rotationStatements)
    }
    // Log in as the user itself: with the old password, or with the new one if an earlier attempt succeeded.
    var failure: DatabaseError?
    for password in [role.password, intent.password].compactMap(\.self) {
      var userConnection = connection
      userConnection.setLogin(username: role.username, password: password, urlFormat(connection))
      do throws(DatabaseError) {
        let database = try open(userConnection)
        defer { database.close() }
        return try database.updateUser(role.username, change, statements: role.rotationStatements)
      } catch {
        if error.isOutcomeUnknown { throw error }
        failure = failure ?? error
      }
    }
    guard let failure else { return }
    // If the engine's own login works, the database is available, and the user's password is wrong.
    let isDatabaseAvailable = failure.isUnavailable && (try? database(role.connection).verify()) != nil
    throw isDatabaseAvailable ? DatabaseError(failure.message) : failure
  }

  func enqueue(_ name: String, at due: Timestamp) {
    rotations.queue.withLock { $0.schedule(name, at: due) }
    rotations.queue.withLock { $0.noteClock(context.clock.now()) }
    context.requestWork(due)
  }
}

private struct StaticPassword: RotationTarget {
  let mount: DatabaseMount
  let name: String
  let connection: ConnectionRecord
  let isNew: Bool
  var intent: RotationIntent
  var isUnavailable: Bool = false

  func record(_ stage: Rotation.Stage) throws {
    guard isNew else { return try mount.rotationIntents[name].put(intent) }
    var batch = WriteBatch()
    batch.put(mount.rotationIntents[name].key, intent.encoded)
    try mount.commit(batch, creating: intent.role, named: name)
  }

  mutating func apply() -> ChangeResult {
    do throws(DatabaseError) { try mount.change(intent, connection: connection) } catch {
      isUnavailable = error.isUnavailable
      return error.result
    }
    return .accepted
  }

  func verify(_ value: Rotation.Value) throws -> Verification {
    let role = intent.role
    guard let password = value == .new ? intent.password : role.password else { return .impossible }
    if role.isSelfManaged { return mount.verifyLogin(connection, username: role.username, password: password) }
    do { return try mount.database(role.connection).verify(password, of: role.username) } catch let error
      as DatabaseError
    {
      return .untried(error.message)
    }
  }

  mutating func chooseAgain() throws { intent.password = try mount.newPassword(for: intent.role, connection) }

  func publish(unverifiedReason: String?) throws {
    if let database = try? mount.databaseOfLeases(intent.role.connection) {
      try mount.saveRotation(in: database, of: intent.role.connection)
    }
    let due = try mount.storage.transaction { transaction in
      var role = try mount.staticRoles[name].get(in: &transaction) ?? intent.role
      role.previousPassword = unverifiedReason == nil ? nil : role.password
      role.rotated(to: intent.password, at: mount.context.clock.now())
      mount.staticRoles[name].put(role, in: &transaction)
      transaction.delete(mount.rotationIntents[name].key)
      try mount.report(ofRole: name).set(
        [.rotation: nil, .outdated: nil, .refused: nil, .inconclusive: nil, .unverified: unverifiedReason],
        in: &transaction)
      return role.due
    }
    mount.restored.settle(name)
    mount.daily.noteRotation(of: name)
    mount.enqueue(name, at: due)
  }

  func forget() throws {
    try mount.storage.transaction { transaction in
      transaction.delete(mount.rotationIntents[name].key)
      try mount.report(ofRole: name).set([.rotation: nil], in: &transaction)
    }
  }
}

internal import EngineAPI
internal import Primitives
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
  /// Rotates the password, or finishes an interrupted rotation, and schedules the next one.
  /// - Parameter newRole: the role that is being created. It is stored if the rotation succeeds.
  /// - Throws: `RotationFailure` if the database failed, `EngineError` if the rotation did not start.
  func rotate(_ name: String, creating newRole: StaticRoleRecord? = nil) throws {
    let key = Folder.staticRotations + name
    let pending = try storage.get(key).map { try RotationIntent(encoded: $0.bytes) }
    guard let role = try newRole ?? staticRoles[name].get() ?? pending?.role else { return }
    let connection = try connection(role.connection, forRole: name)
    let isRetry =
      pending.map { $0.role.username == role.username && $0.role.connection == role.connection } ?? false
    let intent: RotationIntent
    if let pending, isRetry {
      intent = RotationIntent(password: pending.password, role: role)
    } else {
      guard case .password(let policy) = role.credential else {
        throw CredentialType.unsupported(role.credential.type)
      }
      intent = RotationIntent(password: try newPassword(policy: policy, connection: connection), role: role)
    }
    var batch = WriteBatch()
    batch.put(key, intent.encoded)
    // A new role's name must not be in use, neither by a static role nor by a dynamic one.
    if newRole != nil {
      batch.preconditions = [.absent(key: Folder.staticRoles + name), .absent(key: Folder.roles + name)]
    }
    _ = try storage.commit(batch)

    do throws(DatabaseError) { try change(intent, connection: connection) } catch {
      // An earlier attempt with an unknown outcome may have succeeded. Only if the database rejects the same change
      // now, there is no use in repeating it.
      let isRejected = error.isRefusal || (!isRetry && !error.isOutcomeUnknown)
      if isRejected { try storage.delete(key) }
      // An earlier attempt may have succeeded, and databases with a history refuse a password that the user has. Only
      // another password then leaves no doubt about which one works.
      if isRejected, isRetry, try staticRoles[name].get() != nil { return try rotate(name) }
      context.report(
        Self.event("rotate-fail", "rotate-role/", name, dataFolder: "static-creds/", isModified: false))
      var message = error.message
      if type(connection)?.listsRotationErrors == true {
        message = EngineError.list(status: 500, [message]).messages.joined()
      }
      throw RotationFailure(error: error, message: message, needsRetry: !isRejected)
    }
    try finish(name, intent, isNew: newRole != nil || pending != nil)
    context.report(Self.event("rotate", "rotate-role/", name, dataFolder: "static-creds/"))
  }

  /// Changes the password in the database.
  private func change(_ intent: RotationIntent, connection: ConnectionRecord) throws(DatabaseError) {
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

  /// Stores the new password in the role and schedules the next rotation.
  private func finish(_ name: String, _ intent: RotationIntent, isNew: Bool) throws {
    let due = try storage.transaction { transaction -> Timestamp? in
      transaction.delete(Folder.staticRotations + name)
      let stored = try staticRoles[name].get(in: &transaction)
      guard var role = stored ?? (isNew ? intent.role : nil) else { return nil }
      role.rotated(to: intent.password, at: context.clock.now())
      staticRoles[name].put(role, in: &transaction)
      return role.due
    }
    if let due { enqueue(name, at: due) }
  }

  func enqueue(_ name: String, at due: Timestamp) {
    rotations.queue.withLock { $0.schedule(name, at: due) }
    rotations.queue.withLock { $0.noteClock(context.clock.now()) }
    context.requestWork(due)
  }
}

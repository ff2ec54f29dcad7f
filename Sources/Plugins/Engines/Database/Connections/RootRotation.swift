internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// Rotates the password of the engine's own database user.
///
/// The new password is stored before the database receives it. After a crash at any point, either the old or the new
/// password is correct, and both are stored.
extension DatabaseMount {
  static let rotationRoutes: [Route<DatabaseMount>] = [
    Route(
      "rotate-root/{name}", outbound: [.update], fields: [Fields.name.description],
      summary: "Sets a new password for the engine's own user, which only the engine knows",
      [.update: { mount, call in try mount.rotateRoot(call) }])
  ]

  private static let pauseAfterFailure = TimeSpan.seconds(15)
  private static let pauseForRequest = TimeSpan.seconds(1)

  private func rotateRoot(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard rotating.withLock({ $0.insert(name).inserted }) else {
      throw EngineError.list(status: 503, ["this connection is being rotated by another request"])
    }
    defer { rotating.withLock { _ = $0.remove(name) } }
    guard try finishRootRotation(name) else {
      throw EngineError.list(
        status: 503, ["an earlier rotation was interrupted, and the database does not respond yet"])
    }
    guard let (record, stored) = try connection(name) else {
      throw EngineError.list(status: 400, [Self.connectionNotFound(name)])
    }
    if record.rootUsername.isEmpty {
      throw EngineError.list(status: 400, ["unable to rotate root credentials: no username in configuration"])
    }
    guard record.secrets["password"] != nil else {
      throw EngineError.list(status: 400, ["unable to rotate root credentials: no password in configuration"])
    }
    guard record.usesStoredPassword else {
      throw EngineError.list(
        status: 400, ["unable to rotate root credentials: connection_url holds a password instead of {{password}}"])
    }
    let password = try newPassword(policy: "", connection: record)
    let intent = Folder.rootRotations + name
    var begin = WriteBatch()
    begin.put(intent, password.withBytes { Array($0) })
    begin.preconditions = [
      .absent(key: intent), .unchanged(key: Folder.connections + name, since: stored.index),
    ]
    _ = try storage.commit(begin)
    do throws(DatabaseError) { try change(record, to: password) } catch {
      if error.isOutcomeUnknown { context.requestWork(context.clock.now()) } else { try storage.delete(intent) }
      context.report(Self.event("root-rotate-fail", "rotate-root/", name, dataFolder: "config/", isModified: false))
      throw error.prefixed("failed to update user: ").response
    }
    try store(password, for: name)
    return .none.reporting(Self.event("root-rotate", "rotate-root/", name, dataFolder: "config/"))
  }

  /// Stores the new password in the connection and deletes the record of the rotation.
  private func store(_ password: SecretBytes, for name: String) throws {
    try storage.transaction { transaction in
      guard var record = try connections[name].get(in: &transaction) else { return }
      record.setLogin(password: password, urlFormat(record))
      connections[name].put(record, in: &transaction)
      transaction.delete(Folder.rootRotations + name)
    }
    databases.close(name)
  }

  /// Finishes interrupted rotations. Returns when to try again.
  func finishRootRotations(now: Timestamp) throws -> Timestamp? {
    var next: Timestamp?
    for name in try storage.list(Folder.rootRotations) {
      guard rotating.withLock({ $0.insert(name).inserted }) else {
        // The request may still fail without a known outcome. Then this rotation needs to be finished.
        next = now + Self.pauseForRequest
        continue
      }
      defer { rotating.withLock { _ = $0.remove(name) } }
      if try finishRootRotation(name) { continue }
      context.log("an interrupted rotation could not be finished and will be retried", ["connection": name])
      next = [next, now + Self.pauseAfterFailure].compactMap(\.self).min()
    }
    return next
  }

  /// - Returns: false if it has to be tried again.
  private func finishRootRotation(_ name: String) throws -> Bool {
    let intent = Folder.rootRotations + name
    guard let stored = try storage.get(intent) else { return true }
    guard let (record, _) = try connection(name) else {
      try storage.delete(intent)
      return true
    }
    let password = SecretBytes(copying: stored.bytes)
    var rotated = record
    rotated.setLogin(password: password, urlFormat(record))
    if canLogIn(rotated) {
      try store(password, for: name)
      return true
    }
    guard canLogIn(record) else { return false }
    // The database may still execute the interrupted statement, and then the old password stops working. So set the
    // same new one.
    do throws(DatabaseError) { try change(record, to: password) } catch {
      if !error.isRefusal { return false }
      try storage.delete(intent)
      return true
    }
    try store(password, for: name)
    return true
  }

  private func change(_ record: ConnectionRecord, to password: SecretBytes) throws(DatabaseError) {
    let database = try open(record)
    defer { database.close() }
    try database.rotateRoot(to: password, statements: record.rootRotationStatements)
  }

  private func canLogIn(_ record: ConnectionRecord) -> Bool {
    do throws(DatabaseError) {
      let database = try open(record)
      defer { database.close() }
      try database.verify()
      return true
    } catch { return false }
  }
}

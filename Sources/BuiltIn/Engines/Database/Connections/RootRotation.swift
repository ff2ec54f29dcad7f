internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Rotations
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
      help: "It also updates the mount's other connections with the same server and login.",
      [.update: { mount, call in try mount.rotateRoot(call) }])
  ]

  private static let pauseAfterFailure = TimeSpan.seconds(15)
  private static let pauseForRequest = TimeSpan.seconds(1)
  private static let waitForRotation: TimeSpan = .seconds(5)

  /// Runs `body` with a connection's database. That refuses new logins from a rotation's change until the new password
  /// is stored, so a failure that has changed nothing waits for a running rotation, and is tried once more after one.
  func outlastingRootRotation<R>(
    of name: String, opening database: (String) throws -> any DatabasePlugin, _ body: (any DatabasePlugin) throws -> R
  ) throws -> R {
    func version() throws -> CommitIndex? {
      try (storage.get(connections[name].key) ?? storage.get(deletedConnections[name].key))?.index
    }
    let before = try version()
    do { return try body(database(name)) } catch let error as DatabaseError where !error.isOutcomeUnknown {
      _ = rotating.wait(atMost: Self.waitForRotation) { $0.contains(name) ? nil : true }
      guard try version() != before else { throw error }
      return try body(database(name))
    }
  }

  /// Runs a change that ends a connection's unfinished rotation. An attempt that still ran afterwards would set a
  /// password that is no longer stored.
  func betweenRootRotations(of name: String, _ change: () throws -> Void) throws {
    guard rotating.wait(atMost: .seconds(30), until: { $0.insert(name).inserted ? true : nil }) != nil else {
      throw EngineError.list(status: 503, ["this connection's password is being rotated: try again"])
    }
    defer { rotating.update { _ = $0.remove(name) } }
    try change()
  }

  private func rotateRoot(_ call: Call) throws -> Reply {
    try context.refuseWhilePaused()
    let name = call.capture("name")
    guard rotating.withLock({ $0.insert(name).inserted }) else {
      throw EngineError.list(status: 503, ["this connection is being rotated by another request"])
    }
    defer { rotating.update { _ = $0.remove(name) } }
    if let reason = try finishRootRotation(name) {
      throw EngineError.list(status: 503, ["an earlier rotation was interrupted, and is not finished yet: " + reason])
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
    let ticket = try beginRotation(on: record)
    defer { ticket?.end() }
    let password = try newPassword(policy: "", connection: record)
    var target = RootPassword(mount: self, name: name, connection: record, index: stored.index, password: password)
    // Also if the storage fails in between.
    defer { context.requestWork(context.clock.now()) }
    let outcome = try Rotation(.ownPassword, resuming: nil).run(&target)
    try report(ofConnection: name).note(outcome)
    if let reason = outcome.failure {
      context.probes.noteFailure(name)
      context.report(Self.event("root-rotate-fail", "rotate-root/", name, dataFolder: "config/", isModified: false))
      throw DatabaseError("failed to update user: " + reason).response
    }
    context.probes.noteSuccess(name)
    return Reply(.none, warnings: try savingWarnings(of: name), status: 204)
      .reporting(Self.event("root-rotate", "rotate-root/", name, dataFolder: "config/"))
  }

  func report(ofConnection name: String) -> RotationReport {
    RotationReport(context, name: "config/" + name, path: "config/" + name)
  }

  func forgetRootRotation(_ name: String, in transaction: inout Transaction) throws {
    transaction.delete(Folder.rootRotations + name)
    try report(ofConnection: name).set([.rotation: nil], in: &transaction)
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
      defer { rotating.update { _ = $0.remove(name) } }
      if try finishRootRotation(name) == nil { continue }
      context.log("an interrupted rotation could not be finished and will be retried", ["connection": name])
      next = [next, now + Self.pauseAfterFailure].compactMap(\.self).min()
    }
    return next
  }

  /// - Returns: why it has to be tried again.
  private func finishRootRotation(_ name: String) throws -> String? {
    guard let intent = try storage.get(Folder.rootRotations + name) else { return nil }
    guard let (record, stored) = try connectionOfLeases(name) else {
      try storage.transaction { try forgetRootRotation(name, in: &$0) }
      return nil
    }
    var target = RootPassword(
      mount: self, name: name, connection: record, index: stored.index, password: SecretBytes(copying: intent.bytes),
      isResumed: true)
    let outcome = try Rotation(.ownPassword, resuming: .recorded).run(&target)
    try report(ofConnection: name).note(outcome)
    if outcome.isUnfinished { context.probes.noteFailure(name) }
    return outcome.isUnfinished ? outcome.failure : nil
  }

  /// Whether the connection works with another login. Nil keeps that part of its own.
  func verifyLogin(_ connection: ConnectionRecord, username: String? = nil, password: SecretBytes?) -> Verification {
    var record = connection
    if let password { record.setLogin(username: username, password: password, urlFormat(record)) }
    do throws(DatabaseError) {
      let database = try open(record)
      defer { database.close() }
      try database.verify()
      return .works
    } catch { return .denied(error.message) }
  }
}

private struct RootPassword: RotationTarget {
  let mount: DatabaseMount
  let name: String
  let connection: ConnectionRecord
  let index: CommitIndex
  let password: SecretBytes
  var isResumed: Bool = false
  var isAccepted: Bool = false

  private var isExternal: Bool { mount.type(connection)?.isExternal == true }

  func record(_ stage: Rotation.Stage) throws {
    let key = DatabaseMount.Folder.rootRotations + name
    var batch = WriteBatch()
    batch.put(key, password.withBytes { Array($0) })
    batch.preconditions = [.absent(key: key), .unchanged(key: mount.connections[name].key, since: index)]
    _ = try mount.storage.commit(batch)
  }

  mutating func apply() -> ChangeResult {
    var result = change(loggingInWith: connection)
    if result != .accepted, isResumed, isExternal {
      // Only a change that a plugin accepts shows that the earlier attempt has set the new password.
      var renewed = connection
      renewed.setLogin(password: password, mount.urlFormat(connection))
      if change(loggingInWith: renewed) == .accepted { result = .accepted }
    }
    isAccepted = result == .accepted
    return result
  }

  private func change(loggingInWith login: ConnectionRecord) -> ChangeResult {
    do throws(DatabaseError) {
      let database = try mount.open(login)
      defer { database.close() }
      try database.rotateRoot(to: password, statements: connection.rootRotationStatements)
      return .accepted
    } catch { return error.result }
  }

  func verify(_ value: Rotation.Value) -> Verification {
    let verification = mount.verifyLogin(connection, password: value == .new ? password : nil)
    guard isExternal, value == .new, verification == .works, !isAccepted else { return verification }
    // Some plugins take any password. Their word counts only if they refuse the old one, and still take the new one.
    let isTested =
      mount.verifyLogin(connection, password: nil).isRefusal
      && mount.verifyLogin(connection, password: password) == .works
    return isTested ? .works : ExternalPlugin.passwordIsNotChecked
  }

  /// Connections to several databases of a server often share a login, so all of them get its new password.
  func publish(unverifiedReason: String?) throws {
    try save()
    let names = try (mount.connections.names() + mount.deletedConnections.names())
      .filter { $0 == name || sharesLogin($0) }
    try mount.storage.transaction { transaction in
      for stored in names.flatMap({ [mount.connections[$0], mount.deletedConnections[$0]] }) {
        guard var record = try stored.get(in: &transaction), record.rootUsername == connection.rootUsername
        else { continue }
        record.setLogin(password: password, mount.urlFormat(record))
        record.isPasswordRotated = true
        record.lastRotation = mount.context.clock.now()
        stored.put(record, in: &transaction)
      }
      try mount.forgetRootRotation(name, in: &transaction)
    }
    names.forEach(mount.databases.close)
  }

  /// The stored password no longer works, so this logs in with the new one.
  private func save() throws {
    var renewed = connection
    renewed.setLogin(password: password, mount.urlFormat(connection))
    guard !isExternal, let database = try? mount.open(renewed) else { return }
    defer { database.close() }
    try mount.saveRotation(in: database, of: name)
  }

  /// The address is compared first, so that the password never goes to another server.
  private func sharesLogin(_ other: String) -> Bool {
    guard let record = try? mount.connectionOfLeases(other)?.record, record.usesStoredPassword,
      record.secrets["password"] == connection.secrets["password"],
      let own = try? mount.databaseOfLeases(name).ownAccount,
      let theirs = try? mount.databaseOfLeases(other).ownAccount
    else { return false }
    return own.overlaps(theirs) && own.servers == theirs.servers
      && mount.verifyLogin(record, password: password) == .works
  }

  func forget() throws { try mount.storage.transaction { try mount.forgetRootRotation(name, in: &$0) } }
}

internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import Rotations
internal import StorageAPI

/// The user's data in a lease. It is sufficient to delete the user after its role or connection has changed.
struct LeasedUser: Record {
  var username: String = ""
  var role: String = ""
  var connection: String = ""
  var revocationStatements: [String] = []
  /// See `UserDeletion.isOwn`. Nil if the lease does not say, as with those of Vault.
  var isOwn: Bool?
  /// See `CreatedUser.number`.
  var number: Int64?
  /// See `CreatedUser.wasSeen`. Only for a user that is the lease's own.
  var wasSeen: Bool = false
  /// The MongoDB database in which the user was created. Nil if the lease does not say, as with those of Vault.
  var database: String?

  static let schema: RecordSchema<LeasedUser> = schema(connectionName: "db_name")
  /// For the record of a user that has no lease yet.
  static let creationSchema: RecordSchema<LeasedUser> = schema(connectionName: "connection")

  private static func schema(connectionName: String) -> RecordSchema<LeasedUser> {
    RecordSchema("a database user") { user in
      user.state(\.username, "username").essential()
      user.state(\.role, "role").essential()
      user.state(\.connection, connectionName)
      user.state(\.isOwn, "own_user").stored(.unlessDefault)
      user.state(\.number, "user_number").stored(.unlessDefault)
      user.state(\.wasSeen, "user_seen").stored(.unlessDefault)
      user.state(\.database, "user_database").stored(.unlessDefault)
      // A lease of Vault must not be lost because of this member.
      user.state(\.revocationStatements, "revocation_statements")
        .stored(encode: { .strings($0) }, decode: { $0.arrayValue?.compactMap(\.stringValue) ?? [] })
    }
  }

  /// - Parameter issued: nil for a user without a lease.
  func deletion(in database: any DatabasePlugin, leasedAt issued: Timestamp?) -> UserDeletion {
    UserDeletion(
      name: username, number: number, statements: revocationStatements,
      isOwn: isOwn ?? (database.isDefaultName(username, ofRole: role) || issued.map(isNamed) == true),
      hasLease: issued != nil, database: self.database)
  }

  /// A name with the time of its lease was generated for that lease.
  private func isNamed(after issued: Timestamp) -> Bool {
    let times = (issued - AccountCreations.timeLimit).seconds...issued.seconds
    return username.utf8.split { !(UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
      .compactMap { Int64(Substring($0)) }.contains { times.contains($0) }
  }
}

extension DatabaseMount {
  static let leaseKind = "creds"

  func revoke(_ lease: LeaseRequest) throws { _ = try revokeWithWarning(lease) }

  func revokeWithWarning(_ lease: LeaseRequest) throws -> String? {
    var user = try user(of: lease)
    // Use the role's current statements. If the role was deleted, use those of the lease.
    let role = try roles[user.role].get()
    if let role { user.revocationStatements = role.revocationStatements }
    // Also after a failure, because the lease may be deleted by force.
    defer { noteEndOfLease(of: user) }
    var sessions: OpenSessions?
    var savingWarning: String?
    do {
      try creations.revoke(lease) { _ in
        try outlastingRootRotation(of: user.connection, opening: databaseOfLeases) { database in
          var deletion = user.deletion(in: database, leasedAt: lease.issued)
          deletion.creationStatements = role?.creationStatements ?? []
          try database.deleteUser(deletion, leaving: &sessions)
          savingWarning = try saveRevocation(of: deletion, in: database, of: user.connection)
        }
      }
    } catch {
      context.probes.noteFailure(user.connection)
      guard let sessions, let failure = error as? EngineError else { throw error }
      try note(sessions, of: user.username, in: user.connection)
      throw EngineError(status: failure.status, messages: failure.messages + [sessions.warning])
    }
    context.probes.noteSuccess(user.connection)
    // Most revocations have no client that could read a warning.
    try note(sessions, of: user.username, in: user.connection)
    return sessions?.warning ?? savingWarning
  }

  func remainder(of lease: LeaseRequest) -> String? {
    guard let user = try? user(of: lease), let database = try? databaseOfLeases(user.connection),
      database.keepsSessions(ofOwnUser: user.deletion(in: database, leasedAt: lease.issued).isOwn)
    else { return nil }
    return "the open sessions of \(user.username)" + (database is ExternalPlugin ? " (not checked)" : "")
  }

  /// Deletes the users of interrupted creations. Returns when to check again.
  func cleanUpCreations(now: Timestamp) throws -> Timestamp? {
    try creations.cleanUp(
      now: now, systemMember: "connection", loggedMembers: ["connection", "username"], delete: deleteNewUser)
  }

  func deleteNewUser(_ account: JSONObject) throws {
    var user = LeasedUser()
    guard LeasedUser.creationSchema.read(account, into: &user) else {
      throw StoreError.damaged("the record of a new database user cannot be read; restore a snapshot")
    }
    let database = try databaseOfLeases(user.connection)
    let deletion = user.deletion(in: database, leasedAt: nil)
    // The creation may have failed because the user of another lease has this name.
    if !deletion.isOwn, try leasedUsers(of: user.connection).contains(user.username) { return }
    try database.deleteUnusedUser(deletion)
  }

  /// Reads all leases of the mount.
  func leasedUsers(of connection: String) throws -> [String] {
    try context.leaseData("").compactMap { try? LeasedUser(storedFields: $0) }.filter { $0.connection == connection }
      .map(\.username)
  }

  func user(of lease: LeaseRequest) throws(EngineError) -> LeasedUser {
    do { return try LeasedUser(storedFields: lease.internalData) } catch {
      throw .invalid("the lease contains no username")
    }
  }
}

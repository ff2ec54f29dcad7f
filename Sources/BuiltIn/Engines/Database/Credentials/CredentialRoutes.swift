internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

extension DatabaseMount {
  static let credentialRoutes: [Route<DatabaseMount>] = [
    Route(
      "creds/{name}", traits: .issuesCredentials, outbound: [.read], fields: [Fields.name.description],
      summary: "Creates a user and returns its credentials, with a lease",
      [.read: { mount, call in try mount.issue(call) }])
  ]

  /// The database itself rejects the user this long after the lease expires.
  static let grace = TimeSpan.seconds(5)

  private func issue(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard let role = try roles[name].get() else { throw EngineError.invalid("unknown role: \(name)") }
    let connection = try connection(role.connection, forRole: name)
    let type = type(connection)
    guard type?.credentialTypes.contains(role.credential.type) != false else {
      throw EngineError.invalid("unsupported credential_type: \"\(role.credential.type.rawValue)\"")
    }
    let statements =
      role.creationStatements.isEmpty ? type?.defaultCreationStatements ?? [] : role.creationStatements
    if statements.isEmpty, type?.isExternal == false {
      throw EngineError.list(status: 500, ["empty creation statements"])
    }

    let settings = context.settings()
    var limits = EffectiveTTL.Limits(defaultTTL: settings.uncappedDefaultTTL, maxTTL: settings.maxTTL)
    limits.methodMaxTTL = role.maxTTL
    guard let granted = EffectiveTTL.granted(role.defaultTTL, within: limits, age: .zero) else {
      throw EngineError.invalid("no time to live is left")
    }
    do {
      let end = call.now + granted.ttl + Self.grace
      let opened = try database(role.connection)
      if let plugin = opened as? ExternalPlugin {
        return try issue(call, role: role, in: connection, by: plugin, until: end)
      }
      guard let database = opened as? any BuiltInDatabaseDriver else { throw DatabaseError("it cannot create users") }
      func newName(at time: Timestamp) throws(DatabaseError) -> String {
        try database.username(
          for: UsernameSubject(displayName: call.principal?.displayName ?? "", roleName: name, now: time),
          template: role.credential.nameTemplate)
      }
      let username = try newName(at: call.now)
      // A template without a random part or the time gives the client's next lease the same user.
      let isUnique =
        try database.account(newName(at: call.now + .seconds(1)), statements: []).name
        != database.account(username, statements: []).name
      let leased = LeasedUser(
        username: username, role: name, connection: role.connection, revocationStatements: role.revocationStatements,
        isOwn: isUnique, database: database.database(ofUserCreatedBy: statements))
      let credential = try makeCredential(
        role.credential, username: username, connection: connection, now: call.now, until: end)
      return try create(
        NewUser(
          name: username, credential: credential.stored, expiration: end,
          statements: statements, rollbackStatements: role.rollbackStatements),
        as: leased, role: role, in: database, credential: credential, now: call.now)
    } catch let error as DatabaseError { throw error.response }
  }

  private func create(
    _ user: NewUser, as leased: LeasedUser, role: DatabaseRoleRecord, in database: any BuiltInDatabaseDriver,
    credential: DatabaseCredential, now: Timestamp
  ) throws -> Reply {
    let account = LeasedUser.creationSchema.stored(leased)
    return try creations.create(account, now: now, delete: deleteNewUser) {
      var created = leased
      let actual = try outlastingRootRotation(of: role.connection, opening: self.database) {
        try ($0 as? any BuiltInDatabaseDriver ?? database).createUser(user)
      }
      if let actual, leased.isOwn == true {
        created.username = actual.name
        created.number = actual.number
        created.wasSeen = actual.wasSeen
      } else {
        created.isOwn = false
      }
      try checkTime(since: now, created, database)
      return reply(credential, for: created, role: role)
    }
  }

  func reply(_ credential: DatabaseCredential, for user: LeasedUser, role: DatabaseRoleRecord) -> Reply {
    var reply: Reply = .data(credential.responseData)
    reply.lease = LeaseRequest(
      kind: Self.leaseKind, internalData: user.storedFields, ttl: role.defaultTTL, maxTTL: role.maxTTL,
      renewable: credential.isRenewable)
    return reply.reporting(Self.event("creds-create", "creds/", user.role, isModified: false))
  }

  /// A process that stood still may have lost its records to another node, which then knows nothing of the user.
  private func checkTime(
    since begun: Timestamp, _ user: LeasedUser, _ database: any DatabasePlugin
  ) throws {
    guard context.clock.now() - begun > AccountCreations.timeLimit else { return }
    // If this fails, the creation record has to stay for the cleanup.
    try? database.deleteUnusedUser(user.deletion(in: database, leasedAt: nil))
    throw EngineError(status: 503, messages: ["the database took too long to create the user: try again"])
  }
}

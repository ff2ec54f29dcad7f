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
    guard type?.credentialTypes.contains(role.credential.type) == true else {
      throw EngineError.invalid("unsupported credential_type: \"\(role.credential.type.rawValue)\"")
    }
    let statements =
      role.creationStatements.isEmpty ? type?.defaultCreationStatements ?? [] : role.creationStatements
    if statements.isEmpty { throw EngineError.list(status: 500, ["empty creation statements"]) }

    let settings = context.settings()
    var limits = EffectiveTTL.Limits(defaultTTL: settings.uncappedDefaultTTL, maxTTL: settings.maxTTL)
    limits.methodMaxTTL = role.maxTTL
    guard let granted = EffectiveTTL.granted(role.defaultTTL, within: limits, age: .zero) else {
      throw EngineError.invalid("no time to live is left")
    }
    do {
      let database = try database(role.connection)
      let username = try database.username(
        for: UsernameSubject(displayName: call.principal?.displayName ?? "", roleName: name, now: call.now),
        template: role.credential.nameTemplate)
      let end = call.now + granted.ttl + Self.grace
      let credential = try makeCredential(
        role.credential, username: username, connection: connection, now: call.now, until: end)
      return try create(
        NewUser(
          name: username, credential: credential.stored, expiration: end,
          statements: statements, rollbackStatements: role.rollbackStatements),
        role: role, named: name, in: database, credential: credential, now: call.now)
    } catch let error as DatabaseError { throw error.response }
  }

  private func create(
    _ user: NewUser, role: RoleRecord, named name: String, in database: any DatabasePlugin,
    credential: IssuedCredential, now: Timestamp
  ) throws -> Reply {
    let leased = LeasedUser(
      username: user.name, role: name, connection: role.connection, revocationStatements: role.revocationStatements)
    let account = LeasedUser.creationSchema.stored(leased)
    return try creations.create(account, leaseData: leased.storedFields, now: now, delete: deleteNewUser) {
      try database.createUser(user)
      try checkTime(since: now, user, role, database)
      var reply: Reply = .data(credential.responseData)
      reply.lease = LeaseRequest(
        kind: Self.leaseKind, internalData: [:], ttl: role.defaultTTL, maxTTL: role.maxTTL,
        renewable: credential.isRenewable)
      return reply.reporting(Self.event("creds-create", "creds/", name, isModified: false))
    }
  }

  /// A process that stood still may have lost its records to another node, which then knows nothing of the user.
  private func checkTime(
    since begun: Timestamp, _ user: NewUser, _ role: RoleRecord, _ database: any DatabasePlugin
  ) throws {
    guard context.clock.now() - begun > AccountCreations.timeLimit else { return }
    // If this fails, the creation record has to stay for the cleanup.
    try? database.deleteUser(user.name, statements: role.revocationStatements)
    throw EngineError(status: 503, messages: ["the database took too long to create the user: try again"])
  }
}

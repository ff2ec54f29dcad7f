internal import EngineAPI
internal import PostgreSQL
internal import Primitives
internal import Rotations
internal import SecretMemory

/// `postgresql-database-plugin`. Its users are roles of a PostgreSQL cluster.
struct PostgreSQLDriver: BuiltInDatabaseDriver {
  static let type = DatabasePluginType(
    name: "postgresql-database-plugin", credentialTypes: [.password, .clientCertificate],
    protections: ["tls_ca", "tls_certificate", "private_key", "password_authentication"]
  ) {
    (dependencies) throws(DatabaseError) in try PostgreSQLDriver(dependencies)
  }

  static let statementTimeout = TimeSpan.seconds(60)
  private static let readOnly: String = "25006"
  /// The maximum number of attempts for a transaction that conflicts with others.
  private static let attempts: Int = 16
  /// `transactions` does not know other connections to the same database. An attempt without a pause would lose against
  /// each transaction in their queue.
  private static let backoff: Backoff = Backoff(
    shortest: .milliseconds(5), longest: .seconds(1), jitter: .upToHalfShorter)

  private let details: PostgreSQLDetails
  private let naming: PostgreSQLUsername
  private let random: RandomSource
  private let pool: ConnectionPool<PostgreSQLConnection>
  private let transactions = TransactionQueue()

  init(_ dependencies: PluginDependencies) throws(DatabaseError) {
    details = try PostgreSQLDetails(dependencies)
    naming = try PostgreSQLUsername(template: details.usernameTemplate, random: dependencies.random)
    random = dependencies.random
    pool = ConnectionPool(details.settings, details.limits, brake: dependencies.brake)
  }

  func verify() throws(DatabaseError) {
    do throws(PostgreSQLError) {
      try pool.withConnection(begin: { (connection) throws(PostgreSQLError) in
        try connection.begin(timeout: Self.statementTimeout, reuseTimeout: details.settings.connectTimeout)
      }) { (connection) throws(PostgreSQLError) in
        _ = try connection.execute("ROLLBACK", timeout: Self.statementTimeout)
      }
    } catch {
      var failure = DatabaseError(error.description, isUnavailable: Self.isUnavailable(error))
      failure.field =
        [.wrongPassword, .unconfirmedPassword].contains(error.loginFailure)
        ? "password" : error.loginFailure == .notAdmitted ? "username" : nil
      throw failure
    }
  }

  func isReadOnly() throws(DatabaseError) -> Bool {
    var rows: PostgreSQLConnection.Rows = []
    try session { (connection) throws(PostgreSQLError) in
      rows = try connection.execute("SHOW transaction_read_only", timeout: Self.statementTimeout)
      try connection.execute("ROLLBACK", timeout: Self.statementTimeout)
    }
    // The address may lead to a new primary by now.
    if rows == [["on"]] { pool.closeIdle() }
    return rows == [["on"]]
  }

  func username(for subject: UsernameSubject, template: String?) throws(DatabaseError) -> String {
    guard let template else { return try naming.username(for: subject) }
    return try PostgreSQLUsername(template: template, random: random).username(for: subject)
  }

  func createUser(_ user: NewUser) throws(DatabaseError) -> CreatedUser? {
    var created: CreatedUser? = CreatedUser(name: user.name)
    try run(user.statements, name: user.name, credential: user.credential, expiration: user.expiration) { connection in
      // The statements are committed, so a failure here must not fail the creation.
      for name in [user.name, user.name.lowercased()] {
        let query = "SELECT oid FROM pg_catalog.pg_roles WHERE rolname OPERATOR(pg_catalog.=) $1::name"
        guard let rows = try? connection.execute(query, [name], timeout: Self.statementTimeout) else { return }
        created = rows.first?.first.map { CreatedUser(name: name, number: $0.flatMap { Int64($0) }, wasSeen: true) }
        if created != nil { return }
      }
    }
    return created
  }

  func updateUser(_ name: String, _ change: UserChange, statements: [String]) throws(DatabaseError) {
    let isDefault = StatementText.statements(statements).isEmpty
    switch change {
    case .credential(let credential):
      let fallback = #"ALTER ROLE "{{name}}" WITH PASSWORD '{{password}}'"#
      try run(isDefault ? [fallback] : statements, name: name, credential: credential)
    case .expiration(let time):
      let fallback = #"ALTER ROLE "{{name}}" VALID UNTIL '{{expiration}}'"#
      try run(isDefault ? [fallback] : statements, name: name, expiration: time)
    }
  }

  func storesExpiration(with statements: [String]) -> Bool { true }

  /// Leases of Vault keep the capitals of a name that the statements have not quoted.
  func hasUser(_ name: String) throws(DatabaseError) -> Bool? {
    var rows: PostgreSQLConnection.Rows = []
    try session { (connection) throws(PostgreSQLError) in
      try connection.execute(PostgreSQLConnection.safeSearchPath, timeout: Self.statementTimeout)
      rows = try connection.execute(
        "SELECT FROM pg_roles WHERE rolname IN ($1::name, $2::name)", [name, name.lowercased()],
        timeout: Self.statementTimeout)
      try connection.execute("ROLLBACK", timeout: Self.statementTimeout)
    }
    return !rows.isEmpty
  }

  /// Forbids logins, ends the sessions, and runs the statements.
  func deleteUser(_ user: UserDeletion, leaving sessions: inout OpenSessions?) throws(DatabaseError) {
    let endsSessions = !keepsSessions(ofOwnUser: user.isOwn)
    var role: RevokedRole?
    func endSessions(_ connection: PostgreSQLConnection) throws(PostgreSQLError) {
      if endsSessions, let role { sessions = try role.endSessions(of: user.name, after: sessions, connection) }
    }
    if user.isOwn {
      try session(lockTimeout: UserDeletion.lockTimeout) { (connection) throws(PostgreSQLError) in
        switch try RevokedRole.find(user.name, connection) {
        case .success(let found): role = found ?? user.number.flatMap(RevokedRole.dropped)
        case .failure(let error) where endsSessions:
          sessions = OpenSessions(
            username: user.name, userNumber: user.number, reason: "the catalogue cannot be read: \(error)")
        case .failure: break
        }
        // A session can hold the row of its own role.
        if try role?.forbidLogin(connection) == .blocked {
          try endSessions(connection)
          if try role?.forbidLogin(connection) == .blocked {
            throw PostgreSQLError(.timeout, "another transaction holds the user")
          }
        }
        try endSessions(connection)
      }
    }
    let statements = RevocationStatements(user)
    // The default changes the database's list of privileges, so two concurrent ones always conflict.
    try session(alone: statements.isDefault, showsDetail: true, lockTimeout: UserDeletion.lockTimeout) {
      (connection) throws(PostgreSQLError) in
      // A login that was under way appears only now. After the statements, the right to end it may be gone.
      try endSessions(connection)
      try statements.run(connection)
      try endSessions(connection)
    }
  }

  func endSessions(_ sessions: OpenSessions) throws(DatabaseError) -> OpenSessions? {
    if details.keepsSessions { return nil }
    var remaining: OpenSessions? = sessions
    try session(lockTimeout: UserDeletion.lockTimeout) { (connection) throws(PostgreSQLError) in
      guard case .success(let found) = try RevokedRole.find(sessions.username, connection),
        let role = found ?? sessions.userNumber.flatMap(RevokedRole.dropped)
      else { return }
      remaining = try role.endSessions(of: sessions.username, after: sessions, connection)
    }
    return remaining
  }

  func isDefaultName(_ name: String, ofRole role: String) -> Bool { PostgreSQLUsername.isDefault(name) }

  func keepsSessions(ofOwnUser isOwn: Bool) -> Bool { details.keepsSessions || !isOwn }

  func rotateRoot(to password: SecretBytes, statements: [String]) throws(DatabaseError) {
    try updateUser(details.username, .credential(.password(password)), statements: statements)
  }

  func generatedUsers() throws(DatabaseError) -> [String]? {
    var rows: PostgreSQLConnection.Rows = []
    try session { (connection) throws(PostgreSQLError) in
      rows = try connection.execute(
        "SELECT rolname FROM pg_catalog.pg_roles WHERE rolname LIKE $1 ORDER BY 1",
        [DatabaseMount.usernamePrefix + "%"],
        timeout: Self.statementTimeout)
      try connection.execute("ROLLBACK", timeout: Self.statementTimeout)
    }
    return rows.compactMap { $0.first ?? nil }
  }

  func checkUsernameTemplate() throws(DatabaseError) { try naming.check() }

  func verify(_ password: SecretBytes, of name: String) -> Verification {
    var settings = details.settings
    settings["dbname"] = settings["dbname"] ?? settings["user"]
    settings["user"] = name
    settings.password = password
    do throws(PostgreSQLError) {
      let connection = try PostgreSQLConnection(settings, timeout: settings.connectTimeout)
      return connection.hasUsedPassword ? .works : .untried("the database asks this address for no password")
    } catch {
      switch error.loginFailure {
      case .noRightToDatabase: return .works
      case .wrongPassword: return .wrong("the password is wrong or has expired (SQLSTATE 28P01)")
      case .unconfirmedPassword, .refusedByPooler: return .denied(error.description)
      case .notAdmitted: return .untried("the user may not log in from this address (SQLSTATE 28000)")
      case nil: return .untried(error.description)
      }
    }
  }

  func account(_ name: String, statements: [String]) -> DatabaseAccount {
    func items(_ text: String?) -> [String] {
      (text ?? "").split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }
    let ports = items(details.settings["port"]).map { $0.isEmpty ? "5432" : $0 }
    let hosts = items(details.settings["hostaddr"] ?? details.settings["host"])
    return DatabaseAccount(
      servers: hosts.enumerated().map { .init(host: $1, port: ports.dropFirst($0).first ?? ports.first ?? "") },
      name: PostgreSQLUsername.truncated(name))
  }

  var ownAccount: DatabaseAccount { account(details.settings["user"] ?? details.username, statements: []) }

  func close() { pool.close() }

  // MARK: Statements

  /// Runs the statements in one transaction.
  private func run(
    _ sent: [String], name: String, credential: UserCredential? = nil, expiration: Timestamp? = nil,
    afterCommit: (PostgreSQLConnection) -> Void = { _ in }
  ) throws(DatabaseError) {
    let statements = StatementText.statements(sent)
    let name = PostgreSQLUsername.truncated(name)
    var values = PlaceholderValues(name: name, password: nil, expiration: expiration)
    switch credential {
    case .password(let password): values.password = password
    case nil: break
    case .certificate:
      // The placeholder would not be replaced, and its text would become the password of all users.
      if statements.contains(where: Placeholder.password.isIn) {
        throw DatabaseError(
          "users with client certificates have no password; remove {{password}} from the statements", isRefusal: true)
      }
    case .publicKey: throw DatabaseError("PostgreSQL supports only passwords and client certificates")
    }
    try session { (connection) throws(PostgreSQLError) in
      var filled = values
      if details.hashesPasswords, let password = values.password {
        filled.password = try connection.scramVerifier(of: password, user: name)
      }
      if filled.hasQuotesOrBackslashes,
        try connection.execute("SHOW standard_conforming_strings", timeout: Self.statementTimeout) == [["off"]]
      {
        filled.dialect = .legacyPostgreSQL
      }
      do throws(PostgreSQLError) {
        for statement in statements {
          try connection.execute(filled.fill(statement), timeout: Self.statementTimeout)
        }
        try connection.execute("COMMIT", timeout: Self.statementTimeout)
      } catch {
        if connection.isUsable { _ = try? connection.execute("ROLLBACK", timeout: Self.statementTimeout) }
        throw error
      }
      afterCommit(connection)
    }
  }

  /// Runs `body` in a transaction, which `body` ends. Retries if the transaction conflicts with others.
  /// - Parameter alone: whether the first attempt also excludes other transactions of this plugin instance. Retries
  ///   always do.
  /// - Parameter showsDetail: only for statements without a password, which the DETAIL of an error could quote.
  private func session(
    alone: Bool = false, showsDetail: Bool = false, lockTimeout: TimeSpan? = nil,
    _ body: (PostgreSQLConnection) throws(PostgreSQLError) -> Void
  ) throws(DatabaseError) {
    var hasBegun = false
    var attempt = 1
    while true {
      do throws(PostgreSQLError) {
        try pool.withConnection(begin: { (connection) throws(PostgreSQLError) in
          try connection.begin(
            timeout: Self.statementTimeout, lockTimeout: lockTimeout, reuseTimeout: details.settings.connectTimeout)
        }) { (connection) throws(PostgreSQLError) in
          try transactions.run(alone: alone || attempt > 1) { () throws(PostgreSQLError) in
            hasBegun = true
            try body(connection)
          }
        }
        return
      } catch {
        if error.isCollision && attempt < Self.attempts {
          if attempt > 1 { WallClock.sleep(Self.backoff.pause(afterFailures: attempt - 1, random: random)) }
          attempt += 1
          continue
        }
        let isUnavailable = Self.isUnavailable(error)
        var message = hasBegun && !error.breaksConnection ? "failed to execute query: \(error)" : "\(error)"
        if showsDetail, let detail = error.detail { message += "; DETAIL: " + detail.replacing("\n", with: ", ") }
        if error.sqlState == Self.readOnly { pool.closeIdle() }
        var failure = DatabaseError(
          message, isUnavailable: isUnavailable, isOutcomeUnknown: hasBegun && error.breaksConnection,
          isRefusal: hasBegun && !isUnavailable && !error.isCollision)
        // A duplicate object, or a duplicate key if two transactions create it at once.
        failure.isNameTaken = ["42710", "23505"].contains(error.sqlState)
        throw failure
      }
    }
  }

  /// Whether a retry may succeed later: the connection is broken, or the server is starting, stopping, read-only or
  /// overloaded.
  static func isUnavailable(_ error: PostgreSQLError) -> Bool {
    if error.breaksConnection { return true }
    let state = error.sqlState
    // Read-only, such as a standby before it takes over; lock not available; query cancelled, for example by a timeout.
    return [readOnly, "55P03", "57014"].contains(state) || state.hasPrefix("53")
  }
}

extension PostgreSQLError {
  /// Whether the connection is broken, so that the outcome of the transaction is unknown.
  var breaksConnection: Bool {
    switch kind {
    case .connection, .timeout: true
    // Classes 08 (connection exception) and 57P (operator intervention) of PostgreSQL's error codes.
    case .server(let state): state.hasPrefix("08") || state.hasPrefix("57P")
    case .usage: false
    }
  }
}

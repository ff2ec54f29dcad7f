internal import EngineAPI
internal import MySQL
internal import Primitives
internal import Rotations
internal import SecretMemory

/// MySQL and MariaDB. The plugins differ only in the length of usernames.
struct MySQLDriver: BuiltInDatabaseDriver {
  static let types = [
    type("mysql-database-plugin", template: defaultTemplate),
    type("mysql-aurora-database-plugin", template: shortTemplate),
    type("mysql-rds-database-plugin", template: shortTemplate),
    type("mysql-legacy-database-plugin", template: shortTemplate),
  ]

  /// Names have up to 32 characters in MySQL.
  private static let defaultTemplate =
    #"{{ printf "v-%s-%s-%s-%s" (.DisplayName | truncate 10) (.RoleName | truncate 10) (random 20) (unix_time) "#
    + "| truncate 32 }}"
  /// Names had up to 16 characters before MySQL 5.7.8.
  private static let shortTemplate =
    #"{{ printf "v-%s-%s-%s" (.RoleName | truncate 4) (random 20) (unix_time) | truncate 16 }}"#

  private static func type(_ name: String, template: String) -> DatabasePluginType {
    DatabasePluginType(
      name: name, credentialTypes: [.password],
      urlFormat: ConnectionURLFormat(masked: { MySQLAddress.masked($0) }), listsRotationErrors: false,
      protections: ["tls_ca", "tls_certificate_key", "tls_server_name"]
    ) { (dependencies) throws(DatabaseError) in try MySQLDriver(dependencies, template: template) }
  }

  private let details: MySQLDetails
  private let keepsAllSessions: Bool
  private let naming: UsernameTemplate
  private let pool: ConnectionPool<MySQLSession>
  private let names = ReservedNames()

  init(_ dependencies: PluginDependencies, template: String) throws(DatabaseError) {
    let details = try MySQLDetails(dependencies)
    self.details = details
    keepsAllSessions = try dependencies.details.bool("keep_sessions")
    naming = try UsernameTemplate(details.usernameTemplate, fallback: template, random: dependencies.random)
    do throws(MySQLError) { try MariaDBLibrary.load() } catch { throw DatabaseError(error.description) }
    pool = ConnectionPool(details.limits, brake: dependencies.brake) { () throws(MySQLError) in
      guard case .success(let settings) = details.connecting else {
        throw MySQLError(.usage, "connection_url is invalid")
      }
      return try MySQLSession(settings)
    }
  }

  func verify() throws(DatabaseError) { try session { (_) throws(DatabaseError) in } }

  /// Some accounts may write despite `read_only`. The right for that differs by version, so any such right counts.
  func isReadOnly() throws(DatabaseError) -> Bool {
    var isReadOnly = false
    try session { (session) throws(DatabaseError) in
      do throws(MySQLError) {
        let settings = try session.run(
          "SHOW GLOBAL VARIABLES WHERE Variable_name LIKE '%read\\_only' AND Value <> 'OFF'")
        let enabled = StringSet(settings.compactMap { $0.first ?? nil })
        isReadOnly = enabled.contains("super_read_only") || enabled.contains("innodb_read_only")
        guard !isReadOnly, enabled.contains("read_only") else { return }
        isReadOnly = try session.globalRights().isDisjoint(with: [
          "ALL PRIVILEGES", "SUPER", "CONNECTION_ADMIN", "READ_ONLY ADMIN",
        ])
      } catch { throw error.databaseError(hasChanged: false) }
    }
    // The address may lead to a new primary by now.
    if isReadOnly { pool.closeIdle() }
    return isReadOnly
  }

  /// Names are not cut, so names that differ stay different.
  func checkUsernameTemplate() throws(DatabaseError) {}

  func username(for subject: UsernameSubject, template: String?) throws(DatabaseError) -> String {
    try naming.username(for: subject)
  }

  func generatedUsers() throws(DatabaseError) -> [String]? {
    var rows: MySQLConnection.Rows = []
    let query =
      "SELECT DISTINCT User FROM mysql.user WHERE User LIKE '\(DatabaseMount.usernamePrefix)%' ORDER BY 1"
    try session { (session) throws(DatabaseError) in
      do throws(MySQLError) { rows = try session.run(query) } catch { throw error.databaseError(hasChanged: false) }
    }
    return rows.compactMap { $0.first ?? nil }
  }

  func createUser(_ user: NewUser) throws(DatabaseError) -> CreatedUser? {
    guard case .password(let password) = user.credential else { throw Self.onlyPasswords }
    let values = PlaceholderValues(
      dialect: .mySQL, name: user.name, password: password, expiration: user.expiration)
    var created = CreatedUser(name: user.name)
    try names.reserve(user.name) { () throws(DatabaseError) in
      try session { (session) throws(DatabaseError) in
        try MySQLCreation(
          session: session, user: values, statements: Self.statements(user.statements),
          rollbackStatements: Self.statements(user.rollbackStatements)
        ).run()
        created.wasSeen = (try? session.hosts(of: values))?.isEmpty == false
      }
    }
    return created
  }

  func updateUser(_ name: String, _ change: UserChange, statements: [String]) throws(DatabaseError) {
    var values = PlaceholderValues(dialect: .mySQL, name: name)
    var statements = Self.statements(statements)
    switch change {
    case .credential(.password(let password)):
      values.password = password
      if statements.isEmpty { statements = ["ALTER USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'"] }
    case .credential: throw Self.onlyPasswords
    case .expiration(let time):
      // MySQL's users do not expire, so there are no default statements.
      if statements.isEmpty { return }
      values.expiration = time
    }
    do throws(DatabaseError) { try run(statements, values) } catch {
      if case .expiration = change { throw error }
      throw error.prefixed("failed to change password: ")
    }
  }

  func storesExpiration(with statements: [String]) -> Bool { !Self.statements(statements).isEmpty }

  func hasUser(_ name: String) throws(DatabaseError) -> Bool? {
    var hosts: [String]?
    try session { (session) throws(DatabaseError) in
      do throws(MySQLError) { hosts = try session.hosts(of: PlaceholderValues(dialect: .mySQL, name: name)) } catch {
        throw error.databaseError()
      }
    }
    return hosts.map { !$0.isEmpty }
  }

  func deleteUser(_ user: UserDeletion, leaving sessions: inout OpenSessions?) throws(DatabaseError) {
    let statements = Self.statements(user.statements)
    let fallback = ["REVOKE ALL PRIVILEGES, GRANT OPTION FROM '{{name}}'@'%'", "DROP USER '{{name}}'@'%'"]
    let values = PlaceholderValues(dialect: .mySQL, name: user.name)
    /// Returns the server's refusal.
    func lock() throws(DatabaseError) -> MySQLError? {
      var refusal: MySQLError?
      try session(lockTimeout: UserDeletion.lockTimeout) { (session) throws(DatabaseError) in
        do throws(MySQLError) { try session.lock(values) } catch {
          if error.breaksConnection { throw error.databaseError() }
          refusal = error
        }
      }
      return refusal
    }
    func endSessions() throws(DatabaseError) {
      if keepsSessions(ofOwnUser: user.isOwn) || !user.hasLease { return }
      let timeout = sessions == nil ? OpenSessions.timeout : OpenSessions.laterTimeout
      sessions = try self.endSessions(OpenSessions(username: user.name), within: timeout)
    }
    if user.isOwn, try lock() != nil {
      // The server is read-only, or a backup holds its table of users. A session of this user can hold that, too.
      try endSessions()
      if let refusal = try lock() { throw refusal.databaseError() }
    }
    try endSessions()
    try run(statements.isEmpty ? fallback : statements, values, isDeletion: true)
    // A login may have been under way, and old servers cannot lock an account.
    try endSessions()
  }

  func endSessions(_ sessions: OpenSessions) throws(DatabaseError) -> OpenSessions? {
    keepsAllSessions ? nil : try endSessions(sessions, within: OpenSessions.laterTimeout)
  }

  private func endSessions(_ sessions: OpenSessions, within timeout: TimeSpan) throws(DatabaseError) -> OpenSessions? {
    var remaining: OpenSessions?
    try session(lockTimeout: UserDeletion.lockTimeout) { (session) throws(DatabaseError) in
      do throws(MySQLError) {
        remaining = try MySQLSessionSearch(session, for: sessions).endSessions(within: timeout)
      } catch { throw error.databaseError() }
    }
    return remaining
  }

  func isDefaultName(_ name: String, ofRole role: String) -> Bool {
    let length = name.utf8.count
    guard name.hasPrefix(DatabaseMount.usernamePrefix), length == 32 || length == 16 else { return false }
    return name.contains("-\(role.prefix(length == 32 ? 10 : 4))-")
  }

  func keepsSessions(ofOwnUser isOwn: Bool) -> Bool { keepsAllSessions || !isOwn }

  func rotateRoot(to password: SecretBytes, statements: [String]) throws(DatabaseError) {
    try updateUser(details.username, .credential(.password(password)), statements: statements)
  }

  func verify(_ password: SecretBytes, of name: String) -> Verification {
    guard case .success(var settings) = details.connecting else { return .untried("connection_url is invalid") }
    settings.server.username = name
    settings.server.password = password
    settings.server.database = ""
    do throws(MySQLError) { _ = try MySQLConnection(settings.server, timeout: settings.connectTimeout) } catch {
      return error.refusesPassword ? .denied(error.description) : .untried(error.description)
    }
    return .works
  }

  func account(_ name: String, statements: [String]) -> DatabaseAccount {
    let hosts = Self.statements(statements).flatMap { $0.split(separator: "@").dropFirst() }.map { rest in
      String(Substring(rest.utf8.drop { "'\"`".utf8.contains($0) }.prefix { !"'\"` ".utf8.contains($0) })).lowercased()
    }
    return DatabaseAccount(servers: ownAccount.servers, name: name, scopes: hosts.isEmpty ? ["%"] : hosts)
  }

  var ownAccount: DatabaseAccount {
    let server = try? details.connecting.get().server
    let servers: [DatabaseAccount.Server] =
      switch server?.address {
      case .tcp(let host, let port): [.init(host: host, port: String(port))]
      case .unix(let path): [.init(host: path, port: "")]
      case nil: []
      }
    return DatabaseAccount(servers: servers, name: server?.username ?? details.username)
  }

  func close() { pool.close() }

  // MARK: Statements

  private static let onlyPasswords = DatabaseError("MySQL supports only passwords")

  private static func statements(_ sent: [String]) -> [String] { MySQLStatements.split(StatementText.statements(sent)) }

  /// - Parameter isDeletion: whether statements may fail because the user is gone.
  private func run(
    _ statements: [String], _ values: PlaceholderValues, isDeletion: Bool = false
  ) throws(DatabaseError) {
    try session(lockTimeout: isDeletion ? UserDeletion.lockTimeout : nil) { (session) throws(DatabaseError) in
      for (index, statement) in statements.enumerated() {
        do throws(MySQLError) {
          do throws(MySQLError) { try session.run(statement, values) } catch {
            guard isDeletion, try session.isGone(values, after: error) else { throw error }
          }
        } catch { throw error.databaseError(hasChanged: index > 0) }
      }
    }
  }

  private func session(
    lockTimeout: TimeSpan? = nil, _ body: (MySQLSession) throws(DatabaseError) -> Void
  ) throws(DatabaseError) {
    if case .failure(let error) = details.connecting { throw error }
    var failure: DatabaseError?
    do throws(MySQLError) {
      try pool.withConnection(begin: { (session) throws(MySQLError) in try session.begin(lockTimeout: lockTimeout) }) {
        (session) throws(MySQLError) in
        do throws(DatabaseError) { try body(session) } catch { failure = error }
      }
    } catch {
      // No statement has started.
      throw DatabaseError(error.description, isUnavailable: error.isUnavailable)
    }
    if let failure { throw failure }
  }
}

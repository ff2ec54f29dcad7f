internal import MySQL
internal import Primitives
internal import SecretMemory

/// Runs statements about users on a connection. A statement that takes too long also ends in the server.
struct MySQLSession {
  private static let attempts = 6

  let connection: MySQLConnection
  private let settings: MySQLDetails.Connecting
  /// The session's number, and its client's address and port. Nil if the server does not tell.
  private var identity: (id: Int64, client: String)?
  /// The server's own limits for waiting for a lock, in seconds, by the name of their variable.
  private var lockTimeouts: [(name: String, seconds: Int64)] = []

  /// Connects and sets the session's variables.
  init(_ settings: MySQLDetails.Connecting) throws(MySQLError) {
    let connection = try MySQLConnection(settings.server, timeout: settings.connectTimeout)
    self.connection = connection
    self.settings = settings
    func execute(_ statement: String) throws(MySQLError) -> [String?] {
      try connection.execute(statement, timeout: settings.connectTimeout).first ?? []
    }
    // Proxies and servers that only speak the protocol refuse some of these statements.
    func attempt(_ statement: String) throws(MySQLError) -> [String] {
      do throws(MySQLError) { return try execute(statement).compactMap(\.self) } catch {
        if !connection.isUsable { throw error }
        return []
      }
    }
    for variable in settings.sessionVariables { _ = try execute("SET \(variable.name) = \(variable.value)") }
    // Backslashes in names and passwords are escaped.
    _ = try execute("SET sql_mode = REPLACE(@@sql_mode, 'NO_BACKSLASH_ESCAPES', '')")
    // Only MariaDB can limit every statement itself, which also holds if this process dies.
    let limit = settings.statementTimeout.seconds + 1
    _ = try attempt(
      "/*M! SET max_statement_time = IF(@@max_statement_time > 0, LEAST(@@max_statement_time, \(limit)), \(limit)) */")
    let names = ["lock_wait_timeout", "innodb_lock_wait_timeout"]
    let values = try attempt("SELECT " + names.map { "@@" + $0 }.joined(separator: ", ")).compactMap { Int64($0) }
    lockTimeouts = zip(names, values).map { ($0, $1) }
    let own = try attempt("SELECT ID, HOST FROM information_schema.PROCESSLIST WHERE ID = CONNECTION_ID()")
    if own.count == 2, let id = Int64(own[0]) { identity = (id, own[1]) }
  }

  /// Prepares the session for its next caller, and fails if the connection is broken.
  /// - Parameter lockTimeout: nil for a little less than a statement may take, so that the error names the cause.
  func begin(lockTimeout: TimeSpan?) throws(MySQLError) {
    let limit = max(1, min(settings.statementTimeout.seconds - 2, lockTimeout?.seconds ?? .max))
    let assignments = lockTimeouts.map { "\($0.name) = \(min($0.seconds, limit))" }.joined(separator: ", ")
    try connection.execute(assignments.isEmpty ? "DO 0" : "SET " + assignments, timeout: settings.connectTimeout)
  }

  /// The server goes on with a statement whose client is gone, and keeps its locks. Each user may end its own sessions.
  private func endAbandonedStatement() {
    let timeout = TimeSpan.seconds(2)
    guard let identity, let other = try? MySQLConnection(settings.server, timeout: timeout),
      let rows = try? other.execute(
        "SELECT HOST FROM information_schema.PROCESSLIST WHERE ID = \(identity.id)", timeout: timeout)
    else { return }
    // Behind a load balancer, the number can be that of somebody else's session on another server. The client's port
    // tells them apart. Its address cannot, because a session that is inside a routine shows another one.
    guard let client = rows.first?.first ?? nil,
      client.split(separator: ":").last == identity.client.split(separator: ":").last
    else { return }
    _ = try? other.execute("KILL CONNECTION \(identity.id)", timeout: timeout)
  }

  /// Repeats the statement after a deadlock.
  @discardableResult
  func run(_ statement: SecretBytes) throws(MySQLError) -> MySQLConnection.Rows {
    var attempt = 1
    while true {
      do throws(MySQLError) { return try connection.execute(statement, timeout: settings.statementTimeout) } catch {
        if !connection.isUsable { endAbandonedStatement() }
        guard error.isCollision, attempt < Self.attempts else { throw error }
        attempt += 1
      }
    }
  }

  /// - Parameter values: the values of the statement's placeholders.
  @discardableResult
  func run(_ statement: String, _ values: PlaceholderValues? = nil) throws(MySQLError) -> MySQLConnection.Rows {
    try run(values?.fill(statement) ?? SecretBytes(copying: statement.utf8))
  }

  /// The rights of the engine's user on the whole server, with those of its roles.
  func globalRights() throws(MySQLError) -> StringSet {
    let grants = try run("SHOW GRANTS").compactMap { ($0.first ?? nil)?.after(prefix: "GRANT ") }
    let lists = grants.map { $0.split(separator: " ON *.* TO ") }.filter { $0.count > 1 }.map { $0[0] }
    return StringSet(lists.flatMap { $0.split(separator: ",") }.map { String($0).trimmingWhitespace() })
  }

  /// The hosts from which the user can log in. Empty if it does not exist. Nil if the engine's user may not know.
  func hosts(of user: PlaceholderValues) throws(MySQLError) -> [String]? {
    do throws(MySQLError) {
      return try run("SELECT Host FROM mysql.user WHERE User = '{{name}}'", user).compactMap { $0.first ?? nil }
    } catch {
      if error.isUnavailable { throw error }
      return nil
    }
  }

  /// Whether the error means that the user is gone.
  func isGone(_ user: PlaceholderValues, after error: MySQLError) throws(MySQLError) -> Bool {
    guard error.canMeanMissingUser else { return false }
    return try hosts(of: user)?.isEmpty == true
  }

  /// Drops the user for all its hosts.
  func drop(_ user: PlaceholderValues) throws(MySQLError) {
    for account in try accounts(of: user) { try run("DROP USER IF EXISTS " + account) }
  }

  /// Forbids logins, as far as the server and the engine's rights allow.
  func lock(_ user: PlaceholderValues) throws(MySQLError) {
    // MariaDB waits for its table of users without regard to `lock_wait_timeout`.
    let limit = "/*M! SET STATEMENT max_statement_time = \(UserDeletion.lockTimeout.seconds + 1) FOR */"
    for account in try accounts(of: user) {
      do throws(MySQLError) { try run("\(limit) ALTER USER \(account) ACCOUNT LOCK") } catch {
        if error.isUnavailable { throw error }
      }
    }
  }

  /// The user with each of its hosts, quoted for a statement.
  private func accounts(of user: PlaceholderValues) throws(MySQLError) -> [String] {
    (try hosts(of: user) ?? ["%"]).map { host in
      let account = [user.name, host].map { PlaceholderValues(dialect: .mySQL, name: $0).fill("'{{name}}'") }
      return account.map { $0.withBytes { String(decoding: $0, as: UTF8.self) } }.joined(separator: "@")
    }
  }
}

extension MySQLSession: PooledConnection {
  var isUsable: Bool { connection.isUsable }
  /// MySQL commits each statement about users at once.
  var isIdle: Bool { true }
  var isClosedByServer: Bool { connection.isClosedByServer }

  static func timeout(_ message: String) -> MySQLError { MySQLError(.connection, message) }

  static func refusesPassword(_ error: MySQLError) -> Bool { error.refusesPassword }
}

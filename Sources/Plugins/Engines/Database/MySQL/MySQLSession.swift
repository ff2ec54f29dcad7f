internal import MySQL
internal import Primitives
internal import SecretMemory

extension MySQLConnection: PooledConnection {
  /// MySQL commits each statement about users at once.
  var isIdle: Bool { true }

  static func timeout(_ message: String) -> MySQLError { MySQLError(.connection, message) }

  static func refusesPassword(_ error: MySQLError) -> Bool { error.refusesPassword }
}

/// Runs statements about one user on a connection.
struct MySQLSession {
  private static let attempts = 6

  let connection: MySQLConnection
  let timeout: TimeSpan

  /// Connects and sets the session's variables.
  static func open(_ settings: MySQLDetails.Connecting) throws(MySQLError) -> MySQLConnection {
    let connection = try MySQLConnection(settings.server, timeout: settings.connectTimeout)
    let session = MySQLSession(connection: connection, timeout: settings.connectTimeout)
    for variable in settings.sessionVariables { try session.run("SET \(variable.name) = \(variable.value)") }
    // Names and passwords are escaped with backslashes.
    try session.run("SET sql_mode = REPLACE(@@sql_mode, 'NO_BACKSLASH_ESCAPES', '')")
    return connection
  }

  /// Repeats the statement after a deadlock.
  @discardableResult
  func run(_ statement: SecretBytes) throws(MySQLError) -> MySQLConnection.Rows {
    var attempt = 1
    while true {
      do throws(MySQLError) { return try connection.execute(statement, timeout: timeout) } catch {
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
    for account in try accounts(of: user) {
      do throws(MySQLError) { try run("ALTER USER \(account) ACCOUNT LOCK") } catch {
        if error.isUnavailable { throw error }
      }
    }
  }

  func endSessions(of user: PlaceholderValues) throws(MySQLError) -> SessionEnd {
    let rights = "the connection's user needs PROCESS, and CONNECTION_ADMIN (in MariaDB: CONNECTION ADMIN)"
    let unknownSession = 1094
    func find() throws(MySQLError) -> [Int64] {
      try run("SELECT ID FROM information_schema.PROCESSLIST WHERE CAST(USER AS BINARY) = '{{name}}'", user)
        .compactMap { ($0.first ?? nil).flatMap { Int64($0) } }
    }
    do throws(MySQLError) {
      // Without this right, the list of sessions is simply empty.
      if try globalRights().isDisjoint(with: ["ALL PRIVILEGES", "PROCESS"]) { return .mayBeOpen(rights) }
      return try .ending(find) { (sessions) throws(MySQLError) in
        for id in sessions {
          do throws(MySQLError) { try run("KILL CONNECTION \(id)") } catch {
            if error.code != unknownSession { throw error }
          }
        }
        return nil
      }
    } catch {
      if error.isUnavailable { throw error }
      return .mayBeOpen("\(rights): \(error)")
    }
  }

  /// The user with each of its hosts, quoted for a statement.
  private func accounts(of user: PlaceholderValues) throws(MySQLError) -> [String] {
    (try hosts(of: user) ?? ["%"]).map { host in
      let account = [user.name, host].map { PlaceholderValues(escaping: .backslash, name: $0).fill("'{{name}}'") }
      return account.map { $0.withBytes { String(decoding: $0, as: UTF8.self) } }.joined(separator: "@")
    }
  }
}

internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Redis
internal import Rotations
internal import SecretMemory

extension RedisConnection: PooledConnection {
  var isIdle: Bool { true }

  static func timeout(_ message: String) -> RedisError { RedisError(.connection, message) }

  static func refusesPassword(_ error: RedisError) -> Bool { error.code == "WRONGPASS" }
}

/// `redis-database-plugin`. Its users are those of the access control lists of Redis and Valkey.
struct RedisDriver: BuiltInDatabaseDriver, VolatileDatabasePlugin {
  static let type = named("redis-database-plugin")
  /// OpenBao's name for the same plugin.
  static let valkeyType = named("valkey-database-plugin")

  private static func named(_ name: String) -> DatabasePluginType {
    DatabasePluginType(
      name: name, credentialTypes: [.password], defaultCreationStatements: [#"["~*", "+@read"]"#],
      listsRotationErrors: false, usesOneStatement: true,
      protections: ["tls", "ca_cert"],
      make: { (dependencies) throws(DatabaseError) in try RedisDriver(dependencies) })
  }

  /// Only the names of token and role are cut to make space, so each user gets a different name.
  private static let defaultTemplate =
    #"{{ printf "%s_%s_%s" (printf "V_%s_%s" (.DisplayName | truncate 64) (.RoleName | truncate 64) | truncate 79) "#
    + "(random 20) (unix_time) | uppercase | truncate 100 }}"

  private static let connectTimeout = TimeSpan.seconds(10)
  private static let commandTimeout = TimeSpan.seconds(30)

  private let details: RedisDetails
  private let naming: UsernameTemplate
  private let pool: ConnectionPool<RedisConnection>
  private let names = ReservedNames()

  init(_ dependencies: PluginDependencies) throws(DatabaseError) {
    let details = try RedisDetails(dependencies)
    self.details = details
    naming = try UsernameTemplate(
      details.usernameTemplate, fallback: Self.defaultTemplate, random: dependencies.random,
      sanitize: { Self.withoutSpaces($0) })
    pool = ConnectionPool(details.limits, brake: dependencies.brake) { () throws(RedisError) in
      try RedisConnection(
        host: details.host, port: details.port, tls: details.tls, username: details.username,
        password: details.password, access: details.access, timeout: Self.connectTimeout)
    }
  }

  /// Redis refuses whitespace in names.
  private static func withoutSpaces(_ name: String) -> String {
    let scalars = UsernameTemplate.withoutQuotes(name).unicodeScalars.map { $0.properties.isWhitespace ? "_" : $0 }
    return String(scalars: scalars)
  }

  func verify() throws(DatabaseError) {
    do throws(RedisError) {
      try pool.withConnection(begin: { (connection) throws(RedisError) in
        do throws(RedisError) { try connection.send(["PING"], timeout: Self.commandTimeout) } catch {
          // The engine's user needs no permission for this command.
          if error.code != "NOPERM" { throw error }
        }
      }) { _ in }
    } catch { throw error.databaseError(hasBegun: false) }
  }

  func checkUsernameTemplate() throws(DatabaseError) {}

  func username(for subject: UsernameSubject, template: String?) throws(DatabaseError) -> String {
    try naming.username(for: subject)
  }

  // MARK: Users

  func createUser(_ user: NewUser) throws(DatabaseError) -> CreatedUser? {
    guard case .password(let password) = user.credential else { throw Self.onlyPasswords }
    let rules = try Self.rules(user.statements)
    // The command would also change an existing user.
    try names.reserve(user.name) { () throws(DatabaseError) in
      try change(user.name, mustExist: false, ["on", Self.hashed(password)] + rules)
    }
    return CreatedUser(name: user.name, wasSeen: true)
  }

  func updateUser(_ name: String, _ change: UserChange, statements: [String]) throws(DatabaseError) {
    switch change {
    case .credential(.password(let password)):
      try self.change(name, mustExist: true, ["resetpass", Self.hashed(password)])
    case .credential: throw Self.onlyPasswords
    case .expiration: break  // Users do not expire.
    }
  }

  func hasUser(_ name: String) throws(DatabaseError) -> Bool? {
    var exists = false
    do throws(RedisError) {
      try pool.withConnection(begin: { (connection) throws(RedisError) in exists = try Self.hasUser(name, connection) })
      {
        _ in
      }
    } catch { throw error.databaseError(hasBegun: false) }
    return exists
  }

  private static func hasUser(_ name: String, _ connection: RedisConnection) throws(RedisError) -> Bool {
    let reply = try connection.send(["ACL", "GETUSER", name], timeout: commandTimeout)
    return reply != .missing && reply != .list(nil)
  }

  /// Redis closes the connections itself.
  func deleteUser(_ user: UserDeletion, leaving sessions: inout OpenSessions?) throws(DatabaseError) {
    do throws(RedisError) {
      // Has no effect on a user that does not exist, so it can be repeated.
      try pool.withConnection(begin: { (connection) throws(RedisError) in
        try connection.send(["ACL", "DELUSER", user.name], timeout: Self.commandTimeout)
      }) { _ in }
    } catch { throw error.databaseError(hasBegun: true) }
  }

  var address: String { "\(details.host):\(details.port)" }

  /// Never with `CONFIG REWRITE`, which would also make every other setting of the running server permanent.
  func saveUsers(without revoked: [String]) throws(DatabaseError) {
    do throws(RedisError) {
      // Both commands can be repeated.
      try pool.withConnection(begin: { (connection) throws(RedisError) in
        if !revoked.isEmpty { try connection.send(["ACL", "DELUSER"] + revoked, timeout: Self.commandTimeout) }
        try connection.send(["ACL", "SAVE"], timeout: Self.commandTimeout)
      }) { _ in }
    } catch { throw error.databaseError(hasBegun: true) }
  }

  func rotateRoot(to password: SecretBytes, statements: [String]) throws(DatabaseError) {
    try updateUser(details.username, .credential(.password(password)), statements: [])
  }

  func verify(_ password: SecretBytes, of name: String) -> Verification {
    do throws(RedisError) {
      _ = try RedisConnection(
        host: details.host, port: details.port, tls: details.tls, username: name, password: password,
        access: details.access, timeout: Self.connectTimeout)
    } catch {
      // A user that is off gets the same error.
      return error.code == "WRONGPASS" ? .denied(error.description) : .untried(error.description)
    }
    return .works
  }

  func account(_ name: String, statements: [String]) -> DatabaseAccount {
    DatabaseAccount(servers: [.init(host: details.host, port: String(details.port))], name: name)
  }

  var ownAccount: DatabaseAccount { account(details.username, statements: []) }

  func close() { pool.close() }

  private static let onlyPasswords = DatabaseError("Redis supports only passwords")

  /// The rule for a password. Redis stores this hash, so it does not need the password itself.
  private static func hashed(_ password: SecretBytes) -> String {
    "#" + password.withBytes { Hex.encode(HashFunction.sha256.digest(of: $0)) }
  }

  /// The rules in the first statement, which is a list in JSON.
  private static func rules(_ statements: [String]) throws(DatabaseError) -> [String] {
    guard let list = (try? JSONParser.parse(statements.first ?? ""))?.arrayValue else {
      throw DatabaseError(#"creation_statements must be a JSON list of rules, such as ["~app:*", "+@read"]"#)
    }
    return try list.map { (rule) throws(DatabaseError) in
      guard let rule = rule.stringValue else {
        throw DatabaseError("each rule in creation_statements must be a string")
      }
      return rule
    }
  }

  /// Changes a user with one command, which Redis executes completely or not at all.
  private func change(_ name: String, mustExist: Bool, _ rules: [String]) throws(DatabaseError) {
    var exists = false
    var hasBegun = false
    do throws(RedisError) {
      try pool.withConnection(begin: { (connection) throws(RedisError) in
        exists = try Self.hasUser(name, connection)
      }) { (connection) throws(RedisError) in
        guard exists == mustExist else { return }
        hasBegun = true
        try connection.send(["ACL", "SETUSER", name] + rules, timeout: Self.commandTimeout)
      }
    } catch { throw error.databaseError(hasBegun: hasBegun) }
    if exists == mustExist { return }
    throw mustExist ? DatabaseError("the user \(name) does not exist", isRefusal: true) : ReservedNames.exists(name)
  }
}

extension RedisError {
  /// - Parameter hasBegun: whether a command was sent that changes something.
  fileprivate func databaseError(hasBegun: Bool) -> DatabaseError {
    DatabaseError(
      description, isUnavailable: kind == .connection || isBusy, isOutcomeUnknown: hasBegun && kind == .connection,
      isRefusal: hasBegun && kind == .server && !isBusy)
  }
}

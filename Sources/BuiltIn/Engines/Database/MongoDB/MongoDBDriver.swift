internal import EngineAPI
internal import JSONText
internal import MongoDB
internal import Primitives
internal import Rotations
internal import SecretMemory

extension MongoDBClient: PooledConnection {
  var isIdle: Bool { true }
  /// The client notices this itself with the first command.
  var isClosedByServer: Bool { false }

  static func timeout(_ message: String) -> MongoDBError { MongoDBError(.unreachable, message) }

  static func refusesPassword(_ error: MongoDBError) -> Bool { error.kind == .loginRefused }
}

/// `mongodb-database-plugin`. Each user belongs to a database.
struct MongoDBDriver: BuiltInDatabaseDriver {
  static let type = DatabasePluginType(
    name: "mongodb-database-plugin", credentialTypes: [.password],
    urlFormat: ConnectionURLFormat(credentialsAreEscaped: true), verificationError: "failed to verify connection",
    listsRotationErrors: false, usesOneStatement: true, protections: ["tls_ca", "tls_certificate_key"],
    make: { (dependencies) throws(DatabaseError) in try MongoDBDriver(dependencies) })

  private static let defaultTemplate =
    #"{{ printf "v-%s-%s-%s-%s" (.DisplayName | truncate 15) (.RoleName | truncate 15) (random 20) (unix_time) "#
    + #"| replace "." "-" | truncate 100 }}"#

  private let details: MongoDBDetails
  private let naming: UsernameTemplate
  private let pool: ConnectionPool<MongoDBClient>

  init(_ dependencies: PluginDependencies) throws(DatabaseError) {
    let details = try MongoDBDetails(dependencies)
    self.details = details
    naming = try UsernameTemplate(
      details.usernameTemplate, fallback: Self.defaultTemplate, random: dependencies.random)
    do throws(MongoDBError) { try MongoDBLibrary.load() } catch { throw DatabaseError(error.description) }
    pool = ConnectionPool(try PoolLimits(dependencies.details), brake: dependencies.brake) { () throws(MongoDBError) in
      try MongoDBClient(details.settings)
    }
  }

  func verify() throws(DatabaseError) {
    do throws(MongoDBError) { try pool.withConnection(begin: Self.ping) { _ in } } catch {
      throw error.databaseError(hasBegun: false)
    }
  }

  func checkUsernameTemplate() throws(DatabaseError) {}

  func username(for subject: UsernameSubject, template: String?) throws(DatabaseError) -> String {
    try naming.username(for: subject)
  }

  // MARK: Users

  func createUser(_ user: NewUser) throws(DatabaseError) -> CreatedUser? {
    guard case .password(let password) = user.credential else { throw Self.onlyPasswords }
    let roles = try MongoDBRoles(user.statements)
    try run(
      ["createUser": .string(user.name), "pwd": Self.text(password), "roles": .array(roles.roles)], in: roles.database)
    return CreatedUser(name: user.name)
  }

  func updateUser(_ name: String, _ change: UserChange, statements: [String]) throws(DatabaseError) {
    switch change {
    case .credential(.password(let password)): try setPassword(password, of: name, in: details.database)
    case .credential: throw Self.onlyPasswords
    case .expiration: break  // Users do not expire.
    }
  }

  func database(ofUserCreatedBy statements: [String]) -> String? { MongoDBRoles.database(in: statements) }

  /// MongoDB refuses the next command of each connection.
  func deleteUser(_ user: UserDeletion, leaving sessions: inout OpenSessions?) throws(DatabaseError) {
    if let database = user.database {
      try drop(user.name, in: database)
      return
    }
    let named = [user.creationStatements, user.statements].compactMap(MongoDBRoles.database(in:))
    for database in named.isEmpty ? [MongoDBRoles.defaultDatabase] : named {
      if try drop(user.name, in: database, ignoring: [MongoDBError.userNotFound, MongoDBError.unauthorized]) { return }
    }
    // The role may have been changed or deleted since it created the user.
    let databases = try MongoDBUserSearch(query: query).databases(withUser: user.name)
    guard user.isOwn || databases.isEmpty else {
      throw DatabaseError(
        "the user \(user.name) in \(databases.joined(separator: ", ")) may be this lease's or another account: "
          + #"drop it, or name its database in the role's revocation_statements, as {"db": "NAME"}"#)
    }
    for database in databases { try drop(user.name, in: database) }
  }

  /// - Returns: whether the user was there.
  @discardableResult
  private func drop(
    _ name: String, in database: String, ignoring ignoredCodes: [Int] = [MongoDBError.userNotFound]
  ) throws(DatabaseError) -> Bool {
    try run(["dropUser": .string(name)], in: database, ignoring: ignoredCodes)
  }

  func rotateRoot(to password: SecretBytes, statements: [String]) throws(DatabaseError) {
    try setPassword(password, of: details.username, in: details.authenticationDatabase)
  }

  func verify(_ password: SecretBytes, of name: String) -> Verification {
    do throws(MongoDBError) { try Self.ping(MongoDBClient(details.settings(for: name, password))) } catch {
      // A user with a restriction of addresses gets the same error as a wrong password.
      return error.kind == .loginRefused ? .denied(error.description) : .untried(error.description)
    }
    return .works
  }

  func account(_ name: String, statements: [String]) -> DatabaseAccount {
    DatabaseAccount(servers: details.servers, name: name, scopes: [details.database])
  }

  var ownAccount: DatabaseAccount {
    DatabaseAccount(servers: details.servers, name: details.loginName, scopes: [details.authenticationDatabase])
  }

  func close() { pool.close() }

  private static let onlyPasswords = DatabaseError("MongoDB supports only passwords")

  private static func text(_ password: SecretBytes) -> JSONValue {
    .string(password.withBytes { String(decoding: $0, as: UTF8.self) })
  }

  private func setPassword(
    _ password: SecretBytes, of name: String, in database: String
  ) throws(DatabaseError) {
    try run(["updateUser": .string(name), "pwd": Self.text(password)], in: database)
  }

  // MARK: Commands

  /// Connects and logs in, and replaces a broken connection.
  private static func ping(_ client: MongoDBClient) throws(MongoDBError) {
    try client.run(SecretBytes(copying: #"{"ping": 1}"#.utf8), in: "admin")
  }

  /// Nil if the engine's user lacks the privilege.
  private func query(_ command: JSONObject) throws(DatabaseError) -> JSONValue? {
    let bytes = SecretBytes(copying: JSONText(command).bytes)
    let text: String
    do throws(MongoDBError) {
      text = try pool.withConnection(begin: Self.ping) { (client) throws(MongoDBError) in
        try client.query(bytes, in: "admin")
      }
    } catch {
      if error.code == MongoDBError.unauthorized { return nil }
      throw error.databaseError(hasBegun: false)
    }
    guard let response = try? JSONParser.parse(text) else { throw MongoDBUserSearch.invalidResponse }
    return response
  }

  /// - Returns: false after an error with one of `ignoredCodes`.
  @discardableResult
  private func run(
    _ command: JSONObject, in database: String, ignoring ignoredCodes: [Int] = []
  ) throws(DatabaseError) -> Bool {
    var command = command
    if let writeConcern = details.writeConcern { command["writeConcern"] = writeConcern }
    var text = JSONText(command).bytes
    defer { text.withUnsafeMutableBytes { zero($0) } }
    let bytes = SecretBytes(copying: text)
    var hasBegun = false
    do throws(MongoDBError) {
      try pool.withConnection(begin: Self.ping) { (client) throws(MongoDBError) in
        hasBegun = true
        try client.run(bytes, in: database)
      }
    } catch {
      if ignoredCodes.contains(error.code) { return false }
      throw error.databaseError(hasBegun: hasBegun)
    }
    return true
  }
}

/// The codes are in MongoDB's list of error codes.
extension MongoDBError {
  fileprivate static let userNotFound = 11
  fileprivate static let unauthorized: Int = 13
  private static let userExists: Int = 51003

  /// The server stops or loses its role as the primary, or the time limit has passed.
  private var isInterrupted: Bool { [50, 91, 189, 11600, 11602].contains(code) }

  /// There is no primary, or a lock is in use.
  private var isBusy: Bool { [24, 112, 10107, 13435, 13436].contains(code) }

  /// - Parameter hasBegun: whether a command was sent that changes something.
  fileprivate func databaseError(hasBegun: Bool) -> DatabaseError {
    let isUnavailable =
      [.unreachable, .loginRefused, .broken, .notReplicated].contains(kind) || isInterrupted || isBusy
    return DatabaseError(
      description, isUnavailable: isUnavailable,
      isOutcomeUnknown: hasBegun && (kind == .broken || kind == .notReplicated || isInterrupted),
      isRefusal: hasBegun && code != 0 && !isUnavailable, isNameTaken: code == Self.userExists)
  }
}

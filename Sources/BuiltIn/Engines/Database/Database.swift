package import EngineAPI
internal import LoginBrakes
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The database engine. It creates database users on demand, deletes them when their leases end, and rotates the
/// passwords of existing users.
package enum Database {
  package static let type = EngineType(
    name: "database", mountClass: .secret, version: "v1.0.0+builtin.coffer",
    databasePlugins: BuiltInDrivers.types.map(\.name), engine: DatabaseMount.self
  ) { context in MountedEngine(DatabaseMount(context: context, plugins: BuiltInDrivers.types)) }
}

/// A mount of the engine, with its connections, roles and open databases.
struct DatabaseMount: Engine {
  static let names: NameForm = .exact

  static let routes =
    connectionRoutes + dependentRoutes + rotationRoutes + roleRoutes + credentialRoutes + userRoutes + staticRoleRoutes

  let context: MountContext
  let plugins: [DatabasePluginType]
  let databases = OpenDatabases()
  let creations: AccountCreations
  /// Schedules the rotations of static roles, and prevents concurrent rotations of the same role.
  let rotations = PasswordRotations()
  /// Names of connections whose root password is being rotated.
  let rotating: ConditionLocked<StringSet> = ConditionLocked([])
  let externalCreations: ExternalCreations = ExternalCreations()
  let sessionRounds: Rounds
  let saveRounds: Rounds
  let erasureRounds: Rounds
  let restored: RestoreVerification
  let daily: DailyVerification
  let refused: RefusedLogins
  var storage: StorageView { context.storage }

  init(context: MountContext, plugins: [DatabasePluginType]) {
    self.context = context
    self.plugins = plugins
    creations = AccountCreations(context)
    sessionRounds = Rounds(context, shortest: .seconds(2), longest: .seconds(30))
    saveRounds = Rounds(context, shortest: .seconds(2), longest: .seconds(30))
    erasureRounds = Rounds(context, shortest: .seconds(1), longest: .minutes(5))
    restored = RestoreVerification(context)
    daily = DailyVerification(context)
    refused = RefusedLogins(context)
  }

  /// Prefixes of storage keys.
  enum Folder {
    static let connections = "connections/"
    /// The connections that were deleted, but are kept for their leases.
    static let deletedConnections: String = "deleted-connections/"
    static let roles = "roles/"
    static let staticRoles = "static-roles/"
    /// The new password of each unfinished root rotation, by connection name.
    static let rootRotations = "root-rotations/"
    /// A `RotationIntent` for each unfinished rotation of a static role, by role name.
    static let staticRotations = "static-rotations/"
    /// `WatchedSessions`, by connection name.
    static let openSessions: String = "open-sessions/"
    /// `SavedUsers`, by connection name.
    static let savedUsers: String = "saved-users/"
  }

  var workChangesOtherSystems: Bool { true }

  func work(now: Timestamp) throws -> Timestamp? {
    // An error in one task must not prevent the others.
    let parts = [
      finishRootRotations, cleanUpCreations, rotateStaticRoles, endOpenSessions, repeatSaves, eraseDeletedConnections,
    ]
    let times = parts.map { part -> Timestamp? in
      do { return try part(now) } catch {
        context.log(
          "a background task failed and will be retried",
          ["error": (error as? StoreError).map { "\($0)" } ?? ""])
        return now + Self.pauseAfterFailure
      }
    }
    return times.compactMap(\.self).min()
  }

  private static let pauseAfterFailure = TimeSpan.seconds(15)

  func problems() throws -> [EngineProblem] {
    try rotations.problems(in: storage) + restored.problems + creations.problems + sessionProblems() + pluginProblems()
      + savingProblems() + rotations.conflicts.problems { try AccountOwners(self).conflicts }
  }

  func dismiss(_ problem: EngineProblem) throws -> Bool { try context.databases?.dismiss(problem) ?? false }

  func close() {
    databases.closeAll()
    context.databases?.close()
  }

  // MARK: Connections

  typealias StoredConnection = (record: ConnectionRecord, stored: StoredValue)

  /// The stored connection. Nil if it does not exist.
  func connection(_ name: String) throws -> StoredConnection? { try connection(name, in: Folder.connections) }

  /// The same, or else the deleted connection that is kept for its leases. Nothing new may be created with it.
  func connectionOfLeases(_ name: String) throws -> StoredConnection? {
    // Between the first two reads, a new connection can replace the deleted one.
    try connection(name) ?? connection(name, in: Folder.deletedConnections) ?? connection(name)
  }

  private func connection(_ name: String, in folder: String) throws -> StoredConnection? {
    guard let stored = try storage.get(folder + name) else { return nil }
    return (try ConnectionRecord(encoded: stored.bytes), stored)
  }

  /// A role's connection. Throws if the role may not use it.
  func connection(_ name: String, forRole role: String) throws -> ConnectionRecord {
    guard let connection = try connections[name].get() else {
      throw EngineError.list(status: 500, [Self.connectionNotFound(name)]).beyondClient()
    }
    guard connection.allows(role: role) else {
      throw EngineError.list(status: 500, ["\"\(role)\" is not an allowed role"]).beyondClient()
    }
    return connection
  }

  static func connectionNotFound(_ name: String) -> String {
    "failed to find entry for connection with name: \"\(name)\""
  }

  /// The database of the connection. Opens it if necessary.
  /// - Throws: `DatabaseError` if the connection does not exist or cannot be opened.
  func database(_ name: String) throws -> any DatabasePlugin { try cachedDatabase(name, connection(name)) }

  /// The same for `connectionOfLeases`.
  func databaseOfLeases(_ name: String) throws -> any DatabasePlugin {
    try cachedDatabase(name, connectionOfLeases(name))
  }

  private func cachedDatabase(_ name: String, _ connection: StoredConnection?) throws -> any DatabasePlugin {
    guard let (record, stored) = connection else { throw DatabaseError(Self.connectionNotFound(name)) }
    return try databases.database(name, at: stored.index) { () throws(DatabaseError) in
      try open(record, brake: try brake(record))
    }
  }

  /// The same as `databaseOfLeases`, for a check.
  /// - Throws: `DatabaseError` if the database has refused the connection's password.
  func databaseForCheck(_ name: String) throws -> any DatabasePlugin {
    if let objection = try brake(name)?.objectionToCheck { throw DatabaseError(objection, isUnavailable: true) }
    return try databaseOfLeases(name)
  }

  /// Nil if the connection does not exist.
  func brake(_ name: String) throws -> LoginBrake? { try connectionOfLeases(name).map { try brake($0.record) } }

  /// Connections with the same server and login share a brake.
  func brake(_ record: ConnectionRecord) throws(DatabaseError) -> LoginBrake {
    let database = try open(record)
    defer { database.close() }
    let password =
      record.usesStoredPassword
      ? record.secrets["password"] : SecretBytes(copying: try record.details.text("connection_url").utf8)
    return refused.brake(for: database.ownAccount.identity, passwords: password.map { [$0] } ?? [])
  }

  /// The type of the connection's database. Nil if it is neither built in nor registered.
  func type(_ record: ConnectionRecord) -> DatabasePluginType? {
    plugins.first { $0.name == record.pluginName }
      ?? context.databases.flatMap { ExternalPlugin.type(record.pluginName, version: record.pluginVersion, $0) }
  }

  func urlFormat(_ record: ConnectionRecord) -> ConnectionURLFormat {
    type(record)?.urlFormat ?? ConnectionURLFormat()
  }

  /// Opens the database without caching it. The caller closes it.
  func open(_ record: ConnectionRecord, brake: LoginBrake? = nil) throws(DatabaseError) -> any DatabasePlugin {
    guard !context.isOffline else { throw DatabaseError(MountContext.offlineRefusal, isUnavailable: true) }
    guard let type = type(record), type.isExternal || record.pluginVersion.isEmpty else {
      let suffix = record.pluginVersion.isEmpty ? "" : ", version=\(record.pluginVersion)"
      // The leases of a migrated connection wait until its plugin is registered.
      throw DatabaseError("plugin not found in the catalog: \(record.pluginName)\(suffix)", isUnavailable: true)
    }
    return try type.make(
      PluginDependencies(
        details: record.details, secrets: record.secrets, random: context.random, access: context.access, brake: brake))
  }

  // MARK: Passwords

  /// Generates a password by the role's policy, or else the connection's, or else the default format.
  func newPassword(policy: String, connection: ConnectionRecord) throws -> SecretBytes {
    let policy = policy.isEmpty ? connection.passwordPolicy : policy
    if policy.isEmpty { return DefaultPassword.make(context.random) }
    do { return try context.password(policy) } catch let error as EngineError {
      throw EngineError.invalid("failed to generate password: " + error.messages.joined(separator: "; "))
    }
  }
}

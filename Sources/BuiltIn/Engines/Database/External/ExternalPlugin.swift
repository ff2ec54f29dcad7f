internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Rotations
internal import SecretMemory

/// A database whose plugin is a registered program. Its protocol can neither test a password nor end a session, and
/// the program chooses the names of new users.
struct ExternalPlugin: DatabasePlugin {
  static let passwordIsNotChecked: Verification = .untried("not checked: a database plugin cannot test a password")

  /// The fields in which plugins take the address of their database.
  private static let addressFields: [String] = ["connection_url", "url", "host", "hosts"]

  private let databases: any ExternalDatabases
  private let settings: ExternalDatabaseSettings
  private let database: any ExternalDatabase
  let ownAccount: DatabaseAccount

  /// Nil unless the catalog has the plugin.
  static func type(_ name: String, version: String, _ databases: any ExternalDatabases) -> DatabasePluginType? {
    guard databases.version(of: name, requested: version) != nil else { return nil }
    var type = DatabasePluginType(
      name: name, credentialTypes: [.password], listsRotationErrors: false,
      make: { ExternalPlugin(name, version: version, databases, $0) })
    type.isExternal = true
    return type
  }

  private init(_ name: String, version: String, _ databases: any ExternalDatabases, _ dependencies: PluginDependencies)
  {
    var configuration = dependencies.details
    for (field, secret) in dependencies.secrets {
      configuration[field] = .string(secret.withBytes { String(decoding: $0, as: UTF8.self) })
    }
    self.databases = databases
    settings = ExternalDatabaseSettings(plugin: name, version: version, configuration: configuration)
    database = databases.open(settings)
    ownAccount = DatabaseAccount(
      servers: [Self.server(dependencies.details)], name: dependencies.details["username"]?.stringValue ?? "")
  }

  /// Without a known field for the address, only connections with equal settings count as the same server.
  private static func server(_ details: JSONObject) -> DatabaseAccount.Server {
    let address = details.sorted.members.filter { addressFields.contains($0.name) }
    let identifying = address.isEmpty ? details.sorted.members.filter { $0.name != "username" } : address
    return DatabaseAccount.Server(
      host: JSONText(JSONObject(members: identifying)).string, port: (try? details.text("port")) ?? "")
  }

  var failure: String? { database.failure }

  /// Runs the program once, and returns the settings that it wants to have stored.
  func initialize(verify: Bool) throws(DatabaseError) -> JSONObject {
    do throws(ExternalDatabaseError) { return try databases.initialize(settings, verify: verify) } catch {
      throw DatabaseError(error.message, isUnavailable: true)
    }
  }

  func verify() throws(DatabaseError) { _ = try initialize(verify: true) }

  /// - Returns: the user's name.
  func createUser(
    for subject: UsernameSubject, password: SecretBytes, expiration: Timestamp, role: DatabaseRoleRecord
  ) throws(DatabaseError) -> String {
    do throws(ExternalDatabaseError) {
      return try database.createUser(
        displayName: subject.displayName, role: subject.roleName, password: password, expiration: expiration,
        statements: role.creationStatements, rollbackStatements: role.rollbackStatements)
    } catch { throw DatabaseError(error) }
  }

  func updateUser(_ name: String, _ change: UserChange, statements: [String]) throws(DatabaseError) {
    do throws(ExternalDatabaseError) {
      switch change {
      case .expiration(let time): try database.setExpiration(time, of: name, statements: statements)
      case .credential(.password(let password)): try database.setPassword(password, of: name, statements: statements)
      case .credential: throw ExternalDatabaseError(.reported, "a database plugin takes only passwords")
      }
    } catch { throw DatabaseError(error) }
  }

  func deleteUser(_ user: UserDeletion, leaving sessions: inout OpenSessions?) throws(DatabaseError) {
    do throws(ExternalDatabaseError) { try database.deleteUser(user.name, statements: user.statements) } catch {
      throw DatabaseError(error)
    }
  }

  func rotateRoot(to password: SecretBytes, statements: [String]) throws(DatabaseError) {
    try updateUser(ownAccount.name, .credential(.password(password)), statements: statements)
  }

  func verify(_ password: SecretBytes, of name: String) -> Verification { Self.passwordIsNotChecked }

  func account(_ name: String, statements: [String]) -> DatabaseAccount {
    DatabaseAccount(servers: ownAccount.servers, name: name)
  }

  func storesExpiration(with statements: [String]) -> Bool { true }
  func keepsSessions(ofOwnUser isOwn: Bool) -> Bool { true }

  /// The process ends when the last running call has.
  func close() {}
}

extension DatabaseError {
  /// A plugin also reports an error if the database's response was lost, so no error proves that nothing has changed.
  fileprivate init(_ error: ExternalDatabaseError) {
    self.init(error.message, isUnavailable: error.cause != .reported, isOutcomeUnknown: error.cause != .notRunning)
    isPluginDown = isUnavailable
  }
}

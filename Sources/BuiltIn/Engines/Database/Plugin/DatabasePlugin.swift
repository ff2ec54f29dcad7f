internal import EngineAPI
internal import JSONText
internal import LoginBrakes
internal import Primitives
internal import Rotations
internal import SecretMemory

/// A type of database, selected by `plugin_name`. To add one, create a folder with a type that conforms to
/// `BuiltInDatabaseDriver`, and add a line to `BuiltInDrivers`.
struct DatabasePluginType: Sendable {
  /// The `plugin_name` of a connection, such as `postgresql-database-plugin`.
  let name: String
  let credentialTypes: Set<CredentialType>
  /// For roles without creation statements. Empty if a role needs its own.
  let defaultCreationStatements: [String]
  let urlFormat: ConnectionURLFormat
  /// The start of the error when a new connection cannot log in.
  let verificationError: String
  /// Whether the errors of static roles are lists with one element. Clients know the texts of each database.
  let listsRotationErrors: Bool
  /// Whether a role's creation statements after the first one are ignored.
  let usesOneStatement: Bool
  /// The plugin's fields for TLS and the like. Those of the other built-in plugins are refused.
  let protections: [String]
  /// Reads and validates the connection's details without connecting.
  let make: @Sendable (PluginDependencies) throws(DatabaseError) -> any DatabasePlugin
  /// Whether it is a registered program. See `ExternalPlugin`.
  var isExternal: Bool = false

  init(
    name: String, credentialTypes: Set<CredentialType>, defaultCreationStatements: [String] = [],
    urlFormat: ConnectionURLFormat = ConnectionURLFormat(),
    verificationError: String = "error verifying connection", listsRotationErrors: Bool = true,
    usesOneStatement: Bool = false,
    protections: [String] = [],
    make: @escaping @Sendable (PluginDependencies) throws(DatabaseError) -> any DatabasePlugin
  ) {
    self.name = name
    self.credentialTypes = credentialTypes
    self.defaultCreationStatements = defaultCreationStatements
    self.urlFormat = urlFormat
    self.verificationError = verificationError
    self.listsRotationErrors = listsRotationErrors
    self.usesOneStatement = usesOneStatement
    self.protections = protections
    self.make = make
  }
}

/// How a plugin writes its `connection_url`.
struct ConnectionURLFormat: Sendable {
  /// Whether operators escape `username` and `password` for the URL. They can also say so with `disable_escaping`.
  var credentialsAreEscaped = false
  /// Replaces a password in the URL.
  var masked: @Sendable (String) -> String = { MaskedURL.text($0) }
}

/// The parameters of a new plugin instance.
struct PluginDependencies: Sendable {
  /// The plugin's own fields of the connection, as they were sent.
  var details: JSONObject
  /// The secret ones, such as `password` and `private_key`.
  var secrets: StringMap<SecretBytes>
  var random: RandomSource
  let access: OutboundAccess
  /// Learns whether the engine's password is refused, so that checks do not resend it. Nil for an attempt
  /// that a person or a rotation makes on purpose.
  var brake: LoginBrake?
}

/// A connection of a mount: a database, and the user with which the engine manages other users. Many threads call it at
/// the same time. Every call has a time limit of its own, even if the database hangs.
protocol DatabasePlugin: Sendable {
  /// Logs in, to detect a wrong configuration when it is written.
  func verify() throws(DatabaseError)

  /// Whether the database refuses all changes of the engine's user, as a replica does.
  func isReadOnly() throws(DatabaseError) -> Bool

  /// Changes the user's credential or expiration. An empty list of statements means the database's default ones.
  func updateUser(_ name: String, _ change: UserChange, statements: [String]) throws(DatabaseError)

  /// Whether a change of the expiration with these statements reaches the database at all.
  func storesExpiration(with statements: [String]) -> Bool

  /// Nil if the plugin cannot tell.
  func hasUser(_ name: String) throws(DatabaseError) -> Bool?

  /// Deletes the user with all its privileges. An empty list of statements means the database's default ones. Succeeds
  /// if the user does not exist.
  /// - Parameter sessions: gets the user's sessions that may still be open, also if the deletion fails.
  func deleteUser(_ user: UserDeletion, leaving sessions: inout OpenSessions?) throws(DatabaseError)

  /// Tries again to end the sessions that `deleteUser` has left. Returns those that may still be open.
  func endSessions(_ sessions: OpenSessions) throws(DatabaseError) -> OpenSessions?

  /// Whether the default template has generated this name, which is then unique.
  func isDefaultName(_ name: String, ofRole role: String) -> Bool

  /// Whether the open sessions of a user outlast `deleteUser`.
  func keepsSessions(ofOwnUser isOwn: Bool) -> Bool

  /// Sets a new password for the engine's own user. This instance keeps using the old password; the engine replaces it.
  func rotateRoot(to password: SecretBytes, statements: [String]) throws(DatabaseError)

  /// Logs in as another user, on a connection of its own.
  func verify(_ password: SecretBytes, of name: String) -> Verification

  /// The account that `updateUser` changes. Does not connect.
  func account(_ name: String, statements: [String]) -> DatabaseAccount

  /// The account with which the engine logs in.
  var ownAccount: DatabaseAccount { get }

  /// Closes all connections. Those in use are closed when they are released.
  func close()

  /// The users whose names begin with `DatabaseMount.usernamePrefix`, sorted. Nil if the plugin cannot list them.
  func generatedUsers() throws(DatabaseError) -> [String]?
}

/// A plugin that lets the engine name new users, and so record them before they exist. All built-in ones do.
protocol BuiltInDatabaseDriver: DatabasePlugin {
  /// Refuses a username template that gives several users the same name. Called only when a connection is written, so
  /// that a stored one keeps working and its users can be deleted.
  func checkUsernameTemplate() throws(DatabaseError)

  /// Generates a unique username.
  /// - Parameter template: nil for the connection's template.
  func username(for subject: UsernameSubject, template: String?) throws(DatabaseError) -> String

  /// The database to which a new user will belong. Nil if users belong to the whole server.
  func database(ofUserCreatedBy statements: [String]) -> String?

  /// Creates the user with the role's statements, completely or not at all.
  /// - Throws: `DatabaseError`. If `isOutcomeUnknown` is set, the user may exist.
  /// - Returns: nil if no user has this name afterwards, because the statements have changed a fixed account instead.
  func createUser(_ user: NewUser) throws(DatabaseError) -> CreatedUser?
}

/// A database that forgets the changes of its users at a restart, unless it is told to save them. See `UserSaving`.
protocol VolatileDatabasePlugin: DatabasePlugin {
  /// Identifies the server.
  var address: String { get }

  /// Saves all users, also those of other connections.
  /// - Parameter revoked: users to delete first, because a restart may have brought them back.
  func saveUsers(without revoked: [String]) throws(DatabaseError)
}

extension BuiltInDatabaseDriver {
  func database(ofUserCreatedBy statements: [String]) -> String? { nil }
}

extension DatabasePlugin {
  /// For a user whose password no client has got, so that it has no sessions.
  func deleteUnusedUser(_ user: UserDeletion) throws(DatabaseError) {
    var sessions: OpenSessions?
    try deleteUser(user, leaving: &sessions)
  }

  func endSessions(_ sessions: OpenSessions) throws(DatabaseError) -> OpenSessions? { nil }
  func storesExpiration(with statements: [String]) -> Bool { false }
  func hasUser(_ name: String) throws(DatabaseError) -> Bool? { nil }
  func isDefaultName(_ name: String, ofRole role: String) -> Bool { false }
  func keepsSessions(ofOwnUser isOwn: Bool) -> Bool { false }
  func isReadOnly() throws(DatabaseError) -> Bool { false }
  func generatedUsers() throws(DatabaseError) -> [String]? { nil }
}

/// The values that username templates can use.
struct UsernameSubject: Sendable, Equatable {
  var displayName: String
  var roleName: String
  var now: Timestamp
}

/// The credential that the database stores to authenticate a user.
enum UserCredential: Sendable, Equatable {
  case password(SecretBytes)
  /// SubjectPublicKeyInfo in PEM.
  case publicKey(String)
  /// The database stores nothing. It trusts the certificates of an authority, and their common name is the username.
  case certificate
}

struct NewUser: Sendable {
  var name: String
  var credential: UserCredential
  /// When the database starts to reject the user.
  var expiration: Timestamp
  var statements: [String]
  /// For databases that cannot roll back after a failed statement.
  var rollbackStatements: [String]
}

struct CreatedUser: Sendable {
  /// PostgreSQL turns a name without quotes into lower case.
  var name: String
  /// The number by which sessions still refer to the user after somebody has dropped it.
  var number: Int64?
  /// Whether the database is known to have had a user of this name, so that its absence means that it is gone.
  var wasSeen: Bool = false
}

enum UserChange: Sendable {
  case credential(UserCredential)
  case expiration(Timestamp)
}

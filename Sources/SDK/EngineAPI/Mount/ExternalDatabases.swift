package import JSONText
package import Primitives
package import SecretMemory

/// The database plugins of the catalog, for one mount.
package protocol ExternalDatabases: Sendable {
  /// The version of the catalog's entry with this name; nil if there is none.
  /// - Parameter requested: empty for the preferred one.
  func version(of name: String, requested: String) -> String?

  /// Runs the plugin once with these settings.
  /// - Parameter verify: asks the plugin to log in. Not every plugin does.
  /// - Returns: the settings that the plugin wants to have stored.
  func initialize(_ settings: ExternalDatabaseSettings, verify: Bool) throws(ExternalDatabaseError) -> JSONObject

  /// The process starts with the first call, and ends with the last reference to the result.
  func open(_ settings: ExternalDatabaseSettings) -> any ExternalDatabase

  /// Stores that a request is about to create a user.
  /// - Throws: 503 during a planned stop.
  func beginCreation(path: String) throws -> any PluginOperation

  /// Those of the creations that were interrupted.
  func problems() throws -> [EngineProblem]

  /// See `Engine.dismiss`.
  func dismiss(_ problem: EngineProblem) throws -> Bool

  /// Ends all processes of the mount.
  func close()
}

package struct ExternalDatabaseSettings: Sendable {
  package let plugin: String
  package let version: String
  /// With the connection's secrets.
  package let configuration: JSONObject

  package init(plugin: String, version: String, configuration: JSONObject) {
    self.plugin = plugin
    self.version = version
    self.configuration = configuration
  }
}

/// A connection of a database plugin. Statements reach the plugin with their placeholders.
package protocol ExternalDatabase: Sendable {
  /// - Returns: the name that the plugin has chosen.
  func createUser(
    displayName: String, role: String, password: SecretBytes, expiration: Timestamp, statements: [String],
    rollbackStatements: [String]
  ) throws(ExternalDatabaseError) -> String
  func setPassword(_ password: SecretBytes, of user: String, statements: [String]) throws(ExternalDatabaseError)
  func setExpiration(_ expiration: Timestamp, of user: String, statements: [String]) throws(ExternalDatabaseError)
  func deleteUser(_ user: String, statements: [String]) throws(ExternalDatabaseError)

  /// Why the process does not run, or has crashed a moment ago.
  var failure: String? { get }
}

package struct ExternalDatabaseError: Error, Sendable, Equatable {
  package enum Cause: Sendable {
    /// The plugin does not run, so it has not got the call.
    case notRunning
    /// It has crashed or hung during the call.
    case interrupted
    /// It has returned an error. The protocol does not tell whether the database has changed before.
    case reported
  }

  package let cause: Cause
  package let message: String

  package init(_ cause: Cause, _ message: String) {
    self.cause = cause
    self.message = message
  }
}

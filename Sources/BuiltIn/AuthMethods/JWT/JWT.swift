package import EngineAPI
internal import JSONText
internal import LoginBrakes
internal import Primitives
internal import StorageAPI

/// The auth method for tokens that other systems signed. Pipelines and programs send their token (`jwt`), and people
/// log in at an OpenID provider in the browser (`oidc`). Each mount supports both, whatever its type is.
package enum JWT {
  package static let type = engineType("jwt")
  package static let oidcType = engineType("oidc")

  private static func engineType(_ name: String) -> EngineType {
    EngineType(name: name, mountClass: .auth, version: "v1.0.0+builtin.coffer", engine: JWTMethod.self) {
      MountedEngine(JWTMethod(context: $0))
    }
  }
}

/// One mount of the auth method. Its storage keys:
///
/// - `config`: the configuration;
/// - `role/NAME`: a role. The name is in lower case.
final class JWTMethod: Engine {
  static let names: NameForm = .lowercased
  static let configurationKey = "config"

  let context: MountContext
  let roles: StoredCollection<JWTRole>
  private let active = Locked<ActiveConfiguration?>(nil)
  let logins = Locked(BrowserLogins())
  let refused: RefusedLogins
  /// Nil unless a login or a person has asked the next probe to test the client's secret.
  let dueSecretTest: Locked<SecretTestCause?> = Locked(nil)

  static let routes: [Route<JWTMethod>] =
    loginRoutes + authorizationRoutes + callbackRoutes + pollingRoutes + configurationRoutes + checkRoutes
    + roleRoutes

  init(context: MountContext) {
    self.context = context
    refused = RefusedLogins(context)
    roles = StoredCollection(context.storage, "role/", cache: DecodedRecords())
  }

  var storage: StorageView { context.storage }

  /// The stored configuration with its cached keys. Nil if the mount is not configured.
  func configuration() throws -> ActiveConfiguration? {
    guard let stored = try storage.get(Self.configurationKey) else { return nil }
    if let current = active.withLock({ $0 }), current.index == stored.index { return current }
    let new = ActiveConfiguration(
      try JWTConfiguration(encoded: stored.bytes), index: stored.index, http: context.http, now: context.clock.now())
    return active.withLock { current in
      // Concurrent requests share the first one, and with it the limit on fetches.
      if let current, current.index == stored.index { return current }
      current = new
      return new
    }
  }
}

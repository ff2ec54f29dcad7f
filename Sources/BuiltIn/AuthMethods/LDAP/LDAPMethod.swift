internal import DirectoryAccess
package import EngineAPI
internal import JSONText
internal import LDAPClient
internal import Primitives
internal import StorageAPI

/// The auth method for logins with the name and password of a directory.
package enum LDAP {
  package static let type: EngineType = EngineType(
    name: "ldap", mountClass: .auth, version: "v1.0.0+builtin.coffer", engine: LDAPMethod.self
  ) { MountedEngine(LDAPMethod(context: $0, connect: $0.openDirectory)) }
}

/// One mount of the auth method.
struct LDAPMethod: Engine {
  static let names: NameForm = .exact

  typealias Connect = @Sendable (LDAPSettings) throws(LDAPError) -> any DirectorySession

  let context: MountContext
  let connect: Connect
  /// The account that searches.
  let account: BindAccount
  var storage: StorageView { context.storage }

  init(context: MountContext, connect: @escaping Connect) {
    self.context = context
    self.connect = connect
    account = BindAccount(context: context, configurationKey: MethodConfiguration.key)
  }

  static let routes: [Route<LDAPMethod>] = configurationRoutes + loginRoutes + mappingRoutes + checkRoutes
}

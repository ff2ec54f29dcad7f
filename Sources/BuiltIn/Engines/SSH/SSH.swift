package import EngineAPI
internal import Primitives
internal import StorageAPI

/// The SSH secrets engine: a certificate authority for the keys of users and hosts, and one-time passwords.
package enum SSH {
  package static let type = EngineType(
    name: "ssh", mountClass: .secret, version: "v1.0.0+builtin.coffer", engine: SSHMount.self
  ) {
    MountedEngine(SSHMount(context: $0))
  }
}

/// One mount of the engine. Its storage keys:
///
/// - `config/ca`: the authority's key pair;
/// - `config/zeroaddress`: the roles that create passwords for any address;
/// - `roles/NAME`: a role;
/// - `otp/DIGEST`: a one-time password that has not been used.
final class SSHMount: Engine {
  static let names: NameForm = .exact

  static let routes = authorityRoutes + roleRoutes + signingRoutes + passwordRoutes

  let context: MountContext
  /// The engine caches the authority, because parsing its key takes longer than signing with it.
  let cachedAuthority = Locked<Authority?>(nil)

  init(context: MountContext) { self.context = context }

  var storage: StorageView { context.storage }

  static let authorityKey = "config/ca"
  static let zeroAddressKey = "config/zeroaddress"
  static let roles = "roles/"
  static func roleKey(_ name: String) -> String { roles + name }
  static func passwordKey(_ digest: String) -> String { "otp/" + digest }

  func remainder(of lease: LeaseRequest) -> String? { "a session that the password has opened" }

  func revoke(_ lease: LeaseRequest) throws {
    guard lease.kind == OneTimePassword.leaseKind, let digest = lease.internalData["digest"]?.stringValue else {
      return
    }
    try storage.delete(Self.passwordKey(digest))
  }
}

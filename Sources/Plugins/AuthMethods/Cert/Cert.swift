internal import Cryptography
package import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import X509

/// Logins with TLS client certificates.
package enum Cert {
  package static let type = EngineType(name: "cert", mountClass: .auth, version: "v1.0.0+builtin.coffer") {
    MountedEngine(CertMethod(context: $0))
  }
}

/// One mount. Names of roles and revocation lists are stored in lower case.
struct CertMethod: Engine {
  static let names: NameForm = .lowercased

  static let roles = "role/"
  static let revocationLists = "crl/"
  static let configurationKey = "config"

  let context: MountContext
  let decodedRoles = DecodedRecords<CertRole>()
  let decodedLists = DecodedRecords<StoredRevocationList>()
  var storage: StorageView { context.storage }

  static func name(_ call: Call) -> String { call.capture("name") }

  func role(_ name: String) throws -> CertRole? {
    let key = Self.roles + name
    return try decodedRoles.record(key, in: storage) { bytes in
      var role = try CertRole(bytes)
      if role.displayName.isEmpty { role.displayName = name }
      return role
    }
  }

  func work(now: Timestamp) throws -> Timestamp? { try refreshRevocationLists(now) }
}

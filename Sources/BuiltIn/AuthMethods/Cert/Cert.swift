package import EngineAPI
internal import Primitives
internal import X509

/// Logins with TLS client certificates.
package enum Cert {
  package static let type = EngineType(
    name: "cert", mountClass: .auth, version: "v1.0.0+builtin.coffer", engine: CertMethod.self
  ) {
    MountedEngine(CertMethod(context: $0))
  }
}

/// One mount. Names of roles and CRLs are stored in lower case.
struct CertMethod: Engine {
  static let names: NameForm = .lowercased

  static let crlFolder = "crl/"

  let context: MountContext
  let decodedRoles = DecodedRecords<CertRole>()
  let decodedCRLs = DecodedRecords<StoredCRL>()
  let seenAuthorities: Locked<[Certificate]> = Locked([])
  /// The errors of failed refreshes, by the name of the CRL.
  let refreshErrors: Locked<StringMap<String>> = Locked([:])
  /// The OCSP responders of the last certificate that each role has verified.
  let lastResponders: Locked<StringMap<[String]>> = Locked([:])
  var storage: StorageView { context.storage }
  var roles: StoredCollection<CertRole> { StoredCollection(storage, "role/", cache: decodedRoles) }
  var storedConfiguration: StoredRecord<CertConfiguration> { StoredRecord(storage, "config") }

  static func name(_ call: Call) -> String { call.capture("name") }

  func role(_ name: String) throws -> CertRole? {
    guard var role = try roles[name].get() else { return nil }
    // Older versions could store an empty one.
    if role.displayName.isEmpty { role.displayName = name }
    return role
  }

  func configuration() throws -> CertConfiguration { try storedConfiguration.get() ?? CertConfiguration() }

  func work(now: Timestamp) throws -> Timestamp? { try refreshCRLs(now) }
}

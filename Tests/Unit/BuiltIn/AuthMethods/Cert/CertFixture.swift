import CertificateFixture
import Cryptography
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import X509

@testable import CertMethod

/// A mount with certificates of an authority "ca".
struct CertFixture {
  let folder: CertificateFolder
  let mount: MountedFixture<CertMethod>

  init(http: any HTTPClient = UnavailableHTTPClient()) throws {
    folder = CertificateFolder()
    mount = MountedFixture("auth/cert/", http: http) { CertMethod(context: $0) }
    mount.now.withLock { $0 = CertificateFolder.now }
    try folder.authority("ca", "/CN=Shop CA")
  }

  func der(_ name: String) throws -> [UInt8] {
    PEM.first(in: try folder.text(name + ".pem"))?.bytes ?? []
  }

  /// Writes a role with the certificate of this name.
  @discardableResult
  func role(_ name: String, _ certificate: String = "ca", _ fields: JSONObject = [:]) throws -> TestResponse {
    var fields = fields
    fields["certificate"] = .string(try folder.text(certificate + ".pem"))
    return try mount.call(.update, "certs/" + name, fields)
  }

  /// - Parameter chain: names of the certificates that the client sends.
  func login(_ chain: String..., role: String = "", from address: String = "127.0.0.1") throws -> TestResponse {
    try mount.call(
      .update, "login", role.isEmpty ? [:] : ["name": .string(role)], from: address, certificates: try chain.map(der))
  }

  func renew(_ login: LoginGrant, with certificate: String) throws -> LoginGrant {
    try mount.renew(login, certificates: [try der(certificate)])
  }
}

func refused(_ text: String) -> TestResponse { TestResponse(status: 400, error: text, isFailedLogin: true) }

let noMatch = refused("failed to match all constraints for this login certificate")

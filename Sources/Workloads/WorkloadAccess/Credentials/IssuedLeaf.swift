internal import Cryptography
package import JSONText
package import Primitives
internal import X509

/// A certificate that a PKI engine has issued to a workload.
package struct IssuedLeaf: Sendable, Equatable {
  /// An engine with more issuers counts as having the right one.
  private static let maxIssuers: Int = 20

  private let certificate: Certificate

  /// Finds the certificate in a text with PEM blocks.
  /// - Parameter serial: empty for the first one that is no authority.
  package init?(in text: String, serial: String = "") {
    let blocks = (PEM.all(in: text) ?? []).filter { $0.label == "CERTIFICATE" }
    let found = blocks.compactMap { try? Certificate(der: $0.bytes) }.first {
      serial.isEmpty ? !$0.isAuthority : $0.serialNumber.colonHex == serial
    }
    guard let found else { return nil }
    certificate = found
  }

  package var pem: String { certificate.pem }
  package var serial: String { certificate.serialNumber.colonHex }
  package var end: Timestamp { certificate.notAfter }

  /// Whether the engine still has the authority that signed the certificate. Ask this if it has no record of the
  /// certificate: that is harmless with `no_store` or after a restore, but not after the engine was replaced.
  /// - Parameters:
  ///   - path: see `CredentialPaths.certificate`.
  ///   - read: returns the `data` at a path that needs no token; nil if nothing is there. A folder ends with `/`.
  package func hasIssuer<Failure>(
    recordedAt path: String, read: (_ path: String) throws(Failure) -> JSONObject?
  ) throws(Failure) -> Bool {
    let mount = path.split(separator: "/").dropLast(2).joined(separator: "/")
    if isSigned(by: try read(mount + "/cert/ca")) { return true }
    let issuers = try read(mount + "/issuers/")?["keys"]?.arrayValue?.compactMap(\.stringValue) ?? []
    if issuers.count > Self.maxIssuers { return true }
    for issuer in issuers where isSigned(by: try read("\(mount)/issuer/\(issuer)/json")) { return true }
    return false
  }

  private func isSigned(by issuer: JSONObject?) -> Bool {
    let authorities = (try? Certificate.all(pem: issuer?["certificate"]?.stringValue ?? "")) ?? []
    return authorities.contains { certificate.hasSignature(of: $0) }
  }
}

internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

/// A certificate that an issuer of this mount has just signed.
struct IssuedCertificate: Sendable {
  static let leaseKind = "certificate"

  let der: [UInt8]
  let serialNumber: SerialNumber
  let notAfter: DateTime
  /// The issuer's certificate, then those of its own issuers.
  let chain: [Certificate]
  var warnings: [String] = []

  var pem: String { PEM.encode("CERTIFICATE", der) }
}

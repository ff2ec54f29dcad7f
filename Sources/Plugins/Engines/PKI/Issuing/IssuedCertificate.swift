internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

/// A certificate that an issuer of this mount has just signed.
struct IssuedCertificate: Sendable {
  static let leaseKind = "certificate"

  let der: [UInt8]
  let serialNumber: SerialNumber
  let notAfter: Timestamp
  /// The issuer's certificate, then those of its own issuers.
  let chain: [Certificate]
  var warnings: [String] = []

  /// Extensions that were copied from a request can be malformed. Clients could not read such a certificate.
  func checkCopiedExtensions() throws(EngineError) {
    do throws(MalformedStructure) { _ = try Certificate(der: der) } catch {
      throw .invalid("the certificate request contains a malformed extension: \(error)")
    }
  }

  var pem: String { PEM.encode("CERTIFICATE", der) }
}

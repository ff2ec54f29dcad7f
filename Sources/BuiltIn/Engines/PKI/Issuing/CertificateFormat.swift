internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import X509

/// The formats of certificates and keys in responses. Raw values are those of the field `format`.
enum CertificateFormat: String, Sendable {
  case pem, der
  /// The private key, the certificate and its chain in one text.
  case bundle = "pem_bundle"

  /// Reads the format of a response. Refuses what no response can contain.
  init(_ call: Call) throws(EngineError) {
    if !(try call[IssueFields.metadata] ?? "").isEmpty { throw .invalid("certificate metadata is not supported") }
    guard let format = CertificateFormat(rawValue: try call[IssueFields.format] ?? "pem") else {
      throw .invalid("the \"format\" path parameter must be \"pem\", \"der\", or \"pem_bundle\"")
    }
    self = format
  }

  /// PEM without the last line feed, or base64.
  func text(_ label: String, _ der: [UInt8]) -> String {
    self == .der ? Base64.encode(der) : Self.pem(label, der)
  }

  func text(_ certificate: Certificate) -> String { text("CERTIFICATE", certificate.der) }

  static func pem(_ label: String, _ der: [UInt8]) -> String { String(PEM.encode(label, der).dropLast()) }

  /// - Parameter isPKCS8: whether all types of keys get the same format.
  func text(_ key: AsymmetricKey, isPKCS8: Bool) throws(CryptographyError) -> String {
    let (label, der) = isPKCS8 ? ("PRIVATE KEY", try key.pkcs8()) : try key.traditional()
    return der.withBytes { text(label, Array($0)) }
  }

  /// The certificate for a response. A bundle always contains the key in the format of its type.
  /// - Parameter chain: the certificates after it in a bundle.
  func text(
    _ label: String, _ der: [UInt8], key: AsymmetricKey? = nil, chain: [Certificate]
  ) throws(CryptographyError) -> String {
    guard self == .bundle else { return text(label, der) }
    var parts: [String] = []
    if let key { parts.append(try text(key, isPKCS8: false)) }
    parts.append(text(label, der))
    parts += chain.map { text($0) }
    return parts.joined(separator: "\n")
  }
}

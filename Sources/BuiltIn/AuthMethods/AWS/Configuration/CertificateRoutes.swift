internal import EngineAPI
internal import Primitives
internal import X509

/// A certificate of AWS that an operator has added to the published ones.
struct CertificateRecord: Record {
  static let folder = "config/certificate/"

  /// What the key of the certificate signs.
  enum Kind: String, Choice {
    /// Documents that are a signed message: `pkcs7` and `rsa2048` of the machine's metadata.
    case pkcs7
    /// Documents whose signature is beside them: `document` and `signature`.
    case identity
  }

  /// Nil only until the record is written.
  var certificate: Certificate?
  var kind: Kind = .pkcs7

  private var pem: String {
    get { certificate?.pem ?? "" }
    set { certificate = try? Certificate.all(pem: newValue).first }
  }

  static let schema: RecordSchema<Self> = RecordSchema("a certificate in config/certificate") { record in
    record.field(
      \.pem, "aws_public_cert",
      """
      The certificate that AWS publishes for a region, in PEM, or that in base64. The server knows those for \
      pkcs7 and rsa2048 in the regions of 2023. Newer regions need one from the user guide of EC2, and so does \
      `signature` in most regions, with `type=identity`.
      """
    )
    .freeText().resetIfMissing().required().stored(as: "certificate")
    .adjusted { $0.isEmpty ? "" : try certificate($0).pem }
    record.damaged { $0.certificate == nil }
    record.field(
      \.kind, "type", "What it verifies: pkcs7 for the login field pkcs7, or identity for identity and signature."
    ).essential().ignoredIfEmpty().parsed { name in
      if let kind = Kind(rawValue: name.lowercased()) { return kind }
      throw EngineError.invalid("invalid certificate type \"\(name)\"")
    }
  }

  /// - Parameter text: one certificate in PEM, or that in base64.
  static func certificate(_ text: String) throws(EngineError) -> Certificate {
    let decoded = (try? Base64.decode(text)).flatMap { String(validating: $0, as: UTF8.self) }
    guard let certificates = try? Certificate.all(pem: decoded ?? text), certificates.count == 1 else {
      throw .invalid("aws_public_cert must be one certificate in PEM, or that in base64")
    }
    return certificates[0]
  }
}

extension AWSMethod {
  /// The published certificates and the added ones of this kind.
  func certificates(_ kind: CertificateRecord.Kind) throws -> [Certificate] {
    let added = try addedCertificates.names().compactMap { try addedCertificates[$0].get() }
    return added.filter { $0.kind == kind }.compactMap(\.certificate) + PublishedCertificates.all
  }

  static let certificateRoutes: [Route<AWSMethod>] = [
    Route("config/certificates/", summary: "List the added certificates of AWS")
      .listing(\.addedCertificates, paged: true),
    Route(
      "config/certificate/{cert_name}", names: .exact,
      fields: [Field.string("cert_name", "The name of the certificate.").description],
      summary: "Add a certificate with which AWS signs the identity documents of machines",
      help: "Most of them are known. AWS lists them in the user guide of EC2."
    ).storing(\.addedCertificates),
  ]
}

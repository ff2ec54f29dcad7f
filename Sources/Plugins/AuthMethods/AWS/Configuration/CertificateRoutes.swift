internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters
internal import X509

/// A certificate of AWS that an operator has added to the published ones.
struct CertificateRecord: Sendable {
  static let folder = "config/certificate/"

  /// What the key of the certificate signs.
  enum Kind: String, Sendable {
    /// Documents that are a signed message: `pkcs7` and `rsa2048` of the machine's metadata.
    case pkcs7
    /// Documents whose signature is beside them: `document` and `signature`.
    case identity
  }

  let certificate: Certificate
  let kind: Kind

  init(_ certificate: Certificate, _ kind: Kind) {
    self.certificate = certificate
    self.kind = kind
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes),
      let certificate = try? Certificate.all(pem: record["certificate"]?.stringValue ?? "").first,
      let kind = record["type"]?.stringValue.flatMap(Kind.init)
    else { throw StoreError.damaged("a certificate in config/certificate cannot be read: write it again") }
    self.certificate = certificate
    self.kind = kind
  }

  var encoded: [UInt8] {
    JSONText(["certificate": .string(certificate.pem), "type": .string(kind.rawValue)] as JSONObject).bytes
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

private enum Fields {
  static let name = Field.string("cert_name", "The name of the certificate.")
  static let certificate = Field.string(
    "aws_public_cert", "The certificate that AWS publishes for a region, in PEM, or that in base64.", required: true
  ).asFreeText
  static let kind = Field.string(
    "type", "What it verifies: pkcs7 (the default) for the login field pkcs7, or identity for identity and signature.")
  static let all = [name.description, certificate.description, kind.description]
}

extension AWSMethod {
  /// The published certificates and the added ones of this kind.
  func certificates(_ kind: CertificateRecord.Kind) throws -> [Certificate] {
    let names = try storage.list(CertificateRecord.folder)
    let added = try names.compactMap { try certificate(named: $0) }.filter { $0.kind == kind }
    return added.map(\.certificate) + PublishedCertificates.all
  }

  static let certificateRoutes: [Route<AWSMethod>] = [
    Route(
      "config/certificates/", fields: ListPage.fields, summary: "List the added certificates of AWS",
      [.list: { engine, call in try ListPage(call).reply(CertificateRecord.folder, in: engine.storage) }]),
    Route(
      "config/certificate/{cert_name}", names: .exact, fields: Fields.all,
      summary: "Add a certificate with which AWS signs the identity documents of machines",
      help: "Most of them are known. AWS lists them in the user guide of EC2.",
      exists: { engine, call in try engine.certificate(named: call.capture("cert_name")) != nil },
      [
        .read: { engine, call in
          guard let record = try engine.certificate(named: call.capture("cert_name")) else { return .none }
          return .data(["aws_public_cert": .string(record.certificate.pem), "type": .string(record.kind.rawValue)])
        },
        .update: { engine, call in
          let key = CertificateRecord.folder + call.capture("cert_name")
          let text = try call[Fields.certificate] ?? ""
          if text.isEmpty { throw EngineError.invalid("missing aws_public_cert") }
          let certificate = try CertificateRecord.certificate(text)
          try engine.storage.transaction { transaction in
            var kind = try transaction.get(key).map { try CertificateRecord($0).kind } ?? .pkcs7
            if let name = try call[Fields.kind], !name.isEmpty {
              guard let new = CertificateRecord.Kind(rawValue: name.lowercased()) else {
                throw EngineError.invalid("invalid certificate type \"\(name)\"")
              }
              kind = new
            }
            transaction.put(key, CertificateRecord(certificate, kind).encoded)
          }
          return .none
        },
        .delete: { engine, call in
          try engine.storage.delete(CertificateRecord.folder + call.capture("cert_name"))
          return .none
        },
      ]),
  ]
}

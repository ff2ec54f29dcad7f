internal import COpenSSL
package import Cryptography
internal import Primitives

/// A parsed certificate request (PKCS #10, RFC 2986).
package struct CertificateSigningRequest: Sendable {
  package let der: [UInt8]
  package let subject: DistinguishedName
  /// The SubjectPublicKeyInfo in DER.
  package let publicKey: [UInt8]
  /// The extensions that the request asks for.
  package let extensions: [CertificateExtension]
  package let alternativeNames: AlternativeNames
  /// Whether the owner of the key has signed the request.
  package let hasValidSignature: Bool

  package init(der: [UInt8]) throws(MalformedStructure) {
    defer { ERR_clear_error() }
    var length = 0
    let parsed = der.withUnsafeBufferPointer { der -> OpaquePointer? in
      var position = der.baseAddress
      let parsed = d2i_X509_REQ(nil, &position, der.count)
      if let position, let start = der.baseAddress { length = position - start }
      return parsed
    }
    guard let parsed else { throw MalformedStructure("the structure is not a certificate request") }
    defer { X509_REQ_free(parsed) }
    guard length == der.count else { throw MalformedStructure("there are bytes after the request") }
    self.der = der
    subject = try DistinguishedName(X509_REQ_get_subject_name(parsed))
    guard let key = X509_REQ_get_X509_PUBKEY(parsed), let publicKey = DER.encode({ i2d_X509_PUBKEY(key, $0) }) else {
      throw MalformedStructure("the public key is malformed")
    }
    self.publicKey = publicKey
    hasValidSignature = X509_REQ_get0_pubkey(parsed).map { X509_REQ_verify(parsed, $0) == 1 } ?? false

    let requested = X509_REQ_get_extensions(parsed)
    defer { OPENSSL_sk_pop_free(requested) { X509_EXTENSION_free($0.map { OpaquePointer($0) }) } }
    var extensions: [CertificateExtension] = []
    var types: StringSet = []
    for index in 0..<max(0, X509v3_get_ext_count(requested)) {
      guard let raw = X509v3_get_ext(requested, index) else { continue }
      let value = try CertificateExtension(raw)
      guard types.insert(value.type).inserted else { throw MalformedStructure("an extension occurs twice") }
      extensions.append(value)
    }
    self.extensions = extensions

    var state: Int32 = 0
    if let names = X509V3_get_d2i(requested, NID_subject_alt_name, &state, nil).map({ OpaquePointer($0) }) {
      defer { GENERAL_NAMES_free(names) }
      alternativeNames = try AlternativeNames(names)
    } else {
      guard state == -1 else { throw MalformedStructure("the alternative names are malformed") }
      alternativeNames = AlternativeNames()
    }
  }

  /// Creates a request in DER.
  /// - Parameter subject: the name in DER.
  package static func signed(
    subject: [UInt8], extensions: [CertificateExtension], by key: AsymmetricKey, _ algorithm: SignatureAlgorithm
  ) throws(CryptographyError) -> [UInt8] {
    var attributes: [[UInt8]] = []
    // The attribute extensionRequest (RFC 2985, section 5.4.2).
    if !extensions.isEmpty, let type = DER.objectIdentifier("1.2.840.113549.1.9.14") {
      attributes.append(DER.sequence(type, DER.set(of: [DER.sequence(of: extensions.map(\.der))])))
    }
    let content = DER.sequence(
      DER.integer(0), subject, try key.subjectPublicKeyInfo(),
      DER.implicit(0, Array(attributes.joined()), isConstructed: true))
    return try key.signed(content, algorithm)
  }
}

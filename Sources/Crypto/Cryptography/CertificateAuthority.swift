internal import COpenSSL
package import Primitives
package import SecretMemory

/// A certificate authority (RFC 5280): its certificate and private key.
package struct CertificateAuthority: Sendable {
  package enum ValidationError: Error, Sendable, Equatable {
    case certificate
    /// The text is not a private key in PEM, or the key has a passphrase.
    case privateKey
    /// The private key does not match the certificate.
    case keyMismatch
    /// The certificate is not allowed to sign certificates.
    case notAnAuthority
  }

  private let certificate: Certificate
  private let key: AsymmetricKey.Handle

  /// - Parameters:
  ///   - certificate: PEM; the first certificate is used.
  ///   - privateKey: PEM in PKCS #8 or the traditional format, without a passphrase.
  package init(certificate: String, privateKey: SecretBytes) throws(ValidationError) {
    defer { ERR_clear_error() }
    guard let block = PEM.first(in: certificate), block.label == "CERTIFICATE",
      let parsed = Certificate(der: block.bytes)
    else { throw .certificate }
    self.certificate = parsed
    guard let key = privateKey.withBytes({ coffer_private_key($0.baseAddress, $0.count) }) else { throw .privateKey }
    self.key = AsymmetricKey.Handle(key)
    guard X509_check_private_key(parsed.pointer, key) == 1 else { throw .keyMismatch }
    guard X509_check_ca(parsed.pointer) != 0 else { throw .notAnAuthority }
  }

  /// Whether the authority's certificate has expired.
  package func hasExpired(at now: Timestamp) -> Bool {
    var time = time_t(now.seconds)
    return X509_cmp_time(X509_get0_notAfter(certificate.pointer), &time) < 0
  }

  /// Issues a certificate for TLS client authentication only.
  /// - Parameter hash: the hash of the signature. Authorities with Ed25519 or ML-DSA keys do not use it.
  /// - Throws: `.library`, also if the common name is empty or has more than 64 characters.
  package func clientCertificate(
    commonName: String, key client: ClientKey, hash: HashFunction, from start: Timestamp, until end: Timestamp,
    random: RandomSource
  ) throws(CryptographyError) -> String {
    defer { ERR_clear_error() }
    var serial = random.bytes(16)
    // The serial number must be positive and always have the same length.
    if let first = serial.first { serial[0] = first & 0x7F | 0x40 }
    let needsHash = EVP_PKEY_is_a(key.pointer, "RSA") == 1 || EVP_PKEY_is_a(key.pointer, "EC") == 1
    let issued = coffer_client_certificate(
      client.handle.pointer, commonName, serial, Int32(serial.count), start.seconds, end.seconds, certificate.pointer,
      key.pointer, needsHash ? hash.algorithm : nil)
    guard let issued else { throw .library }
    defer { X509_free(issued) }
    guard let der = DER.encode({ i2d_X509(issued, $0) }) else { throw .library }
    return PEM.encode("CERTIFICATE", der)
  }
}

/// A new private key for a client certificate.
package struct ClientKey: Sendable {
  package enum Kind: Sendable, Equatable {
    case rsa(bits: Int)
    /// On the NIST curve with 224, 256, 384 or 521 bits (FIPS 186-4). P-224 exists only for old clients.
    case ec(bits: Int)
    case ed25519
  }

  let handle: AsymmetricKey.Handle
  private let kind: Kind

  /// - Throws: `.keyLength` for unsupported sizes.
  package init(_ kind: Kind) throws(CryptographyError) {
    switch kind {
    case .rsa(let bits):
      guard [2048, 3072, 4096].contains(bits) else { throw .keyLength }
      handle = try AsymmetricKey.Handle.generate("RSA", bits: bits)
    case .ec(let bits):
      guard [224, 256, 384, 521].contains(bits) else { throw .keyLength }
      handle = try AsymmetricKey.Handle.generate("EC", group: "P-\(bits)")
    case .ed25519: handle = try AsymmetricKey.Handle.generate("ED25519")
    }
    self.kind = kind
  }

  /// PEM in the usual format of the kind: RSAPrivateKey (RFC 8017), ECPrivateKey (RFC 5915) or PKCS #8 for Ed25519.
  package func pem() throws(CryptographyError) -> SecretBytes {
    defer { ERR_clear_error() }
    guard let bio = BIO_new(BIO_s_secmem()) else { throw .library }
    defer { BIO_free(bio) }
    let done =
      kind == .ed25519
      ? PEM_write_bio_PKCS8PrivateKey(bio, handle.pointer, nil, nil, 0, nil, nil)
      : PEM_write_bio_PrivateKey_traditional(bio, handle.pointer, nil, nil, 0, nil, nil)
    guard done == 1 else { throw .library }
    let count = Int(BIO_ctrl_pending(bio))
    var read = 0
    let text = SecretBytes(count: count) { read = Int(BIO_read(bio, $0.baseAddress, Int32(clamping: count))) }
    guard read == count, count > 0 else { throw .library }
    return text
  }
}

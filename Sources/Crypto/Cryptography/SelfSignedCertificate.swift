internal import COpenSSL
package import Primitives
package import SecretMemory

/// A certificate that no authority has signed, with its P-256 key. It is for peers that know exactly this certificate.
package struct SelfSignedCertificate: Sendable {
  package let der: [UInt8]
  /// PEM.
  package let key: SecretBytes

  /// - Parameter name: the DNS name in the certificate.
  package init(name: String, validityDays: Int32, random: RandomSource) throws(CryptographyError) {
    defer { ERR_clear_error() }
    guard !name.isEmpty, let names = GENERAL_NAMES_new() else { throw .library }
    defer { GENERAL_NAMES_free(names) }
    guard coffer_names_add_server(names, name) == 1 else { throw .library }
    let key = try ClientKey(.ec(bits: 256))
    // One bit less keeps the serial number positive.
    let serial = random.bytes(8).reduce(0) { $0 << 8 | UInt64($1) } >> 1
    guard let certificate = coffer_certificate(key.handle.pointer, name, names, validityDays, serial, nil, nil) else {
      throw .library
    }
    defer { X509_free(certificate) }
    guard let der = DER.encode({ i2d_X509(certificate, $0) }) else { throw .library }
    self.der = der
    self.key = try key.pem()
  }
}

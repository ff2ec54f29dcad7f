internal import COpenSSL
package import Primitives

/// A server certificate and the authority that signed it, in PEM (RFC 7468) with P-256 keys. Both are valid for 30
/// days. The authority's private key is discarded.
package struct ServerCertificate: Sendable {
  package let authorityPEM: [UInt8]
  package let certificatePEM: [UInt8]
  /// PKCS #8.
  package let keyPEM: [UInt8]

  private static let validityDays: Int32 = 30

  /// - Parameters:
  ///   - names: host names and IP addresses, at least one.
  ///   - title: begins the common names. Some clients find an authority only by its name, so different authorities that
  ///     are trusted at the same time need different titles.
  /// - Throws: `CryptographyError.library`, also if a certificate cannot contain the names.
  package init(
    names: [String], title: String = "Coffer development", random: RandomSource
  ) throws(CryptographyError) {
    guard !names.isEmpty, names.allSatisfy({ !$0.isEmpty }), let alternativeNames = GENERAL_NAMES_new() else {
      throw .library
    }
    defer { GENERAL_NAMES_free(alternativeNames) }
    for name in names {
      guard coffer_names_add_server(alternativeNames, name) == 1 else { throw .library }
    }
    let authorityKey = try AsymmetricKey.Handle.generate("EC", group: "P-256")
    let key = try AsymmetricKey.Handle.generate("EC", group: "P-256")
    // One bit less keeps the serial number positive.
    func serial() -> UInt64 { random.bytes(8).reduce(0) { $0 << 8 | UInt64($1) } >> 1 }
    guard
      let authority = coffer_certificate(
        authorityKey.pointer, "\(title) CA", nil, Self.validityDays, serial(), nil, nil)
    else { throw .library }
    defer { X509_free(authority) }
    guard
      let certificate = coffer_certificate(
        key.pointer, "\(title) server", alternativeNames, Self.validityDays, serial(), authority,
        authorityKey.pointer)
    else { throw .library }
    defer { X509_free(certificate) }
    authorityPEM = try Self.pem { PEM_write_bio_X509($0, authority) }
    certificatePEM = try Self.pem { PEM_write_bio_X509($0, certificate) }
    keyPEM = try Self.pem { PEM_write_bio_PKCS8PrivateKey($0, key.pointer, nil, nil, 0, nil, nil) }
  }

  private static func pem(_ write: (OpaquePointer) -> Int32) throws(CryptographyError) -> [UInt8] {
    guard let bio = BIO_new(BIO_s_mem()) else { throw .library }
    defer { BIO_free(bio) }
    guard write(bio) == 1 else { throw .library }
    var out: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 4096)
    while true {
      let count = BIO_read(bio, &buffer, Int32(buffer.count))
      guard count > 0 else { return out }
      out += buffer.prefix(Int(count))
    }
  }
}

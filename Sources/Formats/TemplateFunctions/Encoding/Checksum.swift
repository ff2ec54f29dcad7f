internal import COpenSSL
internal import CZlib
package import GoTemplate
internal import Primitives

/// Sums that templates and older operators still use for names and comparisons. They protect nothing.
package enum Checksum {
  /// Adler-32 (RFC 1950, section 8.2).
  static func adler32(_ bytes: [UInt8]) -> UInt32 { UInt32(truncatingIfNeeded: adler32_z(1, bytes, bytes.count)) }

  /// MD5 (RFC 1321).
  package static func md5(_ bytes: [UInt8]) throws(TemplateError) -> [UInt8] {
    var digest = [UInt8](repeating: 0, count: 16)
    var count = 0
    guard EVP_Q_digest(nil, "MD5", nil, bytes, bytes.count, &digest, &count) == 1, count == 16 else {
      ERR_clear_error()
      throw TemplateError("MD5 is not available on this system")
    }
    return digest
  }
}

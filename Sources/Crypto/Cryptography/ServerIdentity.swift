internal import COpenSSL
internal import Primitives

/// Compares the names in a server's certificate with the expected one (RFC 9525).
package enum ServerIdentity {
  /// Only the subject's alternative names count. This does not verify the certificate.
  ///
  /// - Parameter certificate: in DER.
  /// - Parameter host: a name or an address without brackets.
  package static func matches(certificate: [UInt8], host: String) -> Bool {
    defer { ERR_clear_error() }
    guard !host.isEmpty, !host.utf8.contains(0), let certificate = OpenSSLCertificate(der: certificate) else {
      return false
    }
    // 1 for a match, -2 if the host is not an address.
    let address = X509_check_ip_asc(certificate.pointer, host, 0)
    if address != -2 { return address == 1 }
    return X509_check_host(
      certificate.pointer, host, host.utf8.count, UInt32(X509_CHECK_FLAG_NEVER_CHECK_SUBJECT), nil) == 1
  }
}

internal import COpenSSL
internal import Primitives

/// Keeps the certificate chain of a TLS client available when its session is resumed.
///
/// OpenSSL's session tickets contain only the client's own certificate. So the rest of the chain is added to each
/// ticket as application data: each certificate in base64, separated by commas.
enum SessionCertificateChain {
  /// The size limit for a chain in a session ticket, which has at most 64 KiB. For a longer chain, the ticket has only
  /// the marker `tooLong`, and cannot resume a session.
  private static let maxBytes: Int = 16 << 10
  private static let tooLong: String = "!"

  static func certificates(of connection: OpaquePointer) -> [[UInt8]] {
    guard let own = SSL_get0_peer_certificate(connection) else { return [] }
    if SSL_session_reused(connection) == 1 {
      return [encoding(of: own)]
        + stored(in: SSL_get_session(connection)).split(separator: ",").compactMap { try? Base64.decode(String($0)) }
    }
    let chain = SSL_get_peer_cert_chain(connection)
    return ([own] + (0..<max(0, coffer_chain_length(chain))).compactMap { coffer_chain_certificate(chain, $0) }).map(
      encoding)
  }

  static func keepInTickets(of context: OpaquePointer) {
    SSL_CTX_set_session_ticket_cb(
      context, { connection, _ in connection.map(SessionCertificateChain.store) ?? 0 },
      { _, session, _, _, status, _ in
        guard [SSL_TICKET_SUCCESS, SSL_TICKET_SUCCESS_RENEW].contains(status),
          SessionCertificateChain.stored(in: session) != SessionCertificateChain.tooLong
        else { return SSL_TICKET_RETURN_IGNORE_RENEW }
        return status == SSL_TICKET_SUCCESS ? SSL_TICKET_RETURN_USE : SSL_TICKET_RETURN_USE_RENEW
      }, nil)
  }

  private static func store(of connection: OpaquePointer) -> Int32 {
    var text = certificates(of: connection).dropFirst().map { Base64.encode($0) }.joined(separator: ",")
    if text.utf8.count > maxBytes { text = tooLong }
    return SSL_SESSION_set1_ticket_appdata(SSL_get_session(connection), Array(text.utf8), text.utf8.count)
  }

  private static func stored(in session: OpaquePointer?) -> String {
    var bytes: UnsafeMutableRawPointer? = nil
    var count = 0
    guard let session, SSL_SESSION_get0_ticket_appdata(session, &bytes, &count) == 1 else { return "" }
    return String(decoding: UnsafeRawBufferPointer(start: bytes, count: count), as: UTF8.self)
  }

  private static func encoding(of certificate: OpaquePointer) -> [UInt8] {
    let count = i2d_X509(certificate, nil)
    guard count > 0 else { return [] }
    return [UInt8](unsafeUninitializedCapacity: Int(count)) { buffer, filled in
      var end = buffer.baseAddress
      filled = max(0, Int(i2d_X509(certificate, &end)))
    }
  }
}

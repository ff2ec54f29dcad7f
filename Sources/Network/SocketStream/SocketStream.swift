internal import COpenSSL
internal import Glibc
package import Primitives

/// A connection to a server, with or without TLS. It closes with the last reference.
///
/// Every call has a deadline. After an error, the connection is unusable.
package final class SocketStream: @unchecked Sendable {
  // Unchecked, because only one thread at a time uses a connection, but not always the same one.
  private var descriptor: Int32
  private var tls: OpaquePointer?
  private let host: String

  package init(host: String, port: UInt16, access: OutboundAccess, until end: Deadline) throws(SocketError) {
    self.host = host
    descriptor = try ServerSocket.connect(to: host, port: port, access: access, until: end)
    try ServerSocket.setBlocking(descriptor, false)
    sendWithoutDelay()
  }

  /// Connects without a lookup. With datagrams, each write and each read is one message.
  /// - Parameter host: the server's name, for TLS.
  package init(_ kind: SocketKind, to address: SystemAddress, host: String = "", until end: Deadline)
    throws(SocketError)
  {
    self.host = host
    descriptor = try ServerSocket.connect(kind, to: address, until: end)
    try ServerSocket.setBlocking(descriptor, false)
  }

  deinit {
    if let tls { SSL_free(tls) }
    if descriptor >= 0 { close(descriptor) }
  }

  /// Turns Nagle's algorithm off.
  package func sendWithoutDelay() {
    var yes: Int32 = 1
    setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &yes, socklen_t(MemoryLayout<Int32>.size))
  }

  /// Gives up the non-blocking socket and its TLS state. The caller must free both.
  package func release() -> (descriptor: Int32, tls: OpaquePointer?) {
    defer {
      descriptor = -1
      tls = nil
    }
    return (descriptor, tls)
  }

  /// Whether the server closed the connection while it was idle, or sent something that nobody asked for.
  package var isClosedByServer: Bool {
    var entry = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    return poll(&entry, 1, 0) != 0
  }

  // MARK: TLS

  package func startTLS(_ context: TLSClientContext, until end: Deadline) throws(SocketError) {
    let tls = try context.connection(to: host, over: descriptor)
    self.tls = tls
    defer { ERR_clear_error() }
    _ = try perform(POLLOUT, until: end) { Int(SSL_connect(tls)) }
  }

  /// The server's certificate in DER. Empty without TLS.
  package var serverCertificate: [UInt8] {
    guard let tls, let certificate = SSL_get1_peer_certificate(tls) else { return [] }
    defer { X509_free(certificate) }
    var bytes: UnsafeMutablePointer<UInt8>?
    let count = i2d_X509(certificate, &bytes)
    guard count > 0, let bytes else { return [] }
    defer { CRYPTO_free(bytes, #file, #line) }
    return Array(UnsafeBufferPointer(start: bytes, count: Int(count)))
  }

  /// The protocol that the server has chosen by ALPN. Empty for none.
  package var applicationProtocol: String {
    var name: UnsafePointer<UInt8>?
    var count: UInt32 = 0
    if let tls { SSL_get0_alpn_selected(tls, &name, &count) }
    return String(decoding: UnsafeBufferPointer(start: name, count: Int(count)), as: UTF8.self)
  }

  // MARK: Reading and writing

  package func write(_ bytes: [UInt8], until end: Deadline) throws(SocketError) {
    var position = 0
    while position < bytes.count {
      position += try perform(POLLOUT, until: end) {
        bytes.withUnsafeBytes { bytes in
          let rest = UnsafeRawBufferPointer(rebasing: bytes[position...])
          guard let tls else { return send(descriptor, rest.baseAddress, rest.count, Int32(MSG_NOSIGNAL)) }
          return Int(SSL_write(tls, rest.baseAddress, Int32(clamping: rest.count)))
        }
      }
    }
  }

  /// Reads at least one byte.
  package func read(atMost limit: Int, until end: Deadline) throws(SocketError) -> [UInt8] {
    var buffer = [UInt8](repeating: 0, count: limit)
    let count = try perform(POLLIN, until: end) {
      buffer.withUnsafeMutableBytes { buffer in
        guard let tls else { return recv(descriptor, buffer.baseAddress, buffer.count, 0) }
        return Int(SSL_read(tls, buffer.baseAddress, Int32(clamping: buffer.count)))
      }
    }
    buffer.removeLast(limit - count)
    return buffer
  }

  /// Repeats `body` until it returns a positive count. Waits for the socket in between.
  ///
  /// - Parameter event: what `body` waits for without TLS.
  private func perform(_ event: Int32, until end: Deadline, _ body: () -> Int) throws(SocketError) -> Int {
    while true {
      ERR_clear_error()
      let count = body()
      if count > 0 { return count }
      let code = errno
      guard let tls else {
        if count == 0 { throw SocketError(.closed, "the server closed the connection") }
        guard code == EAGAIN || code == EINTR else { throw SocketError(.closed, code: code) }
        try wait(for: event, until: end)
        continue
      }
      switch SSL_get_error(tls, Int32(clamping: count)) {
      case SSL_ERROR_WANT_READ: try wait(for: POLLIN, until: end)
      case SSL_ERROR_WANT_WRITE: try wait(for: POLLOUT, until: end)
      default: throw failure(of: tls)
      }
    }
  }

  private func failure(of tls: OpaquePointer) -> SocketError {
    let verification = SSL_get_verify_result(tls)
    if verification != Int(X509_V_OK), SSL_is_init_finished(tls) == 0 {
      let reason = X509_verify_cert_error_string(verification).map { String(cString: $0) } ?? "unknown"
      return SocketError(.tls, "TLS: the server's certificate is not trusted: \(reason)")
    }
    guard let reason = ERR_reason_error_string(ERR_peek_error()) else {
      return SocketError(.closed, "the server closed the TLS connection")
    }
    return SocketError(.tls, "TLS: \(String(cString: reason))")
  }

  private func wait(for events: Int32, until end: Deadline) throws(SocketError) {
    guard end.wait(for: events, on: descriptor) else { throw .timeout }
  }
}

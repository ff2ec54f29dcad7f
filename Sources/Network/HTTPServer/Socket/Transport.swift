internal import COpenSSL
internal import Glibc
internal import Primitives

/// A connected, non-blocking socket, with or without TLS.
struct Transport {
  enum Transfer: Equatable {
    case bytes(Int)
    /// No more bytes at the moment.
    case blocked
    /// The peer has finished sending.
    case ended
    case failed
  }

  enum Handshake {
    case done
    case blocked
    case failed(String)
  }

  let descriptor: Int32
  /// Nil without TLS, and after `close`.
  private var tls: OpaquePointer?
  /// OpenSSL must not be called again for this connection.
  private var tlsFailed = false

  init(descriptor: Int32, tls: OpaquePointer?) {
    self.descriptor = descriptor
    self.tls = tls
  }

  var isTLS: Bool { tls != nil }

  mutating func read(into buffer: UnsafeMutableRawBufferPointer) -> Transfer {
    if tls != nil { return readTLS(buffer) }
    while true {
      let count = recv(descriptor, buffer.baseAddress, buffer.count, 0)
      if count > 0 { return .bytes(count) }
      if count == 0 { return .ended }
      if errno == EAGAIN { return .blocked }
      if errno != EINTR { return .failed }
    }
  }

  mutating func write(_ bytes: UnsafeRawBufferPointer) -> Transfer {
    if bytes.isEmpty { return .bytes(0) }
    if tls != nil { return writeTLS(bytes) }
    while true {
      let count = send(descriptor, bytes.baseAddress, bytes.count, Int32(MSG_NOSIGNAL))
      if count >= 0 { return .bytes(count) }
      if errno == EAGAIN { return .blocked }
      if errno != EINTR { return .failed }
    }
  }

  /// Whether the last `blocked` operation waits until the socket is writable. TLS may need to write before it can read.
  var waitsForWritable: Bool {
    guard let tls else { return false }
    return SSL_want(tls) == SSL_WRITING
  }

  /// Whether OpenSSL has read more from the socket than `read` has returned.
  var hasBufferedInput: Bool { tls.map { SSL_has_pending($0) == 1 } ?? false }

  /// For many small messages: OpenSSL keeps its buffers, and reads a record with one system call instead of two.
  func prepareForMessages() {
    guard let tls else { return }
    SSL_ctrl(tls, SSL_CTRL_MODE, Int(SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER), nil)
    SSL_ctrl(tls, SSL_CTRL_CLEAR_MODE, Int(SSL_MODE_RELEASE_BUFFERS), nil)
    SSL_set_read_ahead(tls, 1)
  }

  /// Sends with a new key from now on. Call it directly after a successful write.
  func updateKey() { if let tls { SSL_key_update(tls, SSL_KEY_UPDATE_NOT_REQUESTED) } }

  /// Returns the first bytes without consuming them, at most the length of the HTTP/2 preface.
  func peek() -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: 24) { buffer, filled in
      filled = max(0, recv(descriptor, buffer.baseAddress, buffer.count, Int32(MSG_PEEK)))
    }
  }

  mutating func handshake() -> Handshake {
    guard let tls else { return .done }
    ERR_clear_error()
    let result = SSL_accept(tls)
    if result == 1 { return .done }
    switch SSL_get_error(tls, result) {
    case SSL_ERROR_WANT_READ, SSL_ERROR_WANT_WRITE: return .blocked
    default:
      tlsFailed = true
      let reason = ERR_reason_error_string(ERR_peek_last_error()).map { String(cString: $0) }
      return .failed(reason ?? "the client disconnected")
    }
  }

  /// Valid after the handshake.
  var negotiatedHTTP2: Bool {
    guard let tls else { return false }
    var name: UnsafePointer<UInt8>?
    var length: UInt32 = 0
    SSL_get0_alpn_selected(tls, &name, &length)
    return UnsafeBufferPointer(start: name, count: Int(length)).elementsEqual("h2".utf8)
  }

  /// After the handshake: the client's certificate and the chain that it sent, in DER.
  var peerCertificates: [[UInt8]] {
    tls.map(SessionCertificateChain.certificates) ?? []
  }

  /// Tells the client that no more data follows, without waiting.
  mutating func finishSending() {
    if let tls, !tlsFailed {
      ERR_clear_error()
      SSL_shutdown(tls)
      tlsFailed = true
    }
    shutdown(descriptor, Int32(SHUT_WR))
  }

  /// Removes TLS, to respond in plaintext to a client without TLS.
  mutating func dropTLS() {
    SSL_free(tls)
    tls = nil
  }

  mutating func close() {
    if let tls {
      if !tlsFailed {
        ERR_clear_error()
        SSL_shutdown(tls)
      }
      SSL_free(tls)
    }
    tls = nil
    _ = Glibc.close(descriptor)
  }

  private mutating func readTLS(_ buffer: UnsafeMutableRawBufferPointer) -> Transfer {
    guard let tls, !tlsFailed else { return .failed }
    ERR_clear_error()
    let count = SSL_read(tls, buffer.baseAddress, Int32(clamping: buffer.count))
    return count > 0 ? .bytes(Int(count)) : failure(tls, count)
  }

  private mutating func writeTLS(_ bytes: UnsafeRawBufferPointer) -> Transfer {
    guard let tls, !tlsFailed else { return .failed }
    ERR_clear_error()
    let count = SSL_write(tls, bytes.baseAddress, Int32(clamping: bytes.count))
    return count > 0 ? .bytes(Int(count)) : failure(tls, count)
  }

  private mutating func failure(_ tls: OpaquePointer, _ result: Int32) -> Transfer {
    switch SSL_get_error(tls, result) {
    case SSL_ERROR_WANT_READ, SSL_ERROR_WANT_WRITE: return .blocked
    case SSL_ERROR_ZERO_RETURN: return .ended
    default:
      // After a failure, OpenSSL allows no further calls for this connection, not even SSL_shutdown.
      tlsFailed = true
      return .failed
    }
  }
}

internal import COpenSSL
internal import Glibc
internal import Primitives

/// TLS over a socket, without ever waiting.
///
/// OpenSSL reads and writes only memory here. So any thread can send without SIGPIPE, several records take one system
/// call, and an endless series of records cannot keep a thread inside OpenSSL.
final class TLSChannel {
  private static let bufferBytes: Int = 64 << 10
  private static let closed: GRPCError = .connection("the other side has closed the connection")

  private let socket: Descriptor
  private let credentials: GRPCCredentials
  private let tls: OpaquePointer
  private let buffer: UnsafeMutableRawPointer
  private var unsent: ArraySlice<UInt8> = []
  /// Whether the handshake has succeeded.
  private(set) var isEstablished: Bool = false

  init(_ socket: Descriptor, credentials: GRPCCredentials, isServer: Bool) throws(GRPCError) {
    guard let tls = credentials.makeConnection() else { throw .connection("OpenSSL cannot create a TLS connection") }
    self.socket = socket
    self.credentials = credentials
    self.tls = tls
    buffer = .allocate(byteCount: Self.bufferBytes, alignment: 1)
    SSL_set_bio(tls, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()))
    guard SSL_get_rbio(tls) != nil, SSL_get_wbio(tls) != nil else { throw .connection("OpenSSL has no memory") }
    if isServer { SSL_set_accept_state(tls) } else { SSL_set_connect_state(tls) }
    try continueHandshake()
  }

  deinit {
    SSL_free(tls)
    buffer.deallocate()
  }

  /// Reads from the socket once, and passes on all plaintext that is complete then.
  func receive(_ consume: (UnsafeRawBufferPointer) throws(GRPCError) -> Void) throws(GRPCError) {
    let received = recv(socket.number, buffer, Self.bufferBytes, Int32(MSG_DONTWAIT))
    if received < 0, errno == EAGAIN || errno == EINTR { return }
    guard received > 0, BIO_write(SSL_get_rbio(tls), buffer, Int32(received)) == received else { throw Self.closed }
    if !isEstablished { try continueHandshake() }
    while isEstablished, let count = try perform({ SSL_read(tls, buffer, Int32(Self.bufferBytes)) }) {
      try consume(UnsafeRawBufferPointer(start: buffer, count: count))
    }
  }

  /// Encrypts the bytes for the next `flush`.
  func write(_ bytes: [UInt8]) throws(GRPCError) {
    guard try perform({ SSL_write(tls, bytes, Int32(clamping: bytes.count)) }) == bytes.count else { throw Self.closed }
  }

  /// Sends what the socket takes. Returns whether that was everything.
  func flush() throws(GRPCError) -> Bool {
    while true {
      if unsent.isEmpty {
        let count = Int(BIO_ctrl_pending(SSL_get_wbio(tls)))
        if count == 0 { return true }
        unsent =
          [UInt8](unsafeUninitializedCapacity: count) { space, used in
            used = max(0, Int(BIO_read(SSL_get_wbio(tls), space.baseAddress, Int32(clamping: count))))
          }[...]
      }
      let (sent, code) = unsent.withUnsafeBytes {
        (send(socket.number, $0.baseAddress, $0.count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL)), errno)
      }
      if sent < 0, code == EAGAIN || code == EINTR { return false }
      guard sent > 0 else { throw Self.closed }
      unsent = sent < unsent.count ? unsent.dropFirst(sent) : []
    }
  }

  private func continueHandshake() throws(GRPCError) {
    guard try perform({ SSL_do_handshake(tls) }) != nil else { return }
    var name: UnsafePointer<UInt8>?
    var count: UInt32 = 0
    SSL_get0_alpn_selected(tls, &name, &count)
    guard UnsafeBufferPointer(start: name, count: Int(count)).elementsEqual("h2".utf8) else {
      throw .connection("TLS: the other side does not offer HTTP/2")
    }
    isEstablished = true
  }

  /// The positive result of a function of OpenSSL. Nil if it needs more input.
  private func perform(_ body: () -> Int32) throws(GRPCError) -> Int? {
    ERR_clear_error()
    let result = body()
    if result > 0 { return Int(result) }
    if SSL_get_error(tls, result) == SSL_ERROR_WANT_READ { return nil }
    let reason = ERR_reason_error_string(ERR_peek_error()).map { String(cString: $0) }
    ERR_clear_error()
    // The alert tells the other side why the connection ends.
    _ = try? flush()
    throw reason.map { .connection("TLS: \($0)") } ?? Self.closed
  }
}

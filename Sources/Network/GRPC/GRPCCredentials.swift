internal import COpenSSL
internal import Primitives
package import SecretMemory

/// The certificates for mutual TLS with one other program, as its client or as its server.
package struct GRPCCredentials: Sendable {
  private let context: TLSContext

  /// - Parameters:
  ///   - certificateAndKey: in PEM, in any order.
  ///   - peerCertificate: in DER. The other side must present exactly this one. Its names and dates do not matter.
  package init(certificateAndKey: SecretBytes, peerCertificate: [UInt8]) throws(GRPCError) {
    defer { ERR_clear_error() }
    context = try TLSContext(trusting: peerCertificate)
    guard certificateAndKey.withBytes(context.useIdentity) else {
      throw .connection("the certificate or its private key is not valid PEM, or they do not match")
    }
  }

  /// The TLS state of a connection. The caller must free it, and must keep these credentials until then.
  func makeConnection() -> OpaquePointer? { SSL_new(context.pointer) }
}

private final class TLSContext: @unchecked Sendable {
  // Unchecked because OpenSSL counts references atomically, and nothing changes the context once it is shared.
  let pointer: OpaquePointer
  private let peerCertificate: [UInt8]

  init(trusting peerCertificate: [UInt8]) throws(GRPCError) {
    guard let pointer = SSL_CTX_new(TLS_method()) else { throw .connection("OpenSSL cannot create a TLS context") }
    self.pointer = pointer
    self.peerCertificate = peerCertificate
    coffer_tls_context_modes(pointer)
    // The macro SSL_CTX_clear_mode. Connections are few and busy, and write to memory, which always has room.
    SSL_CTX_ctrl(pointer, SSL_CTRL_CLEAR_MODE, Int(SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE), nil)
    // A resumed session would skip the comparison of the certificate.
    SSL_CTX_set_num_tickets(pointer, 0)
    SSL_CTX_set_verify(pointer, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nil)
    SSL_CTX_set_cert_verify_callback(
      pointer,
      { store, owner in
        guard let owner else { return 0 }
        if Unmanaged<TLSContext>.fromOpaque(owner).takeUnretainedValue().trusts(X509_STORE_CTX_get0_cert(store)) {
          return 1
        }
        X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_REJECTED)
        return 0
      }, Unmanaged.passUnretained(self).toOpaque())
    SSL_CTX_set_alpn_select_cb(
      pointer,
      { _, chosen, chosenCount, offered, count, _ in
        // A list of names, each after a byte with its length (RFC 7301, section 3.1).
        var rest = UnsafeBufferPointer(start: offered, count: Int(count))[...]
        while let length = rest.popFirst() {
          if rest.prefix(Int(length)).elementsEqual("h2".utf8) {
            chosen?.pointee = offered?.advanced(by: rest.startIndex)
            chosenCount?.pointee = 2
            return SSL_TLSEXT_ERR_OK
          }
          rest = rest.dropFirst(Int(length))
        }
        return SSL_TLSEXT_ERR_ALERT_FATAL
      }, nil)
    guard coffer_tls_context_versions(pointer, TLS1_3_VERSION, TLS1_3_VERSION) == 1,
      SSL_CTX_set_alpn_protos(pointer, [2] + Array("h2".utf8), 3) == 0
    else { throw .connection("OpenSSL cannot configure a TLS context") }
  }

  deinit { SSL_CTX_free(pointer) }

  func useIdentity(_ pem: UnsafeRawBufferPointer) -> Bool {
    guard let source = BIO_new_mem_buf(pem.baseAddress, Int32(clamping: pem.count)) else { return false }
    defer { BIO_free(source) }
    // Without the callback, OpenSSL would ask for a password on the terminal.
    guard let certificate = PEM_read_bio_X509(source, nil, { _, _, _, _ in -1 }, nil) else { return false }
    defer { X509_free(certificate) }
    guard let key = coffer_private_key(pem.baseAddress, pem.count) else { return false }
    defer { EVP_PKEY_free(key) }
    return SSL_CTX_use_cert_and_key(pointer, certificate, key, nil, 1) == 1
  }

  private func trusts(_ certificate: OpaquePointer?) -> Bool {
    var bytes: UnsafeMutablePointer<UInt8>?
    let count = i2d_X509(certificate, &bytes)
    guard count > 0, let bytes else { return false }
    defer { CRYPTO_free(bytes, #file, #line) }
    return UnsafeBufferPointer(start: bytes, count: Int(count)).elementsEqual(peerCertificate)
  }
}

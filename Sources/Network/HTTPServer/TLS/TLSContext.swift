internal import COpenSSL
internal import Glibc
internal import Primitives

/// The TLS configuration of a listener's new connections. Reloading certificates replaces it.
final class TLSContext: @unchecked Sendable {
  // Unchecked because OpenSSL counts references atomically, and nothing changes the context after `init`.
  private let context: OpaquePointer
  let offersHTTP2: Bool
  /// The files before they were loaded. If they change meanwhile, the next check sees a difference.
  let fingerprint: CertificateFingerprint

  /// Each context has a key of its own for tickets. Whoever gets it can decrypt their sessions of TLS 1.2.
  let renewal: Deadline = Deadline(after: .hours(1))
  /// For a context that cannot be renewed, because its files are damaged.
  private let endOfTickets: Deadline = Deadline(after: .hours(2))

  /// Only those with forward secrecy. The last ones are for TLS 1.0 and 1.1.
  private static let defaultCiphers: String = "ECDHE+AESGCM:ECDHE+CHACHA20:ECDHE+AES"

  init(_ settings: TLSSettings) throws(HTTPServerError) {
    guard let context = SSL_CTX_new(TLS_server_method()) else {
      throw HTTPServerError("OpenSSL cannot create a TLS context")
    }
    self.context = context
    fingerprint = CertificateFingerprint(settings)
    offersHTTP2 = settings.http2
    coffer_tls_context_modes(context)
    SSL_CTX_set_num_tickets(context, 1)
    SessionCertificateChain.keepInTickets(of: context)
    var name = Array("coffer".utf8)
    SSL_CTX_set_session_id_context(context, &name, UInt32(name.count))
    try setVersions(settings)
    try loadCertificate(settings)
    try setClientCertificates(settings)
    setProtocols()
  }

  deinit { SSL_CTX_free(context) }

  /// Of the server's certificate.
  var validity: (start: Timestamp, end: Timestamp)? {
    var start = tm()
    var end = tm()
    guard let certificate = SSL_CTX_get0_certificate(context),
      ASN1_TIME_to_tm(X509_get0_notBefore(certificate), &start) == 1,
      ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &end) == 1
    else { return nil }
    return (Timestamp(seconds: Int64(timegm(&start))), Timestamp(seconds: Int64(timegm(&end))))
  }

  /// The TLS state of a connection. The caller must free it. Nil if there is no memory.
  func connection(over descriptor: Int32) -> OpaquePointer? {
    guard let ssl = SSL_new(context) else { return nil }
    SSL_set_fd(ssl, descriptor)
    if endOfTickets.hasPassed { coffer_tls_without_tickets(ssl) }
    SSL_set_accept_state(ssl)
    return ssl
  }

  private func setVersions(_ settings: TLSSettings) throws(HTTPServerError) {
    func number(_ version: TLSVersion) -> Int32 {
      switch version {
      case .tls10: TLS1_VERSION
      case .tls11: TLS1_1_VERSION
      case .tls12: TLS1_2_VERSION
      case .tls13: TLS1_3_VERSION
      }
    }
    guard settings.minVersion <= settings.maxVersion else {
      throw HTTPServerError("the minimum TLS version is higher than the maximum")
    }
    guard coffer_tls_context_versions(context, number(settings.minVersion), number(settings.maxVersion)) == 1 else {
      throw HTTPServerError("OpenSSL does not support these TLS versions")
    }
    // Versions before 1.2 sign with SHA-1, which OpenSSL only allows at security level 0.
    let level = settings.minVersion < .tls12 ? ":@SECLEVEL=0" : ""
    var tls12Ciphers: [String] = []
    var tls13Ciphers: [String] = []
    for name in settings.cipherSuites {
      if name.hasPrefix("TLS_AES_") || name.hasPrefix("TLS_CHACHA20_POLY1305_SHA256") {
        tls13Ciphers.append(name)
      } else if name.hasPrefix("TLS_"), let openSSLName = OPENSSL_cipher_name(name),
        String(cString: openSSLName) != "(NONE)"
      {
        tls12Ciphers.append(String(cString: openSSLName))
      } else if !name.hasPrefix("TLS_") {
        tls12Ciphers.append(name)
      } else {
        throw HTTPServerError("unsupported cipher \"\(name)\"")
      }
    }
    for name in tls12Ciphers where SSL_CTX_set_cipher_list(context, name) != 1 {
      throw HTTPServerError("unsupported cipher \"\(name)\"")
    }
    let list = tls12Ciphers.isEmpty ? Self.defaultCiphers : tls12Ciphers.joined(separator: ":")
    guard SSL_CTX_set_cipher_list(context, list + level) == 1 else { throw HTTPServerError("unsupported ciphers") }
    if !tls12Ciphers.isEmpty { coffer_tls_context_prefer_own_ciphers(context) }
    if !tls13Ciphers.isEmpty {
      guard SSL_CTX_set_ciphersuites(context, tls13Ciphers.joined(separator: ":")) == 1 else {
        throw HTTPServerError("unsupported cipher among \(tls13Ciphers.joined(separator: ", "))")
      }
    }
  }

  private func loadCertificate(_ settings: TLSSettings) throws(HTTPServerError) {
    try checkReadable(settings.certificateFile)
    try checkReadable(settings.keyFile)
    // Otherwise OpenSSL would ask for a password on the terminal.
    SSL_CTX_set_default_passwd_cb(context) { _, _, _, _ in -1 }
    ERR_clear_error()
    guard SSL_CTX_use_certificate_chain_file(context, settings.certificateFile) == 1 else {
      throw HTTPServerError(
        "error loading TLS cert: \(settings.certificateFile) contains no valid PEM certificate\(openSSLReason())"
          + PEMLines.hint(settings.certificateFile))
    }
    ERR_clear_error()
    guard SSL_CTX_use_PrivateKey_file(context, settings.keyFile, SSL_FILETYPE_PEM) == 1 else {
      let reason = coffer_tls_error_reason(ERR_peek_last_error())
      if reason == UInt(X509_R_KEY_VALUES_MISMATCH) || reason == UInt(X509_R_KEY_TYPE_MISMATCH) {
        throw mismatch(settings)
      }
      throw HTTPServerError(
        "error loading TLS cert: \(settings.keyFile) contains no valid PEM key without a password\(openSSLReason())")
    }
    guard SSL_CTX_check_private_key(context) == 1 else { throw mismatch(settings) }
  }

  private func mismatch(_ settings: TLSSettings) -> HTTPServerError {
    HTTPServerError(
      "error loading TLS cert: the private key in \(settings.keyFile) does not match the certificate in "
        + "\(settings.certificateFile): the server's certificate must be the first one there")
  }

  private func setClientCertificates(_ settings: TLSSettings) throws(HTTPServerError) {
    if settings.requireClientCertificate {
      guard !settings.disableClientCertificates else {
        throw HTTPServerError("client certificates are both required and disabled")
      }
      if let file = settings.clientCAFile {
        try checkReadable(file)
        ERR_clear_error()
        guard SSL_CTX_load_verify_locations(context, file, nil) == 1 else {
          throw HTTPServerError("failed to parse the client CA certificate in \(file)\(openSSLReason())")
        }
        // Trusts an issuing CA in the file, even without its chain up to a root.
        X509_STORE_set_flags(SSL_CTX_get_cert_store(context), UInt(X509_V_FLAG_PARTIAL_CHAIN))
        if let names = SSL_load_client_CA_file(file) { SSL_CTX_set_client_CA_list(context, names) }
      } else {
        SSL_CTX_set_default_verify_paths(context)
      }
      guard coffer_check_policies(SSL_CTX_get0_param(context)) == 1 else {
        throw HTTPServerError("OpenSSL has no memory")
      }
      SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nil)
    } else if !settings.disableClientCertificates {
      // The handshake still verifies that the client has the key. Auth methods verify the certificate later.
      SSL_CTX_set_verify(context, SSL_VERIFY_PEER) { _, _ in 1 }
    }
  }

  private func setProtocols() {
    let withHTTP2 = UnsafeMutableRawPointer(bitPattern: offersHTTP2 ? 1 : 0)
    SSL_CTX_set_alpn_select_cb(
      context,
      { _, out, outLength, offered, length, withHTTP2 in
        guard let out, let outLength, let offered else { return SSL_TLSEXT_ERR_NOACK }
        var http11: Int?
        var at = 0
        // A list of names, each after a byte with its length (RFC 7301, section 3.1).
        while at < Int(length) {
          let size = Int(offered[at])
          guard at + 1 + size <= Int(length) else { break }
          let name = UnsafeBufferPointer(start: offered + at + 1, count: size)
          if withHTTP2 != nil, name.elementsEqual("h2".utf8) {
            out.pointee = offered + at + 1
            outLength.pointee = UInt8(size)
            return SSL_TLSEXT_ERR_OK
          }
          if name.elementsEqual("http/1.1".utf8) { http11 = at }
          at += 1 + size
        }
        guard let http11 else { return SSL_TLSEXT_ERR_ALERT_FATAL }
        out.pointee = offered + http11 + 1
        outLength.pointee = offered[http11]
        return SSL_TLSEXT_ERR_OK
      }, withHTTP2)
  }

  private func checkReadable(_ file: String) throws(HTTPServerError) {
    let descriptor = open(file, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw HTTPServerError("error loading TLS cert: open \(file): \(lastError())") }
    close(descriptor)
  }
}

/// The reason of OpenSSL's latest error in this thread, in parentheses after a space. Empty if there is none.
private func openSSLReason() -> String {
  guard let reason = ERR_reason_error_string(ERR_peek_last_error()) else { return "" }
  return " (\(String(cString: reason)))"
}

internal import HTTPClientAPI
internal import Primitives
internal import SecretMemory

/// The client's certificate, its chain and its key.
enum ClientIdentity {
  /// All in one PEM text, because libcurl compares only the certificate when it looks for a connection to share. Who
  /// knows a certificate but not its key must not get a connection that somebody else has opened with both.
  ///
  /// Nil where the request has neither.
  static func pem(_ tls: OutboundTLS) throws(HTTPClientError) -> SecretBytes? {
    let hasCertificate = !tls.certificate.isEmpty || !tls.certificateFile.isEmpty
    let hasKey = tls.key != nil || !tls.keyFile.isEmpty
    if !hasCertificate && !hasKey { return nil }
    guard hasCertificate, hasKey else {
      throw HTTPClientError(.invalidRequest, "both client cert and client key must be provided")
    }
    let certificate =
      tls.certificate.isEmpty
      ? try PEMFile.read(tls.certificateFile, "cannot load client certificate")
      : SecretBytes(copying: tls.certificate.utf8)
    let key = if let key = tls.key { key } else { try PEMFile.read(tls.keyFile, "cannot load client key") }
    return SecretBytes(count: certificate.count + 1 + key.count) { memory in
      certificate.withBytes { memory.copyMemory(from: $0) }
      memory[certificate.count] = UInt8(ascii: "\n")
      key.withBytes { UnsafeMutableRawBufferPointer(rebasing: memory[(certificate.count + 1)...]).copyMemory(from: $0) }
    }
  }
}

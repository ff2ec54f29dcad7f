internal import COpenSSL
internal import Cryptography
internal import Primitives

/// A signed message that contains its content (PKCS #7, RFC 2315, section 9).
package enum SignedMessage {
  /// Returns the content if the key of one of these certificates has signed it, otherwise nil.
  ///
  /// Certificates in the message itself do not count, because the signer chooses them. Whether the given ones are valid
  /// now is not checked.
  /// - Parameter bytes: in BER or DER.
  package static func content(
    of bytes: [UInt8], signedByOneOf certificates: [Certificate]
  ) throws(MalformedStructure) -> [UInt8]? {
    defer { ERR_clear_error() }
    guard let message = parsed(bytes) else { throw MalformedStructure("the signed message is malformed") }
    defer { PKCS7_free(message) }
    for certificate in certificates {
      if let content = content(of: message, signedBy: certificate) { return content }
    }
    return nil
  }

  /// The certificates in a message, in DER. Authorities deliver their chains like this, as `.p7b` files. Nothing is
  /// verified.
  /// - Returns: nil if the bytes are not a signed message.
  package static func certificates(in bytes: [UInt8]) -> [[UInt8]]? {
    defer { ERR_clear_error() }
    guard let message = parsed(bytes) else { return nil }
    defer { PKCS7_free(message) }
    guard OBJ_obj2nid(message.pointee.type) == NID_pkcs7_signed, let signed = message.pointee.d.sign else { return nil }
    let list = signed.pointee.cert
    return (0..<max(0, coffer_chain_length(list))).compactMap { index in
      DER.encode { i2d_X509(coffer_chain_certificate(list, index), $0) }
    }
  }

  private static func parsed(_ bytes: [UInt8]) -> UnsafeMutablePointer<PKCS7>? {
    bytes.withUnsafeBufferPointer { bytes in
      var position = bytes.baseAddress
      return d2i_PKCS7(nil, &position, bytes.count)
    }
  }

  private static func content(of message: UnsafeMutablePointer<PKCS7>, signedBy certificate: Certificate) -> [UInt8]? {
    guard let signers = coffer_certificates_new() else { return nil }
    defer { coffer_certificates_free(signers) }
    guard coffer_certificates_push(signers, certificate.pointer) == 1, let out = BIO_new(BIO_s_mem()) else {
      return nil
    }
    defer { BIO_free(out) }
    let flags = PKCS7_NOINTERN | PKCS7_NOVERIFY | PKCS7_BINARY
    guard PKCS7_verify(message, signers, nil, nil, out, flags) == 1 else { return nil }
    var content: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 4096)
    while case let count = Int(BIO_read(out, &buffer, Int32(buffer.count))), count > 0 { content += buffer[..<count] }
    return content
  }
}

internal import COpenSSL
package import Cryptography
internal import Primitives
package import SecretMemory

/// A private key that a user supplies for signing certificates. Unlike an `AsymmetricKey`, it can be of any kind that
/// OpenSSL signs with.
///
/// `Sendable` is unchecked because OpenSSL's key structure is only read.
package final class SigningKey: @unchecked Sendable {
  let pointer: OpaquePointer

  /// Parses a private key in PEM, or returns nil if OpenSSL cannot read it.
  /// - Parameter text: the key in PKCS #8 or the traditional format, without a passphrase.
  package init?(pem text: SecretBytes) {
    defer { ERR_clear_error() }
    guard let key = text.withBytes({ coffer_private_key($0.baseAddress, $0.count) }) else { return nil }
    pointer = key
  }

  deinit { EVP_PKEY_free(pointer) }

  package func subjectPublicKeyInfo() throws(CryptographyError) -> [UInt8] {
    guard let der = DER.encode({ i2d_PUBKEY(pointer, $0) }) else { throw .library }
    return der
  }

  /// Signs a certificate, and returns it in PEM.
  /// - Parameter hash: the hash function of the signature. Ed25519 and ML-DSA keys do not use it.
  package func sign(_ content: CertificateContent, hash: HashFunction) throws(CryptographyError) -> String {
    defer { ERR_clear_error() }
    // The unsigned certificate's algorithm and signature are placeholders, which OpenSSL replaces when it signs.
    let draft = DER.sequence(content.der(.ed25519), SignatureAlgorithm.ed25519.identifier, DER.bits([0]))
    let issued = draft.withUnsafeBufferPointer { der -> OpaquePointer? in
      var position = der.baseAddress
      return d2i_X509(nil, &position, der.count)
    }
    defer { X509_free(issued) }
    let needsHash = ["RSA", "RSA-PSS", "EC", "DSA"].contains { (name: String) in EVP_PKEY_is_a(pointer, name) == 1 }
    guard let issued, X509_sign(issued, pointer, needsHash ? hash.algorithm : nil) > 0,
      let der = DER.encode({ i2d_X509(issued, $0) })
    else { throw .library }
    return PEM.encode("CERTIFICATE", der)
  }
}

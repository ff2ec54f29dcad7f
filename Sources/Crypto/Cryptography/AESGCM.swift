internal import Primitives
package import SecretMemory

/// AES in Galois/counter mode (NIST SP 800-38D) with 12-byte nonces. The 16-byte tag follows the ciphertext.
///
/// Never use a nonce twice with the same key.
package struct AESGCM: Sendable {
  package static let nonceBytes = AuthenticatedCipher.nonceBytes
  package static let tagBytes = AuthenticatedCipher.tagBytes

  private let cipher: AuthenticatedCipher

  /// - Parameter key: 16, 24 or 32 bytes.
  package init(key: SecretBytes) throws(CryptographyError) { cipher = try AuthenticatedCipher(.aesGCM, key: key) }

  /// Returns the ciphertext and its tag.
  package func seal(
    _ plaintext: [UInt8], nonce: [UInt8], associatedData: [UInt8] = []
  ) throws(CryptographyError) -> [UInt8] {
    try cipher.seal(plaintext, nonce: nonce, associatedData: associatedData)
  }

  /// Returns `header`, unencrypted, followed by the ciphertext and its tag, so that a record needs only one allocation.
  /// The header is not authenticated unless the associated data also contains it.
  package func seal(
    _ plaintext: [UInt8], after header: [UInt8], nonce: [UInt8], associatedData: [UInt8] = []
  ) throws(CryptographyError) -> [UInt8] {
    try cipher.seal(plaintext, after: header, nonce: nonce, associatedData: associatedData)
  }

  package func seal(
    secret: SecretBytes, after header: [UInt8] = [], nonce: [UInt8], associatedData: [UInt8] = []
  ) throws(CryptographyError) -> [UInt8] {
    try cipher.seal(secret: secret, after: header, nonce: nonce, associatedData: associatedData)
  }

  /// Decrypts the result of `seal`. Throws `.notAuthentic` if anything was changed.
  package func open(
    _ sealed: some Collection<UInt8>, nonce: [UInt8], associatedData: [UInt8] = []
  ) throws(CryptographyError) -> [UInt8] {
    try cipher.open(sealed, nonce: nonce, associatedData: associatedData)
  }

  /// Does the same for bytes in memory.
  package func open(
    _ sealed: UnsafeRawBufferPointer, nonce: UnsafeRawBufferPointer, associatedData: [UInt8]
  ) -> Result<[UInt8], CryptographyError> {
    cipher.open(sealed, nonce: nonce, associatedData: associatedData)
  }

  /// Like `open`, but never copies the plaintext outside of `SecretBytes`.
  package func openSecret(
    _ sealed: some Collection<UInt8>, nonce: [UInt8], associatedData: [UInt8] = []
  ) throws(CryptographyError) -> SecretBytes {
    try cipher.openSecret(sealed, nonce: nonce, associatedData: associatedData)
  }
}

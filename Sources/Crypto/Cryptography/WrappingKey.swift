package import Primitives
package import SecretMemory

/// A 32-byte key that encrypts other keys with AES-256-GCM and random nonces. Use it only for a small number of keys.
///
/// The result is a version byte (1), the nonce, the ciphertext and its tag. The purpose is authenticated, so a key that
/// was wrapped for one purpose cannot be unwrapped for another.
package struct WrappingKey: Sendable {
  private let cipher: AESGCM

  package init(_ key: SecretBytes) throws(CryptographyError) {
    guard key.count == 32 else { throw .keyLength }
    cipher = try AESGCM(key: key)
  }

  package func wrap(
    _ secret: SecretBytes, purpose: String, random: RandomSource
  ) throws(CryptographyError) -> [UInt8] {
    let nonce = random.bytes(AESGCM.nonceBytes)
    return try cipher.seal(
      secret: secret, after: [Self.version] + nonce, nonce: nonce, associatedData: Self.associatedData(purpose))
  }

  package func unwrap(_ wrapped: [UInt8], purpose: String) throws(CryptographyError) -> SecretBytes {
    let start = 1 + AESGCM.nonceBytes
    guard wrapped.count >= start + AESGCM.tagBytes, wrapped.first == Self.version else { throw .notAuthentic }
    return try cipher.openSecret(
      wrapped[start...], nonce: Array(wrapped[1..<start]), associatedData: Self.associatedData(purpose))
  }

  private static let version: UInt8 = 1
  private static func associatedData(_ purpose: String) -> [UInt8] { [version] + Array(purpose.utf8) }
}

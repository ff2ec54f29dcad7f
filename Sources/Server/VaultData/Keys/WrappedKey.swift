internal import Cryptography
internal import Primitives
internal import Protobuf
package import SecretMemory
package import VaultRecords

/// What a seal has wrapped.
package struct WrappedKey: Sendable {
  /// With Shamir: a nonce of 12 bytes, and the result of AES-256-GCM. Otherwise what the KMS returned.
  package let ciphertext: [UInt8]
  /// The nonce of a seal whose KMS wraps only a key for this value; else empty.
  package let nonce: [UInt8]
  /// The key for this value, wrapped by the KMS; empty if the KMS has wrapped the value itself.
  package let wrappedKey: [UInt8]
  package let keyID: String
  /// An HSM has authenticated the ciphertext with a second key.
  package let hasHMAC: Bool

  package init(_ bytes: [UInt8]) throws(VaultDataError) {
    let message: ProtobufMessage
    let key: ProtobufMessage?
    do {
      message = try ProtobufMessage(bytes)
      key = try message.message(5)
    } catch { throw .damaged(error.description) }
    ciphertext = Array(message.bytes(1) ?? [])
    nonce = Array(message.bytes(2) ?? [])
    hasHMAC = message.bytes(3)?.isEmpty == false
    keyID = key?.text(3) ?? ""
    // Field 5 of the key's description is the wrapped key.
    wrappedKey = Array(key?.bytes(5) ?? [])
    if ciphertext.isEmpty { throw .damaged("a value that the seal has wrapped is damaged") }
  }

  /// Decrypts the value with the key that belongs to it alone. Nil if the key is wrong.
  package func unwrap(with key: SecretBytes) -> SecretBytes? {
    guard nonce.count == AESGCM.nonceBytes, let cipher = try? AESGCM(key: key) else { return nil }
    return try? cipher.openSecret(ciphertext, nonce: nonce)
  }
}

internal import COpenSSL
internal import Primitives
package import SecretMemory

/// Diffie-Hellman key agreement with Curve25519 (X25519, RFC 7748).
package struct KeyAgreement: Sendable {
  package static let keyBytes = 32

  private let privateKey: SecretBytes
  package let publicKey: [UInt8]

  /// - Parameter privateKey: 32 random bytes.
  package init(privateKey: SecretBytes) throws(CryptographyError) {
    guard privateKey.count == Self.keyBytes else { throw .keyLength }
    self.privateKey = privateKey
    let key = try Self.load(privateKey)
    defer { EVP_PKEY_free(key) }
    var count = Self.keyBytes
    var done: Int32 = 0
    publicKey = [UInt8](unsafeUninitializedCapacity: count) { out, filled in
      done = EVP_PKEY_get_raw_public_key(key, out.baseAddress, &count)
      filled = done == 1 ? count : 0
    }
    guard done == 1 else { throw .library }
  }

  /// The secret that both sides compute from their own private and the other's public key.
  /// - Throws: `.malformedKey` also for public keys that would make the secret predictable.
  package func sharedSecret(with publicKey: [UInt8]) throws(CryptographyError) -> SecretBytes {
    guard publicKey.count == Self.keyBytes else { throw .keyLength }
    guard let peer = EVP_PKEY_new_raw_public_key_ex(nil, "X25519", nil, publicKey, publicKey.count) else {
      throw .malformedKey
    }
    defer { EVP_PKEY_free(peer) }
    let key = try Self.load(privateKey)
    defer { EVP_PKEY_free(key) }
    guard let context = EVP_PKEY_CTX_new_from_pkey(nil, key, nil) else { throw .library }
    defer { EVP_PKEY_CTX_free(context) }
    var count = Self.keyBytes
    var done: Int32 = 0
    let secret = SecretBytes(count: count) { out in
      guard EVP_PKEY_derive_init(context) == 1, EVP_PKEY_derive_set_peer(context, peer) == 1 else { return }
      done = EVP_PKEY_derive(context, out.bindMemory(to: UInt8.self).baseAddress, &count)
    }
    guard done == 1, count == Self.keyBytes else {
      ERR_clear_error()
      throw .malformedKey
    }
    return secret
  }

  private static func load(_ key: SecretBytes) throws(CryptographyError) -> OpaquePointer {
    let pointer = key.withBytes { key in
      EVP_PKEY_new_raw_private_key_ex(nil, "X25519", nil, key.bindMemory(to: UInt8.self).baseAddress, key.count)
    }
    guard let pointer else { throw .library }
    return pointer
  }
}

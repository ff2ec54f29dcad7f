internal import COpenSSL
internal import Primitives
package import SecretMemory

extension AsymmetricKey {
  /// The length of an encapsulated secret.
  package static let encapsulatedSecretBytes = 32

  /// Generates a secret and encapsulates it, so that only the private key can decapsulate it (FIPS 203, algorithm 20).
  /// - Throws: `.unsuitableKey` for a key that is not ML-KEM.
  package func encapsulate() throws(CryptographyError) -> (secret: SecretBytes, encapsulation: [UInt8]) {
    guard case .mlKEM(let parameters) = kind else { throw .unsuitableKey }
    guard let context = EVP_PKEY_CTX_new_from_pkey(nil, handle.pointer, nil) else { throw .library }
    defer { EVP_PKEY_CTX_free(context) }
    var count = parameters.encapsulationBytes
    var secretCount = Self.encapsulatedSecretBytes
    var done: Int32 = 0
    var secret = SecretBytes(copying: [])
    let encapsulation = [UInt8](unsafeUninitializedCapacity: count) { out, filled in
      secret = SecretBytes(count: secretCount) { capacity in
        guard EVP_PKEY_encapsulate_init(context, nil) == 1 else { return }
        done = EVP_PKEY_encapsulate(
          context, out.baseAddress, &count, capacity.bindMemory(to: UInt8.self).baseAddress, &secretCount)
      }
      filled = done == 1 ? min(count, out.count) : 0
    }
    guard done == 1, encapsulation.count == parameters.encapsulationBytes,
      secretCount == Self.encapsulatedSecretBytes
    else {
      ERR_clear_error()
      throw .library
    }
    return (secret, encapsulation)
  }

  /// Returns the encapsulated secret (FIPS 203, algorithm 21). If the encapsulation was changed or made for another
  /// key, the result is a pseudorandom secret. Decryption with that secret fails.
  /// - Throws: `.messageLength` if the length is wrong, `.unsuitableKey` without the private key or for a key that is
  ///   not ML-KEM.
  package func decapsulate(_ encapsulation: some Collection<UInt8>) throws(CryptographyError) -> SecretBytes {
    guard case .mlKEM(let parameters) = kind, hasPrivatePart else { throw .unsuitableKey }
    guard encapsulation.count == parameters.encapsulationBytes else { throw .messageLength }
    guard let context = EVP_PKEY_CTX_new_from_pkey(nil, handle.pointer, nil) else { throw .library }
    defer { EVP_PKEY_CTX_free(context) }
    let bytes = Array(encapsulation)
    var count = Self.encapsulatedSecretBytes
    var done: Int32 = 0
    let secret = SecretBytes(count: count) { capacity in
      guard EVP_PKEY_decapsulate_init(context, nil) == 1 else { return }
      done = EVP_PKEY_decapsulate(
        context, capacity.bindMemory(to: UInt8.self).baseAddress, &count, bytes, bytes.count)
    }
    guard done == 1, count == Self.encapsulatedSecretBytes else {
      ERR_clear_error()
      throw .library
    }
    return secret
  }
}

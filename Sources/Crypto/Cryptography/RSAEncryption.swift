internal import COpenSSL
internal import Primitives
package import SecretMemory

extension AsymmetricKey {
  package enum EncryptionPadding: Sendable, Equatable {
    /// RSAES-OAEP (RFC 8017, section 7.1) with this hash, also for MGF1, and an empty label.
    case oaep(HashFunction)
    /// RSAES-PKCS1-v1_5 (RFC 8017, section 7.2). Decryption reports wrong padding, so use it only for trusted callers.
    case pkcs1
  }

  /// - Throws: `.messageLength` if the message is too long, `.unsuitableKey` if the key is not RSA.
  package func encrypt(_ message: SecretBytes, _ padding: EncryptionPadding) throws(CryptographyError) -> [UInt8] {
    guard case .rsa = kind else { throw .unsuitableKey }
    let overhead =
      switch padding {
      case .oaep(let hash): 2 * hash.outputBytes + 2
      case .pkcs1: 11
      }
    guard message.count <= modulusBytes - overhead else { throw .messageLength }
    let context = try prepared(padding, encrypting: true)
    defer { EVP_PKEY_CTX_free(context) }
    var count = modulusBytes
    let capacity = count
    var done: Int32 = 0
    let ciphertext = [UInt8](unsafeUninitializedCapacity: capacity) { out, filled in
      done = message.withBytes { message in
        // With a null pointer, OpenSSL would only return the length.
        withUnsafeBytes(of: UInt8(0)) { placeholder in
          let bytes = (message.isEmpty ? placeholder : message).bindMemory(to: UInt8.self)
          return EVP_PKEY_encrypt(context, out.baseAddress, &count, bytes.baseAddress, message.count)
        }
      }
      filled = done == 1 ? min(count, capacity) : 0
    }
    guard done == 1 else {
      ERR_clear_error()
      throw .library
    }
    return ciphertext
  }

  /// - Throws: `.notAuthentic` if the padding is wrong for any reason, `.unsuitableKey` without the private key or if
  ///   the key is not RSA.
  package func decrypt(
    _ ciphertext: [UInt8], _ padding: EncryptionPadding
  ) throws(CryptographyError) -> SecretBytes {
    guard case .rsa = kind, hasPrivatePart else { throw .unsuitableKey }
    guard ciphertext.count == modulusBytes else { throw .notAuthentic }
    return try runPrivateKeyOperation { () throws(CryptographyError) in try decryptBlock(ciphertext, padding) }
  }

  private func decryptBlock(
    _ ciphertext: [UInt8], _ padding: EncryptionPadding
  ) throws(CryptographyError) -> SecretBytes {
    let context = try prepared(padding, encrypting: false)
    defer { EVP_PKEY_CTX_free(context) }
    var count = modulusBytes
    var done: Int32 = 0
    let capacity = SecretBytes(count: count) { out in
      done = EVP_PKEY_decrypt(
        context, out.bindMemory(to: UInt8.self).baseAddress, &count, ciphertext, ciphertext.count)
    }
    guard done == 1, count <= capacity.count else {
      ERR_clear_error()
      throw .notAuthentic
    }
    return SecretBytes(count: count) { out in
      capacity.withBytes { out.copyMemory(from: UnsafeRawBufferPointer(rebasing: $0[..<count])) }
    }
  }

  private func prepared(_ padding: EncryptionPadding, encrypting: Bool) throws(CryptographyError) -> OpaquePointer {
    guard let context = EVP_PKEY_CTX_new_from_pkey(nil, handle.pointer, nil) else { throw .library }
    do throws(CryptographyError) {
      let initialized = encrypting ? EVP_PKEY_encrypt_init(context) : EVP_PKEY_decrypt_init(context)
      guard initialized == 1 else { throw .library }
      switch padding {
      case .oaep(let hash):
        guard EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_OAEP_PADDING) == 1,
          EVP_PKEY_CTX_set_rsa_oaep_md(context, hash.algorithm) == 1,
          EVP_PKEY_CTX_set_rsa_mgf1_md(context, hash.algorithm) == 1
        else { throw .library }
      case .pkcs1:
        guard EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PADDING) == 1 else { throw .library }
        if !encrypting { Self.disableImplicitRejection(context) }
      }
    } catch {
      EVP_PKEY_CTX_free(context)
      throw error
    }
    return context
  }

  /// By default, OpenSSL 3.2 and later return a random message instead of an error if the padding is wrong. This
  /// disables that. Older versions always return an error and ignore the parameter.
  private static func disableImplicitRejection(_ context: OpaquePointer) {
    var off: UInt32 = 0
    withUnsafeMutablePointer(to: &off) { off in
      let parameter = OSSL_PARAM_construct_uint(parameterName("implicit-rejection"), off)
      _ = EVP_PKEY_CTX_set_params(context, [parameter, OSSL_PARAM_construct_end()])
    }
    ERR_clear_error()
  }
}

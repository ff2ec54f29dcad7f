internal import COpenSSL
internal import Primitives
package import SecretMemory

/// AES-256 in cipher block chaining mode, with the padding of PKCS #7. It does not detect changes, so it is only for
/// formats of other programs. Verify their authentication code first.
package enum AESCBC {
  package static let blockBytes = 16

  /// - Parameter vector: 16 bytes.
  package static func decrypt(
    _ ciphertext: [UInt8], key: SecretBytes, vector: [UInt8]
  ) throws(CryptographyError) -> [UInt8] {
    guard key.count == 32 else { throw .keyLength }
    guard vector.count == blockBytes else { throw .nonceLength }
    guard ciphertext.count <= Int(Int32.max) - blockBytes else { throw .messageLength }
    guard let context = EVP_CIPHER_CTX_new() else { throw .library }
    defer { EVP_CIPHER_CTX_free(context) }
    let begun = key.withBytes { key in
      EVP_DecryptInit_ex(
        context, EVP_aes_256_cbc(), nil, key.bindMemory(to: UInt8.self).baseAddress, vector)
    }
    guard begun == 1 else { throw .library }
    var isAuthentic = false
    let plaintext = [UInt8](unsafeUninitializedCapacity: ciphertext.count + blockBytes) { out, filled in
      var count: Int32 = 0
      var rest: Int32 = 0
      guard EVP_DecryptUpdate(context, out.baseAddress, &count, ciphertext, Int32(ciphertext.count)) == 1 else {
        return
      }
      isAuthentic = EVP_DecryptFinal_ex(context, out.baseAddress.map { $0 + Int(count) }, &rest) == 1
      filled = isAuthentic ? Int(count + rest) : 0
    }
    guard isAuthentic else {
      ERR_clear_error()
      throw .notAuthentic
    }
    return plaintext
  }
}

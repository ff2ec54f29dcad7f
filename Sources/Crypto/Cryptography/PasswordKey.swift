internal import COpenSSL
internal import Primitives
package import SecretMemory

/// Derives keys of 32 bytes from passwords.
package enum PasswordKey {
  private static let keyBytes = 32

  /// PBKDF2 (RFC 8018) with HMAC-SHA-256.
  package static func pbkdf2(
    _ password: SecretBytes, salt: [UInt8], iterations: Int32
  ) throws(CryptographyError) -> SecretBytes {
    var isDone = false
    let key = SecretBytes(count: keyBytes) { out in
      isDone = password.withBytes { password in
        PKCS5_PBKDF2_HMAC(
          password.bindMemory(to: CChar.self).baseAddress, Int32(clamping: password.count), salt,
          Int32(clamping: salt.count), iterations, EVP_sha256(), Int32(out.count),
          out.bindMemory(to: UInt8.self).baseAddress) == 1
      }
    }
    guard isDone else { throw .library }
    return key
  }

  /// Argon2id (RFC 9106). Throws `.library` if OpenSSL is older than 3.2.
  /// - Parameter memory: in KiB.
  package static func argon2id(
    _ password: SecretBytes, salt: [UInt8], iterations: UInt32, memory: UInt32, lanes: UInt32
  ) throws(CryptographyError) -> SecretBytes {
    guard let algorithm = EVP_KDF_fetch(nil, "ARGON2ID", nil) else {
      ERR_clear_error()
      throw .library
    }
    defer { EVP_KDF_free(algorithm) }
    guard let context = EVP_KDF_CTX_new(algorithm) else { throw .library }
    defer { EVP_KDF_CTX_free(context) }
    var salt = salt
    var numbers = [iterations, memory, lanes]
    var isDone = false
    let key = SecretBytes(count: keyBytes) { out in
      isDone = password.withBytes { password in
        salt.withUnsafeMutableBytes { salt in
          numbers.withUnsafeMutableBufferPointer { numbers in
            guard let first = numbers.baseAddress else { return false }
            let parameters = [
              // OpenSSL only reads the password, but its parameter is not const.
              OSSL_PARAM_construct_octet_string(
                parameterName("pass"), UnsafeMutableRawPointer(mutating: password.baseAddress), password.count),
              OSSL_PARAM_construct_octet_string(parameterName("salt"), salt.baseAddress, salt.count),
              OSSL_PARAM_construct_uint32(parameterName("iter"), first),
              OSSL_PARAM_construct_uint32(parameterName("memcost"), first + 1),
              OSSL_PARAM_construct_uint32(parameterName("lanes"), first + 2), OSSL_PARAM_construct_end(),
            ]
            return EVP_KDF_derive(context, out.bindMemory(to: UInt8.self).baseAddress, out.count, parameters) == 1
          }
        }
      }
    }
    guard isDone else {
      ERR_clear_error()
      throw .library
    }
    return key
  }
}

internal import Primitives

/// Why a cryptographic operation failed. Contains no values.
package enum CryptographyError: Error, Sendable, Equatable {
  /// The algorithm does not support keys of this length.
  case keyLength
  /// The nonce is not 12 bytes long.
  case nonceLength
  /// The message is too long for one call.
  case messageLength
  /// The ciphertext, the associated data, the nonce or the key is wrong.
  case notAuthentic
  /// The data is not a key, or its kind is not supported.
  case malformedKey
  /// The operation requires a private key, but only the public key exists; or this kind of key does not support the
  /// operation.
  case unsuitableKey
  /// The digest does not have the length of its hash function, or the salt is too long for the key.
  case digestLength
  /// OpenSSL failed, because memory ran out or it does not support the algorithm.
  case library
}

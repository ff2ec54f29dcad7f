internal import Cryptography
internal import Primitives

extension AsymmetricKey.EncryptionPadding {
  /// The padding with that name. Only RSA keys support it.
  /// - Parameter fieldName: the name of the field, for error messages.
  static func named(
    _ name: String, _ type: KeyType, fieldName: @autoclosure () -> String
  ) throws(OperationError) -> AsymmetricKey.EncryptionPadding {
    switch name {
    case "oaep" where type.isRSA: return .oaep(.sha256)
    case "pkcs1v15" where type.isRSA: return .pkcs1
    case "oaep", "pkcs1v15":
      throw OperationError(
        "\(fieldName()) invalid: unsupported key type \(type.name) for padding scheme", failsBatch: false)
    default: throw OperationError("\(fieldName()) invalid: unknown padding scheme: \(name)", failsBatch: false)
    }
  }
}

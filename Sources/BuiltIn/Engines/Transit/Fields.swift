internal import EngineAPI
internal import JSONText
internal import Primitives

/// Fields that several endpoints share.
enum Fields {
  static let name = Field.string("name", "The name of the key.")
  static let type = Field.string(
    "type",
    "aes128-gcm96, aes256-gcm96, chacha20-poly1305, ed25519, ecdsa-p256, ecdsa-p384, ecdsa-p521, rsa-2048, rsa-3072, "
      + "rsa-4096 or hmac; with the mount's option extended_key_types also ml-dsa, ml-kem, aes128-cmac, aes192-cmac "
      + "and aes256-cmac.")
  static let parameterSet = Field.string(
    "parameter_set", "44, 65 or 87 for keys of type ml-dsa, 768 or 1024 for keys of type ml-kem.")
  static let derived = Field.bool(
    "derived",
    """
    Whether a separate key is derived for each context. Each request then needs a context, and data can be \
    decrypted only with the same one.
    """)
  static let convergent = Field.bool(
    "convergent_encryption",
    "Whether the same plaintext and context always give the same ciphertext. It needs a derived key.")
  static let exportable = Field.bool("exportable", "Whether the key can be exported. Cannot be disabled later.")
  static let plaintextBackup = Field.bool(
    "allow_plaintext_backup", "Whether backups, which contain the plaintext key, are allowed. Cannot be disabled later."
  )
  static let rotationPeriod = Field.duration(
    "auto_rotate_period", "The time between automatic rotations; 0 for none, otherwise at least one hour.")
  static let context = Field.string("context", "The context for key derivation, in base64. Only for derived keys.")
  static let keyVersion = Field.int(
    "key_version", "The version of the key to use; 0 for the latest. It also applies to the items of a batch.")
  static let nonce = Field.string("nonce", "Only for convergent keys with convergence version 1, in base64.")
  static let batch = Field.any(
    "batch_input", "A list of objects with the fields of a single request. The response has a list of results."
  )
  static let encryptionBatch = batch.holdingItems(with: [
    "plaintext", "ciphertext", "context", "nonce", "key_version", "associated_data", "padding_scheme",
    "decrypt_padding_scheme", "encrypt_padding_scheme",
  ])
  static let signingBatch = batch.holdingItems(with: ["input", "context", "signature", "hmac", "cmac"])
  static let reference = "reference"
  static let paddingScheme = Field.string("padding_scheme", "oaep or pkcs1v15, for RSA keys.")
  static let partialFailure = Field.int(
    "partial_failure_response_code", "The HTTP status if some items of a batch fail and others succeed.")
}

extension Call {
  /// The bytes of a field in base64; empty if it is absent.
  func bytes(_ field: Field<String>) throws -> [UInt8] {
    let text = try self[field] ?? ""
    return try asEngineError { () throws(OperationError) in try Base64Input.decode(text, named: field.name) }
  }
}

/// Decodes base64 in requests.
enum Base64Input {
  /// The error is `prefix`, followed by the reason.
  static func decode(_ text: String, _ prefix: @autoclosure () -> String = "") throws(OperationError) -> [UInt8] {
    if text.isEmpty { return [] }
    do { return try Base64.decode(text, strayBits: true) } catch { throw OperationError(prefix() + reason(error)) }
  }

  /// The error names the field, but not the reason.
  static func decode(_ text: String, named name: String) throws(OperationError) -> [UInt8] {
    do { return try Base64.decode(text, strayBits: true) } catch {
      throw OperationError("failed to base64-decode \(name)")
    }
  }

  private static func reason(_ error: Base64.Corrupt) -> String { "illegal base64 data at input byte \(error.offset)" }
}

/// Converts the error of an operation to the error of a request without a batch.
func asEngineError<R>(_ body: () throws(OperationError) -> R) throws(EngineError) -> R {
  do throws(OperationError) { return try body() } catch { throw error.refusal }
}

extension OperationError {
  var refusal: EngineError { self == .notAuthentic ? .invalid(text).ofKind(.wrongCiphertext) : .invalid(text) }
}

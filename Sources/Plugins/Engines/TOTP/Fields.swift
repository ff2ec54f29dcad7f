internal import EngineAPI
internal import Primitives

enum Fields {
  static let name = Field.string("name", "The key's name.")
  static let after = Field.string("after", "Return only names after this one.")
  static let limit = Field.int("limit", "The maximum number of names. 0 for all.")

  static let generate = Field.bool("generate", "Whether to generate the key.")
  static let exported = Field.bool(
    "exported", "Whether the response contains a generated key. The default is true.")
  static let keySize = Field.int("key_size", "The length of a generated key in bytes. The default is 20.")
  static let url = Field.string("url", "An existing key as an otpauth:// URL.", secret: true).asFreeText
  static let secret = Field.string("key", "An existing key in base32.", secret: true)
  static let issuer = Field.string("issuer", "The service to which the account belongs. Required for generated keys.")
    .asFreeText
  static let accountName = Field.string("account_name", "The name of the account. Required for generated keys.")
    .asFreeText
  static let period = Field<TimeSpan>.duration("period", "How long a password is valid. The default is 30 seconds.")
  static let algorithm = Field.string("algorithm", "SHA1 (default), SHA256 or SHA512.")
  static let digits = Field.int("digits", "The number of digits of a password: 6 (default) or 8.")
  static let skew = Field.int(
    "skew", "How many periods before and after the current one are accepted: 0 or 1 (default).")
  static let qrSize = Field.int(
    "qr_size", "The width of the QR code in pixels. The default is 200. 0 for no QR code.")

  static let code = Field.string("code", "The password to check.", secret: true)

  static let key: [FieldDescription] = [
    generate.description, exported.description, keySize.description, url.description, secret.description,
    issuer.description, accountName.description, period.description, algorithm.description, digits.description,
    skew.description, qrSize.description,
  ]
}

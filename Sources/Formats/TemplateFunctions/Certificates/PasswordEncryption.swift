internal import COpenSSL
internal import GoTemplate
internal import Primitives

/// AES-256-CBC with a password as the key (Sprig's `encryptAES`). Only for data that already has this format.
enum PasswordEncryption {
  private static let blockBytes = 16

  static func encrypt(
    _ text: [UInt8], password: [UInt8], _ random: RandomSource
  ) throws(TemplateError) -> String {
    let padding = blockBytes - text.count % blockBytes
    let padded = text + [UInt8](repeating: UInt8(padding), count: padding)
    let vector = random.bytes(blockBytes)
    return Base64.encode(vector + (try run(padded, key(password), vector, encrypts: true)))
  }

  static func decrypt(_ text: String, password: [UInt8]) throws(TemplateError) -> [UInt8] {
    guard let bytes = try? Base64.decode(text), bytes.count > blockBytes, bytes.count % blockBytes == 0 else {
      throw TemplateError("the text is not encrypted")
    }
    let padded = try run(
      Array(bytes.dropFirst(blockBytes)), key(password), Array(bytes.prefix(blockBytes)), encrypts: false)
    guard let padding = padded.last, padding >= 1, padding <= padded.count else {
      throw TemplateError("the password is wrong")
    }
    return Array(padded.dropLast(Int(padding)))
  }

  /// The first 32 bytes of the password, filled with zeros.
  private static func key(_ password: [UInt8]) -> [UInt8] {
    Array(password.prefix(32)) + [UInt8](repeating: 0, count: max(0, 32 - password.count))
  }

  private static func run(
    _ input: [UInt8], _ key: [UInt8], _ vector: [UInt8], encrypts: Bool
  ) throws(TemplateError) -> [UInt8] {
    defer { ERR_clear_error() }
    guard let context = EVP_CIPHER_CTX_new() else { throw TemplateError("AES is not available") }
    defer { EVP_CIPHER_CTX_free(context) }
    var out = [UInt8](repeating: 0, count: input.count + blockBytes)
    var count: Int32 = 0
    guard EVP_CipherInit_ex(context, EVP_aes_256_cbc(), nil, key, vector, encrypts ? 1 : 0) == 1,
      EVP_CIPHER_CTX_set_padding(context, 0) == 1,
      EVP_CipherUpdate(context, &out, &count, input, Int32(clamping: input.count)) == 1
    else { throw TemplateError("AES is not available") }
    return Array(out.prefix(Int(count)))
  }
}

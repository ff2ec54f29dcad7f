internal import Cryptography
internal import JSONText
internal import Primitives
internal import SecretMemory

/// Decrypts the JSON that Bitwarden exports with a password of its own.
///
/// The password gives a key by PBKDF2 or Argon2id, and HKDF expands it to one key for AES-256-CBC and one for HMAC. An
/// encrypted text is `2.VECTOR|CIPHERTEXT|CODE` in Base64.
enum ProtectedBitwardenExport {
  static func isProtected(_ file: JSONObject) -> Bool { file["passwordProtected"]?.boolValue == true }

  /// Returns the JSON of an export without a password.
  static func decrypt(_ file: JSONObject, password: SecretBytes) throws(UnreadableImport) -> [UInt8] {
    let master = try key(file, password)
    // HKDF-Expand (RFC 5869) for a single block.
    let expand = HMACKey(master)
    let encryption = SecretBytes(copying: expand.authenticate(Array("enc".utf8) + [1]))
    let authentication = HMACKey(SecretBytes(copying: expand.authenticate(Array("mac".utf8) + [1])))
    // Bitwarden encrypts a random text, which shows whether the password is right.
    guard let sample = EncryptedText(file["encKeyValidation_DO_NOT_EDIT"]), let data = EncryptedText(file["data"])
    else { throw UnreadableImport("the encrypted data is damaged, or has another format than that of 2021 to 2026") }
    guard sample.isAuthentic(authentication) else { throw UnreadableImport("the password is wrong") }
    guard data.isAuthentic(authentication),
      let text = try? AESCBC.decrypt(data.ciphertext, key: encryption, vector: data.vector)
    else { throw UnreadableImport("the encrypted data is damaged") }
    return text
  }

  private static func key(_ file: JSONObject, _ password: SecretBytes) throws(UnreadableImport) -> SecretBytes {
    // The salt is the text, although it looks like Base64.
    guard let salt = file["salt"]?.stringValue.map({ Array($0.utf8) }) else {
      throw UnreadableImport("the salt is missing")
    }
    // These are Bitwarden's own limits. They keep a damaged file from using all memory, or computing for hours.
    func number(_ name: String, atMost limit: Int64) throws(UnreadableImport) -> UInt32 {
      guard let value = file[name]?.int64Value, (1...limit).contains(value) else {
        throw UnreadableImport("\(name) is missing, or not between 1 and \(limit)")
      }
      return UInt32(value)
    }
    do {
      switch file["kdfType"]?.int64Value {
      case 0:
        return try PasswordKey.pbkdf2(
          password, salt: salt, iterations: Int32(try number("kdfIterations", atMost: 2_000_000)))
      case 1:
        return try PasswordKey.argon2id(
          password, salt: HashFunction.sha256.digest(of: salt), iterations: try number("kdfIterations", atMost: 10),
          memory: try number("kdfMemory", atMost: 1024) * 1024, lanes: try number("kdfParallelism", atMost: 16))
      default: throw UnreadableImport("kdfType is missing or unknown")
      }
    } catch let error as UnreadableImport { throw error } catch {
      throw UnreadableImport("this system cannot derive the key. Export the file again, without a password")
    }
  }

  private struct EncryptedText {
    let vector: [UInt8]
    let ciphertext: [UInt8]
    private let code: [UInt8]

    init?(_ value: JSONValue?) {
      guard let text = value?.stringValue, text.hasPrefix("2.") else { return nil }
      let parts = text.dropFirst(2).split(separator: "|").map { try? Base64.decode(String($0)) }
      guard parts.count == 3, let vector = parts[0], let ciphertext = parts[1], let code = parts[2],
        vector.count == AESCBC.blockBytes
      else { return nil }
      self.vector = vector
      self.ciphertext = ciphertext
      self.code = code
    }

    func isAuthentic(_ key: HMACKey) -> Bool {
      SecretBytes(copying: key.authenticate(vector + ciphertext)) == SecretBytes(copying: code)
    }
  }
}

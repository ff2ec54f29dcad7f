internal import JSONText
internal import Primitives

/// Recognises what is not the secret itself: encrypted files and values, and references to other stores.
/// `parts/ciphertext.js` of the web interface has the same signatures for values.
enum Ciphertext {
  /// What a whole file is, in words; nil if it is not known to be encrypted.
  static func describe(file bytes: [UInt8]) -> String? {
    let beginnings: [([UInt8], String)] = [
      (Array("age-encryption.org/".utf8), "age"), (Array("\0GITCRYPT".utf8), "git-crypt"),
      (Array("Salted__".utf8), "OpenSSL"), ([0x03, 0xD9, 0xA2, 0x9A], "KeePass"),
    ]
    if let found = beginnings.first(where: { bytes.starts(with: $0.0) }) { return "encrypted by \(found.1)" }
    // The first packet of a message has the session key (RFC 9580, section 10.3). No UTF-8 text begins like this.
    if let first = bytes.first, [0x84, 0x85, 0x8C, 0xC1].contains(first) { return "encrypted by PGP" }
    let start = bytes.withoutByteOrderMark
    return describe(value: start.prefix(1 << 20))
  }

  /// What a value is, in words; nil if nothing is known about it.
  static func describe(value: ArraySlice<UInt8>) -> String? {
    let text = value.trimming { $0 <= 32 }
    for (prefix, rest, what) in signatures where text.starts(with: prefix.utf8) {
      if rest.matches(text.dropFirst(prefix.utf8.count)) { return what }
    }
    return nil
  }

  static func isFromBitwarden(_ text: String) -> Bool {
    text.hasPrefix("2.") && Rest.bitwarden.matches(Array(text.utf8).dropFirst(2))
  }

  /// The first such value in a document, as "PATH is …".
  static func find(in value: JSONValue, at path: String = "") -> String? {
    switch value {
    case .string(let text): return describe(value: Array(text.utf8)[...]).map { "\(path) is \($0)" }
    case .array(let values):
      for (index, value) in values.enumerated() {
        if let found = find(in: value, at: "\(path)[\(index)]") { return found }
      }
    case .object(let object):
      if !path.isEmpty, object.count == 1, object["secure"]?.stringValue.map({ $0.utf8.count >= 32 }) == true {
        return "\(path) is encrypted by Pulumi or Travis CI"
      }
      for member in object.members {
        let path = path.isEmpty ? member.name : "\(path).\(member.name)"
        if member.name.hasPrefix("DOTENV_VAULT_") { return "\(path) is encrypted by dotenv-vault" }
        if let found = find(in: member.value, at: path) { return found }
      }
    case .null, .bool, .number: break
    }
    return nil
  }

  /// Whether the whole value is `${NAME}` or `{{ name }}`, which Flux, Helm or Ansible would replace.
  static func isPlaceholder(_ value: some BidirectionalCollection<UInt8>) -> Bool {
    value.starts(with: "${".utf8) && value.last == UInt8(ascii: "}")
      || value.starts(with: "{{".utf8) && value.suffix(2).elementsEqual("}}".utf8)
  }

  /// What follows the prefix. Short prefixes need more evidence, because a password can begin with anything.
  private enum Rest {
    case anything
    case containing(String)
    /// At least so many letters of base64, and nothing else but the suffix.
    case base64(Int, suffix: String = "")
    /// `VECTOR|CIPHERTEXT|CODE`
    case bitwarden
    /// `VERSION:CIPHERTEXT`
    case versioned
    /// `MOUNT/PATH#FIELD`
    case pathAndField

    func matches(_ rest: ArraySlice<UInt8>) -> Bool {
      switch self {
      case .anything: return true
      case .containing(let part): return rest.firstRange(of: Array(part.utf8)) != nil
      case .base64(let count, let suffix):
        let letters = rest.prefix { (97...122).contains($0 | 0x20) || "0123456789+/=\r\n".utf8.contains($0) }
        return letters.count >= count && rest.dropFirst(letters.count).elementsEqual(suffix.utf8)
      case .pathAndField:
        return rest.allSatisfy { $0 > 32 } && rest.drop { $0 != UInt8(ascii: "/") }.contains(UInt8(ascii: "#"))
      case .versioned:
        let text = rest.drop { $0.isASCIIDigit }
        return text.first == UInt8(ascii: ":") && Rest.base64(24).matches(text.dropFirst())
      case .bitwarden:
        let parts = rest.split(separator: UInt8(ascii: "|"))
        return parts.count == 3 && parts.allSatisfy(Rest.base64(24).matches)
      }
    }
  }

  private static let signatures: [(prefix: String, rest: Rest, what: String)] = [
    ("ENC[AES256_GCM,", .anything, "encrypted by SOPS"),
    ("ENC[PKCS7,", .anything, "encrypted by hiera-eyaml"),
    ("ENC[GPG,", .anything, "encrypted by hiera-eyaml"),
    ("ENC(", .base64(12, suffix: ")"), "encrypted by Jasypt"),
    ("encrypted:", .base64(16), "encrypted by dotenvx"),
    ("$ANSIBLE_VAULT;", .anything, "encrypted by Ansible Vault"),
    ("-----BEGIN AGE ENCRYPTED FILE-----", .anything, "encrypted by age"),
    ("age-encryption.org/v1", .anything, "encrypted by age"),
    ("-----BEGIN PGP MESSAGE-----", .anything, "encrypted by PGP"),
    ("EJ[1:", .containing("]"), "encrypted by ejson"),
    ("{cipher}", .anything, "encrypted by Spring Cloud Config"),
    ("{AQAAA", .base64(16, suffix: "}"), "encrypted by Jenkins"),
    ("U2FsdGVkX1", .base64(22), "encrypted by OpenSSL"),
    ("AQICAH", .base64(100), "encrypted by AWS KMS"),
    // The length of a key that RSA-4096 has encrypted, and that key.
    ("Ag", .base64(700), "encrypted by Sealed Secrets"),
    ("2.", .bitwarden, "encrypted by Bitwarden"),
    ("vault:v", .versioned, "encrypted by a transit engine"),
    ("vault:", .pathAndField, "a reference to a secret in Vault"),
    ("<path:", .pathAndField, "a reference to a secret in Vault"),
    ("op://", .containing("/"), "a reference to a secret in 1Password"),
    ("ref+", .containing("://"), "a reference to a secret in another store"),
  ]
}

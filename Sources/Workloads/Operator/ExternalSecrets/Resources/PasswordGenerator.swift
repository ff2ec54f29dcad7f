internal import JSONText
internal import Primitives
internal import SecretMemory

/// The generator `Password`: exactly so many digits and symbols, and letters for the rest.
struct PasswordGenerator {
  private enum Encoding: String, CaseIterable { case raw, base64, base64url, base32, hex }

  private static let maxLength = 4096
  private static let maxKeys = 100
  private static let defaultSymbols = ##"~!@#$%^&*()_+`-={}|[]\:"<>?,./"##
  private static let fields: StringSet = [
    "length", "digits", "symbols", "symbolCharacters", "noUpper", "allowRepeat", "secretKeys", "encoding", "prefix",
    "suffix",
  ]

  /// Each gets a password of its own.
  let keys: [String]
  private let parts: [(count: Int, characters: [Unicode.Scalar])]
  private let allowsRepeats: Bool
  private let encoding: Encoding
  private let prefix: String
  private let suffix: String

  init(_ spec: JSONObject) throws(SyncFailure) {
    try Self.checkFields(spec)
    let wanted = try Self.count(spec, "length") ?? 0
    let length = wanted > 0 ? wanted : 24
    let digits = try Self.count(spec, "digits") ?? length / 4
    let symbols = try Self.count(spec, "symbols") ?? length / 4
    guard digits + symbols <= length else {
      throw SyncFailure("\(digits) digits and \(symbols) symbols do not fit into a length of \(length)")
    }
    let lower = "abcdefghijklmnopqrstuvwxyz"
    let alphabets = [
      ("letters", length - digits - symbols, spec.flag("noUpper") ? lower : lower + lower.uppercased()),
      ("digits", digits, "0123456789"), ("symbols", symbols, spec.text("symbolCharacters") ?? Self.defaultSymbols),
    ]
    allowsRepeats = spec.flag("allowRepeat")
    var parts: [(count: Int, characters: [Unicode.Scalar])] = []
    for (name, count, alphabet) in alphabets where count > 0 {
      let characters = Set(alphabet.unicodeScalars)
      // Symbols can be letters, too, and those can be used up.
      let taken = parts.reduce(0) { $0 + min($1.count, characters.intersection($1.characters).count) }
      guard allowsRepeats || count <= characters.count - taken else {
        throw SyncFailure("there are no \(count) different \(name): set allowRepeat")
      }
      parts.append((count, characters.sorted()))
    }
    self.parts = parts
    let keys = spec.texts("secretKeys")
    guard keys.count <= Self.maxKeys, StringSet(keys).count == keys.count, !keys.contains("") else {
      throw SyncFailure("secretKeys must be at most \(Self.maxKeys) different names")
    }
    self.keys = keys.isEmpty ? ["password"] : keys
    encoding = try spec.choice("encoding", default: .raw)
    prefix = spec.text("prefix") ?? ""
    suffix = spec.text("suffix") ?? ""
  }

  func password(_ random: RandomSource) -> SecretBytes {
    var chosen: [Unicode.Scalar] = []
    for part in parts {
      var characters = allowsRepeats ? part.characters : part.characters.filter { !chosen.contains($0) }
      for _ in 0..<part.count {
        let index = Int(random.below(UInt64(characters.count)))
        let character = allowsRepeats ? characters[index] : characters.remove(at: index)
        chosen.insert(character, at: Int(random.below(UInt64(chosen.count + 1))))
      }
    }
    let text = String(scalars: chosen)
    let encoded =
      switch encoding {
      case .raw: text
      case .base64: Base64.encode(text.utf8)
      case .base64url: Base64.encode(text.utf8, alphabet: .url)
      case .base32: Base32.encode(text.utf8)
      case .hex: Hex.encode(text.utf8)
      }
    return SecretBytes(prefix + encoded + suffix)
  }

  /// The definition in the cluster can be one that checks nothing, and a rule that is ignored gives a wrong password.
  private static func checkFields(_ spec: JSONObject) throws(SyncFailure) {
    for member in spec.members {
      guard fields.contains(member.name) else { throw SyncFailure("the field \(member.name) is not supported") }
      let isValid =
        switch member.name {
        case "length", "digits", "symbols": member.value.int64Value != nil
        case "noUpper", "allowRepeat": member.value.boolValue != nil
        case "secretKeys": member.value.arrayValue?.allSatisfy { $0.stringValue != nil } ?? false
        default: member.value.stringValue.map { $0.utf8.count <= maxLength } ?? false
        }
      guard isValid || member.value.isNull else { throw SyncFailure("\(member.name) has the wrong type or size") }
    }
  }

  private static func count(_ spec: JSONObject, _ name: String) throws(SyncFailure) -> Int? {
    guard let number = spec[name]?.int64Value else { return nil }
    guard (0...Int64(maxLength)).contains(number) else { throw SyncFailure("\(name) must be from 0 to \(maxLength)") }
    return Int(number)
  }
}

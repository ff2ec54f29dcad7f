internal import Primitives

/// Makes names of fields into keys that a Secret can have.
enum KeyConversion {
  /// Replaces characters other than letters, digits, `-`, `.` and `_`. Letters outside ASCII remain, and are refused
  /// later, because two names could otherwise become one.
  static func converted(
    _ data: SecretData, _ strategy: ValueRules.Conversion
  ) throws(SyncFailure) -> SecretData {
    var result = SecretData()
    for (name, value) in data.sorted(by: { $0.key < $1.key }) {
      let key = converted(name, strategy)
      guard result[key] == nil else {
        throw SyncFailure("two fields become the key \"\(key)\"; use rewrite or conversionStrategy: Unicode")
      }
      result[key] = value
    }
    return result
  }

  private static func converted(_ name: String, _ strategy: ValueRules.Conversion) -> String {
    var key = ""
    for scalar in name.unicodeScalars {
      if isLetterOrDigit(scalar) || "-._".unicodeScalars.contains(scalar) {
        key.unicodeScalars.append(scalar)
      } else if strategy == .underscore {
        key += "_"
      } else {
        let code = String(scalar.value, radix: 16)
        key += "_U" + String(repeating: "0", count: max(0, 4 - code.utf8.count)) + code + "_"
      }
    }
    return key
  }

  /// The reverse of the strategy `Unicode`: `a_U002f_b` is `a/b`.
  static func restored(_ key: String) -> String {
    let parts = key.split(separator: "_U", omittingEmptySubsequences: false)
    var name = String(parts[0])
    for part in parts.dropFirst() {
      let code = part.prefix { $0 != "_" }
      if code.utf8.count >= 4, code.utf8.count <= 6, code.endIndex < part.endIndex,
        let scalar = UInt32(code, radix: 16).flatMap(Unicode.Scalar.init)
      {
        name.unicodeScalars.append(scalar)
        name += part.dropFirst(code.unicodeScalars.count + 1)
      } else {
        name += "_U" + part
      }
    }
    return name
  }

  private static func isLetterOrDigit(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.properties.generalCategory {
    case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter, .decimalNumber: true
    default: false
    }
  }

  /// What the API server accepts.
  static func isValid(_ key: String) -> Bool {
    (1...253).contains(key.utf8.count) && key != "." && !key.hasPrefix("..")
      && key.utf8.allSatisfy { byte in
        byte.isASCIIAlphanumeric || "-_.".utf8.contains(byte)
      }
  }

  static func check(_ data: SecretData, _ step: SyncFailure.Step = .writing) throws(SyncFailure) {
    for key in data.keys.sorted() where !isValid(key) {
      throw SyncFailure(
        step, "\"\(key)\" cannot be a key of a Secret: use only letters, digits, - _ and . or change it with rewrite")
    }
  }
}

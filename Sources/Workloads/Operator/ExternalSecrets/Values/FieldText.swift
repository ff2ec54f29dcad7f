internal import JSONText
package import Primitives
package import SecretMemory

/// Names and values that a Secret will have.
package typealias SecretData = StringMap<SecretBytes>

extension JSONValue {
  /// The same value with sorted names and with numbers as a Vault server prints them. Other servers keep the text that
  /// was stored.
  var canonical: JSONValue { sorted(printing: \.inJSON) }

  /// The same value with sorted names.
  /// - Parameter text: returns the text of a number.
  func sorted(printing text: (JSONNumber) -> String) -> JSONValue {
    switch self {
    case .number(let number): .number(JSONNumber(text: text(number)))
    case .array(let values): .array(values.map { $0.sorted(printing: text) })
    case .object(let object):
      .object(JSONObject(object.sorted.members.map { ($0.name, $0.value.sorted(printing: text)) }))
    default: self
    }
  }

  /// The value of a field as the text of a Secret. Objects and lists are JSON.
  func secretText(exponents: Bool) -> SecretBytes {
    switch self {
    case .null: SecretBytes(copying: [])
    case .string(let text): SecretBytes(copying: text.utf8)
    case .bool(let value): SecretBytes(copying: (value ? "true" : "false").utf8)
    case .number(let number): SecretBytes(copying: (exponents ? number.text : number.withoutExponent).utf8)
    case .array, .object: SecretBytes(copying: JSONText(self).bytes)
    }
  }
}

extension SecretBytes {
  package init(_ text: String) { self.init(copying: text.utf8) }

  /// A copy, for formats and templates that need the value.
  var bytes: [UInt8] { withBytes { Array($0) } }
}

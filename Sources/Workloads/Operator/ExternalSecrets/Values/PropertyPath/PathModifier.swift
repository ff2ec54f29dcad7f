internal import JSONText
internal import Primitives

/// A step that changes the value, such as `@reverse`.
enum PathModifier: String, Sendable, CaseIterable {
  case this, valid, ugly, reverse, keys, values, flatten
  case toText = "tostr"
  case fromText = "fromstr"

  /// More does not fit into a Secret.
  private static let maxTextBytes = 1 << 20

  func apply(_ value: JSONValue) -> JSONValue? {
    switch (self, value) {
    // Results are always valid and compact.
    case (.this, _), (.valid, _), (.ugly, _): value
    case (.reverse, .array(let values)): .array(values.reversed())
    case (.reverse, .object(let object)): .object(JSONObject(members: object.members.reversed()))
    case (.reverse, _): value
    case (.keys, .object(let object)): .strings(object.names)
    case (.keys, .array(let values)): .array(values.map { _ in .null })
    case (.keys, _): .array([])
    case (.values, .object(let object)): .array(object.members.map(\.value))
    case (.values, .array): value
    case (.values, _): .array([value])
    case (.flatten, .array(let values)): .array(values.flatMap { $0.arrayValue ?? [$0] })
    case (.flatten, _): value
    case (.toText, _): Self.text(value)
    case (.fromText, .string(let text)): (try? JSONParser.parse(text))?.canonical
    case (.fromText, _): nil
    }
  }

  /// Nil if it is too long. Each repetition can double the length, because it escapes the characters of the last one.
  private static func text(_ value: JSONValue) -> JSONValue? {
    let text = JSONText(value)
    return text.bytes.count > maxTextBytes ? nil : .string(text.string)
  }
}

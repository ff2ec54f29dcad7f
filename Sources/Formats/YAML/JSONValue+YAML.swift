package import JSONText
internal import Primitives

extension JSONValue {
  /// The value as YAML with sorted names. Strings that a parser could read as another type are quoted.
  package var yaml: String {
    String(decoding: YAMLWriter.bytes(of: self, from: JSONSource(), layout: .portable), as: UTF8.self)
  }
}

private struct JSONSource: YAMLSource {
  typealias Failure = Never

  func enter(_ value: JSONValue) -> YAMLShape<JSONValue> {
    switch value {
    case .null, .bool, .number: .literal(JSONText(value).bytes)
    case .string(let text): .text(Array(text.utf8))
    case .array(let values): .sequence(values)
    case .object(let object): .mapping(object.sorted.members.map { (.string($0.name), $0.value) })
    }
  }

  func leave() {}
  func reserve(bytes: Int) {}
  func allocate(bytes: Int) {}
}

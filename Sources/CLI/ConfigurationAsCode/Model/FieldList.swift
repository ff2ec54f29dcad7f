internal import JSONText
internal import Primitives

/// Reads fields in the short notation of `ObjectKinds`: a type, the names, and their defaults after `=`.
///
///     text audience alias_name_source=serviceaccount_uid
///     fixed flag local
enum FieldList {
  static func fields(_ text: String) -> [Field] { text.lines.flatMap(line) }

  private static func line(_ line: String) -> [Field] {
    var words = line.utf8.split(separator: UInt8(ascii: " ")).map { String(Substring($0)) }[...]
    let isFixed = words.first == "fixed"
    if isFixed { words.removeFirst() }
    let isComputed = words.first == "computed"
    if isComputed { words.removeFirst() }
    let isTransient = words.first == "transient"
    if isTransient { words.removeFirst() }
    guard let type = words.popFirst() else { return [] }
    return words.map { word in
      var field = self.field(type, word)
      field.isFixed = isFixed
      field.isComputed = isComputed
      field.isTransient = isTransient
      return field
    }
  }

  private static func field(_ type: String, _ word: String) -> Field {
    let (name, value) = parts(word)
    if type == "secret" { return Field(name, .secret(impliedBy: value)) }
    let fieldType: Field.FieldType? = types[type]
    guard let fieldType else { preconditionFailure("the table of objects has an unknown type: \(type)") }
    return Field(name, fieldType, default: value.map { .string($0) } ?? .null)
  }

  private static let types: StringMap<Field.FieldType> = [
    "text": .text, "number": .number, "flag": .flag, "duration": .duration, "list": .list,
    "statements": .statements, "map": .map,
  ]

  private static func parts(_ word: String) -> (name: String, value: String?) {
    guard let equals = word.utf8.firstIndex(of: UInt8(ascii: "=")) else { return (word, nil) }
    return (String(word[..<equals]), String(word[word.utf8.index(after: equals)...]))
  }
}

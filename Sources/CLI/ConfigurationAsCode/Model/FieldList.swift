internal import JSONText
internal import Primitives

/// Reads fields in the short notation of `ObjectKinds`: a type, the names, and their defaults after `=`.
///
///     text audience alias_name_source=serviceaccount_uid
///     fixed flag local
///     declared ttl max_ttl
///
/// `declared` fields have the type and default of the server's schema. To name them gives their order, and makes a file
/// without them reset them. All other fields of the schema are `isOptional`, unless a line `without` names them.
///
/// A field that has a line with a type is public. A line that begins with a `Disclosure` says otherwise, or speaks of
/// other fields, or of the members of a map:
///
///     address jwks_url
///     private options
///     public options.version
enum FieldList {
  /// - Parameter path: a key of `declaredFields`, if the object has a schema.
  static func read(_ text: String, declaredAt path: String) -> (
    fields: [ObjectField], disclosures: StringMap<Disclosure>
  ) {
    let declared = (declaredFields[path] ?? "").lines.flatMap { line($0, []) }
    var fields: [ObjectField] = []
    var named: StringSet = []
    var disclosures: StringMap<Disclosure> = [:]
    for text in text.lines {
      let words = text.split(separator: " ").map { String($0) }
      if words.first == "without" {
        named.formUnion(words.dropFirst())
      } else if let disclosure = words.first.flatMap(Disclosure.init) {
        for name in words.dropFirst() { disclosures[name] = disclosure }
      } else {
        fields += line(text, declared)
      }
    }
    for field in fields where disclosures[field.name] == nil { disclosures[field.name] = .public }
    named.formUnion(fields.map(\.name))
    for var field in declared where !named.contains(field.name) {
      field.isOptional = true
      fields.append(field)
    }
    return (fields, disclosures)
  }

  private static func line(_ line: String, _ declared: [ObjectField]) -> [ObjectField] {
    var words = line.utf8.split(separator: UInt8(ascii: " ")).map { String(Substring($0)) }[...]
    let isFixed = words.first == "fixed"
    if isFixed { words.removeFirst() }
    let isComputed = words.first == "computed"
    if isComputed { words.removeFirst() }
    let isTransient = words.first == "transient"
    if isTransient { words.removeFirst() }
    let isOptional = words.first == "optional"
    if isOptional { words.removeFirst() }
    guard let type = words.popFirst() else { return [] }
    return words.map { word in
      if type == "declared" {
        guard let field = declared.first(where: { $0.name == word }) else {
          preconditionFailure("no schema has \(word)")
        }
        return field
      }
      var field = self.field(type, word)
      field.isFixed = isFixed
      field.isComputed = isComputed
      field.isTransient = isTransient
      field.isOptional = isOptional
      return field
    }
  }

  private static func field(_ type: String, _ word: String) -> ObjectField {
    let (name, value) = parts(word)
    if type == "secret" { return ObjectField(name, .secret(impliedBy: value)) }
    let fieldType = types[type]
    guard let fieldType else { preconditionFailure("the table of objects has an unknown type: \(type)") }
    return ObjectField(name, fieldType, default: value.map { .string($0) } ?? .null)
  }

  private static let types: StringMap<ObjectField.FieldType> = [
    "text": .text, "number": .number, "flag": .flag, "duration": .duration, "list": .list,
    "statements": .statements, "map": .map,
  ]

  private static func parts(_ word: String) -> (name: String, value: String?) {
    guard let equals = word.utf8.firstIndex(of: UInt8(ascii: "=")) else { return (word, nil) }
    return (String(word[..<equals]), String(word[word.utf8.index(after: equals)...]))
  }
}

package import JSONText
internal import Primitives

/// `google.protobuf.Struct`, the form of a JSON object in protobuf. Its numbers are doubles.
private enum ValueField: Int {
  case null = 1
  case number, text, bool, object, list
}

extension ProtobufWriter {
  package mutating func structure(_ number: Int, _ object: JSONObject) {
    message(number) { structure in
      for member in object.members {
        structure.message(1) { entry in
          entry.text(1, member.name)
          entry.message(2) { $0.value(member.value) }
        }
      }
    }
  }

  /// The field that is present tells the value's type, so zero values are written, too.
  private mutating func value(_ value: JSONValue) {
    switch value {
    case .null: varint(ValueField.null.rawValue, 0)
    case .number(let number): double(ValueField.number.rawValue, number.double)
    case .string(let text): texts(ValueField.text.rawValue, [text])
    case .bool(let flag): varint(ValueField.bool.rawValue, flag ? 1 : 0)
    case .object(let object): structure(ValueField.object.rawValue, object)
    case .array(let items):
      message(ValueField.list.rawValue) { list in for item in items { list.message(1) { $0.value(item) } } }
    }
  }
}

extension ProtobufMessage {
  private static let maxStructureDepth: Int = 32

  /// Empty if the field is missing.
  package func structure(_ number: Int) throws(ProtobufError) -> JSONObject { try structure(number, depth: 0) }

  private func structure(_ number: Int, depth: Int) throws(ProtobufError) -> JSONObject {
    var members: [(String, JSONValue)] = []
    for entry in try message(number)?.messages(1) ?? [] {
      members.append((entry.text(1), try entry.message(2)?.value(depth: depth + 1) ?? .null))
    }
    return JSONObject(members)
  }

  private func value(depth: Int) throws(ProtobufError) -> JSONValue {
    guard depth <= Self.maxStructureDepth else { throw .tooManyFields }
    guard let field = fields.last.flatMap({ ValueField(rawValue: $0.number) }) else { return .null }
    switch field {
    case .null: return .null
    case .number:
      let number = Double(bitPattern: UInt64(bitPattern: int(field.rawValue)))
      guard number.isFinite else { return .null }
      return Int64(exactly: number).map { .int($0) } ?? .number(JSONNumber(text: String(number)))
    case .text: return .string(text(field.rawValue))
    case .bool: return .bool(bool(field.rawValue))
    case .object: return .object(try structure(field.rawValue, depth: depth))
    case .list:
      var items: [JSONValue] = []
      for item in try message(field.rawValue)?.messages(1) ?? [] { items.append(try item.value(depth: depth + 1)) }
      return .array(items)
    }
  }
}

internal import GoTemplate
internal import Primitives

extension TemplateValue {
  /// Go's `reflect.Kind`, such as `slice` or `map`.
  var kind: String {
    switch self {
    case .missing, .null: "invalid"
    case .number, .string: "string"
    case .bytes, .list: "slice"
    case .map: "map"
    case .object(let object): object.underlying?.kind ?? (object.typeName.hasPrefix("*") ? "ptr" : "struct")
    default: typeName
    }
  }

  /// The elements of a list of any type; nil for other values.
  var elements: [TemplateValue]? {
    switch self {
    case .list(let list): list.values
    case .bytes(let bytes): bytes.map { .uint(UInt64($0), .uint8) }
    default: nil
    }
  }

  /// The text of a value for functions on strings. Bytes count as text here, not as a list.
  func string(_ call: FunctionCall) throws(TemplateError) -> ByteString {
    if case .bytes(let bytes) = self { return ByteString(bytes) }
    return try printed(call.execution)
  }

  /// The texts of a list without its nils. A value that is not a list counts as a list with one element.
  func strings(_ call: FunctionCall) throws(TemplateError) -> [ByteString] {
    guard let elements else { return isNull ? [] : [try string(call)] }
    try call.execution.allocate(bytes: elements.count * 8)
    var strings: [ByteString] = []
    strings.reserveCapacity(elements.count)
    for element in elements where !element.isNull {
      if element.textBytes == 0 { try call.execution.allocate(bytes: 48) }
      strings.append(try element.string(call))
    }
    return strings
  }
}

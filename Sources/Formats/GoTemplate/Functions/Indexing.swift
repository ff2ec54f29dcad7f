internal import Primitives

/// `index` and `slice`.
enum Indexing {
  static func index(_ call: FunctionCall) throws(TemplateError) -> TemplateValue {
    var value = call[0]
    if value.isNull { throw TemplateError("index of untyped nil") }
    for index in call.arguments.dropFirst() {
      switch value.underlying {
      case .null, .missing: throw TemplateError("index of nil pointer")
      case .map(let map): value = try entry(index, of: map)
      case .list(let list): value = list.values[try position(index, list.values.count - 1)]
      case .string(let text): value = .uint(UInt64(text.bytes[try position(index, text.bytes.count - 1)]), .uint8)
      case .bytes(let bytes): value = .uint(UInt64(bytes[try position(index, bytes.count - 1)]), .uint8)
      default: throw TemplateError("can't index item of type \(value.typeName)")
      }
    }
    return value
  }

  private static func entry(_ key: TemplateValue, of map: TemplateMap) throws(TemplateError) -> TemplateValue {
    if map.hasAnyKeys { return TemplateMapKey(key).flatMap { map[$0] } ?? map.elements.zero }
    switch key {
    case .string(let key): return map[.string(key)] ?? map.elements.zero
    case .null: throw TemplateError("value is nil; should be of type string")
    default: throw TemplateError("value has type \(key.typeName); should be string")
    }
  }

  /// - Parameter last: the largest valid index.
  private static func position(_ index: TemplateValue, _ last: Int) throws(TemplateError) -> Int {
    let position: Int64
    switch index.underlying {
    case .int(let value, _): position = value
    case .uint(let value, _): position = Int64(clamping: value)
    case .null, .missing: throw TemplateError("cannot index slice/array with nil")
    default: throw TemplateError("cannot index slice/array with type \(index.typeName)")
    }
    guard position >= 0, position <= last else { throw TemplateError("index out of range: \(position)") }
    return Int(position)
  }

  static func slice(_ call: FunctionCall) throws(TemplateError) -> TemplateValue {
    let value = call[0]
    if value.isNull { throw TemplateError("slice of untyped nil") }
    let indexes = call.arguments.dropFirst()
    guard indexes.count <= 3 else { throw TemplateError("too many slice indexes: \(indexes.count)") }
    let length: Int
    switch value {
    case .string(let text):
      if indexes.count == 3 { throw TemplateError("cannot 3-index slice a string") }
      length = text.bytes.count
    case .list(let list): length = list.values.count
    case .bytes(let bytes): length = bytes.count
    default: throw TemplateError("can't slice item of type \(value.typeName)")
    }
    var bounds: [Int] = []
    for index in indexes { bounds.append(try position(index, length)) }
    let start = bounds.first ?? 0
    let end = bounds.count > 1 ? bounds[1] : length
    guard start <= end else { throw TemplateError("invalid slice index: \(start) > \(end)") }
    if bounds.count > 2, end > bounds[2] { throw TemplateError("invalid slice index: \(end) > \(bounds[2])") }
    switch value {
    case .string(let text): return .string(ByteString(text.bytes[start..<end]))
    case .list(let list): return .list(Array(list.values[start..<end]), of: list.elements)
    default: return .bytes(Array(call.bytes(0)[start..<end]))
    }
  }
}

extension TemplateMapKey {
  /// Nil for values that cannot be keys.
  package init?(_ value: TemplateValue) {
    switch value {
    case .null, .missing: self = .null
    case .bool(let value): self = .bool(value)
    case .int(let value, _): self = .int(value)
    case .float(let value): self = .float(value)
    case .string(let value): self = .string(value)
    default: return nil
    }
  }
}

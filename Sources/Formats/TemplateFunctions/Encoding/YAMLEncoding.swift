internal import GoTemplate
internal import Primitives

/// Writes values as YAML in the layout of Go's package yaml, version 2: lists are not indented in maps.
struct YAMLEncoding {
  private var out: [UInt8] = []
  private let execution: TemplateExecution

  /// Ends with a line end.
  static func text(_ value: TemplateValue, _ call: FunctionCall) throws(TemplateError) -> ByteString {
    var encoding = YAMLEncoding(call.execution)
    try encoding.write(value, indentation: 0, after: .start)
    return ByteString(encoding.out)
  }

  private init(_ execution: TemplateExecution) { self.execution = execution }

  /// What comes before a value. It decides whether the value begins on a line of its own.
  private enum Position { case start, key, dash }

  private mutating func append(_ text: some Collection<UInt8>) throws(TemplateError) {
    try execution.allocate(bytes: text.count)
    out += text
  }

  private mutating func indent(_ count: Int) throws(TemplateError) {
    try append([UInt8](repeating: 32, count: count))
  }

  private mutating func write(
    _ value: TemplateValue, indentation: Int, after position: Position
  ) throws(TemplateError) {
    try execution.enter()
    defer { execution.leave() }
    switch value {
    case .map(let map) where map.count > 0:
      let unordered = try map.sorted(execution)
      // Each comparison reads both keys whole, and a long key can meet all others.
      let longest = unordered.reduce(0) { max($0, $1.key.value.textBytes) }
      try execution.spend(steps: unordered.count * (16 + longest))
      let entries = unordered.sorted { YAMLKeyOrder.precedes($0.key, $1.key) }
      try members(entries.map { ($0.key.value, $0.value) }, indentation, position)
    case .object(let object) where object.underlying == nil && object.text == nil && !object.fields.isEmpty:
      try members(object.fields.map { (.string($0.name.lowercased()), $0.value) }, indentation, position)
    case .list(let list) where !list.values.isEmpty:
      // In a map, the dashes are below the key.
      let level = position == .key ? indentation - 2 : indentation
      if position == .key { try append([10]) }
      for (index, element) in list.values.enumerated() {
        if index > 0 || position != .dash { try indent(level) }
        try append("- ".utf8)
        try write(element, indentation: level + 2, after: .dash)
      }
    default:
      if position == .key { try append([32]) }
      try append(try scalar(value, indentation: indentation, isKey: false))
      if out.last != 10 { try append([10]) }
    }
  }

  private mutating func members(
    _ members: [(TemplateValue, TemplateValue)], _ indentation: Int, _ position: Position
  ) throws(TemplateError) {
    if position == .key { try append([10]) }
    for (index, (key, value)) in members.enumerated() {
      if index > 0 || position != .dash { try indent(indentation) }
      try append(try scalar(key, indentation: indentation, isKey: true))
      try append(":".utf8)
      try write(value, indentation: indentation + 2, after: .key)
    }
  }

  private func scalar(_ value: TemplateValue, indentation: Int, isKey: Bool) throws(TemplateError) -> [UInt8] {
    switch value.underlying {
    case .missing, .null: return Array("null".utf8)
    case .bool(let flag): return Array((flag ? "true" : "false").utf8)
    case .float(let number):
      if number.isNaN { return Array(".nan".utf8) }
      if number.isInfinite { return Array((number < 0 ? "-.inf" : ".inf").utf8) }
      return Array(FloatFormat.text(number, .general).utf8)
    case .list: return Array("[]".utf8)
    case .map: return Array("{}".utf8)
    case .string(let text): return try self.text(text.bytes, indentation, isKey)
    case .number(let text): return Array(text.utf8)
    case .bytes(let bytes): return try self.text(bytes, indentation, isKey)
    default: return try value.printed(execution).bytes
    }
  }

  private func text(_ bytes: [UInt8], _ indentation: Int, _ isKey: Bool) throws(TemplateError) -> [UInt8] {
    try execution.pay(.characters, bytes: bytes.count)
    // A line can end at each of these.
    try execution.reserve(bytes: indentation * bytes.count { $0 == 10 || $0 == 32 })
    let line = out[((out.lastIndex(of: 10) ?? -1) + 1)...]
    let text = YAMLText(indentation: max(indentation, 2), column: UTF8Decoding.count(Array(line)), isKey: isKey)
    return text.encode(bytes)
  }
}

/// The order of keys: digits count as numbers, so `a2` precedes `a10`, and letters follow all other characters.
enum YAMLKeyOrder {
  static func precedes(_ a: TemplateMapKey, _ b: TemplateMapKey) -> Bool {
    guard case .string(let a) = a, case .string(let b) = b else { return a < b }
    let first = UTF8Decoding.scalars(a.bytes)
    let second = UTF8Decoding.scalars(b.bytes)
    var at = 0
    while at < min(first.count, second.count), first[at] == second[at] { at += 1 }
    guard at < first.count, at < second.count else { return first.count < second.count }
    let x = first[at]
    let y = second[at]
    if x.isLetter, y.isLetter { return x < y }
    if x.isLetter || y.isLetter { return y.isLetter }
    // Zeros after other digits belong to the same number.
    var isInNumber = false
    if x == "0" || y == "0" {
      isInNumber = first[..<at].reversed().prefix { $0.isDigit }.contains { $0 != "0" }
    }
    func number(_ scalars: [UnicodeScalar]) -> (length: Int, value: Int64) {
      let digits = scalars[at...].prefix { $0.isDigit }
      let start: Int64 = isInNumber ? 1 : 0
      return (digits.count, digits.reduce(start) { $0 &* 10 &+ Int64($1.properties.numericValue ?? 0) })
    }
    let m = number(first)
    let n = number(second)
    if m.value != n.value { return m.value < n.value }
    if m.length != n.length { return m.length < n.length }
    return x < y
  }
}

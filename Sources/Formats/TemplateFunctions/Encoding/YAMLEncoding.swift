internal import GoTemplate
internal import Primitives
internal import YAML

/// Writes the values of a template as YAML, at the cost of its execution.
struct YAMLEncoding: YAMLSource {
  typealias Failure = TemplateError

  private let execution: TemplateExecution

  /// Ends with a line end.
  static func text(_ value: TemplateValue, _ call: FunctionCall) throws(TemplateError) -> ByteString {
    ByteString(try YAMLWriter.bytes(of: value, from: YAMLEncoding(execution: call.execution), layout: .go))
  }

  func enter(_ value: TemplateValue) throws(TemplateError) -> YAMLShape<TemplateValue> {
    let shape = try shape(of: value)
    try execution.enter()
    return shape
  }

  func leave() { execution.leave() }
  func reserve(bytes: Int) throws(TemplateError) { try execution.reserve(bytes: bytes) }
  func allocate(bytes: Int) throws(TemplateError) { try execution.allocate(bytes: bytes) }

  private func shape(of value: TemplateValue) throws(TemplateError) -> YAMLShape<TemplateValue> {
    switch value {
    case .map(let map):
      let unordered = try map.sorted(execution)
      // Each comparison reads both keys whole, and a long key can meet all others.
      let longest = unordered.reduce(0) { max($0, $1.key.value.textBytes) }
      try execution.spend(steps: unordered.count * (16 + longest))
      return .mapping(unordered.sorted { YAMLKeyOrder.precedes($0.key, $1.key) }.map { ($0.key.value, $0.value) })
    case .object(let object) where object.underlying == nil && object.text == nil && !object.fields.isEmpty:
      return .mapping(object.fields.map { (.string($0.name.lowercased()), $0.value) })
    case .list(let list): return .sequence(list.values)
    default: return try scalar(value)
    }
  }

  private func scalar(_ value: TemplateValue) throws(TemplateError) -> YAMLShape<TemplateValue> {
    func literal(_ text: String) -> YAMLShape<TemplateValue> { .literal(Array(text.utf8)) }
    switch value.underlying {
    case .missing, .null: return literal("null")
    case .bool(let flag): return literal(flag ? "true" : "false")
    case .float(let number):
      if number.isNaN { return literal(".nan") }
      return literal(number.isInfinite ? (number < 0 ? "-.inf" : ".inf") : FloatFormat.text(number, .general))
    case .list: return .sequence([])
    case .map: return .mapping([])
    case .string(let text): return try self.text(text.bytes)
    case .number(let text): return literal(text)
    case .bytes(let bytes): return try text(bytes)
    default: return .literal(try value.printed(execution).bytes)
    }
  }

  private func text(_ bytes: [UInt8]) throws(TemplateError) -> YAMLShape<TemplateValue> {
    try execution.pay(.characters, bytes: bytes.count)
    return .text(bytes)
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

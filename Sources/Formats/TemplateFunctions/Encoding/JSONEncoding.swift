internal import GoTemplate
internal import Primitives

/// Writes values as JSON, like Go's package encoding/json.
struct JSONEncoding {
  /// Writes `<`, `>` and `&` as `\u003c` and so on.
  var escapesHTML = true
  /// The text before each level; nil for one line.
  var indentation: String?

  private var out: [UInt8] = []
  private let execution: TemplateExecution

  static func text(
    _ value: TemplateValue, escapesHTML: Bool = true, indentation: String? = nil, _ call: FunctionCall
  ) throws(TemplateError) -> ByteString {
    var encoding = JSONEncoding(call.execution)
    encoding.escapesHTML = escapesHTML
    encoding.indentation = indentation
    try encoding.write(value, 0)
    return ByteString(encoding.out)
  }

  private init(_ execution: TemplateExecution) { self.execution = execution }

  private mutating func append(_ text: some Collection<UInt8>) throws(TemplateError) {
    try execution.allocate(bytes: text.count)
    out += text
  }

  private mutating func write(_ value: TemplateValue, _ depth: Int) throws(TemplateError) {
    switch value {
    case .missing, .null: try append("null".utf8)
    case .bool(let flag): try append((flag ? "true" : "false").utf8)
    case .int(let number, _): try append(String(number).utf8)
    case .uint(let number, _): try append(String(number).utf8)
    case .float(let number): try append(try Self.number(number).utf8)
    case .number(let text): try append((text.isEmpty ? "0" : text).utf8)
    case .string(let text): try string(text.bytes)
    case .bytes(let bytes): try string(Array(Base64.encode(bytes).utf8))
    case .list(let list):
      try container("[", "]", list.values, depth) { (encoding, value) throws(TemplateError) in
        try encoding.write(value, depth + 1)
      }
    case .map(let map):
      if map.hasAnyKeys { throw TemplateError("json: unsupported type: \(map.typeName)") }
      try container("{", "}", try map.sorted(execution), depth) { (encoding, entry) throws(TemplateError) in
        try encoding.member(entry.key, entry.value, depth + 1)
      }
    case .object(let object):
      if let value = object.underlying { return try write(value, depth) }
      if let text = object.text { return try string(text.bytes) }
      try container("{", "}", object.fields, depth) { (encoding, field) throws(TemplateError) in
        try encoding.member(.string(ByteString(field.name)), field.value, depth + 1)
      }
    }
  }

  private mutating func member(_ key: TemplateMapKey, _ value: TemplateValue, _ depth: Int) throws(TemplateError) {
    guard case .string(let name) = key else {
      throw TemplateError("json: unsupported type: map[interface {}]interface {}")
    }
    try string(name.bytes)
    try append((indentation == nil ? ":" : ": ").utf8)
    try write(value, depth)
  }

  private mutating func container<Element>(
    _ open: String, _ close: String, _ elements: [Element], _ depth: Int,
    _ body: (inout JSONEncoding, Element) throws(TemplateError) -> Void
  ) throws(TemplateError) {
    try execution.enter()
    defer { execution.leave() }
    try append(open.utf8)
    for (index, element) in elements.enumerated() {
      if index > 0 { try append(",".utf8) }
      try newline(depth + 1)
      try body(&self, element)
    }
    if !elements.isEmpty { try newline(depth) }
    try append(close.utf8)
  }

  private mutating func newline(_ depth: Int) throws(TemplateError) {
    guard let indentation else { return }
    try append(("\n" + String(repeating: indentation, count: depth)).utf8)
  }

  /// An exponent only for very small and very large numbers, as in JavaScript.
  static func number(_ value: Double) throws(TemplateError) -> String {
    guard value.isFinite else {
      throw TemplateError("json: unsupported value: \(FloatFormat.text(value, .general))")
    }
    let magnitude = abs(value)
    if magnitude == 0 || magnitude >= 1e-6 && magnitude < 1e21 { return FloatFormat.text(value, .fixed) }
    return FloatFormat.text(value, .exponent).replacing("e-0", with: "e-")
  }

  private static func escape(_ scalar: UnicodeScalar) -> String {
    "\\u00" + Hex.encode([UInt8(truncatingIfNeeded: scalar.value)])
  }

  private mutating func string(_ bytes: [UInt8]) throws(TemplateError) {
    try execution.pay(.characters, bytes: bytes.count)
    var text: [UInt8] = [UInt8(ascii: "\"")]
    text.reserveCapacity(bytes.count + 2)
    UTF8Decoding.forEach(bytes) { scalar, range in
      switch scalar {
      case "\"", "\\": text += [UInt8(ascii: "\\"), UInt8(truncatingIfNeeded: scalar.value)]
      case "\n": text += "\\n".utf8
      case "\r": text += "\\r".utf8
      case "\t": text += "\\t".utf8
      case "\u{08}": text += "\\b".utf8
      case "\u{0C}": text += "\\f".utf8
      case "<" where escapesHTML, ">" where escapesHTML, "&" where escapesHTML: text += Self.escape(scalar).utf8
      case "\u{2028}": text += "\\u2028".utf8
      case "\u{2029}": text += "\\u2029".utf8
      case "\u{FFFD}" where range.count == 1: text += "\\ufffd".utf8
      case _ where scalar.value < 0x20: text += Self.escape(scalar).utf8
      default: text += bytes[range]
      }
    }
    text.append(UInt8(ascii: "\""))
    try append(text)
  }
}

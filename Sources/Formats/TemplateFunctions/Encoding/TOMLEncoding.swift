internal import GoTemplate
internal import Primitives

/// Writes maps as TOML (toml.io): simple values first, then a table for each map. Tables are indented.
struct TOMLEncoding {
  private var out: [UInt8] = []
  private let execution: TemplateExecution

  static func text(_ value: TemplateValue, _ call: FunctionCall) throws(TemplateError) -> ByteString {
    var encoding = TOMLEncoding(call.execution)
    if case .map(let map) = value { try encoding.table(map, []) } else { try encoding.inline(value) }
    return ByteString(encoding.out)
  }

  private init(_ execution: TemplateExecution) { self.execution = execution }

  private mutating func append(_ text: some Collection<UInt8>) throws(TemplateError) {
    try execution.allocate(bytes: text.count)
    out += text
  }

  private mutating func table(_ map: TemplateMap, _ path: [String]) throws(TemplateError) {
    try execution.enter()
    defer { execution.leave() }
    // A table's heading is as deep as the values of the table around it.
    let indentation = String(repeating: "  ", count: path.count)
    let entries = try map.sorted(execution).filter { !$0.value.isNull }
    for (key, value) in entries where !Self.isTable(value) {
      try append((indentation + (try name(key)) + " = ").utf8)
      try inline(value)
      try append([10])
    }
    for (key, value) in entries where Self.isTable(value) {
      let path = path + [try name(key)]
      let maps: [TemplateValue] = if case .list(let list) = value { list.values } else { [value] }
      for case .map(let inner) in maps {
        let heading = path.joined(separator: ".")
        if !out.isEmpty, path.count == 1 { try append([10]) }
        let isList = if case .list = value { true } else { false }
        try append((indentation + (isList ? "[[\(heading)]]" : "[\(heading)]") + "\n").utf8)
        try table(inner, path)
      }
    }
  }

  private static func isTable(_ value: TemplateValue) -> Bool {
    switch value {
    case .map: return true
    case .list(let list):
      return !list.values.isEmpty && list.values.allSatisfy { if case .map = $0 { true } else { false } }
    default: return false
    }
  }

  private func name(_ key: TemplateMapKey) throws(TemplateError) -> String {
    guard case .string(let key) = key else { throw TemplateError("toml: a key must be a string") }
    try execution.pay(.characters, bytes: key.bytes.count)
    let isBare =
      !key.bytes.isEmpty
      && key.bytes.allSatisfy { byte in
        byte.isASCIIAlphanumeric || byte == 95 || byte == 45
      }
    return isBare ? key.text : String(decoding: Self.quoted(key.bytes), as: UTF8.self)
  }

  private mutating func inline(_ value: TemplateValue) throws(TemplateError) {
    try execution.pay(.characters, bytes: value.textBytes)
    switch value {
    case .string(let text): try append(Self.quoted(text.bytes))
    case .number(let text): try append(text.utf8)
    case .float(let number):
      let text = FloatFormat.text(number, .fixed)
      try append((text.contains(".") || !number.isFinite ? text : text + ".0").utf8)
    case .list(let list):
      try append("[".utf8)
      for (index, element) in list.values.enumerated() {
        if index > 0 { try append(", ".utf8) }
        try inline(element)
      }
      try append("]".utf8)
    case .map(let map):
      try append("{".utf8)
      for (index, entry) in try map.sorted(execution).enumerated() {
        if index > 0 { try append(", ".utf8) }
        try append(((try name(entry.key)) + " = ").utf8)
        try inline(entry.value)
      }
      try append("}".utf8)
    case .null, .missing: throw TemplateError("toml: cannot encode nil")
    default: try append(try value.printed(execution).bytes)
    }
  }

  private static func quoted(_ bytes: [UInt8]) -> [UInt8] {
    var out = [UInt8(ascii: "\"")]
    for byte in bytes {
      switch byte {
      case UInt8(ascii: "\""), UInt8(ascii: "\\"): out += [UInt8(ascii: "\\"), byte]
      case 8: out += "\\b".utf8
      case 9: out += "\\t".utf8
      case 10: out += "\\n".utf8
      case 12: out += "\\f".utf8
      case 13: out += "\\r".utf8
      case 0..<0x20, 0x7F: out += ("\\u00" + Hex.encode([byte])).utf8
      default: out.append(byte)
      }
    }
    return out + [UInt8(ascii: "\"")]
  }
}

internal import GoTemplate
internal import Primitives
internal import YAML

/// YAML that a template parses.
enum YAMLParsing {
  static func parse(_ call: FunctionCall, _ index: Int) throws(TemplateError) -> TemplateValue? {
    let bytes = call.string(index).bytes
    try call.execution.allocate(bytes: bytes.count.multipliedReportingOverflow(by: 16).partialValue)
    // Each value follows one of these characters.
    let values = bytes.count { $0 == 44 || $0 == 58 || $0 == 91 || $0 == 123 || $0 == 45 || $0 == 63 }
    try call.execution.spend(steps: values * 32)
    try call.execution.reserve(bytes: values * 192)
    let node: YAMLNode?
    do throws(YAMLError) { node = try YAMLNode.read(bytes) } catch {
      throw TemplateError("yaml: line \(error.line): \(value: error.message)")
    }
    // Aliases can make the document larger than its text.
    if let size = node?.size, bytes.contains(UInt8(ascii: "*")) {
      try call.execution.spend(steps: size.nodes * 32)
      try call.execution.allocate(bytes: size.nodes * 192 + size.bytes)
    }
    return node.map(value)
  }

  /// The document as if it were JSON: keys are texts, and numbers fractions.
  static func parseAsJSON(_ call: FunctionCall, _ index: Int) throws(TemplateError) -> TemplateValue? {
    try parse(call, index).map(json)
  }

  private static func json(_ value: TemplateValue) -> TemplateValue {
    switch value {
    case .int(let number, _): return .float(Double(number))
    case .uint(let number, _): return .float(Double(number))
    case .list(let list): return .list(list.values.map(json))
    case .map(let map):
      var entries: [TemplateMapKey: TemplateValue] = [:]
      for (key, value) in map.entries {
        let name: ByteString =
          switch key {
          case .string(let text): text
          case .bool(let flag): flag ? "true" : "false"
          case .int(let number): ByteString(String(number))
          case .float(let number): ByteString(FloatFormat.text(number, .general))
          case .null: "null"
          }
        entries[.string(name)] = json(value)
      }
      return .map(TemplateMap(entries))
    default: return value
    }
  }

  private static func value(ofPlain text: String) -> TemplateValue {
    // Digits that fit no signed or octal integer, such as `089`, stay a whole number.
    var unsigned: TemplateValue? { UInt64(text.replacing("_", with: "")).map { .uint($0, .uint64) } }
    switch PlainScalar(text) {
    case .null: return .null
    case .text: return .string(text)
    case .bool(let flag, _): return .bool(flag)
    case .integer(let number):
      return Int64(exactly: number).map { .int($0) } ?? unsigned
        ?? (number < 0 ? .float(Double(number)) : .string(text))
    case .fraction(let number): return unsigned ?? .float(number)
    }
  }

  private static func value(_ node: YAMLNode) -> TemplateValue {
    switch node.content {
    case .scalar(let text, let isPlain): return isPlain ? value(ofPlain: text) : .string(text)
    case .sequence(let nodes): return .list(nodes.map(value))
    case .mapping(let members):
      var entries: [TemplateMapKey: TemplateValue] = [:]
      for member in members {
        let key = TemplateMapKey(value(member.key)) ?? .null
        entries[key] = value(member.value)
      }
      return .map(TemplateMap(entries, hasAnyKeys: true))
    }
  }
}

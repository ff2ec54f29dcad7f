internal import GoTemplate
internal import Primitives
internal import YAML

/// YAML that a template parses.
enum YAMLDocument {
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

  private static func value(_ node: YAMLNode) -> TemplateValue {
    switch node.content {
    case .scalar(let text, let isPlain): return isPlain ? YAMLScalar.value(text) : .string(text)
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

internal import Primitives

/// One call of a function or method: its arguments, the piped one last, and the execution that it belongs to.
package struct FunctionCall {
  package let name: String
  package let arguments: [TemplateValue]
  package let execution: TemplateExecution

  package init(name: String, arguments: [TemplateValue], execution: TemplateExecution) {
    self.name = name
    self.arguments = arguments
    self.execution = execution
  }

  package subscript(index: Int) -> TemplateValue { index < arguments.count ? arguments[index] : .null }
}

/// Arguments by type. The declared parameters decide which one to use: types are checked before the call. If an
/// argument is absent or of another type, the result is Go's zero value.
extension FunctionCall {
  package func string(_ index: Int) -> ByteString {
    switch self[index] {
    case .string(let value): value
    case .number(let text): ByteString(text)
    default: ""
    }
  }

  /// For names and patterns, where bytes that are not UTF-8 have no use.
  package func text(_ index: Int) -> String { string(index).text }

  package func integer(_ index: Int) -> Int64 { if case .int(let value, _) = self[index] { value } else { 0 } }
  package func float(_ index: Int) -> Double { if case .float(let value) = self[index] { value } else { 0 } }
  package func bool(_ index: Int) -> Bool { if case .bool(let value) = self[index] { value } else { false } }
  package func list(_ index: Int) -> [TemplateValue] {
    if case .list(let list) = self[index] { list.values } else { [] }
  }
  package func map(_ index: Int) -> TemplateMap { if case .map(let map) = self[index] { map } else { TemplateMap() } }
  package func bytes(_ index: Int) -> [UInt8] { if case .bytes(let bytes) = self[index] { bytes } else { [] } }

  package func object<Object: TemplateObject>(_ index: Int, as type: Object.Type = Object.self) -> Object? {
    if case .object(let object) = self[index] { object as? Object } else { nil }
  }
}

internal import GoTemplate
internal import Primitives

extension ConsulTemplate {
  static func defineLists(_ table: inout FunctionTable) {
    table.define("contains", [.any, .any]) { call throws(TemplateError) in
      .bool(try contains(call[1], call[0], call))
    }
    table.define("in", [.any, .any]) { call throws(TemplateError) in .bool(try contains(call[0], call[1], call)) }
    // Each looks for the first list's elements in the second one, until one decides the result.
    func define(_ name: String, stopsIfFound: Bool, with result: Bool) {
      table.define(name, [.list, .any]) { call throws(TemplateError) in
        for value in call.list(0) where try contains(call[1], value, call) == stopsIfFound { return .bool(result) }
        return .bool(!result)
      }
    }
    define("containsAll", stopsIfFound: false, with: false)
    define("containsAny", stopsIfFound: true, with: true)
    define("containsNone", stopsIfFound: true, with: false)
    define("containsNotAll", stopsIfFound: false, with: true)
  }

  /// In a string, a part of it counts.
  private static func contains(
    _ container: TemplateValue, _ value: TemplateValue, _ call: FunctionCall
  ) throws(TemplateError) -> Bool {
    func isText(_ value: TemplateValue) -> Bool {
      switch value {
      case .string, .number: true
      default: false
      }
    }
    // Go cannot compare nil with a string. Going on would take a mistyped field for a value that is not there.
    if value.isNull, ([container] + (container.elements ?? [])).contains(where: isText) {
      throw TemplateError("the value to look for is nil")
    }
    if case .string(let text) = container {
      guard case .string(let part) = value else { return false }
      try call.execution.pay(.bytes, bytes: text.bytes.count + part.bytes.count)
      return ByteSearch.contains(part.bytes, in: text.bytes)
    }
    for element in container.elements ?? [] where try DeepValues.areEqual(element, value, call.execution) {
      return true
    }
    return false
  }
}

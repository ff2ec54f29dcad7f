internal import GoTemplate
internal import Primitives

extension ConsulTemplate {
  static func defineLists(_ table: inout FunctionTable) {
    table.define("contains", [.any, .any]) { call throws(TemplateError) in
      .bool(try contains(call[1], call[0], call))
    }
    table.define("in", [.any, .any]) { call throws(TemplateError) in .bool(try contains(call[0], call[1], call)) }
    // Whether all, some or none of the first list's elements are in the second one.
    func define(_ name: String, _ test: @escaping @Sendable (_ found: Int, _ wanted: Int) -> Bool) {
      table.define(name, [.list, .any]) { call throws(TemplateError) in
        let wanted = call.list(0)
        var found = 0
        for value in wanted where try contains(call[1], value, call) { found += 1 }
        return .bool(test(found, wanted.count))
      }
    }
    define("containsAll") { found, wanted in found == wanted }
    define("containsAny") { found, _ in found > 0 }
    define("containsNone") { found, _ in found == 0 }
    define("containsNotAll") { found, wanted in found < wanted }
  }

  /// In a string, a part of it counts.
  private static func contains(
    _ container: TemplateValue, _ value: TemplateValue, _ call: FunctionCall
  ) throws(TemplateError) -> Bool {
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

internal import GoTemplate
internal import Primitives

extension Sprig {
  static func defineDefaults(_ table: inout FunctionTable) {
    table.define("default", [.any], rest: .any) { call throws(TemplateError) in
      call.arguments.count > 1 && call[1].isTrue ? call[1] : call[0]
    }
    table.define("empty", [.any]) { call throws(TemplateError) in .bool(!call[0].isTrue) }
    table.define("coalesce", rest: .any) { call throws(TemplateError) in
      call.arguments.first(where: \.isTrue) ?? .null
    }
    table.define("all", rest: .any) { call throws(TemplateError) in .bool(call.arguments.allSatisfy(\.isTrue)) }
    table.define("any", rest: .any) { call throws(TemplateError) in .bool(call.arguments.contains(where: \.isTrue)) }
    table.define("ternary", [.any, .any, .bool]) { call throws(TemplateError) in call[call.bool(2) ? 0 : 1] }
    table.define("fail", [.string]) { call throws(TemplateError) in
      // The author of the template wrote the text, but it can contain values.
      throw TemplateError("\(value: call.text(0))")
    }
    table.define("kindOf", [.any]) { call throws(TemplateError) in .string(call[0].kind) }
    table.define("kindIs", [.string, .any]) { call throws(TemplateError) in .bool(call.text(0) == call[1].kind) }
    table.define("typeOf", [.any]) { call throws(TemplateError) in .string(call[0].typeName) }
    table.define("typeIs", [.string, .any]) { call throws(TemplateError) in .bool(call.text(0) == call[1].typeName) }
    table.define("typeIsLike", [.string, .any]) { call throws(TemplateError) in
      .bool(call.text(0) == call[1].typeName || "*" + call.text(0) == call[1].typeName)
    }
  }
}

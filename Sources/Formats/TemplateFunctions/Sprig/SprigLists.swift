internal import GoTemplate
internal import Primitives

extension Sprig {
  /// Most functions have a second name with the prefix `must`, which once returned errors where the first one stopped.
  static func defineWithMust(
    _ table: inout FunctionTable, _ names: [String], _ parameters: [ParameterType], rest: ParameterType? = nil,
    _ body: @escaping TemplateFunction.Body
  ) {
    for name in names {
      table.define(name, parameters, rest: rest, body)
      table.define("must" + name.prefix(1).uppercased() + name.dropFirst(), parameters, rest: rest, body)
    }
  }

  private static func list(_ call: FunctionCall, _ index: Int, _ verb: String) throws(TemplateError) -> [TemplateValue]
  {
    if let elements = call[index].elements { return elements }
    if call[index].isNull { throw TemplateError("runtime error: invalid memory address or nil pointer dereference") }
    throw TemplateError("Cannot \(verb) on type \(call[index].kind)")
  }

  static func defineLists(_ table: inout FunctionTable) {
    for name in ["list", "tuple"] {
      table.define(name, rest: .any) { call throws(TemplateError) in .list(call.arguments) }
    }
    defineParts(&table)
    defineChanges(&table)
    defineWithMust(&table, ["has"], [.any, .any]) { call throws(TemplateError) in
      if call[1].isNull { return .bool(false) }
      return .bool(try contains(try list(call, 1, "find has"), call[0], call))
    }
    table.define("sortAlpha", [.any]) { call throws(TemplateError) in
      let texts = try call[0].strings(call)
      try call.execution.spend(steps: texts.count * 16)
      return .list(texts.sorted().map { .string($0) }, of: .string)
    }
  }

  private static func contains(
    _ list: [TemplateValue], _ value: TemplateValue, _ call: FunctionCall
  ) throws(TemplateError) -> Bool {
    for element in list where try DeepValues.areEqual(element, value, call.execution) { return true }
    return false
  }

  private static func defineParts(_ table: inout FunctionTable) {
    defineWithMust(&table, ["first"], [.any]) { call throws(TemplateError) in
      try list(call, 0, "find first").first ?? .null
    }
    defineWithMust(&table, ["last"], [.any]) { call throws(TemplateError) in
      try list(call, 0, "find last").last ?? .null
    }
    defineWithMust(&table, ["rest"], [.any]) { call throws(TemplateError) in
      .list(Array(try list(call, 0, "find rest").dropFirst()))
    }
    defineWithMust(&table, ["initial"], [.any]) { call throws(TemplateError) in
      .list(Array(try list(call, 0, "find initial").dropLast()))
    }
    defineWithMust(&table, ["slice"], [.any], rest: .any) { call throws(TemplateError) in
      guard let values = call[0].elements else {
        throw TemplateError("list should be type of slice or array but \(call[0].kind)")
      }
      let start = call.arguments.count > 1 ? call[1].asInteger : 0
      let end = call.arguments.count > 2 ? call[2].asInteger : Int64(values.count)
      if values.isEmpty { return .null }
      guard start >= 0, start <= end, end <= Int64(values.count) else {
        throw TemplateError("reflect.Value.Slice: slice index out of bounds")
      }
      guard case .list(let list) = call[0] else { return .list(Array(values[Int(start)..<Int(end)])) }
      return .list(Array(values[Int(start)..<Int(end)]), of: list.elements)
    }
    defineWithMust(&table, ["chunk"], [.int, .any]) { call throws(TemplateError) in
      guard let values = call[1].elements else { throw TemplateError("Cannot chunk type \(call[1].kind)") }
      let size = Int(clamping: min(call.integer(0), Int64(values.count) + 1))
      guard size > 0 else { throw TemplateError("runtime error: makeslice: len out of range") }
      try call.execution.allocate(bytes: values.count * 24 + values.count / size * 96)
      let chunks = stride(from: 0, to: values.count, by: size).map { start in
        TemplateValue.list(Array(values[start..<min(start + size, values.count)]))
      }
      return .list(chunks, of: .named("[]interface {}"))
    }
  }

  private static func defineChanges(_ table: inout FunctionTable) {
    defineWithMust(&table, ["append", "push"], [.any, .any]) { call throws(TemplateError) in
      .list(try list(call, 0, "push") + [call[1]])
    }
    defineWithMust(&table, ["prepend"], [.any, .any]) { call throws(TemplateError) in
      .list([call[1]] + (try list(call, 0, "prepend")))
    }
    defineWithMust(&table, ["reverse"], [.any]) { call throws(TemplateError) in
      .list(try list(call, 0, "find reverse").reversed())
    }
    defineWithMust(&table, ["uniq"], [.any]) { call throws(TemplateError) in
      var kept: [TemplateValue] = []
      for value in try list(call, 0, "find uniq") where try !contains(kept, value, call) { kept.append(value) }
      return .list(kept)
    }
    defineWithMust(&table, ["without"], [.any], rest: .any) { call throws(TemplateError) in
      let removed = Array(call.arguments.dropFirst())
      var kept: [TemplateValue] = []
      for value in try list(call, 0, "find without") where try !contains(removed, value, call) { kept.append(value) }
      return .list(kept)
    }
    defineWithMust(&table, ["compact"], [.any]) { call throws(TemplateError) in
      .list(try list(call, 0, "compact").filter(\.isTrue))
    }
    table.define("concat", rest: .any) { call throws(TemplateError) in
      var all: [TemplateValue] = []
      for (index, value) in call.arguments.enumerated() {
        guard let elements = value.elements else {
          if value.isNull { _ = try list(call, index, "concat") }
          throw TemplateError("Cannot concat type \(value.kind) as list")
        }
        try call.execution.allocate(bytes: elements.count * 24)
        all += elements
      }
      return .list(all)
    }
  }
}

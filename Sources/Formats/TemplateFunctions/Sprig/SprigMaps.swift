internal import GoTemplate
internal import Primitives

extension Sprig {
  static func defineMaps(_ table: inout FunctionTable) {
    table.define("dict", rest: .any) { call throws(TemplateError) in
      var entries: [TemplateMapKey: TemplateValue] = [:]
      for index in stride(from: 0, to: call.arguments.count, by: 2) {
        let isLast = index + 1 == call.arguments.count
        entries[.string(try call[index].string(call))] = isLast ? .string("") : call[index + 1]
      }
      return .map(TemplateMap(entries))
    }
    defineAccess(&table)
    defineSelections(&table)
    defineMerging(&table)
    defineWithMust(&table, ["deepCopy"], [.any]) { call throws(TemplateError) in
      if call[0].isNull { throw TemplateError("reflect: call of reflect.Value.Type on zero Value") }
      return try DeepValues.copy(call[0], call.execution)
    }
    table.define("deepEqual", [.any, .any]) { call throws(TemplateError) in
      .bool(try DeepValues.areEqual(call[0], call[1], call.execution))
    }
  }

  private static func key(_ call: FunctionCall, _ index: Int) -> TemplateMapKey { .string(call.string(index)) }

  private static func defineAccess(_ table: inout FunctionTable) {
    table.define("get", [.map, .string]) { call throws(TemplateError) in call.map(0)[key(call, 1)] ?? .string("") }
    table.define("set", [.map, .string, .any]) { call throws(TemplateError) in
      if call[0].isNull { throw TemplateError("assignment to entry in nil map") }
      try call.map(0).set(key(call, 1), call[2], call.execution)
      return call[0]
    }
    table.define("unset", [.map, .string]) { call throws(TemplateError) in
      try call.map(0).set(key(call, 1), nil, call.execution)
      return call[0]
    }
    table.define("hasKey", [.map, .string]) { call throws(TemplateError) in .bool(call.map(0)[key(call, 1)] != nil) }
    table.define("dig", rest: .any) { call throws(TemplateError) in
      guard call.arguments.count >= 3 else { throw TemplateError("dig needs at least three arguments") }
      let fallback = call[call.arguments.count - 2]
      var value = call[call.arguments.count - 1]
      for name in call.arguments.dropLast(2) {
        guard case .map(let map) = value, map.elements == .any, !map.hasAnyKeys else {
          throw conversion(value, "map[string]interface {}")
        }
        guard case .string(let name) = name else { throw conversion(name, "string") }
        guard let next = map[.string(name)] else { return fallback }
        value = next
      }
      return value
    }
  }

  private static func conversion(_ value: TemplateValue, _ type: String) -> TemplateError {
    TemplateError("interface conversion: interface {} is \(value.isNull ? "nil" : value.typeName), not \(type)")
  }

  private static func defineSelections(_ table: inout FunctionTable) {
    // Go's order is random. Sorted keys make the output stable.
    table.define("keys", rest: .map) { call throws(TemplateError) in
      var keys: [TemplateValue] = []
      for index in call.arguments.indices { keys += try call.map(index).sorted(call.execution).map { $0.key.value } }
      return .list(keys, of: .string)
    }
    table.define("values", [.map]) { call throws(TemplateError) in
      .list(try call.map(0).sorted(call.execution).map { $0.value })
    }
    table.define("pluck", [.string], rest: .map) { call throws(TemplateError) in
      try call.execution.pay(.copying, bytes: call[0].textBytes * call.arguments.count)
      return .list(call.arguments.indices.dropFirst().compactMap { call.map($0)[key(call, 0)] })
    }
    table.define("pick", [.map], rest: .string) { call throws(TemplateError) in
      var entries: [TemplateMapKey: TemplateValue] = [:]
      for index in call.arguments.indices.dropFirst() {
        if let value = call.map(0)[key(call, index)] { entries[key(call, index)] = value }
      }
      return .map(TemplateMap(entries))
    }
    table.define("omit", [.map], rest: .string) { call throws(TemplateError) in
      var entries = call.map(0).entries
      for index in call.arguments.indices.dropFirst() { entries[key(call, index)] = nil }
      return .map(TemplateMap(entries))
    }
  }

  private static func defineMerging(_ table: inout FunctionTable) {
    for (name, overwrites) in [("merge", false), ("mergeOverwrite", true)] {
      defineWithMust(&table, [name], [.map], rest: .map) { call throws(TemplateError) in
        let target = call.map(0)
        for index in call.arguments.indices.dropFirst() {
          try DeepValues.merge(call.map(index), into: target, overwrites: overwrites, call.execution)
        }
        return .map(target)
      }
    }
  }
}

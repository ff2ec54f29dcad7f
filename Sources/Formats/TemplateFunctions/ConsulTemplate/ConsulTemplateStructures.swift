internal import GoTemplate
internal import Primitives

extension ConsulTemplate {
  static func defineStructures(_ table: inout FunctionTable, _ clock: WallClock) {
    table.define("scratch") { call throws(TemplateError) in .object(Scratch()) }
    table.define("explodeMap", [.map]) { call throws(TemplateError) in .map(try exploded(call.map(0), call)) }
    for (name, overwrites) in [("mergeMap", false), ("mergeMapWithOverride", true)] {
      table.define(name, [.map, .map]) { call throws(TemplateError) in
        let target = call.map(0)
        try DeepValues.merge(call.map(1), into: target, overwrites: overwrites, call.execution)
        return .map(target)
      }
    }
    table.define("executeTemplate", [.string], rest: .any) { call throws(TemplateError) in
      guard call.arguments.count <= 2 else {
        throw TemplateError(
          "executeTemplate: wrong number of arguments, expected 1 or 2, but got \(call.arguments.count)")
      }
      return .string(try call.execution.render(call.text(0), call.arguments.count > 1 ? call[1] : .missing))
    }
    table.define("timestamp", rest: .string) { call throws(TemplateError) in
      let now = clock.now()
      switch call.arguments.count {
      case 0: return .string(TimeLayout.format(now, "2006-01-02T15:04:05Z07:00"))
      case 1: return .string(call.text(0) == "unix" ? String(now.seconds) : TimeLayout.format(now, call.text(0)))
      default:
        throw TemplateError("timestamp: wrong number of arguments, expected 0 or 1, but got \(call.arguments.count)")
      }
    }
    for name in ["spew_sprintf", "spew_printf"] {
      table.define(name, [.string], rest: .any) { call throws(TemplateError) in
        guard name == "spew_sprintf" else { return .string("") }
        return .string(try call.string(0).formatted(Array(call.arguments.dropFirst()), call.execution))
      }
    }
    for name in ["spew_sdump", "spew_dump"] {
      table.define(name, rest: .any) { call throws(TemplateError) in
        guard name == "spew_sdump" else { return .string("") }
        var lines = ""
        for value in call.arguments {
          let text = try value.printed("%#v", call.execution).text
          lines += "(\(value.typeName)) \(text)\n"
        }
        return .string(lines)
      }
    }
  }

  /// Slashes in keys become levels: `db/host` is `host` in `db`.
  private static func exploded(_ map: TemplateMap, _ call: FunctionCall) throws(TemplateError) -> TemplateMap {
    let result = TemplateMap()
    for (key, value) in try map.sorted(call.execution) {
      guard case .string(let path) = key else { continue }
      var target = result
      let parts = try ByteSearch.split(path.bytes, by: Array("/".utf8), call)
      // The levels are freed by recursion, and their number is not known to the maps above them.
      guard parts.count <= TemplateLimits.default.nesting else {
        throw TemplateError("lists and maps are nested too deeply")
      }
      for part in parts.dropLast() {
        switch target[.string(part)] {
        case nil:
          let next = TemplateMap()
          try target.set(.string(part), .map(next), call.execution)
          target = next
        case .map(let next): target = next
        case let other?:
          let taken = try other.printed("%q", call.execution).text
          let path = GoQuote.quote(path.bytes)
          let part = GoQuote.quote(part.bytes)
          throw TemplateError("explodeMap: not a map: \(path): \(part) already has value \(value: taken)")
        }
      }
      // A slash at the end only makes a level.
      if let last = parts.last, !last.bytes.isEmpty || parts.count == 1 {
        try target.set(.string(last), value, call.execution)
      }
    }
    return result
  }
}

/// A place for values that a template keeps while it is rendered. The execution has the values, so a scratch that is
/// one of them does not keep itself alive.
struct Scratch: TemplateObject {
  var typeName: String { "*template.Scratch" }
  var price: FunctionPrice { .copying }

  func call(_ method: String, _ call: FunctionCall) throws(TemplateError) -> TemplateValue? {
    let counts: StringMap<Int> = [
      "Key": 1, "Get": 1, "MapValues": 1, "Set": 2, "SetX": 2, "MapSet": 3, "MapSetX": 3,
    ]
    guard let count = counts[method] else { return nil }
    guard call.arguments.count == count, case .string = call[0] else {
      throw TemplateError("expected \(count) arguments, the first one a string")
    }
    let key = TemplateMapKey.string(call.string(0))
    let values = call.execution.state("scratch") { TemplateMap() }
    switch method {
    case "Key": return .bool(values[key] != nil)
    case "Get": return values[key] ?? .null
    case "Set", "SetX":
      // "SetX" keeps a value that is already there.
      if method == "Set" || values[key] == nil { try values.set(key, call[1], call.execution) }
      return .string("")
    case "MapSet", "MapSetX":
      let map = try map(key, in: values, call)
      let inner = TemplateMapKey.string(call.string(1))
      if method == "MapSet" || map[inner] == nil { try map.set(inner, call[2], call.execution) }
      return .string("")
    case "MapValues":
      let map = try map(key, in: values, call)
      try call.execution.allocate(bytes: map.count * 24)
      return .list(try map.sorted(call.execution).map { $0.value })
    default: return nil
    }
  }

  private func map(
    _ key: TemplateMapKey, in values: TemplateMap, _ call: FunctionCall
  ) throws(TemplateError) -> TemplateMap {
    switch values[key] {
    case nil:
      let map = TemplateMap()
      try values.set(key, .map(map), call.execution)
      return map
    case .map(let map): return map
    default: throw TemplateError("\(GoQuote.quote(call.string(0).bytes)) is not a map")
    }
  }
}

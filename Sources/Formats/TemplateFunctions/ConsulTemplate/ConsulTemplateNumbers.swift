internal import GoTemplate
internal import Primitives

extension ConsulTemplate {
  fileprivate enum Number {
    case int(Int64)
    case uint(UInt64)
    case float(Double)
  }

  static func defineNumbers(_ table: inout FunctionTable) {
    defineArithmetic(&table)
    defineParsing(&table)
    // From 0 or the first number up to the last, which is left out.
    table.define("loop", rest: .any) { call throws(TemplateError) in
      var bounds: [Int64] = []
      for value in call.arguments { bounds.append(try bound(value)) }
      guard (1...2).contains(bounds.count) else {
        throw TemplateError("loop: wrong number of arguments, expected 1 or 2, but got \(bounds.count)")
      }
      let (start, end) = bounds.count == 1 ? (0, bounds[0]) : (bounds[0], bounds[1])
      let (count, overflow) = end.subtractingReportingOverflow(start)
      if count <= 0 { return .list([], of: .named("int64")) }
      try call.execution.allocate(bytes: overflow || count > 1 << 40 ? .max : Int(count) * 24)
      return .list((start..<end).map { .int($0, .int64) }, of: .named("int64"))
    }
  }

  private static func bound(_ value: TemplateValue) throws(TemplateError) -> Int64 {
    switch value.underlying {
    case .int(let number, _): return number
    case .uint(let number, _): return Int64(clamping: number)
    case .string(let text):
      guard let number = GoNumber.integer(text.text) else { throw invalid("loop", "ParseInt", text) }
      return number
    default: throw TemplateError("loop: bad argument type: \(value.typeName)")
    }
  }

  // MARK: Arithmetic

  /// Whole numbers stay whole. The operands are swapped, so that `5 | subtract 2` is 3.
  private static func defineArithmetic(_ table: inout FunctionTable) {
    func define(
      _ name: String, isWholeOnly: Bool = false, int: @escaping @Sendable (Int64, Int64) -> Int64,
      uint: @escaping @Sendable (UInt64, UInt64) -> UInt64, float: @escaping @Sendable (Double, Double) -> Double
    ) {
      table.define(name, [.any, .any]) { call throws(TemplateError) in
        let a = try number(call, 1, isWholeOnly)
        let b = try number(call, 0, isWholeOnly)
        let divides = name == "divide" || name == "modulo"
        switch (a, b) {
        case (.float, _), (_, .float): return .float(float(a.double, b.double))
        case (.uint(let a), .uint(let b)):
          if divides, b == 0 { throw TemplateError("runtime error: integer divide by zero") }
          return .uint(uint(a, b), .uint64)
        default:
          if divides, b.integer == 0 { throw TemplateError("runtime error: integer divide by zero") }
          return .int(int(a.integer, b.integer), .int64)
        }
      }
    }
    define("add", int: { $0 &+ $1 }, uint: { $0 &+ $1 }, float: { $0 + $1 })
    define("subtract", int: { $0 &- $1 }, uint: { $0 &- $1 }, float: { $0 - $1 })
    define("multiply", int: { $0 &* $1 }, uint: { $0 &* $1 }, float: { $0 * $1 })
    define("minimum", int: { min($0, $1) }, uint: { min($0, $1) }, float: { min($0, $1) })
    define("maximum", int: { max($0, $1) }, uint: { max($0, $1) }, float: { max($0, $1) })
    define(
      "divide", int: { $0.dividedReportingOverflow(by: $1).partialValue }, uint: { $0 / $1 }, float: { $0 / $1 })
    define(
      "modulo", isWholeOnly: true, int: { $0.remainderReportingOverflow(dividingBy: $1).partialValue },
      uint: { $0 % $1 },
      float: { $0.truncatingRemainder(dividingBy: $1) })
  }

  private static func number(
    _ call: FunctionCall, _ index: Int, _ isWholeOnly: Bool
  ) throws(TemplateError) -> Number {
    switch call[index].underlying {
    case .int(let value, _): return .int(value)
    case .uint(let value, _): return .uint(value)
    case .float(let value) where !isWholeOnly: return .float(value)
    default:
      let text = try call[index].printed("%q", call.execution).text
      throw TemplateError("\(call.name): unknown type for \(value: text) (\(call[index].typeName))")
    }
  }

  // MARK: Parsing

  private static func invalid(_ name: String, _ function: String, _ text: ByteString) -> TemplateError {
    let isNumber = function != "ParseBool" && text.bytes.allSatisfy { $0.isASCIIDigit }
    let reason = isNumber ? "value out of range" : "invalid syntax"
    return TemplateError("\(name): strconv.\(function): parsing \(value: GoQuote.quote(text.bytes)): \(reason)")
  }

  /// An empty text is 0 or false.
  private static func defineParsing(_ table: inout FunctionTable) {
    func define(_ name: String, _ function: String, _ parse: @escaping @Sendable (String) -> TemplateValue?) {
      table.define(name, [.string]) { call throws(TemplateError) in
        let text = call.string(0)
        guard let value = parse(text.text) else { throw invalid(name, function, text) }
        return value
      }
    }
    define("parseInt", "ParseInt") { text in
      text.isEmpty ? .int(0, .int64) : Int64(text).map { .int($0, .int64) }
    }
    define("parseUint", "ParseUint") { text in
      if text.isEmpty { return .uint(0, .uint64) }
      return text.hasPrefix("+") ? nil : UInt64(text).map { .uint($0, .uint64) }
    }
    define("parseFloat", "ParseFloat") { text in text.isEmpty ? .float(0) : GoNumber.float(text).map { .float($0) } }
    define("parseBool", "ParseBool") { text in text.isEmpty ? .bool(false) : Bool(go: text).map { .bool($0) } }
  }
}

extension ConsulTemplate.Number {
  fileprivate var double: Double {
    switch self {
    case .int(let value): Double(value)
    case .uint(let value): Double(value)
    case .float(let value): value
    }
  }

  fileprivate var integer: Int64 {
    switch self {
    case .int(let value): value
    case .uint(let value): Int64(truncatingIfNeeded: value)
    case .float: 0
    }
  }
}

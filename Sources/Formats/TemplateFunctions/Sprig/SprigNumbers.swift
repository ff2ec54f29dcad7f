internal import Glibc
internal import GoTemplate
internal import Primitives

extension Sprig {
  static func defineNumbers(_ table: inout FunctionTable) {
    defineConversions(&table)
    defineWholeNumbers(&table)
    defineFractions(&table)
    defineSequences(&table)
  }

  private static func defineConversions(_ table: inout FunctionTable) {
    table.define("atoi", [.string]) { call throws(TemplateError) in .int(Int64(call.text(0)) ?? 0) }
    table.define("int", [.any]) { call throws(TemplateError) in .int(call[0].asInteger) }
    table.define("int64", [.any]) { call throws(TemplateError) in .int(call[0].asInteger, .int64) }
    table.define("float64", [.any]) { call throws(TemplateError) in .float(call[0].asFloat) }
    // Reads octal numbers, as of file modes.
    table.define("toDecimal", [.any]) { call throws(TemplateError) in
      .int(Int64(try call[0].string(call).text, radix: 8) ?? 0, .int64)
    }
  }

  private static func defineWholeNumbers(_ table: inout FunctionTable) {
    table.define("add", rest: .any) { call throws(TemplateError) in
      .int(call.arguments.reduce(0) { $0 &+ $1.asInteger }, .int64)
    }
    table.define("add1", [.any]) { call throws(TemplateError) in .int(call[0].asInteger &+ 1, .int64) }
    table.define("sub", [.any, .any]) { call throws(TemplateError) in
      .int(call[0].asInteger &- call[1].asInteger, .int64)
    }
    table.define("mul", [.any], rest: .any) { call throws(TemplateError) in
      .int(call.arguments.reduce(1) { $0 &* $1.asInteger }, .int64)
    }
    table.define("div", [.any, .any]) { call throws(TemplateError) in
      .int(call[0].asInteger.dividedReportingOverflow(by: try divisor(call)).partialValue, .int64)
    }
    table.define("mod", [.any, .any]) { call throws(TemplateError) in
      .int(call[0].asInteger.remainderReportingOverflow(dividingBy: try divisor(call)).partialValue, .int64)
    }
    for name in ["max", "biggest"] {
      table.define(name, [.any], rest: .any) { call throws(TemplateError) in
        .int(call.arguments.map(\.asInteger).max() ?? 0, .int64)
      }
    }
    table.define("min", [.any], rest: .any) { call throws(TemplateError) in
      .int(call.arguments.map(\.asInteger).min() ?? 0, .int64)
    }
  }

  private static func divisor(_ call: FunctionCall) throws(TemplateError) -> Int64 {
    let divisor = call[1].asInteger
    if divisor == 0 { throw TemplateError("runtime error: integer divide by zero") }
    return divisor
  }

  private static func defineFractions(_ table: inout FunctionTable) {
    table.define("add1f", [.any]) { call throws(TemplateError) in .float(sum(call[0].asFloat, 1)) }
    table.define("addf", rest: .any) { call throws(TemplateError) in
      .float(call.arguments.reduce(0) { sum($0, $1.asFloat) })
    }
    table.define("subf", [.any], rest: .any) { call throws(TemplateError) in
      .float(fold(call) { Decimal.calculate($0, $1, -) ?? $0 - $1 })
    }
    table.define("mulf", [.any], rest: .any) { call throws(TemplateError) in
      .float(fold(call) { Decimal.calculate($0, $1, *) ?? $0 * $1 })
    }
    table.define("divf", [.any], rest: .any) { call throws(TemplateError) in
      if call.arguments.dropFirst().contains(where: { $0.asFloat == 0 }) {
        throw TemplateError("decimal division by 0")
      }
      return .float(fold(call) { Decimal.calculate($0, $1, Decimal.quotient) ?? $0 / $1 })
    }
    table.define("maxf", [.any], rest: .any) { call throws(TemplateError) in
      .float(call.arguments.map(\.asFloat).max() ?? 0)
    }
    table.define("minf", [.any], rest: .any) { call throws(TemplateError) in
      .float(call.arguments.map(\.asFloat).min() ?? 0)
    }
    table.define("floor", [.any]) { call throws(TemplateError) in .float(call[0].asFloat.rounded(.down)) }
    table.define("ceil", [.any]) { call throws(TemplateError) in .float(call[0].asFloat.rounded(.up)) }
    table.define("round", [.any, .int], rest: .float) { call throws(TemplateError) in
      let scale = pow(10, Double(call.integer(1)))
      let value = call[0].asFloat * scale
      let whole = value.rounded(.towardZero)
      let limit = call.arguments.count > 2 ? call.float(2) : 0.5
      let roundsUp = abs(value - whole) >= limit
      return .float((roundsUp ? whole + (value < 0 ? -1 : 1) : whole) / scale)
    }
  }

  private static func sum(_ a: Double, _ b: Double) -> Double { Decimal.calculate(a, b, +) ?? a + b }

  /// Applies an operation to the first argument and each other one.
  private static func fold(_ call: FunctionCall, _ operation: (Double, Double) -> Double) -> Double {
    call.arguments.dropFirst().reduce(call[0].asFloat) { operation($0, $1.asFloat) }
  }

  private static func defineSequences(_ table: inout FunctionTable) {
    table.define("until", [.int]) { call throws(TemplateError) in
      let end = call.integer(0)
      return try sequence(from: 0, to: end, by: end < 0 ? -1 : 1, call)
    }
    table.define("untilStep", [.int, .int, .int]) { call throws(TemplateError) in
      try sequence(from: call.integer(0), to: call.integer(1), by: call.integer(2), call)
    }
    // The numbers of the command seq, as text. Its last number belongs to the sequence.
    table.define("seq", rest: .int) { call throws(TemplateError) in
      let numbers = call.arguments.indices.map { call.integer($0) }
      let (start, end): (Int64, Int64)
      var step: Int64?
      switch numbers.count {
      case 1:
        start = 1
        end = numbers[0]
      case 2:
        start = numbers[0]
        end = numbers[1]
      case 3:
        start = numbers[0]
        end = numbers[2]
        step = numbers[1]
      default: return .string("")
      }
      let direction: Int64 = end < start ? -1 : 1
      if let step, (step < 0) != (direction < 0) || step == 0 { return .string("") }
      let list = try sequence(
        from: start, to: end.addingReportingOverflow(direction).partialValue, by: step ?? direction, call)
      return .string(try ByteSearch.join(try list.strings(call), [32], call))
    }
  }

  /// - Parameter end: does not belong to the sequence.
  private static func sequence(
    from start: Int64, to end: Int64, by step: Int64, _ call: FunctionCall
  ) throws(TemplateError) -> TemplateValue {
    guard step != 0, (end > start) == (step > 0), end != start else { return .list([], of: .int) }
    let distance = end > start ? end.subtractingReportingOverflow(start) : start.subtractingReportingOverflow(end)
    let count = distance.overflow ? Int64.max : (distance.partialValue - 1) / Int64(clamping: step.magnitude) + 1
    let size = count.multipliedReportingOverflow(by: 24)
    try call.execution.allocate(bytes: size.overflow ? .max : Int(size.partialValue))
    return .list((0..<count).map { .int(start + $0 * step) }, of: .int)
  }
}

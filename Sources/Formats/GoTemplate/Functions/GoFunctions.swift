internal import Primitives

/// The functions that every template has.
enum GoFunctions {
  static func contains(_ name: String) -> Bool { table[name] != nil }

  static let table: FunctionTable = {
    var table = FunctionTable()
    // The evaluator calls these two, because they don't need all arguments.
    for name in ["and", "or"] { table.define(name, [.any], rest: .any) { call throws(TemplateError) in call[0] } }
    table.define("not", [.any]) { call throws(TemplateError) in .bool(!call[0].isTrue) }
    table.define("len", [.any], length)
    table.define("index", [.any], rest: .any, Indexing.index)
    table.define("slice", [.any], rest: .any, Indexing.slice)
    table.define("call", [.any], rest: .any) { call throws(TemplateError) in
      if case .null = call[0] { throw TemplateError("call of nil") }
      throw TemplateError("non-function of type \(call[0].typeName)")
    }
    defineComparisons(&table)
    defineOutput(&table)
    table.charge(.copying, for: "not len index slice eq ne lt gt le ge print println printf html js urlquery")
    return table
  }()

  private static func length(_ call: FunctionCall) throws(TemplateError) -> TemplateValue {
    switch call[0].underlying {
    case .string(let text): return .int(Int64(text.bytes.count))
    case .number(let text): return .int(Int64(text.utf8.count))
    case .bytes(let bytes): return .int(Int64(bytes.count))
    case .list(let list): return .int(Int64(list.values.count))
    case .map(let map): return .int(Int64(map.count))
    case .null, .missing: throw TemplateError("len of nil pointer")
    default: throw TemplateError("len of type \(call[0].typeName)")
    }
  }

  private static func defineComparisons(_ table: inout FunctionTable) {
    table.define("eq", [.any], rest: .any) { call throws(TemplateError) in
      guard call.arguments.count > 1 else { throw TemplateError("missing argument for comparison") }
      for other in call.arguments.dropFirst() where try ValueComparison.areEqual(call[0], other, call) {
        return .bool(true)
      }
      return .bool(false)
    }
    table.define("ne", [.any, .any]) { call throws(TemplateError) in
      .bool(try !ValueComparison.areEqual(call[0], call[1], call))
    }
    table.define("lt", [.any, .any]) { call throws(TemplateError) in .bool(try ValueComparison.isLess(call[0], call[1]))
    }
    table.define("gt", [.any, .any]) { call throws(TemplateError) in
      if try ValueComparison.isLess(call[0], call[1]) { return .bool(false) }
      return .bool(try !ValueComparison.areEqual(call[0], call[1], call))
    }
    table.define("le", [.any, .any]) { call throws(TemplateError) in
      if try ValueComparison.isLess(call[0], call[1]) { return .bool(true) }
      return .bool(try ValueComparison.areEqual(call[0], call[1], call))
    }
    table.define("ge", [.any, .any]) { call throws(TemplateError) in
      .bool(try !ValueComparison.isLess(call[0], call[1]))
    }
  }

  private static func defineOutput(_ table: inout FunctionTable) {
    table.define("print", rest: .any) { call throws(TemplateError) in
      call.execution.notePrinting(call.arguments)
      return .string(ByteString(try print(call.arguments, call.execution)))
    }
    table.define("println", rest: .any) { call throws(TemplateError) in
      call.execution.notePrinting(call.arguments)
      var printer = Printer(call.execution)
      for (index, value) in call.arguments.enumerated() {
        if index > 0 { try printer.write(" ") }
        try printer.print(value, .plain)
      }
      try printer.write("\n")
      return .string(ByteString(printer.out))
    }
    table.define("printf", [.string], rest: .any) { call throws(TemplateError) in
      let values = Array(call.arguments.dropFirst())
      call.execution.notePrinting(values)
      return .string(ByteString(try FormatString.text(call.string(0), values, call.execution)))
    }
    func define(_ name: String, _ escape: @escaping @Sendable ([UInt8]) -> [UInt8]) {
      table.define(name, rest: .any) { call throws(TemplateError) in
        call.execution.notePrinting(call.arguments)
        // Nil prints as `<no value>` here.
        let values = call.arguments.map { $0.isNull ? .string("<no value>") : $0 }
        let text = try print(values, call.execution)
        try call.execution.pay(.characters, bytes: text.count)
        return .string(ByteString(escape(text)))
      }
    }
    define("html", Escaping.html)
    define("js", Escaping.javaScript)
    define("urlquery", Escaping.query)
  }

  /// Spaces separate adjacent values that are both not strings.
  static func print(_ values: [TemplateValue], _ execution: TemplateExecution) throws(TemplateError) -> [UInt8] {
    var printer = Printer(execution)
    for (index, value) in values.enumerated() {
      if index > 0, !value.isText, !values[index - 1].isText { try printer.write(" ") }
      try printer.print(value, .plain)
    }
    return printer.out
  }
}

extension TemplateValue {
  fileprivate var isText: Bool {
    switch self {
    case .string, .number: true
    default: false
    }
  }

  /// The text as `{{value}}` prints it, in a function.
  package func printed(_ execution: TemplateExecution) throws(TemplateError) -> ByteString {
    if case .string(let text) = self { return text }
    var printer = Printer(execution)
    try printer.print(self, .plain)
    return ByteString(printer.out)
  }

  /// The same as `printf` with this format, such as `%#v`.
  package func printed(_ format: ByteString, _ execution: TemplateExecution) throws(TemplateError) -> ByteString {
    try format.formatted([self], execution)
  }
}

extension ByteString {
  /// Go's `printf`.
  /// - Parameter isStrict: throw if the values do not fit the format. Go writes a complaint into the text.
  package func formatted(
    _ values: [TemplateValue], _ execution: TemplateExecution, isStrict: Bool = false
  ) throws(TemplateError) -> ByteString {
    ByteString(try FormatString.text(self, values, execution, isStrict: isStrict))
  }
}

internal import Primitives

extension Evaluator {
  /// Calls a function: checks the number of arguments, evaluates them and checks their types, in Go's order.
  mutating func call(
    _ name: String, _ command: PipelineCommand, _ dot: Slot, _ operands: ArraySlice<Operand>, _ piped: TemplateValue?
  ) throws(TemplateError) -> TemplateValue {
    guard let function = templates.functions[name] ?? GoFunctions.table[name] else {
      throw error("\(GoQuote.quote(name.utf8)) is not a defined function")
    }
    let count = operands.count + (piped == nil ? 0 : 1)
    let wanted = function.parameters.count
    if count < wanted || count > wanted && function.rest == nil {
      let expected = function.rest == nil ? "\(wanted)" : "at least \(wanted)"
      throw error("wrong number of args for \(name): want \(expected) got \(count)")
    }
    if templates.functions[name] == nil, name == "and" || name == "or" {
      return try firstDecisive(isAnd: name == "and", dot, operands, piped)
    }
    var arguments: [TemplateValue] = []
    arguments.reserveCapacity(count)
    for (index, operand) in operands.enumerated() {
      arguments.append(try argument(operand, dot, function.parameter(index)))
    }
    if let piped { arguments.append(try converted(piped, function.parameter(arguments.count))) }
    let call = FunctionCall(name: name, arguments: arguments, execution: execution)
    return try invoke(name, at: (command.offset, command.description)) { () throws(TemplateError) in
      try execution.pay(function.price, for: arguments)
      let result = try function.body(call)
      try execution.allocate(bytes: result.size)
      try execution.check(result)
      return result
    }
  }

  /// `and` and `or` evaluate only the arguments that they need.
  private mutating func firstDecisive(
    isAnd: Bool, _ dot: Slot, _ operands: ArraySlice<Operand>, _ piped: TemplateValue?
  ) throws(TemplateError) -> TemplateValue {
    var value = TemplateValue.missing
    for operand in operands {
      value = try argument(operand, dot, .any)
      if value.isTrue != isAnd { return value }
    }
    return piped ?? value
  }

  // MARK: Types

  private mutating func argument(
    _ operand: Operand, _ dot: Slot, _ type: ParameterType
  ) throws(TemplateError) -> TemplateValue {
    switch operand.kind {
    case .dot, .field, .variable, .function, .chain, .pipeline:
      let slot = try slot(of: operand, dot)
      // A null inside a map or list is no empty map or list, unlike a literal `nil`.
      if slot.isInterface, case .null = plain(slot.value), !type.accepts(.missing) {
        throw error("wrong type for value; expected \(type.name); got \(slot.typeName)")
      }
      return try converted(slot.value, type)
    case .null:
      begin(operand.offset, operand.description)
      if !type.canBeNil { throw error("cannot assign nil to \(type.name)") }
      return .null
    case .bool, .number, .string:
      let value = try argument(operand, dot)
      if let constant = type.constant(value) { return constant }
      guard let expected = type.constantName else {
        throw error("can't handle \(operand.description) for arg of type \(type.name)")
      }
      throw error("expected \(expected); found \(operand.description)")
    }
  }

  /// Checks the type of a computed value.
  private func converted(_ value: TemplateValue, _ type: ParameterType) throws(TemplateError) -> TemplateValue {
    let value = plain(value)
    if type.accepts(value) { return value }
    if case .null = value { throw error("invalid value; expected \(type.name)") }
    throw error("wrong type for value; expected \(type.name); got \(value.typeName)")
  }
}

extension TemplateFunction {
  func parameter(_ index: Int) -> ParameterType { index < parameters.count ? parameters[index] : rest ?? .any }
}

extension TemplateValue {
  /// The memory of the value itself, without that of nested lists and maps.
  var size: Int {
    switch self {
    case .string(let text): text.bytes.count + 32
    case .bytes(let bytes): bytes.count + 32
    case .list(let list): list.values.count * 24 + 64
    case .map(let map): map.unrecordedEntries.count * 64 + 64
    default: 8
    }
  }
}

extension ParameterType {
  /// Go's name of the type.
  var name: String {
    switch self {
    case .any: "interface {}"
    case .string: "string"
    case .int: "int"
    case .int64: "int64"
    case .float: "float64"
    case .bool: "bool"
    case .strings: "[]string"
    case .list: "[]interface {}"
    case .map: "map[string]interface {}"
    case .bytes: "[]uint8"
    case .object(let name): name
    }
  }

  var canBeNil: Bool {
    switch self {
    case .any, .strings, .list, .map, .bytes: true
    default: false
    }
  }

  /// What Go calls a literal of this type in error messages.
  var constantName: String? {
    switch self {
    case .string: "string"
    case .int, .int64: "integer"
    case .float: "float"
    case .bool: "bool"
    default: nil
    }
  }

  /// Literals take the type of the parameter: `3` can be a fraction, `3.0` a whole number.
  func constant(_ value: TemplateValue) -> TemplateValue? {
    switch (self, value) {
    case (.any, _), (.string, .string), (.bool, .bool), (.float, .float), (.int, .int): value
    case (.int64, .int(let number, _)): .int(number, .int64)
    case (.float, .int(let number, _)): .float(Double(number))
    case (.int, .float(let number)): Int64(exactly: number).map { .int($0) }
    case (.int64, .float(let number)): Int64(exactly: number).map { .int($0, .int64) }
    default: nil
    }
  }

  func accepts(_ value: TemplateValue) -> Bool {
    switch (self, value) {
    case (.any, _), (.string, .string), (.float, .float), (.bool, .bool), (.bytes, .bytes): true
    case (_, .null): canBeNil
    case (.int, .int(_, let type)): type == .int
    case (.int64, .int(_, let type)): type == .int64
    case (.strings, .list(let list)): list.elements == .string
    case (.list, .list(let list)): list.elements == .any
    case (.map, .map(let map)): map.elements == .any && !map.hasAnyKeys
    case (.object(let name), .object(let object)): object.typeName == name
    default: false
    }
  }
}

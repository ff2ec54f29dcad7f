internal import Primitives

extension Evaluator {
  mutating func evaluate(
    _ command: PipelineCommand, _ dot: Slot, piped: TemplateValue?
  ) throws(TemplateError) -> TemplateValue { try slot(command, dot, piped: piped).value }

  private mutating func slot(_ command: PipelineCommand, _ dot: Slot, piped: TemplateValue?) throws(TemplateError)
    -> Slot
  {
    guard let first = command.operands.first else { return Slot(value: .missing) }
    let arguments = command.operands.dropFirst()
    switch first.kind {
    case .field(let names):
      begin(first.offset, first.description)
      return try chain(names, of: dot, first, dot, arguments, piped)
    case .chain(let operand, let names):
      begin(first.offset, first.description)
      let receiver = Slot(value: try argument(operand, dot))
      return try chain(names, of: receiver, first, dot, arguments, piped)
    case .function(let name):
      begin(first.offset, name)
      return Slot(value: try call(name, command, dot, arguments, piped))
    case .variable(let name, let names):
      begin(first.offset, first.description)
      let variable = try variable(name)
      if names.isEmpty { try refuseArguments(first, arguments, piped) }
      return try chain(names, of: variable, first, dot, arguments, piped)
    case .pipeline(let pipeline):
      // Go reports this error at what it evaluated before.
      try refuseArguments(first, arguments, piped)
      return Slot(value: try evaluate(pipeline, dot))
    case .dot, .bool, .string, .number, .null:
      begin(first.offset, first.description)
      try refuseArguments(first, arguments, piped)
      if case .null = first.kind { throw error("nil is not a command") }
      return Slot(value: try argument(first, dot))
    }
  }

  private func refuseArguments(
    _ operand: Operand, _ arguments: ArraySlice<Operand>, _ piped: TemplateValue?
  ) throws(TemplateError) {
    if arguments.isEmpty, piped == nil { return }
    // Without the parentheses of a pipeline.
    let text = if case .pipeline(let pipeline) = operand.kind { pipeline.description } else { operand.description }
    throw error("can't give argument to non-function \(text)")
  }

  /// The value of an operand that is an argument.
  mutating func argument(_ operand: Operand, _ dot: Slot) throws(TemplateError) -> TemplateValue {
    try slot(of: operand, dot).value
  }

  mutating func slot(of operand: Operand, _ dot: Slot) throws(TemplateError) -> Slot {
    begin(operand.offset, operand.description)
    return switch operand.kind {
    case .dot: dot
    case .null: Slot(value: .null)
    case .bool(let value): Slot(value: .bool(value))
    case .number(let value, _): Slot(value: value)
    case .string(let text, _): Slot(value: .string(text))
    case .pipeline(let pipeline): Slot(value: try evaluate(pipeline, dot))
    case .field, .variable, .function, .chain:
      try slot(PipelineCommand(offset: operand.offset, operands: [operand]), dot, piped: nil)
    }
  }

  // MARK: Fields

  /// `.a.b.c`. Arguments go to the last name, which is a method then.
  private mutating func chain(
    _ names: [String], of receiver: Slot, _ operand: Operand, _ dot: Slot, _ arguments: ArraySlice<Operand>,
    _ piped: TemplateValue?
  ) throws(TemplateError) -> Slot {
    var value = receiver
    for (index, name) in names.enumerated() {
      let isLast = index == names.count - 1
      value = try member(name, of: value, operand, dot, isLast ? arguments : [], isLast ? piped : nil)
    }
    return value
  }

  private mutating func member(
    _ name: String, of receiver: Slot, _ operand: Operand, _ dot: Slot, _ arguments: ArraySlice<Operand>,
    _ piped: TemplateValue?
  ) throws(TemplateError) -> Slot {
    let hasArguments = !arguments.isEmpty || piped != nil
    switch receiver.value {
    case .missing:
      // The zero value of `interface {}` prints like a missing one, but it has no fields.
      if templates.options.missingKey == .zero { throw error("nil pointer evaluating interface {}.\(name)") }
      if templates.options.missingKey == .error {
        throw error("nil data; no entry for key \(GoQuote.quote(name.utf8))")
      }
      return Slot(value: .missing)
    case .null: throw error("nil pointer evaluating interface {}.\(name)")
    case .map(let map):
      if hasArguments { throw error("\(name) is not a method but has arguments") }
      if let value = map[name] { return Slot(value: value, isInterface: map.elements == .any) }
      switch templates.options.missingKey {
      case .default: return Slot(value: .missing)
      case .zero: return Slot(value: map.elements.zero, isInterface: map.elements == .any)
      case .error: throw error("map has no entry for key \(GoQuote.quote(name.utf8))")
      }
    case .object(let object):
      var values: [TemplateValue] = []
      for argument in arguments { values.append(plain(try self.argument(argument, dot))) }
      if let piped { values.append(plain(piped)) }
      let call = FunctionCall(name: name, arguments: values, execution: execution)
      let result = try invoke(name, at: (operand.offset, operand.description)) {
        () throws(TemplateError) -> TemplateValue? in
        try execution.pay(object.price, for: call.arguments)
        let result = try object.call(name, call)
        if object.price != .copying { try execution.allocate(bytes: result?.size ?? 0) }
        return result
      }
      if let result { return Slot(value: result) }
      guard let field = object.fields.first(where: { $0.name == name }) else { break }
      if hasArguments { throw error("\(name) has arguments but cannot be invoked as function") }
      return Slot(value: field.value)
    default: break
    }
    throw error("can't evaluate field \(name) in type \(receiver.typeName)")
  }

  /// Functions get nil for what is missing.
  func plain(_ value: TemplateValue) -> TemplateValue { if case .missing = value { .null } else { value } }

  /// Calls a function or method. Errors name the place of the whole call.
  func invoke<Result>(
    _ name: String, at place: @autoclosure @escaping () -> (offset: Int, description: String),
    _ body: () throws(TemplateError) -> Result
  ) throws(TemplateError) -> Result {
    do throws(TemplateError) { return try body() } catch {
      begin(place().offset, place().description)
      throw located(error.within("error calling \(name): "))
    }
  }
}

extension ElementType {
  var zero: TemplateValue {
    switch self {
    case .string: .string("")
    case .int: .int(0)
    case .any, .named: .missing
    }
  }
}

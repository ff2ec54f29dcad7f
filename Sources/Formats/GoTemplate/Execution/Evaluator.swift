internal import Primitives

/// Renders one template of a set.
struct Evaluator {
  /// A value with what Go knows of its type. Elements of maps and lists are of the type `interface {}`, which shows in
  /// error messages.
  struct Slot {
    var value: TemplateValue
    var isInterface = false
    var typeName: String { isInterface ? "interface {}" : value.typeName }
  }

  /// How a list of nodes ended.
  private enum Flow { case next, `break`, `continue` }

  private let template: ParsedTemplate
  let templates: TemplateSet
  let execution: TemplateExecution
  private let data: Slot
  private var variables: [(name: String, slot: Slot)]
  private(set) var output: [UInt8] = []

  init(_ template: ParsedTemplate, _ templates: TemplateSet, _ execution: TemplateExecution, _ data: TemplateValue) {
    self.template = template
    self.templates = templates
    self.execution = execution
    self.data = Slot(value: data)
    variables = [("$", self.data)]
  }

  mutating func run() throws(TemplateError) { _ = try walk(template.nodes, data) }

  // MARK: Errors

  /// Notes what is evaluated, for errors.
  func begin(_ offset: Int, _ description: @autoclosure @escaping () -> String) {
    execution.current = (offset, description)
  }

  func error(_ reason: TemplateErrorReason) -> TemplateError { located(TemplateError(reason)) }

  func located(_ error: TemplateError) -> TemplateError {
    let (offset, description) = execution.current
    let name = GoQuote.quote(template.name.utf8)
    return error.within("template: \(template.source.place(offset)): executing \(name) at <\(description())>: ")
  }

  /// Runs code that does not know where it is in the template.
  func locating<Result>(_ body: () throws(TemplateError) -> Result) throws(TemplateError) -> Result {
    do throws(TemplateError) { return try body() } catch { throw located(error) }
  }

  // MARK: Nodes

  private mutating func walk(_ nodes: [SyntaxNode], _ dot: Slot) throws(TemplateError) -> Flow {
    try locating { () throws(TemplateError) in try execution.enter() }
    defer { execution.leave() }
    for node in nodes {
      try locating { () throws(TemplateError) in try execution.spend(steps: 1) }
      switch node {
      case .text(let text): try write(text)
      case .action(let pipeline):
        let printedNulls = execution.printedNulls
        let value = try evaluate(pipeline, dot)
        let printsMissing = if case .missing = value { pipeline.variables.isEmpty } else { false }
        if printsMissing || execution.printedNulls > printedNulls {
          try locating { () throws(TemplateError) in try execution.noteMissing(pipeline) }
        }
        if pipeline.variables.isEmpty {
          try write(try locating { () throws(TemplateError) in try Printer.text(value, execution) })
        }
      case .branch(let branch):
        let declared = variables.count
        defer { variables.removeLast(variables.count - declared) }
        let flow = try branch.kind == .range ? range(branch, dot) : condition(branch, dot)
        if flow != .next { return flow }
      case .template(let call): try self.call(call, dot)
      case .break: return .break
      case .continue: return .continue
      }
    }
    return .next
  }

  private mutating func write(_ text: [UInt8]) throws(TemplateError) {
    try locating { () throws(TemplateError) in
      try execution.checkOutput(output.count + text.count)
      try execution.spend(steps: text.count / 64)
    }
    output += text
  }

  private mutating func condition(_ branch: Branch, _ dot: Slot) throws(TemplateError) -> Flow {
    let value = try evaluate(branch.pipeline, dot)
    guard value.isTrue else { return try walk(branch.otherwise, dot) }
    return try walk(branch.body, branch.kind == .with ? Slot(value: value) : dot)
  }

  private mutating func range(_ branch: Branch, _ dot: Slot) throws(TemplateError) -> Flow {
    let value = try evaluate(branch.pipeline, dot).underlying
    let declared = variables.count
    let execution = execution
    var count = 0

    /// False if the loop ends.
    func iterate(_ evaluator: inout Evaluator, _ key: TemplateValue, _ element: Slot) throws(TemplateError) -> Bool {
      // The body can be empty.
      try evaluator.locating { () throws(TemplateError) in try execution.spend(steps: 1) }
      count += 1
      evaluator.assign(branch.pipeline, key: key, element)
      defer { evaluator.variables.removeLast(evaluator.variables.count - declared) }
      return try evaluator.walk(branch.body, element) != .break
    }

    switch value {
    case .missing, .null: break
    case .int(let bound, let type):
      if branch.pipeline.variables.count > 1 {
        throw error("can't use \(value: bound) to iterate over more than one variable")
      }
      var index: Int64 = 0
      while index < bound, try iterate(&self, .missing, Slot(value: .int(index, type))) { index += 1 }
    case .list(let list):
      let isInterface = list.elements == .any
      for (index, element) in list.values.enumerated() {
        guard try iterate(&self, .int(Int64(index)), Slot(value: element, isInterface: isInterface)) else { break }
      }
    case .bytes(let bytes):
      for (index, byte) in bytes.enumerated() {
        guard try iterate(&self, .int(Int64(index)), Slot(value: .uint(UInt64(byte), .uint8))) else { break }
      }
    case .map(let map):
      let entries = try locating { () throws(TemplateError) in try map.sorted(execution) }
      let isInterface = map.elements == .any
      for (key, element) in entries {
        guard try iterate(&self, key.value, Slot(value: element, isInterface: isInterface)) else { break }
      }
    default:
      let text = try text(value)
      throw error("range can't iterate over \(value: text)")
    }
    // An else part is outside of the loop: its `break` belongs to the next one.
    return count == 0 ? try walk(branch.otherwise, dot) : .next
  }

  /// Sets the variables of a range: the element, or the index and the element.
  private mutating func assign(_ pipeline: Pipeline, key: TemplateValue, _ element: Slot) {
    guard let last = pipeline.variables.last else { return }
    var slots = [(last, element)]
    if pipeline.variables.count > 1 { slots.insert((pipeline.variables[0], Slot(value: key)), at: 0) }
    for (name, slot) in slots {
      if pipeline.assigns { _ = change(name, slot) } else { variables.append((name, slot)) }
    }
  }

  private mutating func call(_ node: TemplateNode, _ dot: Slot) throws(TemplateError) {
    begin(node.offset, node.description)
    guard let template = templates[node.name] else {
      throw error("template \(GoQuote.quote(node.name.utf8)) not defined")
    }
    var argument = TemplateValue.missing
    if let pipeline = node.pipeline { argument = try evaluate(pipeline, dot) }
    var evaluator = Evaluator(template, templates, execution, argument)
    // Passes the output on, so that nothing is copied.
    swap(&output, &evaluator.output)
    defer { swap(&output, &evaluator.output) }
    try evaluator.run()
  }

  // MARK: Variables

  /// False if the variable does not exist.
  private mutating func change(_ name: String, _ slot: Slot) -> Bool {
    guard let index = variables.lastIndex(where: { $0.name == name }) else { return false }
    variables[index].slot = slot
    return true
  }

  func variable(_ name: String) throws(TemplateError) -> Slot {
    guard let variable = variables.last(where: { $0.name == name }) else { throw error("undefined variable: \(name)") }
    return variable.slot
  }

  // MARK: Pipelines

  mutating func evaluate(_ pipeline: Pipeline, _ dot: Slot) throws(TemplateError) -> TemplateValue {
    begin(pipeline.offset, pipeline.description)
    try locating { () throws(TemplateError) in try execution.enter() }
    defer { execution.leave() }
    var value: TemplateValue?
    for command in pipeline.commands {
      let result = try evaluate(command, dot, piped: value)
      // Go forgets the type of a nil here, and with it that there was a value.
      if case .null = result { value = .missing } else { value = result }
    }
    let result = value ?? .missing
    // A range declares its variables for each element.
    if !pipeline.isRange {
      for name in pipeline.variables {
        if !pipeline.assigns {
          variables.append((name, Slot(value: result)))
        } else if !change(name, Slot(value: result)) {
          throw error("undefined variable: \(name)")
        }
      }
    }
    return result
  }

  func text(_ value: TemplateValue) throws(TemplateError) -> String {
    String(decoding: try locating { () throws(TemplateError) in try Printer.text(value, execution) }, as: UTF8.self)
  }
}

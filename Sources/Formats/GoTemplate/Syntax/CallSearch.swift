internal import Primitives

/// A call of a function that a template can make when it is rendered.
package struct PlannedCall: Sendable, Equatable {
  package let function: String
  /// With the value of a pipe as the last one. Nil for those that are known only when the template is rendered.
  package let arguments: [String?]

  /// The calls in all branches of a template, and in the templates that it uses. Go's own functions are left out.
  /// - Throws: for syntax errors. Any name counts as a function.
  package static func all(
    in text: String, name: String, options: TemplateSet.Options
  ) throws(TemplateError) -> [PlannedCall] {
    let source = Array(text.utf8)
    let tokens = Lexer.tokens(source, options).filter { $0.kind != .space }
    var functions = FunctionTable()
    var reassigned: StringSet = []
    for (token, next) in zip(tokens, tokens.dropFirst()) {
      guard token.kind == .identifier || token.kind == .variable else { continue }
      let word = String(decoding: source[token.range], as: UTF8.self)
      if token.kind == .identifier { functions.define(word, rest: .any) { _ in .null } }
      if token.kind == .variable, next.kind == .assign { reassigned.insert(word) }
    }
    var templates = TemplateSet(functions: functions, options: options)
    try templates.parse(name, text)
    var search = CallSearch(reassigned: reassigned)
    return search.calls(from: name, in: templates)
  }
}

/// Follows constant texts through variables, pipes, `with`, `template`, `print` and `printf`.
private struct CallSearch {
  private struct Use: Hashable {
    let template: ByteKey
    let dot: ByteKey?
  }

  /// Each variable can double a text, and each template can call itself with a longer one.
  private static let maxTextBytes = 4096
  private static let maxUsesWithText = 100

  /// Their value depends on the branches that were taken.
  private let reassigned: StringSet
  private var found: [PlannedCall] = []
  private var variables: StringMap<String> = [:]
  private var seen: Set<Use> = []
  private var waiting: [(name: String, dot: String?)] = []

  init(reassigned: StringSet) { self.reassigned = reassigned }

  mutating func calls(from name: String, in templates: TemplateSet) -> [PlannedCall] {
    use(name, dot: nil)
    while let next = waiting.popLast() {
      variables = [:]
      variables["$"] = next.dot
      visit(templates[next.name]?.nodes ?? [], dot: next.dot)
    }
    return found
  }

  private mutating func use(_ name: String, dot: String?) {
    let dot = seen.count < Self.maxUsesWithText ? dot : nil
    if seen.insert(Use(template: ByteKey(name), dot: dot.map { ByteKey($0) })).inserted { waiting.append((name, dot)) }
  }

  private mutating func visit(_ nodes: [SyntaxNode], dot: String?) {
    let outer = variables
    defer { variables = outer }
    for node in nodes {
      switch node {
      case .text, .break, .continue: break
      case .action(let pipeline): _ = value(pipeline, dot: dot)
      case .template(let call):
        let data = call.pipeline.flatMap { value($0, dot: dot) }
        use(call.name, dot: data)
      case .branch(let branch):
        let before = variables
        let result = value(branch.pipeline, dot: dot)
        visit(branch.body, dot: branch.kind == .if ? dot : branch.kind == .with ? result : nil)
        visit(branch.otherwise, dot: dot)
        variables = before
      }
    }
  }

  private mutating func value(_ pipeline: Pipeline, dot: String?) -> String? {
    var result: String?
    for (index, command) in pipeline.commands.enumerated() {
      guard let first = command.operands.first else { continue }
      var arguments = command.operands.dropFirst().map { value($0, dot: dot) }
      if index > 0 { arguments.append(result) }
      if case .function(let name) = first.kind {
        result = call(name, arguments)
      } else {
        result = value(first, dot: dot)
      }
    }
    for name in pipeline.variables { variables[name] = pipeline.isRange ? nil : result }
    return result
  }

  private mutating func value(_ operand: Operand, dot: String?) -> String? {
    switch operand.kind {
    case .string(let text, _): return text.validText
    case .dot: return dot
    case .variable(let name, let fields): return fields.isEmpty && !reassigned.contains(name) ? variables[name] : nil
    case .function(let name): return call(name, [])
    case .pipeline(let pipeline): return value(pipeline, dot: dot)
    case .chain(let operand, _):
      _ = value(operand, dot: dot)
      return nil
    case .null, .bool, .number, .field: return nil
    }
  }

  private mutating func call(_ name: String, _ arguments: [String?]) -> String? {
    guard GoFunctions.contains(name) else {
      found.append(PlannedCall(function: name, arguments: arguments))
      return nil
    }
    let texts = arguments.compactMap(\.self)
    guard texts.count == arguments.count, texts.reduce(0, { $0 + $1.utf8.count }) <= Self.maxTextBytes else {
      return nil
    }
    return name == "print" ? texts.joined() : name == "printf" ? Self.formatted(texts) : nil
  }

  /// Nil for verbs other than `%s` and `%v`.
  private static func formatted(_ texts: [String]) -> String? {
    guard var format = texts.first.map({ Array($0.utf8)[...] }) else { return nil }
    var values = texts.dropFirst()
    var result: [UInt8] = []
    while let byte = format.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        result.append(byte)
        continue
      }
      guard let verb = format.popFirst(), "sv".utf8.contains(verb), let value = values.popFirst() else { return nil }
      result += value.utf8
    }
    return values.isEmpty ? String(decoding: result, as: UTF8.self) : nil
  }
}

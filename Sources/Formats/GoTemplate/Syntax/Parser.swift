internal import Primitives

/// Builds the nodes of a template and of those that it defines. Error messages are Go's.
struct Parser {
  /// Blocks and parentheses can be nested this deeply.
  private static let maxDepth = 100

  private let origin: TemplateSource
  private let source: [UInt8]
  private let functions: FunctionTable
  private let tokens: [Token]
  private var next = 0
  private var depth = 0
  private var ranges = 0
  /// The declared variables. Blocks remove theirs when they end.
  private var variables = DeclaredVariables()
  private var definitions: [ParsedTemplate] = []

  private init(_ source: TemplateSource, _ functions: FunctionTable, _ options: TemplateSet.Options) {
    origin = source
    self.source = source.bytes
    self.functions = functions
    tokens = Lexer.tokens(source.bytes, options)
  }

  /// The templates that the text defines, and the template itself.
  static func parse(
    _ source: TemplateSource, functions: FunctionTable, options: TemplateSet.Options
  ) throws(TemplateError) -> [ParsedTemplate] {
    var parser = Parser(source, functions, options)
    let nodes = try parser.topLevel()
    try parser.add(ParsedTemplate(name: source.name, source: source, nodes: nodes))
    return parser.definitions
  }

  /// A text can define each name once. Empty definitions don't count.
  private mutating func add(_ template: ParsedTemplate) throws(TemplateError) {
    guard let same = definitions.firstIndex(where: { $0.name == template.name }) else {
      definitions.append(template)
      return
    }
    if template.isEmpty { return }
    guard definitions[same].isEmpty else {
      throw error("template: multiple definition of template \(GoQuote.quote(template.name.utf8))")
    }
    definitions[same] = template
  }

  // MARK: Tokens

  private mutating func take() -> Token {
    let token = tokens[next]
    if next < tokens.count - 1 { next += 1 }
    return token
  }

  private var peek: Token { tokens[next] }

  private mutating func skipSpace() { while peek.kind == .space { next += 1 } }

  private var peekNonSpace: Token {
    mutating get {
      skipSpace()
      return peek
    }
  }

  private mutating func takeNonSpace() -> Token {
    skipSpace()
    return take()
  }

  private func text(_ token: Token) -> String { String(decoding: source[token.range], as: UTF8.self) }

  private func error(_ message: String, at token: Token? = nil) -> TemplateError {
    TemplateError("\(message)").within("template: \(origin.name):\((token ?? peek).line): ")
  }

  private func unexpected(_ token: Token, in context: String) -> TemplateError {
    switch token.kind {
    case .error(let message): error(message, at: token)
    case .end: error("unexpected EOF", at: token)
    case .keyword, .dot: error("unexpected <\(text(token))> in \(context)", at: token)
    default: error("unexpected \(GoQuote.quote(source[token.range])) in \(context)", at: token)
    }
  }

  // MARK: Nodes

  /// What ended a list of nodes.
  private enum Ending { case end, `else` }

  private mutating func topLevel() throws(TemplateError) -> [SyntaxNode] {
    var nodes: [SyntaxNode] = []
    while peek.kind != .end {
      if case .leftDelimiter = peek.kind {
        let start = next
        _ = take()
        if isKeyword(peekNonSpace, "define") {
          _ = take()
          try define()
          continue
        }
        next = start
      }
      switch try node() {
      case .node(let node): nodes.append(node)
      case .ending(.end, let token): throw error("unexpected {{end}}", at: token)
      case .ending(.else, let token): throw error("unexpected {{else}}", at: token)
      }
    }
    return nodes
  }

  private func isKeyword(_ token: Token, _ word: String) -> Bool { token.kind == .keyword && text(token) == word }

  private mutating func define() throws(TemplateError) {
    let context = "define clause"
    let token = takeNonSpace()
    let name = try templateName(token, context)
    let end = takeNonSpace()
    guard end.kind == .rightDelimiter else { throw unexpected(end, in: context) }
    try addDefinition(name)
  }

  /// A template inside the text. It sees none of the variables around it.
  private mutating func addDefinition(_ name: String) throws(TemplateError) {
    let outer = (variables, ranges)
    variables = DeclaredVariables()
    ranges = 0
    let (nodes, ending) = try list()
    guard ending == .end else { throw error("unexpected {{else}} in define clause") }
    (variables, ranges) = outer
    try add(ParsedTemplate(name: name, source: origin, nodes: nodes))
  }

  private enum Parsed {
    case node(SyntaxNode)
    case ending(Ending, Token)
  }

  private mutating func list() throws(TemplateError) -> ([SyntaxNode], Ending) {
    depth += 1
    defer { depth -= 1 }
    guard depth <= Self.maxDepth else { throw error("too deeply nested") }
    var nodes: [SyntaxNode] = []
    while peek.kind != .end {
      switch try node() {
      case .node(let node): nodes.append(node)
      case .ending(let ending, _): return (nodes, ending)
      }
    }
    throw error("unexpected EOF")
  }

  private mutating func node() throws(TemplateError) -> Parsed {
    let token = take()
    switch token.kind {
    case .text: return .node(.text(Array(source[token.range])))
    case .leftDelimiter: return try action()
    default: throw unexpected(token, in: "input")
    }
  }

  private mutating func action() throws(TemplateError) -> Parsed {
    let token = peekNonSpace
    if token.kind == .keyword {
      switch text(token) {
      case "block":
        _ = take()
        return .node(try block())
      case "break", "continue":
        _ = take()
        let word = text(token)
        let end = takeNonSpace()
        guard end.kind == .rightDelimiter else { throw unexpected(end, in: "{{\(word)}}") }
        guard ranges > 0 else { throw error("{{\(word)}} outside {{range}}", at: token) }
        return .node(word == "break" ? .break : .continue)
      case "else":
        _ = take()
        // The parser of the branch reads a condition after `else`.
        let following = peekNonSpace
        if isKeyword(following, "if") || isKeyword(following, "with") { return .ending(.else, token) }
        _ = take()
        guard following.kind == .rightDelimiter else { throw unexpected(following, in: "else") }
        return .ending(.else, token)
      case "end":
        _ = take()
        let end = takeNonSpace()
        guard end.kind == .rightDelimiter else { throw unexpected(end, in: "end") }
        return .ending(.end, token)
      case "if", "with", "range":
        _ = take()
        return .node(.branch(try branch(Branch.Kind(rawValue: text(token)) ?? .if)))
      case "template":
        _ = take()
        return .node(try templateCall())
      default: break
      }
    }
    // Variables that an action declares live until the enclosing block ends.
    return .node(.action(try pipeline("command", until: .rightDelimiter)))
  }

  private mutating func branch(_ kind: Branch.Kind) throws(TemplateError) -> Branch {
    let declared = variables.count
    defer { variables.keep(declared) }
    let pipeline = try pipeline(kind.rawValue, until: .rightDelimiter)
    if kind == .range { ranges += 1 }
    let (body, ending) = try list()
    if kind == .range { ranges -= 1 }
    guard ending == .else else { return Branch(kind: kind, pipeline: pipeline, body: body, otherwise: []) }
    // `{{else if …}}` is a branch of its own in the else part, and shares the end.
    let following = tokens[next]
    if following.kind == .keyword, tokens[next - 1].kind != .rightDelimiter {
      guard text(following) == kind.rawValue, kind != .range else {
        throw error("unexpected <\(text(following))> in \(kind == .range ? "else" : "input")", at: following)
      }
      _ = take()
      depth += 1
      defer { depth -= 1 }
      guard depth <= Self.maxDepth else { throw error("too deeply nested") }
      return Branch(kind: kind, pipeline: pipeline, body: body, otherwise: [.branch(try branch(kind))])
    }
    let (otherwise, last) = try list()
    guard last == .end else { throw error("expected end; found {{else}}") }
    return Branch(kind: kind, pipeline: pipeline, body: body, otherwise: otherwise)
  }

  /// `{{block "name" pipeline}}` defines a template and calls it.
  private mutating func block() throws(TemplateError) -> SyntaxNode {
    let context = "block clause"
    let token = takeNonSpace()
    let name = try templateName(token, context)
    let pipeline = try pipeline(context, until: .rightDelimiter)
    try addDefinition(name)
    return .template(TemplateNode(offset: token.range.lowerBound, name: name, source: text(token), pipeline: pipeline))
  }

  private mutating func templateCall() throws(TemplateError) -> SyntaxNode {
    let context = "template clause"
    let token = takeNonSpace()
    let name = try templateName(token, context)
    var argument: Pipeline?
    if peekNonSpace.kind == .rightDelimiter {
      _ = take()
    } else {
      argument = try pipeline(context, until: .rightDelimiter)
    }
    return .template(TemplateNode(offset: token.range.lowerBound, name: name, source: text(token), pipeline: argument))
  }

  private func templateName(_ token: Token, _ context: String) throws(TemplateError) -> String {
    guard token.kind == .string || token.kind == .rawString else { throw unexpected(token, in: context) }
    guard let name = GoQuote.unquote(source[token.range]) else { throw error("invalid syntax", at: token) }
    return name.text
  }

  // MARK: Pipelines

  private mutating func pipeline(
    _ context: String, until end: Token.Kind
  ) throws(TemplateError) -> Pipeline {
    depth += 1
    defer { depth -= 1 }
    guard depth <= Self.maxDepth else { throw error("too deeply nested") }
    let offset = peekNonSpace.range.lowerBound
    let (declared, assigns) = try declarations(context)
    var commands: [PipelineCommand] = []
    var endsWithPipe = false
    while true {
      let token = peekNonSpace
      if token.kind == end {
        _ = take()
        guard !commands.isEmpty else { throw error("missing value for \(context)", at: token) }
        for (index, command) in commands.enumerated().dropFirst() {
          switch command.operands[0].kind {
          case .bool, .dot, .null, .number, .string:
            throw error("non executable command in pipeline stage \(index + 1)", at: token)
          default: break
          }
        }
        if !assigns { variables.declare(declared) }
        return Pipeline(
          offset: offset, variables: declared, assigns: assigns, isRange: context == "range",
          endsWithPipe: endsWithPipe, commands: commands)
      }
      switch token.kind {
      case .bool, .characterConstant, .dot, .field, .identifier, .number, .string, .rawString, .variable,
        .leftParenthesis:
        commands.append(try command())
        endsWithPipe = tokens[next - 1].kind == .pipe
      case .keyword where text(token) == "nil": commands.append(try command())
      default: throw unexpected(token, in: context)
      }
    }
  }

  /// `$v :=`, `$v =`, or in a range `$k, $v :=`.
  private mutating func declarations(_ context: String) throws(TemplateError) -> ([String], assigns: Bool) {
    var names: [String] = []
    while peekNonSpace.kind == .variable {
      let start = next
      let variable = take()
      let following = peekNonSpace
      if following.kind == .declare || following.kind == .assign {
        _ = take()
        names.append(text(variable))
        return (names, following.kind == .assign)
      }
      guard following.kind == .character, text(following) == "," else {
        // The variable is a value.
        next = start
        break
      }
      _ = take()
      names.append(text(variable))
      guard context == "range", names.count < 2 else { throw error("too many declarations in \(context)") }
      let second = peekNonSpace
      switch second.kind {
      case .variable, .rightDelimiter, .rightParenthesis: continue
      default: throw error("range can only initialize variables")
      }
    }
    return (names, false)
  }

  private mutating func command() throws(TemplateError) -> PipelineCommand {
    let offset = peekNonSpace.range.lowerBound
    var operands: [Operand] = []
    while true {
      if let operand = try operand() { operands.append(operand) }
      let token = take()
      switch token.kind {
      case .space: continue
      case .rightDelimiter, .rightParenthesis: next -= 1
      case .pipe: break
      default: throw unexpected(token, in: "operand")
      }
      guard !operands.isEmpty else { throw error("empty command", at: token) }
      return PipelineCommand(offset: offset, operands: operands)
    }
  }

  private mutating func operand() throws(TemplateError) -> Operand? {
    guard let term = try term() else { return nil }
    guard peek.kind == .field else { return term }
    // Errors of `.a.b` are reported at the second field, like in Go.
    let offset = peek.range.lowerBound
    var names: [String] = []
    while peek.kind == .field { names.append(String(text(take()).dropFirst())) }
    switch term.kind {
    case .field(let first): return Operand(offset: offset, kind: .field(first + names))
    case .variable(let name, let first): return Operand(offset: offset, kind: .variable(name, first + names))
    case .bool, .string, .number, .null, .dot:
      throw error("unexpected . after term \(GoQuote.quote(Array(term.description.utf8)[...]))")
    default: return Operand(offset: offset, kind: .chain(term, names))
    }
  }

  private mutating func term() throws(TemplateError) -> Operand? {
    let token = peekNonSpace
    let offset = token.range.lowerBound
    func operand(_ kind: Operand.Kind) -> Operand { Operand(offset: offset, kind: kind) }
    switch token.kind {
    case .identifier:
      _ = take()
      let name = text(token)
      guard functions[name] != nil || GoFunctions.contains(name) else {
        throw error("function \(GoQuote.quote(source[token.range])) not defined", at: token)
      }
      return operand(.function(name))
    case .dot:
      _ = take()
      return operand(.dot)
    case .keyword where text(token) == "nil":
      _ = take()
      return operand(.null)
    case .variable:
      _ = take()
      let name = text(token)
      guard variables.contains(name) else {
        throw error("undefined variable \(GoQuote.quote(source[token.range]))", at: token)
      }
      return operand(.variable(name, []))
    case .field:
      _ = take()
      return operand(.field([String(text(token).dropFirst())]))
    case .bool:
      _ = take()
      return operand(.bool(text(token) == "true"))
    case .number, .characterConstant:
      _ = take()
      return operand(.number(try number(token), text(token)))
    case .string, .rawString:
      _ = take()
      guard let value = GoQuote.unquote(source[token.range]) else { throw error("invalid syntax", at: token) }
      return operand(.string(value, text(token)))
    case .leftParenthesis:
      _ = take()
      return operand(.pipeline(try pipeline("parenthesized pipeline", until: .rightParenthesis)))
    default: return nil
    }
  }

  private func number(_ token: Token) throws(TemplateError) -> TemplateValue {
    let text = text(token)
    if token.kind == .characterConstant {
      guard let value = GoQuote.unquote(source[token.range]) else { throw error("invalid syntax", at: token) }
      let (scalar, length) = UTF8Decoding.first(value.bytes[...])
      guard length == value.bytes.count, length > 0 else {
        throw error("malformed character constant: \(text)", at: token)
      }
      return .int(Int64(scalar.value))
    }
    switch GoNumber.value(text) {
    case .int(let value): return .int(value)
    case .float(let value): return .float(value)
    case .overflow: throw error("integer overflow: \(GoQuote.quote(source[token.range]))", at: token)
    case .invalid: throw error("illegal number syntax: \(GoQuote.quote(source[token.range]))", at: token)
    }
  }
}

internal import Primitives

/// A part of a parsed template.
indirect enum SyntaxNode: Sendable {
  case text([UInt8])
  /// Prints the pipeline's value, unless it declares variables.
  case action(Pipeline)
  case branch(Branch)
  case template(TemplateNode)
  case `break`
  case `continue`
}

/// `if`, `with` or `range`.
struct Branch: Sendable {
  enum Kind: String, Sendable { case `if`, with, range }
  let kind: Kind
  let pipeline: Pipeline
  let body: [SyntaxNode]
  let otherwise: [SyntaxNode]
}

/// `template "name" pipeline`
struct TemplateNode: Sendable {
  let offset: Int
  let name: String
  /// The name as written, with its quotes.
  let source: String
  let pipeline: Pipeline?
}

struct Pipeline: Sendable {
  let offset: Int
  let variables: [String]
  /// `$v = …` instead of `$v := …`.
  let assigns: Bool
  /// A range sets the variables for each element.
  let isRange: Bool
  /// Whether nothing follows the last `|`.
  let endsWithPipe: Bool
  let commands: [PipelineCommand]
}

struct PipelineCommand: Sendable {
  let offset: Int
  let operands: [Operand]
}

struct Operand: Sendable {
  indirect enum Kind: Sendable {
    case dot
    case null
    case bool(Bool)
    /// The text is the number as written.
    case number(TemplateValue, String)
    /// The text is the string as written.
    case string(ByteString, String)
    case field([String])
    case variable(String, [String])
    case function(String)
    case pipeline(Pipeline)
    /// Fields of the result of an operand in parentheses.
    case chain(Operand, [String])
  }

  /// Where errors of this operand are reported, as an index into the template.
  let offset: Int
  let kind: Kind
}

// MARK: Texts for error messages

extension TemplateNode: CustomStringConvertible {
  var description: String { "{{template \(source)\(pipeline.map { " \($0)" } ?? "")}}" }
}

extension Pipeline: CustomStringConvertible {
  var description: String {
    let declaration = variables.isEmpty ? "" : variables.joined(separator: ", ") + (assigns ? " = " : " := ")
    return declaration + commands.map(\.description).joined(separator: " | ")
  }
}

extension PipelineCommand: CustomStringConvertible {
  var description: String { operands.map(\.description).joined(separator: " ") }
}

extension Operand: CustomStringConvertible {
  var description: String {
    switch kind {
    case .dot: "."
    case .null: "nil"
    case .bool(let value): value ? "true" : "false"
    case .number(_, let text), .string(_, let text): text
    case .field(let names): names.map { "." + $0 }.joined()
    case .variable(let name, let fields): name + fields.map { "." + $0 }.joined()
    case .function(let name): name
    case .pipeline(let pipeline): "(\(pipeline))"
    case .chain(let operand, let names): operand.description + names.map { "." + $0 }.joined()
    }
  }
}

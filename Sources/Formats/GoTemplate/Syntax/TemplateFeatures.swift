internal import Primitives

/// Parts of the language that a template uses. Programs that need only simple templates can refuse the others.
package struct TemplateFeatures: OptionSet, Sendable {
  package let rawValue: Int
  package init(rawValue: Int) { self.rawValue = rawValue }

  /// `range`, `with`, `define`, `block` and `template`.
  package static let blocks = TemplateFeatures(rawValue: 1)
  /// `.` and `$` as values.
  package static let wholeData = TemplateFeatures(rawValue: 2)
  /// `.a.b`, `(f).a` and methods with arguments.
  package static let structures = TemplateFeatures(rawValue: 4)
  package static let fractions = TemplateFeatures(rawValue: 8)
  /// Literals that are not UTF-8.
  package static let binaryText = TemplateFeatures(rawValue: 16)
  /// What Go accepts, but what always is or hides an error: a value after an undeclared variable, a pipe without a next
  /// command, or arguments of a value.
  package static let likelyErrors = TemplateFeatures(rawValue: 32)
}

/// Collects the features of a template.
struct FeatureSearch {
  private(set) var features: TemplateFeatures = []
  private var variables: [String] = []

  mutating func visit(_ nodes: [SyntaxNode]) {
    let declared = variables.count
    defer { variables.removeLast(variables.count - declared) }
    for node in nodes {
      switch node {
      case .text, .break, .continue: break
      case .action(let pipeline): visit(pipeline)
      case .template: features.insert(.blocks)
      case .branch(let branch):
        if branch.kind != .if { features.insert(.blocks) }
        let outer = variables.count
        visit(branch.pipeline)
        visit(branch.body)
        visit(branch.otherwise)
        variables.removeLast(variables.count - outer)
      }
    }
  }

  private mutating func visit(_ pipeline: Pipeline) {
    for command in pipeline.commands { for operand in command.operands { visit(operand) } }
    if pipeline.endsWithPipe { features.insert(.likelyErrors) }
    for (index, command) in pipeline.commands.enumerated() where command.operands.count > 1 || index > 0 {
      if case .function? = command.operands.first?.kind { continue }
      features.insert(.likelyErrors)
    }
    for name in pipeline.variables {
      if pipeline.assigns, !variables.contains(name) { features.insert(.likelyErrors) }
      variables.append(name)
    }
  }

  private mutating func visit(_ operand: Operand) {
    switch operand.kind {
    case .dot: features.insert(.wholeData)
    case .null: features.insert(.likelyErrors)
    case .bool, .function: break
    case .number(let value, _): if case .float = value { features.insert(.fractions) }
    case .string(let text, _): if text.validText == nil { features.insert(.binaryText) }
    case .field(let names): if names.count > 1 { features.insert(.structures) }
    case .variable(let name, let names):
      // "$.a" is the same as ".a".
      if name == "$", names.isEmpty { features.insert(.wholeData) }
      if names.count > (name == "$" ? 1 : 0) { features.insert(.structures) }
    case .pipeline(let pipeline): visit(pipeline)
    case .chain(let operand, _):
      features.insert(.structures)
      visit(operand)
    }
  }
}

extension TemplateSet {
  /// The features of a template of the set.
  package func features(of name: String) -> TemplateFeatures {
    var search = FeatureSearch()
    search.visit(self[name]?.nodes ?? [])
    return search.features
  }
}

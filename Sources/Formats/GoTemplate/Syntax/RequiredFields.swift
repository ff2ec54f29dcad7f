internal import Primitives

extension TemplateSet {
  /// The fields of its data that a template always needs, such as `["Secrets", "user"]` for `.Secrets.user` and for
  /// `get .Secrets "user"`. Branches, variables and actions with a fallback can do without theirs, so they are left out.
  package func requiredFields(of name: String) -> [[String]] {
    (self[name]?.nodes ?? []).flatMap { node -> [[String]] in
      guard case .action(let pipeline) = node, pipeline.variables.isEmpty else { return [] }
      return pipeline.requiredFields
    }
  }
}

extension Pipeline {
  private static let fallbacks: StringSet = [
    "all", "and", "any", "coalesce", "default", "empty", "eq", "kindIs", "ne", "not", "or", "ternary",
  ]

  fileprivate var requiredFields: [[String]] {
    commands.contains { $0.function.map(Self.fallbacks.contains) ?? false } ? [] : commands.flatMap(\.requiredFields)
  }
}

extension PipelineCommand {
  fileprivate var function: String? { if case .function(let name)? = operands.first?.kind { name } else { nil } }

  fileprivate var requiredFields: [[String]] {
    if function == "get" || function == "index", operands.count == 3, let map = operands[1].field,
      case .string(let key, _) = operands[2].kind, let key = key.validText
    {
      return [map + [key]]
    }
    return operands.flatMap { operand in
      if case .pipeline(let inner) = operand.kind { inner.requiredFields } else { operand.field.map { [$0] } ?? [] }
    }
  }
}

extension Operand {
  fileprivate var field: [String]? {
    switch kind {
    case .field(let names): names
    case .variable(let name, let names): name == "$" && !names.isEmpty ? names : nil
    default: nil
    }
  }
}

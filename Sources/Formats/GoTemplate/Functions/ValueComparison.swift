internal import Primitives

/// Go's rules for `eq`, `lt` and the others: only values of the same kind compare, without conversion.
enum ValueComparison {
  private enum Simple {
    case bool(Bool)
    case int(Int64)
    case uint(UInt64)
    case float(Double)
    case string(ByteString)

    init?(_ value: TemplateValue) {
      switch value.underlying {
      case .bool(let value): self = .bool(value)
      case .int(let value, _): self = .int(value)
      case .uint(let value, _): self = .uint(value)
      case .float(let value): self = .float(value)
      case .string(let value): self = .string(value)
      case .number(let text): self = .string(ByteString(text))
      default: return nil
      }
    }
  }

  private static func incompatible(_ a: TemplateValue, _ b: TemplateValue) -> TemplateError {
    TemplateError("incompatible types for comparison: \(a.typeName) and \(b.typeName)")
  }

  static func areEqual(
    _ a: TemplateValue, _ b: TemplateValue, _ call: FunctionCall
  ) throws(TemplateError) -> Bool {
    switch (Simple(a), Simple(b)) {
    case (.bool(let a)?, .bool(let b)?): return a == b
    case (.int(let a)?, .int(let b)?): return a == b
    case (.uint(let a)?, .uint(let b)?): return a == b
    case (.int(let a)?, .uint(let b)?), (.uint(let b)?, .int(let a)?): return a >= 0 && UInt64(a) == b
    case (.float(let a)?, .float(let b)?): return a == b
    case (.string(let a)?, .string(let b)?): return a == b
    case (nil, nil): break
    default:
      if a.isNull || b.isNull { return false }
      throw incompatible(a, b)
    }
    if a.isNull || b.isNull { return a.isNull == b.isNull }
    if case .object(let first) = a, case .object(let second) = b, first.typeName == second.typeName {
      return try a.printed(call.execution) == b.printed(call.execution)
    }
    let text = try a.printed(call.execution).text
    throw TemplateError("non-comparable type \(value: text): \(a.typeName)")
  }

  static func isLess(_ a: TemplateValue, _ b: TemplateValue) throws(TemplateError) -> Bool {
    guard let first = Simple(a), let second = Simple(b) else { throw TemplateError("invalid type for comparison") }
    switch (first, second) {
    case (.int(let a), .int(let b)): return a < b
    case (.uint(let a), .uint(let b)): return a < b
    case (.int(let a), .uint(let b)): return a < 0 || UInt64(a) < b
    case (.uint(let a), .int(let b)): return b >= 0 && a < UInt64(b)
    case (.float(let a), .float(let b)): return a < b
    case (.string(let a), .string(let b)): return a < b
    case (.bool, .bool): throw TemplateError("invalid type for comparison")
    default: throw incompatible(a, b)
    }
  }
}

extension TemplateValue {
  package var isNull: Bool {
    switch self {
    case .null, .missing: true
    default: false
    }
  }
}

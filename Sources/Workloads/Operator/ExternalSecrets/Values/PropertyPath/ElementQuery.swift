internal import JSONText
internal import Primitives

/// What `#(…)` looks for in a list: `name=="web"`, `age>40`, `name%"w*"`, or only `name`.
struct ElementQuery: Sendable {
  enum Comparison: String, Sendable {
    case equal = "=="
    case notEqual = "!="
    case less = "<"
    case lessOrEqual = "<="
    case greater = ">"
    case greaterOrEqual = ">="
    case like = "%"
    case notLike = "!%"
  }

  /// Nil for the element itself.
  let path: PropertyPath?
  /// Without one, the path only has to exist.
  let comparison: Comparison?
  let operand: String
  let pattern: NamePattern

  func matches(_ element: JSONValue) -> Bool {
    guard let value = path.map({ $0.value(in: element) }) ?? element else { return false }
    guard let comparison else { return true }
    switch value {
    case .string(let text):
      switch comparison {
      case .like: return pattern.matches(text)
      case .notLike: return !pattern.matches(text)
      default: return compare(text, operand, comparison)
      }
    case .number(let number):
      guard let operand = Double(operand) else { return comparison == .notEqual }
      return compare(number.double, operand, comparison)
    case .bool(let value):
      // False is less than true.
      guard operand == "true" || operand == "false" else { return false }
      return compare(value ? 1 : 0, operand == "true" ? 1 : 0, comparison)
    default: return false
    }
  }

  private func compare<Value: Comparable>(_ a: Value, _ b: Value, _ comparison: Comparison) -> Bool {
    switch comparison {
    case .equal: a == b
    case .notEqual: a != b
    case .less: a < b
    case .lessOrEqual: a <= b
    case .greater: a > b
    case .greaterOrEqual: a >= b
    case .like, .notLike: false
    }
  }
}

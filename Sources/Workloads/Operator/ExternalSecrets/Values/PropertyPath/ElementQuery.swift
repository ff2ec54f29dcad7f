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

  /// The first matching elements; nil if the value is not a list.
  func select(from list: JSONValue, limit: Int, _ budget: NameBudget) throws(SyncFailure) -> [JSONValue]? {
    guard let elements = list.arrayValue else { return nil }
    var found: [JSONValue] = []
    for element in elements where found.count < limit {
      var value: JSONValue? = element
      if let path { value = try path.value(in: element, budget) }
      guard let value else { continue }
      if let text = value.stringValue { try budget.spend(text.utf8.count + pattern.steps(for: text)) }
      if matches(value) { found.append(element) }
    }
    return found
  }

  private func matches(_ value: JSONValue) -> Bool {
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

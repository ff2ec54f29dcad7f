internal import Primitives
package import RegularExpression

/// The work that the regular expressions of one object may do. A resource chooses how many there are, and its server
/// chooses the names that they search.
package final class PatternBudget {
  package struct Failure: Error, CustomStringConvertible {
    package let description: String
  }

  /// The matcher reports its work in portions of this size, and does not report the rest.
  private static let portion = 10_000

  /// About two seconds.
  private var steps = 20_000_000

  package init() {}

  package func spend(_ count: Int) throws(Failure) {
    guard count <= steps else {
      throw Failure(description: "the regular expressions, rewrites and properties need too much work")
    }
    steps -= count
  }

  package func compile(_ pattern: String) throws(Failure) -> RegularExpression {
    try spend(pattern.utf8.count * 100)
    let expression: RegularExpression
    do throws(RegularExpressionError) { expression = try RegularExpression(pattern) } catch {
      throw Failure(description: error.description)
    }
    // A search keeps the positions of all groups for each instruction.
    try spend(expression.size * expression.groupNames.count * 20)
    return expression
  }

  package func finds(_ expression: RegularExpression, in text: String) throws(Failure) -> Bool {
    try !matches(expression, in: Array(text.utf8), limit: 1).isEmpty
  }

  package func matches(
    _ expression: RegularExpression, in input: [UInt8], limit: Int = .max
  ) throws(Failure) -> [RegularExpression.Match] {
    let weight = 1 + expression.groupNames.count / 8
    try spend(input.count + min(Self.portion, expression.size * (input.count + 1)) * weight)
    return try expression.matches(in: input, limit: limit) { (work: Int) throws(Failure) in try spend(work * weight) }
  }
}

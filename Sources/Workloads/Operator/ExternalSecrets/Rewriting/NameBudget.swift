internal import GoTemplate
internal import Primitives
internal import Reconciliation
internal import RegularExpression

/// The work that one object may spend on finding values and rewriting names, in all its entries together.
package final class NameBudget {
  var templates = TemplateBudget()
  private let patterns = PatternBudget()

  package init() {}

  func spend(_ steps: Int) throws(SyncFailure) {
    try budgeted { () throws(PatternBudget.Failure) in try patterns.spend(steps) }
  }

  func compile(_ pattern: String) throws(SyncFailure) -> RegularExpression {
    try budgeted { () throws(PatternBudget.Failure) in try patterns.compile(pattern) }
  }

  func finds(_ expression: RegularExpression, in text: String) throws(SyncFailure) -> Bool {
    try budgeted { () throws(PatternBudget.Failure) in try patterns.finds(expression, in: text) }
  }

  func matches(_ expression: RegularExpression, in input: [UInt8]) throws(SyncFailure) -> [RegularExpression.Match] {
    try budgeted { () throws(PatternBudget.Failure) in try patterns.matches(expression, in: input) }
  }

  private func budgeted<Result>(_ body: () throws(PatternBudget.Failure) -> Result) throws(SyncFailure) -> Result {
    do throws(PatternBudget.Failure) { return try body() } catch { throw SyncFailure(error.description) }
  }
}

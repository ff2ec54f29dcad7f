internal import Primitives
internal import Reconciliation
internal import RegularExpression

/// Selects fields of the source by their names.
struct FieldFilter {
  private var includes: [RegularExpression] = []
  private var excludes: [RegularExpression] = []
  private let budget = PatternBudget()

  /// Selects all fields.
  static var all: FieldFilter { FieldFilter() }

  private init() {}

  init(includes: [String], excludes: [String]) throws(Interruption) {
    self.includes = try expressions(includes)
    self.excludes = try expressions(excludes)
  }

  func admits(_ name: String) throws(Interruption) -> Bool {
    do throws(PatternBudget.Failure) {
      for expression in excludes where try budget.finds(expression, in: name) { return false }
      for expression in includes where try budget.finds(expression, in: name) { return true }
      return includes.isEmpty
    } catch { throw .failed(reason: "SecretDataBuilderError", "includes and excludes: \(error)") }
  }

  private func expressions(_ patterns: [String]) throws(Interruption) -> [RegularExpression] {
    var expressions: [RegularExpression] = []
    for pattern in patterns {
      do { expressions.append(try budget.compile(pattern)) } catch {
        throw .failed(reason: "SecretDataBuilderError", "invalid regular expression \"\(pattern)\": \(error)")
      }
    }
    return expressions
  }
}

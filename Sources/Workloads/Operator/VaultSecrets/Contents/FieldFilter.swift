internal import Primitives
internal import Reconciliation
internal import RegularExpression

/// Selects fields of the source by their names.
struct FieldFilter {
  private let includes: [RegularExpression]
  private let excludes: [RegularExpression]

  /// Selects all fields.
  static let all = FieldFilter()

  private init() {
    includes = []
    excludes = []
  }

  init(includes: [String], excludes: [String]) throws(Interruption) {
    self.includes = try Self.expressions(includes)
    self.excludes = try Self.expressions(excludes)
  }

  func admits(_ name: String) -> Bool {
    if excludes.contains(where: { $0.firstMatch(in: name) != nil }) { return false }
    return includes.isEmpty || includes.contains { $0.firstMatch(in: name) != nil }
  }

  private static func expressions(_ patterns: [String]) throws(Interruption) -> [RegularExpression] {
    var expressions: [RegularExpression] = []
    for pattern in patterns {
      do { expressions.append(try RegularExpression(pattern)) } catch {
        throw .failed(reason: "SecretDataBuilderError", "invalid regular expression \"\(pattern)\": \(error)")
      }
    }
    return expressions
  }
}

internal import Primitives

/// A condition on named fields, such as `mount_type == "kv" and not (operation in "list" or path contains "ci/")`.
///
/// The precedence is `not`, `and`, `or`. Values are words, or quoted with `"` or `` ` ``. `"x" in path` and `path
/// contains "x"` both test whether the field contains this text.
package indirect enum Filter<Field: FilterField>: Sendable, Equatable {
  case equals(Field, String)
  case contains(Field, String)
  case isEmpty(Field)
  case not(Filter)
  case all([Filter])
  case any([Filter])

  package init(_ text: String) throws(FilterSyntaxError) { self = try FilterParser<Field>.parse(text) }

  package func matches(_ subject: Field.Subject) -> Bool {
    switch self {
    case .equals(let field, let text): field.value(of: subject) == text
    case .contains(let field, let text): field.value(of: subject).contains(text)
    case .isEmpty(let field): field.value(of: subject).isEmpty
    case .not(let inner): !inner.matches(subject)
    case .all(let parts): parts.allSatisfy { $0.matches(subject) }
    case .any(let parts): parts.contains { $0.matches(subject) }
    }
  }
}

/// The fields that one kind of filter can compare. The raw values are the fields' names in a filter expression.
package protocol FilterField: Sendable, Equatable, CaseIterable, RawRepresentable<String> {
  associatedtype Subject

  static var limits: FilterLimits { get }
  func value(of subject: Subject) -> String
}

package struct FilterLimits: Sendable {
  let bytes: Int
  let depth: Int
  /// Whether unquoted values in a filter expression may contain control characters.
  let allowsControlCharacters: Bool

  package init(bytes: Int, depth: Int, allowsControlCharacters: Bool = false) {
    self.bytes = bytes
    self.depth = depth
    self.allowsControlCharacters = allowsControlCharacters
  }
}

package struct FilterSyntaxError: Error, Equatable {
  package let reason: String

  package init(reason: String) { self.reason = reason }
}

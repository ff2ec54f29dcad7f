internal import Primitives

/// Why a template is invalid or cannot be rendered. Never contains the value of a field.
package struct NameTemplateError: Error, Sendable, Equatable {
  package let reason: String
  init(_ reason: String) { self.reason = reason }
}

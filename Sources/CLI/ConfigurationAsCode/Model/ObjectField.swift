package import JSONText
internal import Primitives

/// A field of a configuration object, as files and the server's API name it.
package struct ObjectField: Sendable {
  package enum FieldType: Sendable, Equatable {
    case text
    case number
    case flag
    /// Seconds, or a text such as `1h30m`.
    case duration
    /// The order does not matter. A text with commas is a list, too.
    case list
    /// Texts in their order, such as SQL statements.
    case statements
    case map
    /// A value that the server accepts but never returns. Exported if the field `impliedBy` is set.
    case secret(impliedBy: String?)
  }

  package let name: String
  package let type: FieldType
  /// What the server stores if the field is not sent.
  package let defaultValue: JSONValue
  /// Whether a change needs a new object.
  package var isFixed = false
  /// Whether the server chooses a value if the field is not sent. Files that do not mention the field accept any value.
  package var isComputed = false
  /// Files that do not mention the field accept any value, and exports have it unless it has its default. So a new field
  /// of the server does not change what existing files do.
  package var isOptional: Bool = false
  /// Whether the field only controls a request. The server does not store it, so it is never compared.
  package var isTransient = false

  init(_ name: String, _ type: FieldType, default defaultValue: JSONValue = .null) {
    self.name = name
    self.type = type
    self.defaultValue = FieldValue.canonical(defaultValue, type)
  }

  package var isSecret: Bool { if case .secret = type { true } else { false } }

  /// The form in which values are compared: files and server spell the same value differently.
  package func canonical(_ value: JSONValue?) -> JSONValue {
    guard let value, !value.isNull else { return defaultValue }
    return FieldValue.canonical(value, type)
  }
}

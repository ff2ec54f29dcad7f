package import JSONText
internal import Primitives

/// What has to happen to one object so that the server has what the files declare.
package struct Change: Sendable {
  package enum Action: Sendable, Equatable {
    case create
    case update
    /// Delete and create, because a fixed field changes.
    case replace
    case delete
  }

  package let action: Action
  /// As declared. For `delete`, as the server has it.
  package let object: ConfigurationObject
  package let previous: ConfigurationObject?
  package var fields: [FieldChange] = []
  /// Whether the values of the object's references are read and sent.
  package var sendsSecrets = false
  /// Why the change cannot be made. Then nothing is changed at all.
  package var refusal: String?
}

/// Canonical values of a field before and after a change.
package struct FieldChange: Sendable, Equatable {
  package let field: String
  package let type: Field.FieldType
  package let old: JSONValue
  package let new: JSONValue
}

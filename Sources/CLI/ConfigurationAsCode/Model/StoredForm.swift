internal import JSONText
internal import Primitives

/// Fields that the server rewrites when it stores them. Without the same rewriting, a plan would never be empty.
enum StoredForm {
  /// - Parameter value: the canonical value of the field's type.
  static func of(_ value: JSONValue, _ field: Field, _ kind: ObjectKind) -> JSONValue {
    switch (kind.name, field.name) {
    case ("mount", "options"): MountFields.withoutDefaultVersion(value)
    case ("aws_secrets_role", "policy_document"): compact(value)
    case ("aws_config", "allowed_sts_header_values"):
      .strings((value.arrayValue ?? []).compactMap { $0.stringValue?.lowercased() }.sorted())
    case ("rabbitmq_role", "vhosts"), ("rabbitmq_role", "vhost_topics"): withoutEmptyTexts(value)
    default: value
    }
  }

  /// JSON without white space.
  private static func compact(_ value: JSONValue) -> JSONValue {
    guard let text = value.stringValue, let document = try? JSONParser.parse(text) else { return value }
    return .string(JSONText(document).string)
  }

  /// A missing permission is the same as an empty one.
  private static func withoutEmptyTexts(_ value: JSONValue) -> JSONValue {
    guard let object = value.objectValue else { return value }
    let members = object.members.filter { $0.value != .string("") }
    return .object(JSONObject(members.map { ($0.name, withoutEmptyTexts($0.value)) }))
  }
}

internal import JSONText
internal import Primitives

/// Fields that the server rewrites when it stores them. Without the same rewriting, a plan would never be empty.
enum StoredForm {
  /// - Parameter value: the canonical value of the field's type.
  static func of(_ value: JSONValue, _ field: ObjectField, _ kind: ObjectKind) -> JSONValue {
    switch (kind.name, field.name) {
    case ("mount", "options"): MountFields.withoutDefaultVersion(value)
    case ("plugin", "version"), (_, "plugin_version"): PluginFields.canonical(version: value)
    case ("plugin", "sha256"): .string(value.stringValue?.lowercased() ?? "")
    case ("aws_secrets_role", "policy_document"): compact(value)
    case ("aws_config", "allowed_sts_header_values"), ("ldap_group", "policies"), ("ldap_user", "policies"),
      ("token_role", "allowed_policies"):
      list(value) { $0.lowercased() }
    case (_, "token_bound_cidrs"): list(value, withoutFullMask)
    case ("rabbitmq_role", "vhosts"), ("rabbitmq_role", "vhost_topics"): withoutEmptyTexts(value)
    default: value
    }
  }

  static func list(_ value: JSONValue, _ change: (String) -> String) -> JSONValue {
    .strings((value.arrayValue ?? []).compactMap(\.stringValue).map(change).sorted())
  }

  /// A network of one address is that address.
  private static func withoutFullMask(_ network: String) -> String {
    let mask = network.utf8.contains(UInt8(ascii: ":")) ? "/128" : "/32"
    return network.hasSuffix(mask) ? String(network.dropLast(mask.utf8.count)) : network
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

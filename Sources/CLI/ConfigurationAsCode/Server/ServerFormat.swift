internal import JSONText
internal import Primitives

/// Converts between the fields of objects and the bodies of the API.
enum ServerFormat {
  /// The fields of an object as the server returns it. Only those of the table remain, and of other fields those that
  /// are set.
  static func decoded(_ data: JSONObject, _ kind: ObjectKind) -> JSONObject {
    var data = data
    switch kind.name {
    case "mount", "auth_method":
      let config = data["config"]?.objectValue
      for member in config?.members ?? [] { data[member.name] = member.value }
      for member in config?["user_lockout_config"]?.objectValue?.members ?? [] { data[member.name] = member.value }
      // Terraform's provider sends an empty list as one with an empty text.
      for member in data.members where member.value == .strings([""]) { data[member.name] = .strings([]) }
      data = MountFields.normalized(data)
    case "database_connection":
      for member in data["connection_details"]?.objectValue?.members ?? [] { data[member.name] = member.value }
      data["connection_details"] = nil
      data["root_rotation_statements"] = data["root_credentials_rotate_statements"]
      data["root_credentials_rotate_statements"] = nil
    case "cert_config":
      // The server returns 0 for a size that was never set, but does not accept it.
      for name in ["ocsp_cache_size", "role_cache_size"] where data[name] == 0 { data[name] = nil }
    case "plugin" where data["version"] == "": data["version"] = nil
    default: break
    }
    // The version of a built-in engine belongs to one release of the server.
    if data["plugin_version"]?.stringValue?.contains("+builtin") == true { data["plugin_version"] = nil }
    return JSONObject(
      members: data.members.filter { member in
        if let field = kind.field(member.name) { return !field.isSecret }
        // What marks a secret that is set, without its value.
        if kind.fields.contains(where: { $0.type == .secret(impliedBy: member.name) }) { return true }
        return kind.hasOtherFields && !isEmpty(member.value)
      })
  }

  /// The body of a request that creates or updates an object.
  static func body(_ fields: JSONObject, _ kind: ObjectKind, isUpdate: Bool) -> JSONObject {
    var body = fields
    switch kind.name {
    case "mount", "auth_method":
      nestLockout(&body)
      if isUpdate { break }
      let outside: StringSet = ["type", "description", "options", "local", "seal_wrap"]
      let config = body.members.filter { !outside.contains($0.name) }
      body = JSONObject(members: body.members.filter { outside.contains($0.name) })
      if !config.isEmpty { body["config"] = .object(JSONObject(members: config)) }
    case "github_team", "github_user":
      body["value"] = .string((fields["value"]?.arrayValue ?? []).compactMap(\.stringValue).joined(separator: ","))
    case "database_connection":
      // The server returns it as it was sent, and Terraform's provider reads only texts.
      if let seconds = body["max_connection_lifetime"]?.int64Value {
        body["max_connection_lifetime"] = .string("\(seconds)s")
      }
    case "aws_secrets_lease":
      // The server requires both.
      for name in ["lease", "lease_max"] where body[name] == nil { body[name] = 0 }
    case "ldap_secrets_static_role" where isUpdate: body["skip_import_rotation"] = nil
    default: break
    }
    return body
  }

  /// Requests have the settings for user lockout in an object, and without the prefix that they have in responses.
  private static func nestLockout(_ body: inout JSONObject) {
    let prefix = "user_"
    let settings = body.members.filter { $0.name.hasPrefix("user_lockout_") }
    if settings.isEmpty { return }
    var lockout = JSONObject()
    for setting in settings {
      lockout[String(setting.name.dropFirst(prefix.count))] = setting.value
      body[setting.name] = nil
    }
    body["user_lockout_config"] = .object(lockout)
  }

  /// The mounts that a server has from the beginning and that cannot be disabled.
  static func isBuiltin(mountType: String) -> Bool {
    ["system", "identity", "cubbyhole", "token", "agent_registry"].contains(mountType) || mountType.hasPrefix("ns_")
  }

  private static func isEmpty(_ value: JSONValue) -> Bool {
    switch value {
    case .null, .bool(false), .string(""): true
    case .array(let values): values.isEmpty
    case .object(let object): object.isEmpty
    case .number(let number): number.double == 0
    default: false
    }
  }
}

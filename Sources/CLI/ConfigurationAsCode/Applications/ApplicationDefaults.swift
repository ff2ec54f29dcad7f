internal import JSONText
internal import Primitives

/// The naming rule, and what all applications share. The block `app_defaults` changes it.
package struct ApplicationDefaults: Sendable {
  /// `{app}` in a value is the application's name.
  private var values: StringMap<String> = [
    "kv_mount": "kvv2", "kv_path": "{app}/config", "shared_path": "{app}/{name}",
    "policy": "{app}", "ops_policy": "{app}-ops",
    "database_mount": "postgres", "database_role": "{app}", "postgresql_role": "{app}_role",
    "static_role": "{app}-{name}", "pki_mount": "pki", "certificate_role": "{app}-{name}",
    "transit_mount": "transit", "transit_key": "{app}-{name}",
    "kubernetes_mount": "kubernetes", "kubernetes_role": "{app}", "kubernetes_audience": "vault",
    "pipeline_mount": "jwt", "pipeline_role": "gitea_cicd_{app}", "pipeline_kind": "gitea",
    "pipeline_issuer": "", "pipeline_audience": "", "token_ttl": "1h",
    // "false" for forges whose tokens do not say whether a branch is protected.
    "pipeline_ref_protected": "true",
  ]
  /// The settings that files have changed.
  private var declared: StringSet = []

  init() {}

  var isDeclared: Bool { !declared.isEmpty }

  mutating func set(_ name: String, _ value: JSONValue) throws(ConfigurationFileError) {
    guard values[name] != nil else {
      throw ConfigurationFileError(
        "app_defaults has no field \"\(name)\". It has \(values.keys.sorted().joined(separator: ", "))")
    }
    let text = try Self.text(name, value)
    // Otherwise the order of the files would decide.
    if !declared.insert(name).inserted, values[name] != text {
      throw ConfigurationFileError("app_defaults already has another value for \"\(name)\"")
    }
    values[name] = text
  }

  private static func text(_ name: String, _ value: JSONValue) throws(ConfigurationFileError) -> String {
    if name == "pipeline_ref_protected" {
      // An empty variable must not remove the protection.
      guard value != "", let flag = FieldValue.canonical(value, .flag).boolValue else {
        throw ConfigurationFileError("\"\(name)\" must be true or false")
      }
      return flag ? "true" : "false"
    }
    guard let text = value.stringValue, !text.isEmpty else {
      throw ConfigurationFileError("\"\(name)\" must be a text")
    }
    if name == "token_ttl" && FieldValue.canonical(value, .duration).int64Value == nil {
      throw ConfigurationFileError("\"token_ttl\" must be a duration such as 1h30m")
    }
    if name == "pipeline_kind" && !["gitea", "github", "gitlab"].contains(text) {
      throw ConfigurationFileError("\"pipeline_kind\" must be gitea, github or gitlab")
    }
    return text
  }

  /// The folder of a path, if it belongs to the application alone because it contains the application's name.
  func folder(_ setting: String, _ app: String) -> String? {
    let path = values[setting] ?? ""
    guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return nil }
    let folder = String(path[..<slash])
    return folder.contains("{app}") ? folder.replacing("{app}", with: app) : nil
  }

  /// A setting for an application. `name` replaces `{name}`.
  func value(_ setting: String, _ app: String, name: String = "") -> String {
    (values[setting] ?? "").replacing("{app}", with: app).replacing("{name}", with: name)
  }
}

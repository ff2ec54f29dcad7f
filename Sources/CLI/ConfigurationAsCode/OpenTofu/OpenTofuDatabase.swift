internal import JSONText
internal import Primitives

/// The block in which the resource of a database connection has the settings of its plugin.
struct OpenTofuDatabase {
  let block: String
  /// The fields that belong in the block.
  let fields: [String]

  /// The fields of a connection that are outside of the block.
  static let commonFields = [
    "plugin_name", "allowed_roles", "root_rotation_statements", "password_policy", "verify_connection",
    "rotation_period", "rotation_window", "rotation_schedule", "disable_automated_rotation",
  ]

  private static let urlFields = [
    "connection_url", "username", "password", "username_template", "tls_ca", "max_open_connections",
    "max_idle_connections", "max_connection_lifetime",
  ]

  /// Why the module cannot contain a connection. The server returns settings as they were sent, and the provider
  /// crashes if they have another type than it expects.
  static func obstacle(_ connection: ConfigurationObject) -> String? {
    if OpenTofuDatabase(connection) == nil { return "the provider has no block for its plugin" }
    let numbersAndFlags = ["port", "max_open_connections", "max_idle_connections", "tls", "insecure_tls"]
    if let name = numbersAndFlags.first(where: { connection.fields[$0]?.stringValue != nil }) {
      return "the provider cannot read \(name) as a text. Write it again in JSON, without quotes"
    }
    guard let lifetime = connection.fields["max_connection_lifetime"] else { return nil }
    let hasUnit = lifetime.stringValue?.utf8.last.map { "smh".utf8.contains($0) } ?? false
    return hasUnit ? nil : "the provider needs a unit in max_connection_lifetime. Write it again, such as 60s"
  }

  /// Nil for an unknown plugin.
  init?(_ connection: ConfigurationObject) {
    let plugin = connection.fields["plugin_name"]?.stringValue ?? ""
    block = plugin.replacing("-database-plugin", with: "").replacing("-", with: "_").replacing("valkey", with: "redis")
    switch block {
    case "postgresql":
      fields = Self.urlFields + ["tls_certificate", "private_key", "password_authentication", "disable_escaping"]
    case "mysql", "mysql_aurora", "mysql_rds", "mysql_legacy": fields = Self.urlFields
    case "mongodb": fields = Self.urlFields + ["write_concern"]
    case "redis": fields = ["host", "port", "username", "password", "tls", "insecure_tls", "ca_cert"]
    default: return nil
    }
  }
}

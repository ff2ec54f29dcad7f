internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// Each plugin has its own fields for TLS and ignores those of the others, so a connection could seem encrypted
/// although it is not. Only a registered plugin knows what its fields mean.
extension ConnectionRecord {
  static func declareContradictions(_ connection: SchemaBuilder<ConnectionRecord>) {
    connection.otherValues { record, name in
      name == "tls" || secretNames.contains(name) ? .bool(record.sets(name)) : .string(record.text(name))
    }
    for field in BuiltInDrivers.types.flatMap(\.protections).withoutDuplicates() {
      connection.contradiction(
        field, beside: ["plugin_name"], "with a plugin_name that lacks it",
        cure: "remove it. Redis and Valkey encrypt with tls and ca_cert, the others with tls_ca or by connection_url"
      ) { $0.sets(field) && $0.builtInType?.protections.contains(field) == false }
    }
    func needs(
      _ field: String, _ others: [String], _ circumstance: String, cure: String,
      if isMissing: @escaping (ConnectionRecord) -> Bool
    ) {
      connection.contradiction(field, beside: others, circumstance, cure: cure) {
        $0.sets(field) && $0.builtInType?.protections.contains(field) == true && isMissing($0)
      }
    }
    needs("ca_cert", ["tls"], "without tls=true", cure: "set that, or nothing is encrypted") { !$0.sets("tls") }
    needs("tls_server_name", ["tls_ca"], "without tls_ca or tls_certificate_key", cure: "set tls_ca") {
      !$0.sets("tls_ca") && !$0.sets("tls_certificate_key")
    }
    for field in ["tls_ca", "tls_certificate", "private_key"] {
      needs(field, ["connection_url"], "with sslmode=disable in connection_url", cure: "write sslmode=verify-full") {
        $0.text("connection_url").contains("sslmode=disable")
      }
    }
  }

  var builtInType: DatabasePluginType? { BuiltInDrivers.types.first { $0.name == pluginName } }

  private func text(_ field: String) -> String { (try? details.text(field)) ?? "" }

  /// Whether a field of the plugin has another value than its default.
  private func sets(_ field: String) -> Bool {
    if let secret = secrets[field] { return secret.count > 0 }
    if field == "tls" { return (try? details.bool(field)) ?? false }
    // Terraform's provider sends these if its file lacks the field.
    let defaults: StringMap<String> = ["password_authentication": "password", "ca_cert": "0"]
    return !text(field).isEmpty && text(field) != defaults[field]
  }
}

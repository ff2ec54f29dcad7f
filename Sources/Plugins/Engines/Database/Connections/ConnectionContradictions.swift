internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// Each plugin has its own fields for TLS and ignores those of the others, so a connection can seem encrypted although
/// it is not.
extension ConnectionRecord {
  static let protectiveFields: [String] = [
    "tls", "ca_cert", "tls_ca", "tls_server_name", "tls_certificate", "private_key", "tls_certificate_key",
    "password_authentication",
  ]

  /// Whether a field of the plugin has another value than its default.
  func sets(_ field: String) -> Bool {
    if let secret = secrets[field] { return secret.count > 0 }
    if field == "tls" { return (try? details.bool(field)) ?? false }
    let text = (try? details.text(field)) ?? ""
    return !text.isEmpty && !(field == "password_authentication" && text == "password")
  }

  func ignoredProtections(_ type: DatabasePluginType) -> [String] {
    let applied = type.appliedProtections(self)
    return Self.protectiveFields.filter { sets($0) && !applied.contains($0) }
      .map { "\($0) has no effect in this connection of \(type.name): check that it is protected as you intend" }
  }
}

internal import Primitives
internal import ServerConfiguration

/// Reads the stanza `auto_auth`.
enum AutoAuthReader {
  static func autoAuth(_ documents: [Stanza]) throws(ConfigurationError) -> AutoAuthConfiguration? {
    guard let stanza = try documents.single("auto_auth") else { return nil }
    let methods = try stanza.typedStanzas("method")
    guard let method = methods.first, methods.count == 1 else {
      throw stanza.error("one and only one \"method\" block is required")
    }
    var configuration = AutoAuthConfiguration(method: try self.method(method.type, method.stanza))
    for (type, sink) in try stanza.sinkStanzas() {
      guard type == "file" else { throw ConfigurationError(message: "Unknown sink type \"\(type)\"") }
      configuration.sinks.append(try self.sink(sink))
    }
    configuration.followsCredentials = try stanza.bool("enable_reauth_on_new_credentials") ?? false
    if configuration.method.wrapTTL > .zero {
      if configuration.sinks.count != 1 {
        throw stanza.error("wrapping enabled on auth method and 0 or many sinks defined")
      }
      if configuration.sinks.contains(where: { $0.wrapTTL > .zero }) {
        throw stanza.error("wrapping enabled both on auth method and sink")
      }
    }
    return configuration
  }

  // MARK: Method

  private static func method(_ type: String, _ stanza: Stanza) throws(ConfigurationError) -> LoginMethodConfiguration {
    let settings = try stanza.stanzas("config", labels: 0)
    let body = settings.first ?? stanza.without(StringSet(stanza.body.keys))
    var method = LoginMethodConfiguration(
      source: try source(type, MethodSettings(type: type, stanza: body)))
    method.mountPath = try stanza.string("mount_path")
    method.namespace = try stanza.string("namespace")
    method.wrapTTL = try stanza.span("wrap_ttl") ?? .zero
    method.minBackoff = try stanza.positiveSpan("min_backoff") ?? method.minBackoff
    method.maxBackoff = try stanza.positiveSpan("max_backoff") ?? method.maxBackoff
    method.exitsOnError = try stanza.bool("exit_on_err") ?? false
    if method.minBackoff > method.maxBackoff {
      throw stanza.error("min_backoff cannot be greater than max_backoff", at: "min_backoff")
    }
    return method
  }

  private static func source(_ type: String, _ settings: MethodSettings) throws(ConfigurationError) -> CredentialSource
  {
    switch type {
    case "approle":
      return .appRole(
        roleIDFile: try settings.required("role_id_file_path"),
        secretIDFile: try settings.stanza.string("secret_id_file_path"),
        removesSecretID: try settings.bool("remove_secret_id_file_after_reading", default: true),
        wrappingPath: try settings.stanza.string("secret_id_response_wrapping_path"))
    case "cert":
      return .certificate(
        ClientCertificateFiles(
          role: try settings.stanza.string("name"), authority: try settings.stanza.string("ca_cert") ?? "",
          certificate: try settings.stanza.string("client_cert") ?? "",
          key: try settings.stanza.string("client_key") ?? ""))
    case "jwt":
      var file = CredentialFile(path: try settings.required("path"))
      file.isRemoved = try settings.bool("remove_jwt_after_reading", default: true)
      file.followsLinks = try settings.bool("remove_jwt_follows_symlinks", default: false)
      file.readInterval =
        try settings.stanza.positiveSpan("jwt_read_period") ?? (file.isRemoved ? .milliseconds(500) : .minutes(1))
      return .jwt(role: try settings.required("role"), file: file)
    case "kubernetes":
      return .kubernetes(
        role: try settings.required("role"),
        tokenFile: try settings.stanza.string("token_path") ?? "/var/run/secrets/kubernetes.io/serviceaccount/token")
    case "ldap":
      var file = CredentialFile(path: try settings.required("password_file_path"))
      file.isRemoved = try settings.bool("remove_password_after_reading", default: true)
      file.followsLinks = try settings.bool("remove_password_follows_symlinks", default: false)
      return .ldap(username: try settings.required("username"), passwordFile: file)
    case "token_file": return .tokenFile(try settings.required("token_file_path"))
    case "aws", "azure", "gcp", "alicloud", "oci", "cf", "kerberos":
      throw settings.error("this method is not available; use jwt, kubernetes, approle or cert")
    default:
      if !settings.stanza.body.isEmpty {
        throw settings.stanza.error("unknown auto-auth method type \(type)")
      }
      throw settings.error("unknown auth method \"\(type)\"")
    }
  }

  /// The `config` of a method. Scripts search for the exact text of these errors, so they have no location.
  private struct MethodSettings {
    let type: String
    let stanza: Stanza

    func error(_ reason: String) -> ConfigurationError {
      ConfigurationError(message: "Error creating \(type) auth method: \(reason)")
    }

    func required(_ key: String) throws(ConfigurationError) -> String {
      guard let value = try stanza.string(key) else { throw error("missing '\(key)' value") }
      return value
    }

    func bool(_ key: String, default defaultValue: Bool) throws(ConfigurationError) -> Bool {
      try stanza.bool(key) ?? defaultValue
    }
  }

  // MARK: Sinks

  private static func sink(_ stanza: Stanza) throws(ConfigurationError) -> SinkConfiguration {
    let settings = try stanza.stanzas("config", labels: 0).first
    guard let settings, let path = try settings.string("path") else {
      throw ConfigurationError(message: "error creating file sink: 'path' not specified for file sink")
    }
    var sink = SinkConfiguration(path: path)
    sink.mode = try settings.fileMode("mode") ?? sink.mode
    func id(_ key: String) throws(ConfigurationError) -> UInt32? {
      try settings.int(key, in: 0...Int64(UInt32.max - 1)).map { UInt32($0) }
    }
    let uid = try id("uid")
    let gid = try id("gid")
    sink.owner = try id("owner") ?? uid
    sink.group = try id("group") ?? gid
    sink.wrapTTL = try stanza.span("wrap_ttl") ?? .zero
    sink.encryption = try encryption(stanza)
    return sink
  }

  private static func encryption(_ stanza: Stanza) throws(ConfigurationError) -> SinkEncryption? {
    let type = try stanza.string("dh_type")
    let path = try stanza.string("dh_path")
    let variable = try stanza.string("aad_env_var")
    let additionalData = try stanza.string("aad")
    let derivesKey = try stanza.bool("derive_key") ?? false
    if (type == nil) != (path == nil) {
      throw stanza.error("'dh_type' and 'dh_path' must be specified together")
    }
    guard let type, let path else {
      if additionalData != nil || variable != nil {
        throw stanza.error("specifying AAD data without 'dh_type' does not make sense")
      }
      if derivesKey { throw stanza.error("specifying 'derive_key' without 'dh_type' does not make sense") }
      return nil
    }
    if type != "curve25519" { throw stanza.error("invalid value for 'dh_type'", at: "dh_type") }
    var encryption = SinkEncryption(publicKeyFile: path, derivesKey: derivesKey)
    encryption.additionalData = additionalData ?? ""
    encryption.additionalDataVariable = variable
    return encryption
  }
}

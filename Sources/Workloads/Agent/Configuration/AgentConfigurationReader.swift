internal import Primitives
package import ServerConfiguration

/// Reads the files and folders of `-config` for the agent and the proxy, in HCL or JSON.
///
/// Stanzas of all files are combined. If several files set the same value, the last one wins.
package struct AgentConfigurationReader: Sendable {
  private let program: AgentProgram
  private let files: ConfigurationFiles

  package init(_ program: AgentProgram, files: ConfigurationFiles = .system) {
    self.program = program
    self.files = files
  }

  package func read(paths: [String]) throws(ConfigurationError) -> AgentConfiguration {
    try configuration(try ConfigurationDocuments.read(paths: paths, files))
  }

  private func configuration(_ documents: [Stanza]) throws(ConfigurationError) -> AgentConfiguration {
    var configuration = AgentConfiguration()
    for document in documents { try readScalars(document, into: &configuration) }
    configuration.server = try serverSettings(documents)
    configuration.autoAuth = try AutoAuthReader.autoAuth(documents)
    let proxy = try ProxyReader(program).proxy(documents, autoAuth: configuration.autoAuth)
    configuration.proxy = proxy.configuration
    configuration.warnings += proxy.warnings
    if program == .agent { try TemplateReader.read(documents, into: &configuration) }
    try ConfigurationRules(program, documents: documents).check(configuration)
    configuration.warnings += try StanzaKeys.check(documents, program)
    return configuration
  }

  private func readScalars(
    _ document: Stanza, into configuration: inout AgentConfiguration
  ) throws(ConfigurationError) {
    configuration.pidFile = try document.string("pid_file") ?? configuration.pidFile
    configuration.exitsAfterAuth = try document.bool("exit_after_auth") ?? configuration.exitsAfterAuth
    var log = configuration.log
    log.level = try document.string("log_level") ?? log.level
    log.format = try document.string("log_format") ?? log.format
    log.file = try document.string("log_file") ?? log.file
    log.rotateBytes = try document.int("log_rotate_bytes").map { max(0, $0) } ?? log.rotateBytes
    log.rotateDuration = try document.positiveSpan("log_rotate_duration") ?? log.rotateDuration
    log.rotateMaxFiles = try document.int("log_rotate_max_files") ?? log.rotateMaxFiles
    configuration.log = log
    for key in ["disable_idle_connections", "disable_keep_alives"] {
      for feature in try document.strings(key) ?? [] where !Self.connectionFeatures.contains(feature) {
        throw document.error("unknown \(key) value: \(feature)", at: key)
      }
    }
  }

  private func serverSettings(_ documents: [Stanza]) throws(ConfigurationError) -> ServerSettings {
    var settings = ServerSettings()
    let stanzas = try documents.stanzas("vault")
    if stanzas.count > 1 { throw stanzas[1].error("at most one \"vault\" block is allowed") }
    guard let stanza = stanzas.first else { return settings }
    for (key, variable) in Self.serverKeys {
      if let value = try stanza.string(key) { settings.variables[variable] = value }
    }
    if let skips = try stanza.bool("tls_skip_verify") { settings.variables["VAULT_SKIP_VERIFY"] = String(skips) }
    for retry in try stanza.stanzas("retry", labels: 0) {
      let count = try retry.int("num_retries") ?? 0
      settings.retries = count < 0 ? 0 : count == 0 ? settings.retries : Int(clamping: count)
    }
    return settings
  }

  private static let serverKeys = [
    ("address", "VAULT_ADDR"), ("ca_cert", "VAULT_CACERT"), ("ca_path", "VAULT_CAPATH"),
    ("client_cert", "VAULT_CLIENT_CERT"), ("client_key", "VAULT_CLIENT_KEY"),
    ("tls_server_name", "VAULT_TLS_SERVER_NAME"), ("namespace", "VAULT_NAMESPACE"),
  ]

  /// The agent keeps few connections in any case, so the lists have no effect beyond this check.
  private static let connectionFeatures: StringSet = ["auto-auth", "caching", "proxying", "templating"]
}

extension [Stanza] {
  /// The stanzas without labels in all files.
  func stanzas(_ name: String) throws(ConfigurationError) -> [Stanza] {
    var found: [Stanza] = []
    for document in self { found += try document.stanzas(name, labels: 0) }
    return found
  }

  /// The only stanza with this name. An error if there are several.
  func single(_ name: String) throws(ConfigurationError) -> Stanza? {
    let found = try stanzas(name)
    if found.count > 1 { throw found[1].error("at most one \"\(name)\" block is allowed") }
    return found.first
  }
}

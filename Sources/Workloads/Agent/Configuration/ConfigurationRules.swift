internal import Primitives
internal import ServerConfiguration

/// Checks which stanzas need each other. Scripts search for the ends of these messages.
struct ConfigurationRules {
  private let program: AgentProgram
  private let present: StringSet

  init(_ program: AgentProgram, documents: [Stanza]) {
    self.program = program
    present = StringSet(documents.flatMap(\.body.keys))
  }

  func check(_ configuration: AgentConfiguration) throws(ConfigurationError) {
    if let reason = problem(configuration) { throw ConfigurationError(message: reason) }
  }

  private func problem(_ configuration: AgentConfiguration) -> String? {
    let hasTemplates = !configuration.templates.isEmpty || !configuration.variables.isEmpty
    if !["auto_auth", "cache", "listener"].contains(where: { present.contains($0) }) {
      return "no auto_auth, cache, or listener block found in config"
    }
    if present.contains("cache"), configuration.proxy == nil, program == .proxy || !hasTemplates {
      return program == .proxy
        ? "enabling the cache requires at least 1 listener to be defined"
        : "enabling the cache requires at least 1 template or 1 listener to be defined"
    }
    if !configuration.variables.isEmpty {
      if configuration.exec == nil {
        return "a top-level 'exec' element must be specified with 'env_template' entries"
      }
      if !configuration.templates.isEmpty { return "'template' cannot be specified with 'env_template' entries" }
      if present.contains("api_proxy") { return "'api_proxy' cannot be specified with 'env_template' entries" }
    }
    if let autoAuth = configuration.autoAuth, autoAuth.sinks.isEmpty, !hasTemplates {
      let usesToken = configuration.proxy.map { $0.autoAuthToken != .unused } ?? false
      if !usesToken {
        return program == .proxy
          ? "auto_auth requires at least one sink, api_proxy.use_auto_auth_token=true, or "
            + "cache.cache_static_secrets=true"
          : "auto_auth requires at least one sink or at least one template or api_proxy.use_auto_auth_token=true"
      }
    }
    if configuration.exec != nil && configuration.variables.isEmpty {
      return "'exec' needs at least one 'env_template'"
    }
    if hasTemplates && configuration.autoAuth == nil { return "templates need an auto_auth block" }
    if let autoAuth = configuration.autoAuth, autoAuth.method.wrapTTL > .zero, hasTemplates {
      return "templates cannot use a wrapped token: remove 'wrap_ttl' from the method"
    }
    return nil
  }
}

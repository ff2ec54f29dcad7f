internal import Primitives
internal import ServerConfiguration

/// The keys that each stanza uses. No other key is ignored in silence: it causes a warning, or an error if it would
/// restrict something. Listeners and templates have their own checks.
enum StanzaKeys {
  /// - Returns: the warnings.
  static func check(_ documents: [Stanza], _ program: AgentProgram) throws(ConfigurationError) -> [String] {
    var warnings: [String] = []
    func check(_ stanza: Stanza, _ used: String, _ others: [(String, [String])] = []) throws(ConfigurationError) {
      let used = used.split(whereSeparator: \.isWhitespace).map { String($0) }
      if let key = restrictions.first(where: { !used.contains($0) && stanza.isSet($0) }) {
        throw stanza.error("\"\(key)\" has no effect here, so it would restrict nothing", at: key)
      }
      warnings += try stanza.checkKeys(keySupport(used: used, withoutEffect: others))
    }
    let templates = "template template_config exec env_template"
    for document in documents {
      try check(
        document, topLevel + (program == .agent ? " " + templates : ""),
        [
          ("listeners serve all metrics, and nothing sends them", ["telemetry"]),
          ("few connections are kept in any case", ["disable_idle_connections", "disable_keep_alives"]),
        ])
    }
    for (name, used, others) in plain where program == .agent || !["template_config", "exec"].contains(name) {
      for stanza in try documents.stanzas(name) { try check(stanza, used, others) }
    }
    for stanza in try documents.stanzas("auto_auth") {
      for (type, method) in try stanza.typedStanzas("method") {
        try check(method, "type config mount_path namespace wrap_ttl min_backoff max_backoff exit_on_err")
        for settings in try single("config", in: method) { try check(settings, methods[type] ?? "") }
      }
      for (_, sink) in try stanza.sinkStanzas() {
        try check(sink, "type config wrap_ttl dh_type dh_path derive_key aad aad_env_var")
        for settings in try single("config", in: sink) { try check(settings, "path mode owner group") }
      }
    }
    return warnings
  }

  /// Only the first one would count.
  private static func single(_ name: String, in stanza: Stanza) throws(ConfigurationError) -> [Stanza] {
    try [stanza].single(name).map { [$0] } ?? []
  }

  /// Keys that protect something where they belong, and keys of consul-template that do.
  private static let restrictions = [
    "wrap_ttl", "dh_type", "dh_path", "aad", "aad_env_var", "mode", "perms", "owner", "group",
    "secret_id_response_wrapping_path", "function_denylist", "function_blacklist", "sandbox_path",
    "require_request_header", "disable_caching_dynamic_secrets", "env", "timeout",
  ]

  private static let topLevel = """
    vault auto_auth api_proxy cache listener pid_file exit_after_auth log_level log_file log_format log_rotate_bytes
    log_rotate_duration log_rotate_max_files
    """

  private static let consistency = ("all nodes give current answers", ["enforce_consistency", "when_inconsistent"])
  private static let staticCache = [
    "cache_static_secrets", "static_secret_token_capability_refresh_interval",
    "static_secret_token_capability_refresh_behavior", "persist",
  ]

  private static let plain: [(String, String, [(String, [String])])] = [
    ("vault", "address ca_cert ca_path client_cert client_key tls_server_name tls_skip_verify namespace retry", []),
    ("auto_auth", "method sink sinks enable_reauth_on_new_credentials", []),
    ("api_proxy", "use_auto_auth_token prepend_configured_namespace", [consistency]),
    (
      "cache", "use_auto_auth_token disable_caching_dynamic_secrets",
      [consistency, ("only leases and tokens are kept, in memory", staticCache)]
    ),
    (
      "template_config",
      "exit_on_retry_failure static_secret_render_interval max_connections_per_host lease_renewal_threshold", []
    ),
    ("exec", "command restart_on_secret_changes restart_stop_signal child_process_stdout child_process_stderr", []),
  ]

  private static let methods: StringMap<String> = [
    "approle":
      "role_id_file_path secret_id_file_path remove_secret_id_file_after_reading secret_id_response_wrapping_path",
    "cert": "name ca_cert client_cert client_key reload reload_period",
    "jwt": "path role remove_jwt_after_reading remove_jwt_follows_symlinks jwt_read_period",
    "kubernetes": "role token_path",
    "ldap": "username password_file_path remove_password_after_reading remove_password_follows_symlinks",
    "token_file": "token_file_path",
  ]
}

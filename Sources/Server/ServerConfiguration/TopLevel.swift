internal import Primitives

/// The top level of all files, combined with the environment.
struct TopLevel {
  let documents: [Stanza]
  let environment: StringMap<String>

  func stanzas(_ name: String, labels: Int) throws(ConfigurationError) -> [Stanza] {
    var found: [Stanza] = []
    for document in documents { found += try document.stanzas(name, labels: labels) }
    return found
  }

  func storages() throws(ConfigurationError) -> [Stanza] {
    try stanzas("storage", labels: 1) + stanzas("backend", labels: 1)
  }

  /// An error with the location of the last file that sets the key.
  func error(_ message: String, at key: String) -> ConfigurationError {
    let document = documents.last { $0.body.contains(key) }
    return document?.error(message, at: key) ?? ConfigurationError(message: message)
  }

  private func podRegistration(_ warnings: inout [String]) throws(ConfigurationError) -> PodRegistration? {
    guard let stanza = try stanzas("service_registration", labels: 1).last else { return nil }
    guard stanza.labels.first == "kubernetes" else {
      throw stanza.error("unknown service registration: use \"kubernetes\"")
    }
    warnings += try stanza.checkKeys(Self.registrationKeys)
    var registration = PodRegistration()
    func value(_ variable: String, _ key: String) throws(ConfigurationError) -> String {
      let configured = try stanza.string(key) ?? ""
      return environment[variable].flatMap { $0.isEmpty ? nil : $0 } ?? configured
    }
    registration.namespace = try value("VAULT_K8S_NAMESPACE", "namespace")
    registration.podName = try value("VAULT_K8S_POD_NAME", "pod_name")
    return registration
  }

  func readScalars(into configuration: inout ServerConfiguration, warnings: inout [String]) throws(ConfigurationError) {
    configuration.apiAddress = try url(
      ["api_addr", "advertise_addr", "redirect_addr"],
      ["VAULT_API_ADDR", "VAULT_REDIRECT_ADDR", "VAULT_ADVERTISE_ADDR"])
    configuration.clusterAddress = try url(["cluster_addr"], ["VAULT_CLUSTER_ADDR"], defaultScheme: "https://")
    configuration.podRegistration = try podRegistration(&warnings)
    configuration.disableClustering = try bool("disable_clustering") ?? false
    configuration.clusterName = try string("cluster_name")
    configuration.ui = try bool("ui", "VAULT_UI")
    configuration.pidFile = try string("pid_file")
    configuration.log = try log()

    configuration.defaultLeaseTTL = try positiveDuration("default_lease_ttl") ?? configuration.defaultLeaseTTL
    configuration.maxLeaseTTL = try positiveDuration("max_lease_ttl") ?? configuration.maxLeaseTTL
    if configuration.maxLeaseTTL < configuration.defaultLeaseTTL {
      let key = documents.contains { $0.body.contains("max_lease_ttl") } ? "max_lease_ttl" : "default_lease_ttl"
      throw error("\"max_lease_ttl\" is shorter than \"default_lease_ttl\" (both are 768h by default)", at: key)
    }
    configuration.defaultMaxRequestDuration =
      try positiveDuration("default_max_request_duration") ?? configuration.defaultMaxRequestDuration

    for document in documents {
      configuration.maxOutboundRequests =
        try document.int("max_outbound_requests", in: 1...10_000) ?? configuration.maxOutboundRequests
      configuration.maxInFlightRequestSize =
        try document.size("max_in_flight_request_size", in: (64 << 10)...(1 << 40))
        ?? configuration.maxInFlightRequestSize
      configuration.maxNamespaces = try document.int("max_namespaces", in: 0...1_000_000) ?? configuration.maxNamespaces
      configuration.maxNamespaceDepth =
        try document.int("max_namespace_depth", in: 1...64) ?? configuration.maxNamespaceDepth
      configuration.maxNamespaceMounts =
        try document.int("max_namespace_mounts", in: 4...1_000_000) ?? configuration.maxNamespaceMounts
    }

    configuration.disableMlock = try bool("disable_mlock", "VAULT_DISABLE_MLOCK")
    configuration.rawStorageEndpoint = try bool("raw_storage_endpoint") ?? false
    configuration.introspectionEndpoint = try bool("introspection_endpoint") ?? false
    configuration.tidiesNewPKIMounts = try bool("pki_auto_tidy") ?? false
    configuration.verifiesCredentials = try bool("verify_credentials") ?? true
    configuration.disablePrintableCheck = try bool("disable_printable_check") ?? false
    configuration.allowAuditLogPrefixing = try bool("allow_audit_log_prefixing") ?? false
    configuration.allowsAuditCreation = try bool("unsafe_allow_api_audit_creation") ?? true
    configuration.enableResponseHeaderHostname = try bool("enable_response_header_hostname") ?? false
    configuration.enableResponseHeaderRaftNodeID = try bool("enable_response_header_raft_node_id") ?? false
    for document in documents {
      let key = "enable_unauthenticated_access"
      guard let names = try document.strings(key) else { continue }
      for name in names where name != "generate-root" && name != "rekey" {
        throw document.error(
          "unknown endpoint \"\(name)\": use \"generate-root\" or \"rekey\"", at: key)
      }
      configuration.unauthenticatedAccess = names
    }
    configuration.namespaceNetworks = try namespaceNetworks()
    configuration.telemetry = try telemetry(&warnings)
    configuration.userLockout = try userLockout(&warnings)
  }

  func namespaceNetworks() throws(ConfigurationError) -> AllowedNetworks? {
    let key = "namespace_allowed_networks"
    var networks: AllowedNetworks?
    for document in documents {
      guard let texts = try document.strings(key) else { continue }
      for text in texts where AddressBlock(text) == nil {
        throw document.error("\"\(text)\" is not a CIDR block such as \"10.0.0.0/8\"", at: key)
      }
      networks = AllowedNetworks(texts.compactMap { AddressBlock($0) })
    }
    return networks
  }

  // MARK: Values from all files

  private func variable(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }

  private func string(_ key: String, _ variableName: String? = nil) throws(ConfigurationError) -> String? {
    if let variableName, let value = variable(variableName) { return value }
    for document in documents.reversed() { if let value = try document.string(key) { return value } }
    return nil
  }

  private func bool(_ key: String, _ variableName: String? = nil) throws(ConfigurationError) -> Bool? {
    if let variableName, let value = try variableBool(variableName) { return value }
    var found: Bool?
    for document in documents { found = try document.bool(key) ?? found }
    return found
  }

  private func variableBool(_ name: String) throws(ConfigurationError) -> Bool? {
    switch variable(name)?.lowercased() {
    case nil: return nil
    case "1", "t", "true": return true
    case "0", "f", "false": return false
    default: throw ConfigurationError(message: "\(name) must be true or false")
    }
  }

  private func positiveDuration(_ key: String) throws(ConfigurationError) -> TimeSpan? {
    var found: TimeSpan?
    for document in documents { found = try document.positiveDuration(key) ?? found }
    return found
  }

  /// - Parameter defaultScheme: completes a value that has only host and port.
  private func url(
    _ keys: [String], _ variables: [String], defaultScheme: String = ""
  ) throws(ConfigurationError) -> String? {
    func completed(_ text: String) -> String { text.contains("://") ? text : defaultScheme + text }
    for name in variables {
      if let value = variable(name).map(completed).map(withBracketedPodAddress) {
        if let reason = Self.urlError(value) { throw ConfigurationError(message: "\(name) \(reason)") }
        return value
      }
    }
    for key in keys {
      if let value = try string(key).map(completed) {
        if let reason = Self.urlError(value) { throw error("\"\(key)\" \(reason)", at: key) }
        return value
      }
    }
    return nil
  }

  /// Charts write `$(POD_IP):8200`, because they cannot know whether that is an IPv6 address, which needs brackets.
  private func withBracketedPodAddress(_ url: String) -> String {
    guard let address = variable("POD_IP"), address.contains(":") else { return url }
    return url.replacing("://\(address):", with: "://[\(address)]:")
  }

  static func urlError(_ text: String) -> String? {
    if text.contains("{{") { return "contains a template, which is not supported yet: use an address or a host name" }
    if text.utf8.contains(where: { $0 <= 0x20 }) { return "must not contain spaces" }
    let invalid = "must be a URL such as https://node1.example.com:8200"
    guard let scheme = ["https://", "http://"].first(where: { text.hasPrefix($0) }) else { return invalid }
    let rest = text.dropFirst(scheme.count)
    let authority = rest.prefix { $0 != "/" }
    let path = rest.dropFirst(authority.count)
    if !path.isEmpty && path != "/" { return "must not have a path" }
    if authority.isEmpty || authority.utf8.contains(where: { $0 <= 0x20 || $0 == UInt8(ascii: "@") }) { return invalid }
    let port: Substring
    if authority.hasPrefix("[") {
      guard let close = authority.firstIndex(of: "]") else { return invalid }
      port = authority[authority.index(after: close)...]
      guard ListenerReader.isAddress(String(authority[..<close].dropFirst())) else { return invalid }
    } else {
      if authority.utf8.count(where: { $0 == UInt8(ascii: ":") }) > 1 {
        return "needs brackets around an IPv6 address, as in https://[fd00::1]:8200"
      }
      port = authority.firstIndex(of: ":").map { authority[$0...] } ?? ""
      if port.utf8.count == authority.utf8.count { return invalid }
    }
    if port.isEmpty { return nil }
    let digits = port.dropFirst()
    let isNumber = port.hasPrefix(":") && !digits.isEmpty && digits.utf8.allSatisfy { $0.isASCIIDigit }
    guard isNumber, let number = Int(digits), (1...65_535).contains(number) else { return "has no valid port" }
    return nil
  }

  // MARK: Log

  private func log() throws(ConfigurationError) -> LogConfiguration {
    var log = LogConfiguration()
    log.level = try level("log_level", "VAULT_LOG_LEVEL") ?? log.level
    log.requestsLevel = try level("log_requests_level")
    if let text = try string("log_format", "VAULT_LOG_FORMAT") {
      guard let format = LogConfiguration.Format(rawValue: text.lowercased()) else {
        throw invalidValue("must be standard or json", "log_format", "VAULT_LOG_FORMAT")
      }
      log.format = format
    }
    log.file = try string("log_file")
    log.rotateDuration = try positiveDuration("log_rotate_duration") ?? log.rotateDuration
    for document in documents {
      log.rotateBytes = try document.size("log_rotate_bytes", in: 0 ... .max) ?? log.rotateBytes
      log.rotateMaxFiles = try document.int("log_rotate_max_files", in: -1 ... .max) ?? log.rotateMaxFiles
    }
    return log
  }

  private func level(_ key: String, _ variableName: String? = nil) throws(ConfigurationError) -> String? {
    guard let text = try string(key, variableName) else { return nil }
    switch text.trimmingWhitespace().lowercased() {
    case "trace": return "trace"
    case "debug": return "debug"
    case "info", "notice": return "info"
    case "warn", "warning": return "warn"
    case "error", "err": return "error"
    case "off" where variableName == nil: return nil
    default: throw invalidValue("must be trace, debug, info, warn or error", key, variableName)
    }
  }

  private func invalidValue(_ message: String, _ key: String, _ variableName: String?) -> ConfigurationError {
    if let variableName, variable(variableName) != nil {
      return ConfigurationError(message: "\(variableName) \(message)")
    }
    return error("\"\(key)\" \(message)", at: key)
  }

  // MARK: Stanzas

  private func telemetry(_ warnings: inout [String]) throws(ConfigurationError) -> TelemetryConfiguration {
    var telemetry = TelemetryConfiguration()
    for stanza in try stanzas("telemetry", labels: 0) {
      warnings += try stanza.checkKeys(Self.telemetryKeys)
      telemetry.prometheusRetention = try stanza.duration("prometheus_retention_time") ?? telemetry.prometheusRetention
      telemetry.metricsPrefix = try stanza.string("metrics_prefix") ?? telemetry.metricsPrefix
      telemetry.filterDefault = try stanza.bool("filter_default") ?? telemetry.filterDefault
      telemetry.prefixFilter = try stanza.strings("prefix_filter") ?? telemetry.prefixFilter
      telemetry.otlpEndpoint = try stanza.string("otlp_endpoint") ?? telemetry.otlpEndpoint
      for filter in telemetry.prefixFilter where !filter.hasPrefix("+") && !filter.hasPrefix("-") {
        throw stanza.error("each entry of \"prefix_filter\" must begin with + or -", at: "prefix_filter")
      }
    }
    return telemetry
  }

  private func userLockout(_ warnings: inout [String]) throws(ConfigurationError) -> StringMap<UserLockoutConfiguration>
  {
    var lockouts: StringMap<UserLockoutConfiguration> = [:]
    let all = try stanzas("user_lockout", labels: 1)
    // Wherever "all" stands, it has the defaults for the other stanzas.
    for stanza in all.filter({ $0.labels == ["all"] }) + all.filter({ $0.labels != ["all"] }) {
      warnings += try stanza.checkKeys(Self.lockoutKeys)
      let kind = stanza.labels.first ?? ""
      guard ["all", "userpass", "ldap", "approle"].contains(kind) else {
        throw stanza.error("unknown auth method: use \"all\", \"userpass\", \"ldap\" or \"approle\"")
      }
      var lockout = lockouts[kind] ?? lockouts["all"] ?? UserLockoutConfiguration()
      // As in Vault, zero is meant literally here: the first failed login locks, and a lock of no time locks nobody.
      lockout.threshold = max(1, try stanza.int("lockout_threshold", in: 0 ... .max) ?? lockout.threshold)
      lockout.duration = try stanza.duration("lockout_duration") ?? lockout.duration
      lockout.counterReset = try stanza.duration("lockout_counter_reset") ?? lockout.counterReset
      lockout.isDisabled = try stanza.bool("disable_lockout") ?? lockout.isDisabled
      lockouts[kind] = lockout
    }
    if try variableBool("VAULT_DISABLE_USER_LOCKOUT") == true {
      for kind in ["all"] + lockouts.keys { lockouts[kind, default: UserLockoutConfiguration()].isDisabled = true }
    }
    return lockouts
  }
}

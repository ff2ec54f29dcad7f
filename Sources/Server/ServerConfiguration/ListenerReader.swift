internal import JSONText
package import Primitives

/// Reads `listener` stanzas.
package struct ListenerReader {
  let defaultMaxRequestDuration: TimeSpan
  package private(set) var warnings: [String] = []

  package init(defaultMaxRequestDuration: TimeSpan) { self.defaultMaxRequestDuration = defaultMaxRequestDuration }

  package mutating func listener(_ stanza: Stanza) throws(ConfigurationError) -> ListenerConfiguration {
    let isTCP = stanza.labels == ["tcp"]
    guard isTCP || stanza.labels == ["unix"] else {
      throw stanza.error("unknown listener type: use \"tcp\" or \"unix\"")
    }
    warnings += try stanza.checkKeys(isTCP ? Self.tcpKeys : Self.unixKeys)
    let address = isTCP ? try Self.tcpAddress(stanza, "address") : try Self.unixAddress(stanza)
    var listener = ListenerConfiguration(
      address: address,
      maxRequestDuration: try stanza.positiveDuration("max_request_duration") ?? defaultMaxRequestDuration)
    if case .tcp(let host, let port) = address {
      if try stanza.string("cluster_address") != nil {
        listener.clusterAddress = Self.text(try Self.tcpAddress(stanza, "cluster_address"))
      } else {
        listener.clusterAddress = Self.text(.tcp(host: host, port: port == 0 ? 0 : port + 1))
      }
      if port == 65_535, try stanza.string("cluster_address") == nil {
        throw stanza.error("there is no port after 65535: set \"cluster_address\"", at: "address")
      }
    }
    listener.tls = try tls(stanza, isTCP: isTCP)
    if let size = try stanza.size("max_request_size"), size != 0 { listener.maxRequestSize = size < 0 ? nil : size }
    if let size = try stanza.size("max_token_header_size", in: -1 ... .max), size != 0 {
      listener.maxTokenHeaderSize = size < 0 ? .max : size
    }
    listener.jsonLimits = try jsonLimits(stanza)
    try Self.timeouts(stanza, &listener)
    listener.forwardedFor = try Self.forwardedFor(stanza)
    listener.customResponseHeaders = try Self.customHeaders(stanza)
    listener.publicPKIOnly = try stanza.bool("public_pki_only") ?? false
    listener.requireRequestHeader = try stanza.bool("require_request_header") ?? false
    listener.redactAddresses = try stanza.bool("redact_addresses") ?? false
    listener.redactClusterName = try stanza.bool("redact_cluster_name") ?? false
    listener.redactVersion = try stanza.bool("redact_version") ?? false
    listener.disableReplicationStatusEndpoints = try stanza.bool("disable_replication_status_endpoints") ?? false
    listener.disableUnauthenticatedRootGeneration =
      try stanza.bool("disable_unauthed_generate_root_endpoints") ?? false
    if stanza.isSet("role"), try stanza.string("role") != "default" {
      throw stanza.error("\"role\" is not supported: every listener serves the whole API", at: "role")
    }
    if try stanza.bool("disable_unauthed_rekey_endpoints") == false {
      throw stanza.error(
        "add \"rekey\" to \"enable_unauthenticated_access\" instead", at: "disable_unauthed_rekey_endpoints")
    }
    try nestedStanzas(stanza, &listener)
    return listener
  }

  /// `host:port`, with brackets around IPv6.
  static func text(_ address: ListenerConfiguration.Address) -> String {
    switch address {
    case .tcp(let host, let port): "\(host.contains(":") ? "[\(host)]" : host):\(port)"
    case .unix(let path, _, _, _): path
    }
  }

  // MARK: Addresses

  private static func tcpAddress(_ stanza: Stanza, _ key: String) throws(ConfigurationError)
    -> ListenerConfiguration.Address
  {
    guard let text = try stanza.string(key) else { return .tcp(host: "127.0.0.1", port: 8200) }
    if text.contains("{{") {
      throw stanza.error("templates in \"\(key)\" are not supported yet: use an address", at: key)
    }
    let invalid = stanza.error("\"\(key)\" must be host:port, such as 127.0.0.1:8200 or [::]:8200", at: key)
    if text.contains("/") { throw invalid }
    let host: Substring
    var rest: Substring
    if text.utf8.first == UInt8(ascii: "[") {
      guard let close = text.firstIndex(of: "]") else { throw invalid }
      host = text[text.index(after: text.startIndex)..<close]
      rest = text[text.index(after: close)...]
      guard isAddress(String(host)), host.contains(":") else { throw invalid }
    } else {
      let colon = text.firstIndex(of: ":") ?? text.endIndex
      host = text[..<colon]
      rest = text[colon...]
      // An IPv6 address without brackets.
      if rest.dropFirst().contains(":") { throw invalid }
      if host.utf8.contains(where: { $0 <= 0x20 }) { throw invalid }
    }
    if rest.isEmpty { return .tcp(host: String(host), port: 8200) }
    rest = rest.dropFirst()
    guard !rest.isEmpty, rest.utf8.allSatisfy({ $0.isASCIIDigit }), let port = Int(rest), port <= 65_535
    else { throw stanza.error("\"\(key)\" has no valid port (0 to 65535)", at: key) }
    return .tcp(host: String(host), port: port)
  }

  private static func unixAddress(_ stanza: Stanza) throws(ConfigurationError) -> ListenerConfiguration.Address {
    guard let path = try stanza.string("address") else {
      throw stanza.error("\"address\" is required: the path of the socket")
    }
    // The kernel's structure holds 107 bytes and a zero byte.
    if path.utf8.count > 107 {
      throw stanza.error("\"address\" must not be longer than 107 bytes", at: "address")
    }
    var mode: UInt32?
    if let text = try stanza.string("socket_mode") {
      guard let value = UInt32(text, radix: 8), value <= 0o777 else {
        throw stanza.error("\"socket_mode\" must be an octal number, such as \"0660\"", at: "socket_mode")
      }
      mode = value
    }
    return .unix(
      path: path, mode: mode, user: try stanza.string("socket_user"), group: try stanza.string("socket_group"))
  }

  /// A numeric address of either family.
  static func isAddress(_ text: String) -> Bool { IPAddress.bytes(text) != nil }

  /// An address, or a CIDR block.
  private static func isBlock(_ text: String) -> Bool {
    let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    guard let address = parts.first.map(String.init), isAddress(address) else { return false }
    guard parts.count == 2 else { return true }
    guard let bits = UInt8(parts[1]) else { return false }
    return bits <= (address.contains(":") ? 128 : 32)
  }

  // MARK: TLS

  private mutating func tls(_ stanza: Stanza, isTCP: Bool) throws(ConfigurationError) -> TLSConfiguration? {
    let certificate = try stanza.string("tls_cert_file")
    let key = try stanza.string("tls_key_file")
    if try stanza.bool("tls_disable") ?? (!isTCP && certificate == nil && key == nil) {
      let required = "tls_require_and_verify_client_cert"
      if try stanza.bool(required) == true { throw stanza.error("\"\(required)\" needs TLS", at: required) }
      return nil
    }
    guard let certificate, let key else {
      let missing =
        certificate == nil && key == nil
        ? "\"tls_cert_file\" and \"tls_key_file\" are"
        : certificate == nil ? "\"tls_cert_file\" is" : "\"tls_key_file\" is"
      let place = certificate != nil ? "tls_cert_file" : key != nil ? "tls_key_file" : nil
      let unknown = stanza.unknownKeys(isTCP ? Self.tcpKeys : Self.unixKeys)
      throw stanza.error("\(missing) required, or \"tls_disable = true\"\(unknown)", at: place)
    }
    var tls = TLSConfiguration(certificateFile: certificate, keyFile: key)
    tls.minVersion = try Self.version(stanza, "tls_min_version") ?? tls.minVersion
    tls.maxVersion = try Self.version(stanza, "tls_max_version") ?? tls.maxVersion
    if tls.maxVersion < tls.minVersion {
      throw stanza.error("\"tls_max_version\" is older than \"tls_min_version\"", at: "tls_max_version")
    }
    tls.cipherSuites = try cipherSuites(stanza)
    tls.clientCAFile = try stanza.string("tls_client_ca_file")
    tls.requireClientCertificate = try stanza.bool("tls_require_and_verify_client_cert") ?? false
    tls.disableClientCertificates = try stanza.bool("tls_disable_client_certs") ?? false
    if tls.requireClientCertificate && tls.disableClientCertificates {
      throw stanza.error(
        "\"tls_disable_client_certs\" and \"tls_require_and_verify_client_cert\" cannot be used together",
        at: "tls_disable_client_certs")
    }
    return tls
  }

  /// The names of the IANA registry. Configurations of a Vault have those of Go.
  private mutating func cipherSuites(_ stanza: Stanza) throws(ConfigurationError) -> [String] {
    let key = "tls_cipher_suites"
    let names = (try stanza.strings(key) ?? []).map { $0.hasSuffix("_WITH_CHACHA20_POLY1305") ? $0 + "_SHA256" : $0 }
    func isBroken(_ name: String) -> Bool { name.contains("_WITH_RC4_") || name.contains("_WITH_3DES_") }
    // Without another suite for TLS 1.2, leaving them out would enable all default suites.
    guard names.contains(where: { $0.contains("_WITH_") && !isBroken($0) }) else { return names }
    for name in names where isBroken(name) {
      warnings.append(stanza.error("the cipher suite \(name) is not offered: it is unsafe", at: key).description)
    }
    return names.filter { !isBroken($0) }
  }

  private static func version(_ stanza: Stanza, _ key: String) throws(ConfigurationError) -> TLSConfiguration.Version? {
    switch try stanza.string(key) {
    case nil: return nil
    case "tls10": return .tls10
    case "tls11": return .tls11
    case "tls12": return .tls12
    case "tls13": return .tls13
    default: throw stanza.error("\"\(key)\" must be tls10, tls11, tls12 or tls13", at: key)
    }
  }

  // MARK: Limits and timeouts

  private mutating func jsonLimits(_ stanza: Stanza) throws(ConfigurationError) -> JSONLimits {
    var limits = JSONLimits.default
    func limit(_ key: String, _ defaultValue: Int) throws(ConfigurationError) -> Int {
      guard let value = try stanza.int(key, in: 0 ... .max), value > 0 else { return defaultValue }
      return Int(clamping: value)
    }
    let depth = try limit("max_json_depth", limits.depth)
    // The depth cannot be higher: stored JSON is parsed again with the default limit, which protects the recursive
    // parser.
    if depth > limits.depth {
      warnings.append(
        stanza.error("\"max_json_depth\" is limited to \(limits.depth)", at: "max_json_depth").description)
    }
    limits.depth = min(depth, limits.depth)
    if let size = try stanza.size("max_json_string_value_length", in: 0 ... .max), size > 0 {
      limits.stringBytes = Int(clamping: size)
    }
    limits.objectEntries = try limit("max_json_object_entry_count", limits.objectEntries)
    limits.arrayElements = try limit("max_json_array_element_count", limits.arrayElements)
    limits.tokens = try limit("max_json_token", limits.tokens)
    return limits
  }

  private static func timeouts(_ stanza: Stanza, _ listener: inout ListenerConfiguration) throws(ConfigurationError) {
    listener.readTimeout = try stanza.positiveDuration("http_read_timeout") ?? listener.readTimeout
    listener.readHeaderTimeout = try stanza.positiveDuration("http_read_header_timeout") ?? listener.readHeaderTimeout
    listener.writeTimeout = try stanza.positiveDuration("http_write_timeout") ?? listener.writeTimeout
    listener.idleTimeout = try stanza.positiveDuration("http_idle_timeout") ?? listener.idleTimeout
  }

  // MARK: Headers

  private static func forwardedFor(_ stanza: Stanza) throws(ConfigurationError) -> ForwardedForConfiguration {
    var forwarded = ForwardedForConfiguration()
    let addresses = "x_forwarded_for_authorized_addrs"
    forwarded.authorizedAddresses = try stanza.strings(addresses) ?? []
    for address in forwarded.authorizedAddresses where !isBlock(address) {
      throw stanza.error("\"\(addresses)\" must contain addresses and CIDR blocks", at: addresses)
    }
    for key in ["x_forwarded_for_reject_not_present", "x_forwarded_for_reject_not_authorized"]
    where forwarded.authorizedAddresses.isEmpty && stanza.isSet(key) {
      throw stanza.error("\"\(key)\" needs the proxies' addresses in \"\(addresses)\"", at: key)
    }
    forwarded.hopSkips = try stanza.int("x_forwarded_for_hop_skips", in: 0...1000) ?? 0
    forwarded.rejectsNotPresent = try stanza.bool("x_forwarded_for_reject_not_present") ?? true
    forwarded.rejectsNotAuthorized = try stanza.bool("x_forwarded_for_reject_not_authorized") ?? true
    try clientCertificate(stanza, &forwarded)
    return forwarded
  }

  private static func clientCertificate(
    _ stanza: Stanza, _ forwarded: inout ForwardedForConfiguration
  ) throws(ConfigurationError) {
    let header = "x_forwarded_for_client_cert_header"
    let decoders = "x_forwarded_for_client_cert_header_decoders"
    guard let name = try stanza.string(header), !name.isEmpty else { return }
    // Otherwise, anybody could log in with a certificate that they only saw.
    guard !forwarded.authorizedAddresses.isEmpty else {
      throw stanza.error(
        "\"\(header)\" needs the proxies' addresses in \"x_forwarded_for_authorized_addrs\"", at: header)
    }
    forwarded.clientCertificateHeader = name
    for text in try stanza.strings(decoders) ?? [] where !text.isEmpty {
      guard let decoder = ForwardedForConfiguration.CertificateDecoder(rawValue: text.uppercased()) else {
        throw stanza.error("\"\(decoders)\" can contain URL, BASE64 and DER", at: decoders)
      }
      forwarded.clientCertificateDecoders.append(decoder)
    }
    if forwarded.clientCertificateDecoders.isEmpty { forwarded.clientCertificateDecoders = [.base64] }
  }

  private static func customHeaders(_ stanza: Stanza) throws(ConfigurationError) -> [CustomResponseHeaders] {
    var found: [CustomResponseHeaders] = []
    for group in try stanza.stanzas("custom_response_headers", labels: 0) {
      for key in group.body.keys {
        guard let statuses = statuses(key) else {
          throw group.error(
            "\"\(key)\" must be \"default\", a status such as \"404\" or a class such as \"2xx\"", at: key)
        }
        var headers: [CustomResponseHeaders.Header] = []
        for set in try group.stanzas(key, labels: 0, keepsCase: true) {
          for name in set.body.keys { headers.append(try header(set, name)) }
        }
        found.append(CustomResponseHeaders(statuses: statuses, headers: headers))
      }
    }
    return found
  }

  private static func header(_ set: Stanza, _ name: String) throws(ConfigurationError) -> CustomResponseHeaders.Header {
    if name.isEmpty || !name.utf8.allSatisfy(\.isTokenCharacter) { throw set.error("invalid header name", at: name) }
    if name.lowercased().hasPrefix("x-vault-") {
      throw set.error("\"\(name)\" is reserved for the server", at: name)
    }
    // Many header values contain commas, so a string is one value.
    let values: [String]
    switch set.body.item(name)?.value {
    case .list: values = try set.strings(name) ?? []
    default: values = [try set.string(name) ?? ""]
    }
    for value in values where value.utf8.contains(where: { $0 < 0x20 && $0 != 9 || $0 == 0x7F }) {
      throw set.error("the value of \"\(name)\" contains control characters", at: name)
    }
    return CustomResponseHeaders.Header(name: name, values: values)
  }

  private static func statuses(_ key: String) -> CustomResponseHeaders.Statuses? {
    if key.lowercased() == "default" { return .all }
    let bytes = Array(key.lowercased().utf8)
    guard bytes.count == 3, (0x31...0x35).contains(bytes[0]) else { return nil }
    if bytes[1] == UInt8(ascii: "x") && bytes[2] == UInt8(ascii: "x") { return .hundreds(Int(bytes[0]) - 0x30) }
    return Int(key).map { .one($0) }
  }

  // MARK: Nested stanzas

  private mutating func nestedStanzas(_ stanza: Stanza, _ listener: inout ListenerConfiguration)
    throws(ConfigurationError)
  {
    for inner in try stanza.stanzas("telemetry", labels: 0) {
      warnings += try inner.checkKeys(Self.telemetryKeys)
      listener.metricsOnly = try inner.bool("metrics_only") ?? listener.metricsOnly
      listener.disallowMetrics = try inner.bool("disallow_metrics") ?? listener.disallowMetrics
      if listener.metricsOnly && listener.disallowMetrics {
        throw inner.error("\"metrics_only\" and \"disallow_metrics\" exclude each other", at: "disallow_metrics")
      }
      if listener.metricsOnly && listener.publicPKIOnly {
        throw inner.error("\"metrics_only\" and \"public_pki_only\" exclude each other", at: "metrics_only")
      }
      // A sealed node cannot check tokens, but must show that it is sealed.
      listener.unauthenticatedMetricsAccess =
        try inner.bool("unauthenticated_metrics_access") ?? listener.metricsOnly
    }
    for inner in try stanza.stanzas("profiling", labels: 0) {
      warnings += try inner.checkKeys(Self.profilingKeys)
      listener.unauthenticatedInFlightRequestAccess =
        try inner.bool("unauthenticated_in_flight_request_access") ?? listener.unauthenticatedInFlightRequestAccess
      listener.unauthenticatedProfileAccess = try inner.bool("unauthenticated_pprof_access") ?? false
    }
    for inner in try stanza.stanzas("inflight_requests_logging", labels: 0) {
      warnings += try inner.checkKeys(Self.inFlightKeys)
      listener.unauthenticatedInFlightRequestAccess =
        try inner.bool("unauthenticated_in_flight_requests_access") ?? listener.unauthenticatedInFlightRequestAccess
    }
  }
}

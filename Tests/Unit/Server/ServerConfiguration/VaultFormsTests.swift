import Primitives
import Testing

@testable import ServerConfiguration

/// Forms of settings that mean what they mean in Vault 2.0.
struct VaultFormsTests {
  private func configuration(
    top: String = "", storage: String = "", listener: String = "", _ environment: StringMap<String> = [:]
  ) throws -> ServerConfiguration {
    try read(
      """
      \(top)
      storage "raft" { path = "/d" \(storage) }
      listener "tcp" { tls_cert_file = "/c" tls_key_file = "/k" \(listener) }
      """, environment)
  }

  @Test(arguments: ["0", #""0""#, #""0h""#, #""0s""#, #""""#]) func durationsOfZeroAreTheDefaults(zero: String) throws {
    let defaults = try configuration()
    for key in ["default_lease_ttl", "max_lease_ttl", "default_max_request_duration", "log_rotate_duration"] {
      #expect(try configuration(top: "\(key) = \(zero)") == defaults, "\(key)")
    }
    for key in [
      "max_request_duration", "http_read_timeout", "http_read_header_timeout", "http_write_timeout",
      "http_idle_timeout",
    ] {
      #expect(try configuration(listener: "\(key) = \(zero)") == defaults, "\(key)")
    }
    let week = try configuration(top: "default_lease_ttl = \"168h\" max_lease_ttl = \(zero)")
    #expect(week.defaultLeaseTTL == .hours(168) && week.maxLeaseTTL == .hours(768))
    let short = try configuration(top: "default_max_request_duration = 5", listener: "max_request_duration = \(zero)")
    #expect(short.listeners.first?.maxRequestDuration == .seconds(5))
    #expect(
      try configuration(top: "telemetry { prometheus_retention_time = \(zero) }").telemetry.prometheusRetention == .zero
    )
  }

  @Test(arguments: ["0", #""0""#, #""""#]) func countsOfZeroAreTheDefaults(zero: String) throws {
    let defaults = try configuration()
    for key in ["log_rotate_bytes", "log_rotate_max_files"] {
      #expect(try configuration(top: "\(key) = \(zero)") == defaults, "\(key)")
    }
    for key in ["snapshot_threshold", "performance_multiplier"] {
      #expect(try configuration(storage: "\(key) = \(zero)") == defaults, "\(key)")
    }
    for key in [
      "max_request_size", "max_token_header_size", "x_forwarded_for_hop_skips", "max_json_depth", "max_json_token",
      "max_json_string_value_length", "max_json_object_entry_count", "max_json_array_element_count",
    ] {
      #expect(try configuration(listener: "\(key) = \(zero)") == defaults, "\(key)")
    }
  }

  @Test func emptyCountsAreMissingAndMinusOneIsNoLimit() throws {
    #expect(try configuration(storage: #"trailing_logs = "" max_entry_size = """#) == configuration())
    #expect(try configuration(listener: "max_token_header_size = -1").listeners.first?.maxTokenHeaderSize == .max)
  }

  @Test func lockoutsTakeWhatTheyLackFromAll() throws {
    let text = """
      user_lockout "userpass" { lockout_duration = "1h" }
      user_lockout "ldap" { lockout_threshold = 0 lockout_duration = 0 }
      user_lockout "all" { lockout_threshold = 2 lockout_counter_reset = "2h" }
      """
    let lockouts = try configuration(top: text).userLockout
    let userpass = try #require(lockouts["userpass"])
    #expect(userpass.threshold == 2 && userpass.duration == .hours(1) && userpass.counterReset == .hours(2))
    #expect(lockouts["ldap"]?.threshold == 1 && lockouts["ldap"]?.duration == .zero)
    let disabled = try configuration(top: text, ["VAULT_DISABLE_USER_LOCKOUT": "true"]).userLockout
    #expect(disabled["userpass"]?.isDisabled == true && disabled["all"]?.isDisabled == true)
  }

  @Test func theClusterAddressNeedsNoScheme() throws {
    #expect(try configuration(top: #"cluster_addr = "localhost:8201""#).clusterAddress == "https://localhost:8201")
    #expect(try configuration(["VAULT_CLUSTER_ADDR": "[::1]:8201"]).clusterAddress == "https://[::1]:8201")
    #expect(throws: ConfigurationError.self) { try configuration(top: #"cluster_addr = "tcp://a:8201""#) }
  }

  @Test func fileStorageNeedsNoClustering() throws {
    let text = #"disable_clustering = true storage "file" { path = "/d" } listener "tcp" { tls_disable = true }"#
    #expect(try read(text).disableClustering)
  }

  @Test func cipherSuitesHaveTheNamesOfGo() throws {
    let (chaCha, broken) = ("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "TLS_RSA_WITH_3DES_EDE_CBC_SHA")
    let mixed = try configuration(listener: "tls_cipher_suites = \"\(chaCha),\(broken)\"")
    #expect(mixed.listeners.first?.tls?.cipherSuites == [chaCha + "_SHA256"] && mixed.warnings.count == 1)
    // An empty list would allow all suites.
    #expect(
      try configuration(listener: "tls_cipher_suites = \"\(broken)\"").listeners.first?.tls?.cipherSuites == [broken])
  }
}

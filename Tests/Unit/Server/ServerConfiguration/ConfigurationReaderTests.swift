import FolderFixture
import Glibc
import JSONText
import Primitives
import SampleFixture
import Testing

@testable import ServerConfiguration

/// Files in memory. A name that ends in "/" is a folder without files.
private func disk(_ texts: StringMap<String>) -> ConfigurationFiles {
  ConfigurationFiles { (path) throws(ConfigurationError) in
    if let text = texts[path] { return .file(Array(text.utf8)) }
    let folder = path.hasSuffix("/") ? path : path + "/"
    let inside = texts.keys.filter { $0.hasPrefix(folder) }
    if inside.isEmpty { throw ConfigurationError(file: path, message: "cannot be opened: No such file or directory") }
    let names = StringSet(inside.map { String($0.dropFirst(folder.count).prefix { $0 != "/" }) }.filter { !$0.isEmpty })
    return .folder(names.shuffled())
  }
}

func read(_ text: String, _ environment: StringMap<String> = [:]) throws(ConfigurationError)
  -> ServerConfiguration
{
  try ConfigurationReader(environment: environment, files: disk(["c.hcl": text])).read(paths: ["c.hcl"])
}

/// A complete configuration. `text` begins at line 3.
func completeConfiguration(_ text: String) -> String {
  #"""
  storage "inmem" {}
  listener "tcp" { tls_disable = true }
  """# + "\n" + text
}

private func listener(_ text: String) -> String {
  "storage \"inmem\" {}\nlistener \"tcp\" {\n\(text)\n}"
}

struct ValidConfigurationTests {
  @Test func minimalConfigurationHasDefaults() throws {
    let configuration = try read(completeConfiguration(""))
    #expect(configuration.storage == .memory)
    #expect(configuration.activeSeal == .shamir)
    #expect(configuration.warnings.isEmpty)
    #expect(configuration.defaultLeaseTTL == .hours(768) && configuration.maxLeaseTTL == .hours(768))
    #expect(configuration.log == LogConfiguration())
    let listener = try #require(configuration.listeners.first)
    #expect(listener.address == .tcp(host: "127.0.0.1", port: 8200))
    #expect(listener.clusterAddress == "127.0.0.1:8201")
    #expect(listener.tls == nil && listener.maxRequestSize == 32 << 20 && listener.jsonLimits == .default)
  }

  @Test func restrictionsOfListenersAreEnforcedOrRefused() throws {
    for setting in [
      "tls_require_and_verify_client_cert = true", "x_forwarded_for_reject_not_authorized = true",
      "max_request_json_memory = 1", "tls_key_exchange_preferences = [\"X25519\"]",
      "disable_unauthed_rekey_endpoints = true",
    ] {
      let text = listener("tls_disable = true\n" + setting) + "\nenable_unauthenticated_access = [\"rekey\"]"
      #expect(throws: ConfigurationError.self) { try read(text) }
    }
    let twice = try read(listener("tls_disable = true\ntelemetry { metrics_only = true }\ntelemetry {}"))
    #expect(twice.listeners.first?.metricsOnly == true)
  }

  @Test func readsAuditFiles() throws {
    #expect(try read(completeConfiguration("")).auditFiles == nil)
    let defaults = try #require(try read(completeConfiguration("audit_files {}")).auditFiles)
    #expect(defaults == AuditFilesConfiguration() && defaults.deleteAfter == nil)
    let files = try #require(
      try read(
        completeConfiguration(
          "audit_files {\n rotate_bytes = 1000\n compress = false\n delete_after = \"30d\"\n reserve_bytes = 0\n}")
      ).auditFiles)
    #expect(files.rotateBytes == 1000 && files.rotateDuration == .hours(24) && !files.compress)
    #expect(files.deleteAfter == .hours(720) && files.reserveBytes == 0)
    // Probably days were meant.
    #expect(throws: ConfigurationError.self) { try read(completeConfiguration("audit_files { delete_after = 30 }")) }
  }

  @Test func aFileDeviceCanHaveItsOwnAuditFiles() throws {
    func configuration(_ type: String, _ setting: String) throws -> ServerConfiguration {
      try read(completeConfiguration("audit \"\(type)\" \"a\" {\n audit_files { \(setting) }\n}"))
    }
    let own = try configuration("file", "max_space_percent = 50")
    #expect(own.auditDevices.first?.files?.maxSpacePercent == 50 && own.auditFiles == nil)
    for (type, setting) in [("syslog", ""), ("file", "max_space_percent = 91"), ("file", "max_space_precent = 5")] {
      #expect(throws: ConfigurationError.self) { try configuration(type, setting) }
    }
  }

  @Test func readsAllKeys() throws {
    let configuration = try read(
      #"""
      api_addr = "https://node1.example.com:8200/"
      cluster_addr = "https://[fd00::1]:8201"
      cluster_name = "home"
      disable_mlock = "true"
      default_lease_ttl = "24h"
      max_lease_ttl = 172800
      default_max_request_duration = "30s"
      max_outbound_requests = 40
      log_level = " WARN " log_format = "json" log_file = "/var/log/c.log"
      log_rotate_bytes = 1048576 log_rotate_duration = "1h" log_rotate_max_files = -1
      log_requests_level = "debug"
      pid_file = "/run/c.pid"
      raw_storage_endpoint = true
      introspection_endpoint = true
      enable_response_header_hostname = true
      enable_response_header_raft_node_id = true
      allow_audit_log_prefixing = true
      enable_unauthenticated_access = ["rekey"]
      storage "raft" {
        path = "/data"
        node_id = "node1"
        trailing_logs = 5000
        snapshot_threshold = 100
        max_entry_size = 2097152
      }
      seal "static" {
        current_key_id = "2026"
        current_key = "file:///etc/c.key"
        previous_key_id = "2025"
        previous_key = "env://OLD"
      }
      listener "tcp" {
        address = "[::]:443"
        cluster_address = "10.0.0.1:9000"
        tls_cert_file = "/c.pem"
        tls_key_file = "/k.pem"
        tls_min_version = "tls13"
        tls_cipher_suites = "A,B"
        tls_client_ca_file = "/ca.pem"
        tls_require_and_verify_client_cert = 1
        max_request_size = -1
        max_request_duration = "5s"
        max_json_depth = 50
        max_json_token = 10
        http_idle_timeout = "1m"
        x_forwarded_for_authorized_addrs = ["10.0.0.0/8", "::1"]
        x_forwarded_for_hop_skips = "1"
        x_forwarded_for_reject_not_present = false
        x_forwarded_for_client_cert_header = "X-Client-Cert"
        x_forwarded_for_client_cert_header_decoders = "url,DER"
        custom_response_headers {
          "default" = { "Strict-Transport-Security" = ["max-age=31536000", "includeSubDomains"] }
          "2xx" = { "X-Ok" = "a, b" }
          "404" { "X-Gone" = "1" }
        }
        telemetry { unauthenticated_metrics_access = true }
        inflight_requests_logging { unauthenticated_in_flight_requests_access = true }
        profiling { unauthenticated_pprof_access = true }
        redact_addresses = true redact_cluster_name = true redact_version = true
      }
      listener "unix" {
        address = "/run/c.sock" socket_mode = "0660" socket_user = "c" socket_group = "1000"
      }
      telemetry { prometheus_retention_time = "30s" disable_hostname = true prefix_filter = ["+vault.a", "-vault.b"] }
      user_lockout "all" { lockout_threshold = "3" lockout_duration = "1m" disable_lockout = "false" }
      """#)
    #expect(configuration.warnings.isEmpty)
    #expect(configuration.rawStorageEndpoint && configuration.introspectionEndpoint)
    #expect(configuration.apiAddress == "https://node1.example.com:8200/")
    #expect(configuration.clusterAddress == "https://[fd00::1]:8201" && configuration.clusterName == "home")
    #expect(configuration.disableMlock == true)
    #expect(configuration.defaultLeaseTTL == .hours(24) && configuration.maxLeaseTTL == .hours(48))
    #expect(configuration.unauthenticatedAccess == ["rekey"] && configuration.pidFile == "/run/c.pid")
    #expect(configuration.enableResponseHeaderHostname && configuration.enableResponseHeaderRaftNodeID)
    var log = LogConfiguration()
    log.level = "warn"
    log.format = .json
    log.file = "/var/log/c.log"
    log.rotateBytes = 1 << 20
    log.rotateDuration = .hours(1)
    log.rotateMaxFiles = -1
    log.requestsLevel = "debug"
    #expect(configuration.log == log)
    var raft = RaftConfiguration(path: "/data")
    raft.nodeID = "node1"
    raft.trailingLogs = 5000
    raft.snapshotThreshold = 100
    raft.maxEntrySize = 2 << 20
    #expect(configuration.storage == .raft(raft))
    #expect(
      configuration.activeSeal
        == .staticKey(
          currentKeyID: "2026", currentKey: "file:///etc/c.key", previousKeyID: "2025", previousKey: "env://OLD"))
    #expect(configuration.telemetry.prometheusRetention == .seconds(30))
    #expect(configuration.telemetry.prefixFilter == ["+vault.a", "-vault.b"])
    #expect(configuration.userLockout["all"]?.threshold == 3)

    let tcp = configuration.listeners[0]
    #expect(tcp.address == .tcp(host: "::", port: 443) && tcp.clusterAddress == "10.0.0.1:9000")
    var tls = TLSConfiguration(certificateFile: "/c.pem", keyFile: "/k.pem")
    tls.minVersion = .tls13
    tls.cipherSuites = ["A", "B"]
    tls.clientCAFile = "/ca.pem"
    tls.requireClientCertificate = true
    #expect(tcp.tls == tls)
    #expect(tcp.maxRequestSize == nil && tcp.maxRequestDuration == .seconds(5))
    #expect(tcp.jsonLimits.depth == 50 && tcp.jsonLimits.tokens == 10 && tcp.jsonLimits.objectEntries == 10_000)
    #expect(tcp.idleTimeout == .minutes(1) && tcp.readHeaderTimeout == .seconds(10))
    #expect(tcp.forwardedFor.authorizedAddresses == ["10.0.0.0/8", "::1"] && tcp.forwardedFor.hopSkips == 1)
    #expect(!tcp.forwardedFor.rejectsNotPresent && tcp.forwardedFor.rejectsNotAuthorized)
    #expect(tcp.forwardedFor.clientCertificateHeader == "X-Client-Cert")
    #expect(tcp.forwardedFor.clientCertificateDecoders == [.url, .der])
    #expect(
      tcp.customResponseHeaders == [
        CustomResponseHeaders(
          statuses: .all,
          headers: [.init(name: "Strict-Transport-Security", values: ["max-age=31536000", "includeSubDomains"])]),
        CustomResponseHeaders(statuses: .hundreds(2), headers: [.init(name: "X-Ok", values: ["a, b"])]),
        CustomResponseHeaders(statuses: .one(404), headers: [.init(name: "X-Gone", values: ["1"])]),
      ])
    #expect(tcp.unauthenticatedMetricsAccess && tcp.unauthenticatedInFlightRequestAccess)
    #expect(tcp.unauthenticatedProfileAccess)
    #expect(tcp.redactAddresses && tcp.redactClusterName && tcp.redactVersion)
    let unix = configuration.listeners[1]
    #expect(unix.address == .unix(path: "/run/c.sock", mode: 0o660, user: "c", group: "1000"))
    #expect(unix.tls == nil && unix.maxRequestDuration == .seconds(30))
  }

  @Test func jsonIsEquivalentToHCL() throws {
    let json = try read(
      #"""
      {
        "backend": {"inmem": {}},
        "listener": [{"tcp": {"address": ":8200", "tls_disable": "true", "custom_response_headers":
          {"default": {"A": ["1", "2"]}}}}, {"unix": {"address": "/s"}}],
        "default_lease_ttl": "768h", "introspection_endpoint": true,
        "telemetry": {"disable_hostname": true}
      }
      """#)
    let hcl = try read(
      #"""
      backend "inmem" {}
      listener "tcp" {
        address = ":8200" tls_disable = true
        custom_response_headers { default { "A" = ["1", "2"] } }
      }
      listener "unix" { address = "/s" }
      default_lease_ttl = "768h" introspection_endpoint = 1
      telemetry { disable_hostname = true }
      """#)
    #expect(json == hcl)
    #expect(json.listeners.count == 2 && json.listeners[0].customResponseHeaders[0].headers[0].values == ["1", "2"])
  }

  @Test func laterFilesOverrideValuesAndAddStanzas() throws {
    let files = disk([
      "first.hcl": "ui = true\nlog_level = \"debug\"\nstorage \"inmem\" {}",
      "more/20.json": #"{"listener": {"tcp": {"tls_disable": true}}, "log_level": "error"}"#,
      "more/10.hcl": "log_level = \"warn\"\nlistener \"unix\" { address = \"/a\" }",
      "more/README": "not configuration {",
      "more/.hidden.hcl": "neither {",
      "more/folder.hcl/x.hcl": "nor this {",
    ])
    let configuration = try ConfigurationReader(files: files).read(paths: ["first.hcl", "more"])
    #expect(configuration.ui == true && configuration.log.level == "error")
    #expect(configuration.listeners.map { ListenerReader.text($0.address) } == ["/a", "127.0.0.1:8200"])
    let reordered = try ConfigurationReader(files: files).read(paths: ["more/", "first.hcl"])
    #expect(reordered.log.level == "debug")
  }

  @Test func readsTheStorageOfVaultsChart() throws {
    let configuration = try read("storage \"file\" { path = \"/vault/data\" }\nlistener \"tcp\" { tls_disable = true }")
    var raft = RaftConfiguration(path: "/vault/data")
    raft.isFileStorage = true
    #expect(configuration.storage == .raft(raft))
  }

  @Test func environmentOverridesFiles() throws {
    let text = """
      api_addr = "https://file:1"
      log_level = "error"
      storage "raft" { path = "/file" node_id = "file" }
      listener "tcp" { tls_disable = true }
      """
    let configuration = try read(
      text,
      [
        "VAULT_API_ADDR": "https://env:2", "VAULT_CLUSTER_ADDR": "https://env:3", "VAULT_RAFT_PATH": "/env",
        "VAULT_RAFT_NODE_ID": "env", "VAULT_LOG_LEVEL": "trace", "VAULT_LOG_FORMAT": "json", "VAULT_UI": "1",
        "VAULT_DISABLE_MLOCK": "true", "VAULT_DISABLE_USER_LOCKOUT": "true", "VAULT_SEAL_TYPE": "shamir",
      ])
    var raft = RaftConfiguration(path: "/env")
    raft.nodeID = "env"
    #expect(configuration.storage == .raft(raft))
    #expect(configuration.apiAddress == "https://env:2" && configuration.clusterAddress == "https://env:3")
    #expect(configuration.log.level == "trace" && configuration.log.format == .json)
    #expect(configuration.ui == true && configuration.disableMlock == true)
    #expect(configuration.userLockout["all"]?.isDisabled == true)
    let empty = try read(text, ["VAULT_API_ADDR": "", "VAULT_RAFT_PATH": ""])
    #expect(empty.apiAddress == "https://file:1")
    for address in ["https://fd00::5:8200", "https://[fd00::5]:8200"] {
      #expect(try read(text, ["VAULT_API_ADDR": address, "POD_IP": "fd00::5"]).apiAddress == "https://[fd00::5]:8200")
    }
  }

  @Test(arguments: [
    (":8200", "", 8200), ("0.0.0.0", "0.0.0.0", 8200), ("localhost:1", "localhost", 1), ("[::1]:65534", "::1", 65_534),
    ("[fe80::1]", "fe80::1", 8200), ("127.0.0.1:0", "127.0.0.1", 0),
  ]) func addresses(text: String, host: String, port: Int) throws {
    let configuration = try read(listener("tls_disable = true\naddress = \"\(text)\""))
    #expect(configuration.listeners[0].address == .tcp(host: host, port: port))
  }

  @Test func disabledSealIsKept() throws {
    let configuration = try read(
      completeConfiguration("seal \"static\" {\n current_key_id = \"a\"\n current_key = \"k\"\n disabled = \"true\"\n}")
    )
    #expect(configuration.activeSeal == .shamir)
    #expect(configuration.seals.map(\.isDisabled) == [true])
  }
}

struct WarningTests {
  static let warnings: [(String, String)] = [
    ("colour = \"blue\"", "c.hcl:3: unknown key \"colour\" is ignored"),
    ("\nplugin_auto_download = true", "c.hcl:4: \"plugin_auto_download\" has no effect: downloads of plugins"),
    ("license_path = \"/l\"", "\"license_path\" has no effect"),
    ("telemetry {\n statsd_address = \"a:1\"\n}", "c.hcl:4: telemetry: \"statsd_address\" has no effect"),
    ("telemetry {\n colour = 1\n}", "c.hcl:4: telemetry: unknown key \"colour\""),
    ("listener \"unix\" {\n address = \"/a\"\n purpose = \"x\"\n}", "c.hcl:5: listener \"unix\": \"purpose\""),
    (
      "listener \"unix\" {\n address = \"/a\"\n max_json_depth = 500\n}",
      "c.hcl:5: listener \"unix\": \"max_json_depth\" is limited to 300"
    ),
    ("seal \"shamir\" {\n priority = 1\n}", "c.hcl:4: seal \"shamir\": \"priority\" has no effect"),
    ("user_lockout \"all\" { colour = 1 }", "user_lockout \"all\": unknown key"),
  ]

  @Test(arguments: warnings) func ignoredKeysCauseWarnings(text: String, expected: String) throws {
    let configuration = try read(completeConfiguration(text))
    #expect(configuration.warnings.count == 1)
    #expect(configuration.warnings.first?.contains(expected) == true, "\(configuration.warnings)")
  }

  @Test func clusterKeysCauseWarningsAndAreValidated() throws {
    func configuration(_ line: String) throws -> ServerConfiguration {
      try read("storage \"raft\" {\n path = \"/d\"\n \(line)\n}\nlistener \"tcp\" { tls_disable = true }")
    }
    for line in ["snapshot_interval = \"30s\"", "snapshot_delay = 5"] {
      let warnings = try configuration(line).warnings
      #expect(warnings.count == 1)
      #expect(warnings.first?.hasPrefix("c.hcl:3: storage \"raft\": ") == true)
      #expect(warnings.first?.contains("has no effect") == true)
    }
    #expect(throws: ConfigurationError.self) { try configuration("snapshot_interval = \"soon\"") }
  }

  @Test func theMultiplierOfAVaultOnlyProlongsTheLeaderTimeout() throws {
    func timeout(_ lines: String) throws -> TimeSpan? {
      let configuration = try read(
        "storage \"raft\" {\n path = \"/d\"\n \(lines)\n}\nlistener \"tcp\" { tls_disable = true }")
      #expect(configuration.warnings.isEmpty)
      guard case .raft(let raft) = configuration.storage else { return .zero }
      return raft.leaderTimeout
    }
    #expect(try timeout("") == nil)
    for multiplier in 0...2 { #expect(try timeout("performance_multiplier = \(multiplier)") == nil) }
    #expect(try timeout("performance_multiplier = 3") == TimeSpan.seconds(3))
    #expect(try timeout("performance_multiplier = 8\n leader_timeout = \"1500ms\"") == TimeSpan.milliseconds(1500))
    for wrong in ["0", "\"999ms\"", "\"31s\"", "\"soon\""] {
      #expect(throws: ConfigurationError.self) { try timeout("leader_timeout = " + wrong) }
    }
  }

  @Test func nodesDoNotJoinThemselves() throws {
    let configuration = try read(
      """
      api_addr = "https://a:8200"
      storage "raft" {
        path = "/d"
        retry_join { leader_api_addr = "https://a:8200/" }
        retry_join {
          leader_api_addr = "https://b:8200"
          leader_tls_servername = "b.example.com"
        }
      }
      listener "tcp" { tls_disable = true }
      """)
    #expect(configuration.warnings.isEmpty)
    guard case .raft(let raft) = configuration.storage else { throw ConfigurationError(message: "no raft") }
    #expect(raft.retryJoin.map(\.address) == ["https://b:8200"])
    #expect(raft.retryJoin.first?.serverName == "b.example.com")
  }

  @Test(arguments: [
    ("http://fd00::2:8200", "needs brackets"), ("b:8200", "must be a URL"), ("https://b:x", "has no valid port"),
  ]) func anInvalidAddressToJoinCausesAWarning(address: String, reason: String) throws {
    let configuration = try read(
      """
      api_addr = "https://a:8200"
      storage "raft" {
        path = "/d"
        retry_join { leader_api_addr = "https://[fd00::1]:8200/behind/a/proxy" }
        retry_join { leader_api_addr = "\(address)" }
      }
      listener "tcp" { tls_disable = true }
      """)
    #expect(configuration.warnings.count == 1)
    #expect(configuration.warnings.first?.contains("\"leader_api_addr\" \(reason)") == true)
  }

  @Test(arguments: [
    "detect_deadlocks = \"\"", "disable_performance_standby = false", "remove_irrevocable_lease_after = 0",
    "audit = []", "plugin_file_uid = \"0\"",
  ]) func emptyValuesCauseNoWarnings(text: String) throws {
    #expect(try read(completeConfiguration(text)).warnings.isEmpty)
  }
}

struct AuditStanzaTests {
  @Test func devicesInBothNotations() throws {
    let text = completeConfiguration(
      """
      audit "file" "main" {
        description = "d"
        local = true
        options { file_path = "/a.log" log_raw = false }
      }
      audit "socket" "/far/away/" { options = { address = "a:1" write_timeout = 2 } }
      audit "syslog" "s" {}
      """)
    var first = AuditDeviceConfiguration(type: "file", path: "main")
    first.description = "d"
    first.isLocal = true
    first.options = ["file_path": "/a.log", "log_raw": "false"]
    var second = AuditDeviceConfiguration(type: "socket", path: "far/away")
    second.options = ["address": "a:1", "write_timeout": "2"]
    let configuration = try read(text)
    #expect(configuration.auditDevices == [first, second, AuditDeviceConfiguration(type: "syslog", path: "s")])
    #expect(configuration.warnings.isEmpty)
    let json = """
      {"storage": {"inmem": {}}, "listener": {"tcp": {"tls_disable": true}},
       "audit": [{"file": {"main": {"description": "d", "local": true,
       "options": {"file_path": "/a.log", "log_raw": "false"}}}}]}
      """
    let other = try ConfigurationReader(files: disk(["c.json": json])).read(paths: ["c.json"])
    #expect(other.auditDevices == [first])
  }

  @Test func keysAreCaseInsensitive() throws {
    let configuration = try read(
      """
      Storage "raft" { Path = "/d" Node_ID = "a" }
      Listener "tcp" {
        TLS_Disable = true
        Custom_Response_Headers { "Default" = { "X-Ok" = "a" } }
      }
      Default_Lease_TTL = "1h"
      """)
    #expect(configuration.warnings.isEmpty, "\(configuration.warnings)")
    #expect(configuration.defaultLeaseTTL == .hours(1))
    #expect(configuration.listeners[0].tls == nil)
    #expect(configuration.listeners[0].customResponseHeaders[0].headers[0].name == "X-Ok")
  }

  @Test func aByteOrderMarkIsSkipped() throws {
    for text in [completeConfiguration(""), #"{"storage": {"inmem": {}}, "listener": {"tcp": {"tls_disable": true}}}"#]
    {
      #expect(try read("\u{FEFF}" + text).storage == .memory)
    }
  }

  @Test func linesMustNotEndWithCRAlone() {
    let text = "# The main server\n" + completeConfiguration("default_lease_ttl = \"1h\"")
    let old = String(text.unicodeScalars.map { $0 == "\n" ? "\r" : Character($0) })
    #expect { try read(old) } throws: { "\($0)".contains("line 1 has a CR without LF") }
  }

  @Test func otherEncodingsAreNamed() {
    let files = ConfigurationFiles { _ in .file([0xFF, 0xFE, 0x23, 0]) }
    #expect(throws: ConfigurationError(file: "c.hcl", message: "the text is not encoded as UTF-8; save it as UTF-8")) {
      try ConfigurationReader(files: files).read(paths: ["c.hcl"])
    }
  }

  @Test(arguments: [true, false]) func theWebInterfaceCanBeTurnedOff(isOn: Bool) throws {
    let configuration = try read(completeConfiguration("ui = \(isOn)"))
    #expect(configuration.ui == isOn && configuration.warnings.isEmpty)
  }

  @Test func unknownKeysCauseWarnings() throws {
    let configuration = try read(completeConfiguration("audit \"file\" \"a\" {\n file_path = \"/a\"\n}"))
    #expect(configuration.warnings.count == 1 && configuration.warnings[0].contains("\"file_path\" is ignored"))
  }
}

struct InvalidConfigurationTests {
  /// Invalid configurations, the line of the error, and a part of its message.
  static let invalidConfigurations: [(String, Int, String)] = [
    ("", 0, "\"storage\" stanza is required"),
    ("storage \"inmem\" {}\nlistner \"tcp\" {}", 2, "unknown key \"listner\": did you mean \"listener\"?"),
    ("storage \"inmem\" {}\nsocket \"tcp\" {}", 0, "is required (unknown here: \"socket\")"),
    (listener("tls_disabled = true"), 3, "did you mean \"tls_disable\"?"),
    (listener("no_tls = true"), 2, "(unknown here: \"no_tls\")"),
    (completeConfiguration("api_addr = \"https://a \""), 3, "must not contain spaces"),
    (
      completeConfiguration(
        "enable_unauthenticated_access = \"generate-root\"\nlistener \"unix\" {\n address = \"/a\"\n"
          + "disable_unauthed_generate_root_endpoints = true\n}"), 3, "cannot be enabled if"
    ),
    ("storage \"inmem\" {}", 0, "\"listener\" stanza is required"),
    ("storage \"inmem\" {}\nstorage \"raft\" { path = \"/d\" }", 2, "the first one is at c.hcl:1"),
    ("storage \"inmem\" {}\nbackend \"inmem\" {}", 2, "duplicate storage"),
    ("storage {\n path = 1 }", 1, "needs one label"),
    ("\nstorage \"consul\" { path = \"/d\" }", 2, "`coffer migrate vault`"),
    ("disable_clustering = true\nstorage \"raft\" { path = \"/d\" }", 1, "cannot be true"),
    ("\nstorage \"file\" {}", 2, "\"path\" is required"),
    ("\nstorage \"tape\" {}", 2, "unknown storage"),
    ("storage \"raft\" {}", 1, "\"path\" is required"),
    ("storage \"raft\" {\n path = \"/d\"\n performance_multiplier = 11\n}", 3, "from 0 to 10"),
    ("storage \"raft\" {\n path = \"/d\"\n max_entry_size = 1\n}", 3, "from 4096"),
    ("storage \"raft\" {\n path = \"/d\"\n snapshot_threshold = \"x\"\n}", 3, "a whole number"),
    (
      "storage \"raft\" {\n path = \"/d\"\n retry_join {\n leader_api_addr = \"https://b\"\n auto_join = \"a\"\n}\n}",
      3,
      "cannot provide both"
    ),
    ("storage \"raft\" {\n path = \"/d\"\n retry_join {}\n}", 3, "\"leader_api_addr\" is required"),
    (completeConfiguration("ha_storage \"raft\" {}"), 3, "not supported: there is only one storage"),
    (completeConfiguration("\naudit \"file\" { options { file_path = \"/a\" } }"), 4, "needs 2 labels"),
    (completeConfiguration("audit \"tape\" \"f\" {}"), 3, "\"syslog\""),
    (completeConfiguration("audit \"file\" \"/\" {}"), 3, "must be a path"),
    (completeConfiguration("audit \"file\" \"a\" {}\naudit \"syslog\" \"a/b\" {}"), 4, "already uses this path"),
    (completeConfiguration("audit \"file\" \"a\" {\n options { file_path = [] }\n}"), 4, "a string"),
    (completeConfiguration("initialize \"a\" {}"), 3, "takes no label"),
    (completeConfiguration("api_addr = \"node1:8200\""), 3, "must be a URL"),
    (completeConfiguration("api_addr = \"https://a:b\""), 3, "no valid port"),
    (completeConfiguration("api_addr = \"https://a:65536\""), 3, "no valid port"),
    (completeConfiguration("api_addr = \"https://a/v1\""), 3, "must not have a path"),
    (completeConfiguration("cluster_addr = \"https://{{ GetPrivateIP }}:8201\""), 3, "template"),
    (completeConfiguration("ui = \"maybe\""), 3, "\"ui\" must be true or false"),
    (completeConfiguration("log_level = \"loud\""), 3, "trace, debug, info, warn or error"),
    (completeConfiguration("log_format = \"xml\""), 3, "standard or json"),
    (completeConfiguration("max_lease_ttl = \"1h\""), 3, "shorter"),
    (completeConfiguration("default_lease_ttl = \"1 week\""), 3, "must be a length of time such as 90s, 12h or 7d"),
    (completeConfiguration("default_lease_ttl = \"-1h\""), 3, "must not be negative"),
    (completeConfiguration("ui = true\nui = false"), 4, "is set twice"),
    (completeConfiguration("enable_unauthenticated_access = [\"all\"]"), 3, "\"rekey\""),
    (completeConfiguration("seal \"ocikms\" {}"), 3, "not supported yet"),
    (completeConfiguration("seal \"awskms\" {}"), 3, "\"kms_key_id\" is required"),
    (completeConfiguration("seal \"awskms\" { kms_key_id = \"a\" access_key = \"b\" }"), 3, "must be set together"),
    (
      completeConfiguration("seal \"transit\" { address = \"https://a\" token = \"t\" }"), 3, "\"key_name\" is required"
    ),
    (
      completeConfiguration(
        "seal \"transit\" {\n address = \"a:1\" token = \"t\" key_name = \"k\" mount_path = \"m\"\n}"), 4,
      "must begin with https://"
    ),
    (completeConfiguration("seal \"wax\" {}"), 3, "unknown seal"),
    (completeConfiguration("seal \"static\" { current_key = \"k\" }"), 3, "\"current_key_id\" is required"),
    (completeConfiguration("seal \"static\" {\n current_key_id = \"a\"\n}"), 3, "\"current_key\" is required"),
    (
      completeConfiguration(
        "seal \"static\" {\n current_key_id = \"a\"\n current_key = \"k\"\n previous_key = \"p\"\n}"), 6,
      "must be set together"
    ),
    (completeConfiguration("seal \"shamir\" {}\nseal \"shamir\" {}"), 4, "duplicate seal"),
    (completeConfiguration("telemetry {\n prefix_filter = [\"vault\"]\n}"), 4, "begin with + or -"),
    (completeConfiguration("user_lockout \"cert\" {}"), 3, "user_lockout \"cert\""),
    (completeConfiguration("listener \"tcp\" { tls_disable = true }"), 3, "another listener already uses this address"),
    (completeConfiguration("listener \"udp\" {}"), 3, "use \"tcp\" or \"unix\""),
    (completeConfiguration("listener \"unix\" {}"), 3, "\"address\" is required"),
    (completeConfiguration("listener \"unix\" {\n address = \"/a\"\n socket_mode = \"rw\"\n}"), 5, "octal"),
    (listener("address = \"1.2.3.4:8200\""), 2, "\"tls_cert_file\" and \"tls_key_file\" are required"),
    (listener("tls_cert_file = \"/c\""), 3, "\"tls_key_file\" is required"),
    (listener("\ntls_key_file = \"/k\""), 4, "\"tls_cert_file\" is required"),
    (listener("tls_disable = true\naddress = \"a:70000\""), 4, "no valid port"),
    (listener("tls_disable = true\naddress = \"a:\""), 4, "no valid port"),
    (listener("tls_disable = true\naddress = \"::1:8200\""), 4, "host:port"),
    (listener("tls_disable = true\naddress = \"https://a:1\""), 4, "host:port"),
    (listener("tls_disable = true\naddress = \"a:65535\""), 4, "no port after 65535"),
    (listener("tls_disable = true\nmax_json_depth = -1"), 4, "at least 0"),
    (listener("tls_disable = true\nhttp_idle_timeout = \"-1s\""), 4, "negative"),
    (listener("tls_disable = true\nproxy_protocol_behavior = \"use_always\""), 4, "is not supported: "),
    (listener("tls_disable = true\nchroot_namespace = \"a\""), 4, "is not supported: "),
    (
      listener("tls_disable = true\npublic_pki_only = true\ntelemetry { metrics_only = true }"), 5, "exclude each other"
    ),
    (listener("tls_disable = true\nrole = \"metrics_only\""), 4, "\"role\""),
    (
      listener("tls_disable = true\ntelemetry {\n metrics_only = true\n disallow_metrics = true\n}"), 6,
      "exclude each other"
    ),
    (listener("tls_disable = true\nx_forwarded_for_authorized_addrs = \"10.0.0.0/33\""), 4, "CIDR"),
    (listener("tls_disable = true\nx_forwarded_for_authorized_addrs = \"proxy\""), 4, "CIDR"),
    (listener("tls_disable = true\nx_forwarded_for_client_cert_header = \"A\""), 4, "x_forwarded_for_authorized_addrs"),
    (
      listener(
        "tls_disable = true\nx_forwarded_for_authorized_addrs = \"::1\"\nx_forwarded_for_client_cert_header = \"A\"\n"
          + "x_forwarded_for_client_cert_header_decoders = \"URL,ROT13\""), 6, "URL, BASE64 and DER"
    ),
    (listener("tls_cert_file = \"/c\"\ntls_key_file = \"/k\"\ntls_min_version = \"ssl3\""), 5, "tls10, tls11"),
    (
      listener("tls_cert_file = \"/c\"\ntls_key_file = \"/k\"\ntls_max_version = \"tls11\""), 5, "older"
    ),
    (
      listener(
        "tls_cert_file = \"/c\"\ntls_key_file = \"/k\"\ntls_require_and_verify_client_cert = true\n"
          + "tls_disable_client_certs = true"), 6, "cannot be used together"
    ),
    (
      listener("tls_disable = true\ncustom_response_headers {\n \"6xx\" = { A = \"1\" }\n}"), 5, "a status such as"
    ),
    (
      listener("tls_disable = true\ncustom_response_headers {\n default = {\n  X-Vault-Token = \"1\" }\n}"), 6,
      "reserved for the server"
    ),
    (
      listener("tls_disable = true\ncustom_response_headers {\n default = {\n  A = \"a\\nb\" }\n}"), 6,
      "control characters"
    ),
    ("storage \"inmem\" {\n", 2, ""),
    ("{\n \"storage\": {\"inmem\": {}},,\n}", 2, "invalid JSON"),
  ]

  @Test(arguments: invalidConfigurations) func rejectsInvalidConfigurations(text: String, line: Int, words: String) {
    do throws(ConfigurationError) {
      _ = try read(text)
      Issue.record("accepted: \(text)")
    } catch {
      #expect(error.file == "c.hcl")
      #expect(error.line == line, "\(error)")
      #expect(error.description.contains(words), "\(error)")
    }
  }

  @Test func raftNeedsClustering() {
    let text = "disable_clustering = true\nstorage \"raft\" { path = \"/d\" }\nlistener \"tcp\" { tls_disable = true }"
    #expect(throws: ConfigurationError.self) { try read(text) }
  }

  @Test(arguments: [
    ["VAULT_UI": "perhaps"], ["VAULT_LOG_LEVEL": "loud"], ["VAULT_API_ADDR": "a:1"], ["VAULT_SEAL_TYPE": "awskms"],
  ]) func errorsNameInvalidVariables(environment: StringMap<String>) {
    do throws(ConfigurationError) {
      _ = try read(completeConfiguration(""), environment)
      Issue.record("accepted: \(environment)")
    } catch {
      #expect(error.file.isEmpty)
      #expect(environment.keys.allSatisfy { error.message.contains($0) }, "\(error)")
    }
  }

  @Test func missingFilesAreErrors() {
    for paths in [[], ["absent.hcl"], ["empty"]] {
      let reader = ConfigurationReader(files: disk(["empty/readme.txt": ""]))
      #expect(throws: ConfigurationError.self) { try reader.read(paths: paths) }
    }
    #expect(throws: ConfigurationError.self) {
      try ConfigurationReader().read(paths: ["/nonexistent/coffer.hcl"])
    }
  }

  @Test func readsFilesFromDisk() throws {
    let folder = TemporaryFolder()
    let path = folder.write("c.hcl", completeConfiguration("ui = true"))
    for named in [folder.path, path] { #expect(try ConfigurationReader().read(paths: [named]).ui == true) }
  }

  @Test func errorsNameTheFile() {
    let files = disk(["a/1.hcl": "storage \"inmem\" {}", "a/2.hcl": "\nui = \"x\""])
    do throws(ConfigurationError) {
      _ = try ConfigurationReader(files: files).read(paths: ["a"])
      Issue.record("accepted")
    } catch { #expect(error.description.hasPrefix("a/2.hcl:2: ")) }
  }

  @Test func keysAreNeverInErrors() {
    let text = completeConfiguration("seal \"static\" {\n current_key_id = \"a\"\n current_key = [\"hunter2\"]\n}")
    do throws(ConfigurationError) {
      _ = try read(text)
      Issue.record("accepted")
    } catch { #expect(!error.description.contains("hunter2") && error.line == 5) }
  }

  @Test func mutatedTextNeverCrashes() {
    let random = RandomSource.seeded(11)
    let good = Array(
      completeConfiguration("telemetry { a = [1, \"x\"] }\nseal \"static\" { current_key = \"k\" }\nui = true").utf8)
    let signs = Array("{}[]\"=,:#\\\n 0a-".utf8)
    for _ in sampled(0..<2000) {
      var bytes = good
      for _ in 0..<(random.below(6) + 1) where !bytes.isEmpty {
        let at = Int(random.below(UInt64(bytes.count)))
        switch random.below(3) {
        case 0: bytes.remove(at: at)
        case 1: bytes.insert(signs[Int(random.below(UInt64(signs.count)))], at: at)
        default: bytes[at] = UInt8(truncatingIfNeeded: random.below(256))
        }
      }
      let mutated = bytes
      _ = try? ConfigurationReader(files: ConfigurationFiles { _ in .file(mutated) }).read(paths: ["x"])
    }
  }
}

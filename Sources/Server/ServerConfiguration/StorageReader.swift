internal import Primitives

/// Reads the `storage` stanza.
struct StorageReader {
  private let environment: StringMap<String>
  private let files: ConfigurationFiles
  private(set) var warnings: [String] = []

  init(environment: StringMap<String>, files: ConfigurationFiles) {
    self.environment = environment
    self.files = files
  }

  /// - Parameter ownAddress: the node's `api_addr`. A `retry_join` with this address has no effect.
  mutating func storage(_ stanza: Stanza, ownAddress: String?) throws(ConfigurationError) -> StorageConfiguration {
    let type = stanza.labels.first ?? ""
    switch type {
    case "inmem", "inmem_ha", "inmem_transactional", "inmem_transactional_ha":
      warnings += try stanza.checkKeys([:])
      return .memory
    case "raft": return .raft(try raft(stanza, ownAddress: ownAddress))
    case "file": return .raft(try file(stanza))
    case "filesystem", "postgresql", "consul", "mysql", "s3", "gcs", "azure", "dynamodb", "etcd", "zookeeper",
      "cassandra", "cockroachdb", "couchdb", "foundationdb", "manta", "mssql", "oci", "spanner", "swift", "aerospike",
      "alicloudoss":
      throw stanza.error(
        "this storage is not supported yet, and storage \"raft\" alone would start an empty server: copy the data to "
          + "Raft with Vault's `vault operator migrate`, then convert them with `coffer migrate vault`")
    default: throw stanza.error("unknown storage: use \"raft\", \"file\" or \"inmem\"")
    }
  }

  /// Vault's Helm chart uses this storage by default. The server finds and converts the Vault's data in the folder.
  private mutating func file(_ stanza: Stanza) throws(ConfigurationError) -> RaftConfiguration {
    warnings += try stanza.checkKeys(Self.fileKeys)
    guard let path = try stanza.string("path") else {
      throw stanza.error("\"path\" is required: the folder for the data\(stanza.unknownKeys(Self.fileKeys))")
    }
    var raft = RaftConfiguration(path: path)
    raft.isFileStorage = true
    raft.nodeID = variable("VAULT_RAFT_NODE_ID")
    return raft
  }

  private mutating func raft(_ stanza: Stanza, ownAddress: String?) throws(ConfigurationError) -> RaftConfiguration {
    warnings += try stanza.checkKeys(Self.raftKeys)
    let configuredPath = try stanza.string("path")
    guard let path = variable("VAULT_RAFT_PATH") ?? configuredPath else {
      throw stanza.error("\"path\" is required: the folder for the data\(stanza.unknownKeys(Self.raftKeys))")
    }
    var raft = RaftConfiguration(path: path)
    let nodeID = try stanza.string("node_id")
    raft.nodeID = variable("VAULT_RAFT_NODE_ID") ?? nodeID
    raft.trailingLogs = try stanza.int("trailing_logs", in: 0 ... .max) ?? raft.trailingLogs
    if let count = try stanza.int("snapshot_threshold", in: 0 ... .max), count > 0 { raft.snapshotThreshold = count }
    raft.maxEntrySize = try stanza.size("max_entry_size", in: 4096...(1 << 30)) ?? raft.maxEntrySize
    raft.maxPendingSize = try stanza.size("max_pending_size", in: 1...(96 << 20))
    raft.leaderTimeout = try leaderTimeout(stanza)
    // This key has no effect, but an invalid value is still an error.
    _ = try stanza.duration("snapshot_interval")
    for join in try stanza.stanzas("retry_join", labels: 0) {
      warnings += try join.checkKeys(Self.joinKeys)
      let joined = try self.join(join)
      // A wrong address is no error, because a node with data joins nobody. A path is fine, as for a proxy.
      let url = ParsedURL(joined.address)
      if let reason = TopLevel.urlError("\(url.scheme.lowercased())://\(url.hostAndPort)") {
        warnings.append(join.error("\"leader_api_addr\" \(reason)", at: "leader_api_addr").description)
      }
      // Charts list all nodes of the cluster, the own one among them.
      if ownAddress?.withoutTrailingSlash != joined.address.withoutTrailingSlash { raft.retryJoin.append(joined) }
    }
    return raft
  }

  /// A Vault waits for its leader for `performance_multiplier` seconds. Many configurations say 1, because a Vault also
  /// waits that long for a leader whose process has ended. Coffer does not, so this key only makes the time longer.
  private func leaderTimeout(_ stanza: Stanza) throws(ConfigurationError) -> TimeSpan? {
    let multiplier = try stanza.int("performance_multiplier", in: 0...10) ?? 0
    guard let timeout = try stanza.duration("leader_timeout") else {
      return multiplier >= Self.lowestEffectiveMultiplier ? .seconds(multiplier) : nil
    }
    guard timeout >= .seconds(1), timeout <= .seconds(30) else {
      throw stanza.error("\"leader_timeout\" must be from 1s to 30s", at: "leader_timeout")
    }
    return timeout
  }

  /// The first number of seconds above the default of `leader_timeout`.
  private static let lowestEffectiveMultiplier: Int64 = 3

  private func join(_ stanza: Stanza) throws(ConfigurationError) -> RetryJoin {
    let address = try stanza.string("leader_api_addr")
    let automatic = try stanza.string("auto_join")
    if address != nil && automatic != nil {
      throw stanza.error("cannot provide both a leader_api_addr and auto_join")
    }
    if automatic != nil {
      throw stanza.error("\"auto_join\" is not supported: list the nodes with \"leader_api_addr\"")
    }
    guard let address else { throw stanza.error("\"leader_api_addr\" is required") }
    var join = RetryJoin(address: address)
    join.serverName = try stanza.string("leader_tls_servername") ?? ""
    join.authorities = try pem("leader_ca_cert", stanza)
    join.certificate = try pem("leader_client_cert", stanza)
    join.key = try pem("leader_client_key", stanza)
    if try stanza.string("leader_client_key") == nil { join.keyFile = try stanza.string("leader_client_key_file") }
    return join
  }

  /// The value itself, or the contents of the file that `NAME_file` names.
  private func pem(_ name: String, _ stanza: Stanza) throws(ConfigurationError) -> String {
    if let text = try stanza.string(name), !text.isEmpty { return text }
    guard let path = try stanza.string(name + "_file"), !path.isEmpty else { return "" }
    guard case .file(let bytes) = try files.open(path) else { throw stanza.error("\(path) is not a file") }
    return String(decoding: bytes, as: UTF8.self)
  }

  private func variable(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }

  static let fileKeys = keySupport(
    used: ["path": "The folder for the data. The server converts the data of a Vault in it. Required."])

  static let raftKeys = keySupport(
    used: [
      "path": "The folder for the data. Required. Variable: `VAULT_RAFT_PATH`.",
      "node_id": "The name of the node. Default: its host name. Variable: `VAULT_RAFT_NODE_ID`.",
      "retry_join": "Stanza: another node, which an empty node joins. Repeatable.",
      "max_entry_size": "The largest value in bytes. Default: 1 MiB.",
      "max_pending_size":
        "How many bytes of changes the state database may lack before writers wait, up to 96 MiB. Default: 32 MiB.",
      "snapshot_threshold": """
      How many log entries a start has to replay at most. Default: no limit, which means the changes of the last \
      second, up to 16 MiB.
      """,
      "trailing_logs": """
      How many older entries remain in the log for followers. They take at most the larger of 8 MiB and the size \
      of the state, and never more than 256 MiB or 1/8 of the volume. Default: 10000.
      """,
      "leader_timeout": "How long the nodes tolerate a silent leader before a failover, from 1s to 30s. Default: 2.3s.",
      "performance_multiplier":
        "Without `leader_timeout`, 3 to 10 set it to as many seconds. Lower values keep its default.",
    ],
    withoutEffect: [
      (
        "the cluster needs no such setting",
        [
          "autopilot_reconcile_interval", "autopilot_update_interval", "autopilot_redundancy_zone",
          "autopilot_upgrade_version", "retry_join_as_non_voter",
        ]
      ),
      ("the log is always verified", ["raft_wal", "raft_log_verifier_enabled", "raft_log_verification_interval"]),
      ("entries of the log are applied within a second", ["snapshot_interval", "snapshot_delay"]),
      (
        "\"max_entry_size\" is the only limit",
        ["max_transaction_size", "max_mount_and_namespace_table_entry_size", "max_batch_entries", "max_batch_size"]
      ),
    ],
    unsupported: [
      (
        "it would keep this node out of its cluster: remove it, and restart the node before you upgrade",
        ["protocol_version"]
      )
    ]
  )

  static let joinKeys = keySupport(
    used: [
      "leader_api_addr": "The URL of the other node's API. Required.",
      "leader_tls_servername": "The name to verify in that node's certificate.",
      "leader_ca_cert": "The CA of that node's certificate, in PEM.",
      "leader_ca_cert_file": "A file with `leader_ca_cert`.",
      "leader_client_cert": "A client certificate for that node's API, in PEM.",
      "leader_client_cert_file": "A file with `leader_client_cert`.",
      "leader_client_key": "The private key of the client certificate, in PEM.",
      "leader_client_key_file": "A file with `leader_client_key`.",
      "auto_join": "Not supported, and an error. List the nodes with `leader_api_addr`.",
      "auto_join_scheme": "Ignored, because it belongs to `auto_join`.",
      "auto_join_port": "Ignored, because it belongs to `auto_join`.",
    ])
}

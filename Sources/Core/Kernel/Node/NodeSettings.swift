package import JSONText
package import Primitives
package import ServerLogging
package import UserLockout

/// The settings of the configuration that concern the whole node.
package struct NodeSettings: Sendable {
  /// Semantic version, as `sys/seal-status` and `sys/health` show it.
  package var version: String
  /// RFC 3339.
  package var buildDate: String
  /// `raft` or `inmem`.
  package var storageType: String
  /// The address at which clients reach this node, for example `https://vault.example:8200`; empty if unknown.
  package var apiAddress = ""
  package var clusterAddress = ""
  /// Empty for a generated name.
  package var clusterName = ""
  package var defaultLeaseTTL = TimeSpan.hours(768)
  package var maxLeaseTTL = TimeSpan.hours(768)
  /// The longest `max_request_duration` of the listeners.
  package var longestRequest: TimeSpan = .seconds(90)
  /// What the mounts of tenants may call.
  package var namespaceNetworks: AllowedNetworks = .default
  /// Enables `sys/raw`.
  package var rawStorageEndpoint = false
  package var introspectionEndpoint = false
  package var namespaceLimits: NamespaceLimits = NamespaceLimits()
  /// The bytes of large request bodies that the node reads and processes at a time.
  package var bodyBudgetBytes: Int = 16 << 20
  /// No larger value can be stored.
  package var maxEntryBytes: Int = .max
  package var hostname = ""
  package var raftNodeID = ""
  package var nodeName: String { raftNodeID.isEmpty ? hostname : raftNodeID }
  /// Nil for storage in memory.
  package var dataFolder: String?
  /// Why the API must not set up this file or folder. Nil if it may.
  package var outputRefusal: @Sendable (LocalOutput) -> String? = { _ in nil }
  /// New PKI mounts remove their expired certificates regularly.
  package var tidiesNewPKIMounts: Bool = false
  /// Whether engines try the passwords of their static roles and connections once a day.
  package var verifiesCredentials: Bool = true
  /// Why this node must not begin a cluster of its own. Empty if it may.
  package var initializationRefusal = ""
  /// The configuration has a stanza `initialize`.
  package var initializesItself = false
  /// The node is a copy in memory, which calls no other system.
  package var isDrill: Bool = false
  /// False for the private copy of a snapshot, which has one client and must give it everything.
  package var enforcesQuotas: Bool = true
  /// The response of `sys/config/state/sanitized`.
  package var sanitizedConfiguration: JSONObject = [:]
  /// Warnings from the start, which `sys/seal-status` repeats.
  package var warnings: [String] = []
  package var prometheusIsEnabled = true
  /// The timeout for writing an entry to one audit device.
  package var auditTimeout = TimeSpan.seconds(5)
  package var allowsAuditPrefix = false
  /// Whether the API may enable audit devices, which write to files and sockets that its caller chooses.
  package var allowsAuditCreation = true
  /// The level at which the server logs each request; nil for no such entries.
  package var requestsLevel: LogLevel?
  /// The audit devices in the configuration at the start.
  package var auditDevices: [AuditTableEntry] = []
  /// Allows rekeying without a token. It still needs the current key shares.
  package var allowsUnauthenticatedRekey = false
  /// Allows starting, viewing and cancelling the generation of a root token without a token. Nil if the node's stored
  /// record decides.
  package var allowsUnauthenticatedRootGeneration: Bool?
  /// The rules for locking users out after failed logins, by the type of auth method or `all`.
  package var userLockout: StringMap<LockoutRule> = [:]

  package init(version: String, buildDate: String, storageType: String) {
    self.version = version
    self.buildDate = buildDate
    self.storageType = storageType
  }
}

/// The status of the storage, for `sys/leader`, `sys/ha-status` and the Raft endpoints.
package struct StorageStatus: Sendable {
  package var committedIndex: UInt64
  package var appliedIndex: UInt64
  package var term: UInt64
  package var nodeID: String

  package init(committedIndex: UInt64, appliedIndex: UInt64, term: UInt64, nodeID: String) {
    self.committedIndex = committedIndex
    self.appliedIndex = appliedIndex
    self.term = term
    self.nodeID = nodeID
  }
}

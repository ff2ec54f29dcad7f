package import Primitives

/// The checked configuration from the files of `server -config` and the environment. Unset values have their defaults.
package struct ServerConfiguration: Sendable, Equatable {
  package var listeners: [ListenerConfiguration]
  package var storage: StorageConfiguration
  /// In the order of their use. Names are unique. Either only Shamir is enabled, which is the default, or any number of
  /// other seals.
  package var seals: [SealStanza] = []
  /// Nil if people initialise the server.
  package var initialization: InitializationConfiguration?
  package var disasterRecovery: DisasterRecoveryConfiguration?
  package var managedCertificate: ManagedCertificateConfiguration?
  package var notifications: NotificationConfiguration?
  package var plugins: PluginConfiguration = PluginConfiguration()
  package var tidiesNewPKIMounts: Bool = false
  package var verifiesCredentials: Bool = true
  /// In the order of the stanzas.
  package var auditDevices: [AuditDeviceConfiguration] = []
  /// Nil if the server leaves the files of its audit devices to other programs.
  package var auditFiles: AuditFilesConfiguration?
  package var telemetry = TelemetryConfiguration()
  /// By type of auth method: `all`, `userpass`, `ldap` or `approle`.
  package var userLockout: StringMap<UserLockoutConfiguration> = [:]

  /// URL for clients. Nil for the address of the first listener.
  package var apiAddress: String?
  /// Nil if the server does not label its pod.
  package var podRegistration: PodRegistration?
  /// URL for other nodes. Nil for the first listener's `clusterAddress`.
  package var clusterAddress: String?
  package var disableClustering = false
  /// Nil for a generated name.
  package var clusterName: String?

  package var log = LogConfiguration()
  /// Nil if neither a file nor the environment sets it. Only false turns the web interface off.
  package var ui: Bool?
  package var pidFile: String?

  package var defaultLeaseTTL = TimeSpan.hours(768)
  package var maxLeaseTTL = TimeSpan.hours(768)
  package var defaultMaxRequestDuration = TimeSpan.seconds(90)
  /// Maximum number of requests that wait for other systems at the same time. Nil for the server's default.
  package var maxOutboundRequests: Int64?
  /// The budget for large request bodies, in bytes. Nil for the server's default.
  package var maxInFlightRequestSize: Int64?
  package var maxNamespaces: Int64?
  package var maxNamespaceDepth: Int64?
  package var maxNamespaceMounts: Int64?
  /// Nil if neither a file nor the environment sets it.
  package var disableMlock: Bool?

  package var rawStorageEndpoint = false
  package var introspectionEndpoint = false
  package var disablePrintableCheck = false
  package var allowAuditLogPrefixing = false
  package var allowsAuditCreation = true
  /// The files have OpenBao's stanzas `initialize "NAME"`.
  package var hasOpenBaoRequests = false
  package var enableResponseHeaderHostname = false
  package var enableResponseHeaderRaftNodeID = false
  /// Endpoints that need no token although they need one by default, such as `rekey`.
  package var unauthenticatedAccess: [String] = []
  /// What the mounts of tenants may call. Nil for the default.
  package var namespaceNetworks: AllowedNetworks?

  /// The files that were read. Empty unless plugins are enabled, which must not read them.
  package var files: [String] = []
  /// Problems that do not stop the server, each with its file and line.
  package var warnings: [String] = []

  package init(listeners: [ListenerConfiguration], storage: StorageConfiguration) {
    self.listeners = listeners
    self.storage = storage
  }

  /// The first enabled seal.
  package var activeSeal: SealStanza.Kind { seals.first { !$0.isDisabled }?.kind ?? .shamir }
}

package struct LogConfiguration: Sendable, Equatable {
  package enum Format: String, Sendable { case standard, json }

  /// `trace`, `debug`, `info`, `warn` or `error`.
  package var level = "info"
  package var format = Format.standard
  package var file: String?
  /// Zero for no limit.
  package var rotateBytes: Int64 = 0
  package var rotateDuration = TimeSpan.hours(24)
  /// Number of old files to keep: 0 for all, -1 for none.
  package var rotateMaxFiles: Int64 = 0
  /// Log level for completed requests. Nil if they are not logged.
  package var requestsLevel: String?

  package init() {}
}

package enum StorageConfiguration: Sendable, Equatable {
  /// In memory. All data is lost when the process ends.
  case memory
  case raft(RaftConfiguration)
}

package struct RaftConfiguration: Sendable, Equatable {
  package var path: String
  /// The stanza is `storage "file"`, as in configurations of a Vault. The format is the same as for `raft`.
  package var isFileStorage = false
  /// Nil for a generated ID that the store saves.
  package var nodeID: String?
  /// Number of log entries to keep after a snapshot.
  package var trailingLogs: Int64 = 10_000
  /// Number of log entries after which a snapshot is created.
  package var snapshotThreshold = Int64.max
  /// In bytes.
  package var maxEntrySize: Int64 = 1 << 20
  /// The size of unflushed changes at which writers wait, in bytes. Nil for the store's default.
  package var maxPendingSize: Int64?
  /// How long nodes tolerate silence between them and the leader. Nil for the cluster's default.
  package var leaderTimeout: TimeSpan?
  /// The nodes whose cluster an empty node joins.
  package var retryJoin: [RetryJoin] = []

  package init(path: String) { self.path = path }
}

/// A stanza `service_registration "kubernetes"`.
package struct PodRegistration: Sendable, Equatable {
  /// Empty for the namespace of the pod.
  package var namespace = ""
  package var podName = ""

  package init() {}
}

/// A stanza `retry_join`.
package struct RetryJoin: Sendable, Equatable {
  package var address: String
  package var serverName = ""
  /// PEM, as in the stanza or in its files.
  package var authorities = ""
  package var certificate = ""
  package var key = ""
  /// Nil if the key is in the stanza.
  package var keyFile: String?

  package init(address: String) { self.address = address }
}

package struct SealStanza: Sendable, Equatable {
  package enum Kind: Sendable, Equatable {
    case shamir
    /// The keys as configured: 32 bytes as they are, in hexadecimal or base64, or `env://NAME` or `file://PATH`. Never
    /// log them.
    case staticKey(currentKeyID: String, currentKey: String, previousKeyID: String, previousKey: String)
    case transit(TransitSealStanza)
    case awsKMS(AWSKMSSealStanza)
    case gcpCKMS(GCPCKMSSealStanza)
    case azureKeyVault(AzureKeyVaultSealStanza)
    case pkcs11(PKCS11SealStanza)

    /// The `type` in the response of `sys/seal-status`.
    package var name: String {
      switch self {
      case .shamir: "shamir"
      case .staticKey: "static"
      case .transit: "transit"
      case .awsKMS: "awskms"
      case .gcpCKMS: "gcpckms"
      case .azureKeyVault: "azurekeyvault"
      case .pkcs11: "pkcs11"
      }
    }
  }

  /// The type by default.
  package var name: String
  package var kind: Kind
  /// The settings with the environment before the stanza, even with several seals of one type
  /// (`NamedSeal.overridden`). Nil if they are the same as `kind`.
  package var overridden: Kind?
  /// A disabled seal only unwraps the root key that it wrapped, for a migration to another seal.
  package var isDisabled = false
  /// Seals with a lower number are used first.
  package var priority: Int64 = 1

  package init(name: String, kind: Kind) {
    self.name = name
    self.kind = kind
  }
}

package struct AuditDeviceConfiguration: Sendable, Equatable {
  /// For example `file`.
  package var type: String
  /// Without leading and trailing slashes.
  package var path: String
  package var description = ""
  package var isLocal = false
  package var options: StringMap<String> = [:]
  /// A server that was initialised without this stanza does not get the device.
  package var isOnlyForNewServers: Bool = false
  /// Nil for those of the server.
  package var files: AuditFilesConfiguration?

  package init(type: String, path: String) {
    self.type = type
    self.path = path
  }
}

package struct TelemetryConfiguration: Sendable, Equatable {
  /// Zero disables the Prometheus format.
  package var prometheusRetention = TimeSpan.hours(24)
  package var metricsPrefix = "vault"
  package var filterDefault = true
  /// Name prefixes to include (`+vault.token`) or exclude (`-vault.expire`).
  package var prefixFilter: [String] = []
  /// The base URL of an OpenTelemetry collector. Empty if only environment variables decide.
  package var otlpEndpoint = ""

  package init() {}
}

package struct UserLockoutConfiguration: Sendable, Equatable {
  package var threshold: Int64 = 5
  package var duration = TimeSpan.minutes(15)
  package var counterReset = TimeSpan.minutes(15)
  package var isDisabled = false

  package init() {}
}

internal import ClusterNode
internal import FileAuditDevice
internal import Gateway
internal import HTTPClientAPI
internal import HTTPServer
internal import Kernel
internal import KubernetesClient
internal import PodCertificates
internal import Primitives
internal import SealAPI
internal import ServerConfiguration
internal import ServerLogging
internal import ServerMetrics
internal import ServerProblems
internal import ServiceRegistration
internal import SnapshotStorageAPI
internal import StorageAPI
internal import Tracing

/// Settings of the server's log.
struct LogPlan {
  var level = LogLevel.info
  var format = LogFormat.standard
  var file: String?
  var rotation = LogRotation()
}

/// The storage of a running server.
struct OpenedStorage {
  let store: any PhysicalStore
  var maxEntryBytes: Int = .max
  /// Nil for storage without a log.
  var status: (@Sendable () -> StorageStatus)?
  /// Nil for storage that cannot be replicated.
  var cluster: ClusterNode?
  /// Data of a Vault in the same folder.
  var migrationSource: (any MigrationSource)?
  /// As in `DamagedStorage`.
  var repair: SelfRepair?
}

/// Everything that is needed to start a server, from a configuration or for development.
struct ServerPlan {
  struct Listener {
    var http: ListenerSettings
    var behaviour: ListenerBehaviour

    init(http: ListenerSettings, behaviour: ListenerBehaviour) {
      self.http = http
      self.http.handlerTimeout = behaviour.maxRequestDuration
      self.behaviour = behaviour
    }
  }

  /// Runs after the node is created and before the server accepts requests. `printLine` prints to standard output.
  typealias Preparation = (_ node: Node, _ printLine: (String) -> Void) throws -> Void

  var settings: NodeSettings
  var seals: ConfiguredSeals
  /// Called after the configuration has been checked, so an invalid configuration never locks the storage.
  var openStorage: (_ log: LogSink, _ metrics: MetricsRegistry, _ http: any HTTPClient) throws -> OpenedStorage
  /// Fills an empty storage before the node starts.
  var restore: RestoreAtStart?
  /// Nil if the node cannot belong to a cluster.
  var restorePeers: RestorePeers?
  /// Nil if people initialise the server.
  var initialization: InitializationPlan?
  /// Where snapshots wait to be restored. Nil for storage in memory.
  var spool: SpoolFolder?
  /// Nil if others provide the listeners' certificates.
  var certificate: PodCertificate?
  /// Whether a node that was removed from its cluster starts empty, and joins again.
  var rejoinsAfterRemoval: Bool = false
  /// Nil for storage in memory.
  var dataFolder: String?
  var snapshotStorages: [SnapshotStorageType] = []
  /// Nil in a drill.
  var plugins: PluginPlan?
  var listeners: [Listener]
  /// Nil if the server does not label its pod.
  var podLabels: ((_ http: any HTTPClient, _ log: Logger, _ node: Node) throws -> PodLabels)?
  /// The cluster of `sys/kubernetes/status`.
  var kubernetes: ClusterAccess?
  /// The nodes whose cluster an empty node joins.
  var joinTargets: [JoinTarget] = []
  /// For operators on this machine. If it cannot be opened, the server starts without it.
  var nodeSocket: Listener?
  var limits = ServerLimits()
  var log = LogPlan()
  var metrics = MetricsNaming()
  /// Nil if requests are not traced.
  var tracing: TracingSettings?
  var notifications: NotificationConfiguration?
  var installation: Installation = Installation(variables: [:], initializesItself: false)
  var auditFiles = AuditFileSettings()
  /// For the declared devices that have their own, by their paths.
  var auditFilesOfDevices: StringMap<AuditFileSettings> = [:]
  var locksMemory = MemoryLocking.disabled
  /// How long the server may take to hand over to another node and to finish its requests.
  var shutdownTimeout = TimeSpan.seconds(30)
  var pidFile: String?
  /// Names and values that the server prints when it starts.
  var summary: [(String, String)] = []
  var prepare: Preparation = { _, _ in }
  /// Runs after the server has stopped or has failed to start.
  var cleanUp: () -> Void = {}
  /// Reads the settings again that SIGHUP can change.
  var reloadConfiguration: (@Sendable () throws -> ReloadedConfiguration)?

  struct ReloadedConfiguration {
    let level: LogLevel
    let auditDevices: [AuditTableEntry]
  }
}

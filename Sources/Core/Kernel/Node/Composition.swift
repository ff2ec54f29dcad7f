package import AuditAPI
package import EngineAPI
package import HTTPClientAPI
package import PluginAPI
package import Primitives
package import ServerLogging
package import ServerMetrics
package import StorageAPI
package import Tracing

/// The parts of the program. The executable creates this once; there are no global registries.
package struct Composition: Sendable {
  package var engineTypes: [EngineType]
  /// Nil for a node that must not run plugins, such as a drill.
  package var pluginHost: (any PluginHost)?
  package var auditDeviceTypes: [AuditDeviceType]
  package var seals: ConfiguredSeals
  package var store: any PhysicalStore
  package var backups: BackupService.Factory
  /// Nil for storage without a log.
  package var storageStatus: (@Sendable () -> StorageStatus)?
  /// Nil for storage that cannot be replicated.
  package var cluster: (any ClusterControl)?
  /// Nil if the storage folder has no data of another server.
  package var migrationSource: (any MigrationSource)?
  /// Finds the keys of a mount that may have been converted with a wrong type.
  package var misreadKeys: @Sendable (MountEntry, StorageView) throws -> [String] = { _, _ in [] }
  package var clock: WallClock
  /// A clock that nobody can set. Nil if the node takes `clock` as it is.
  package var uptime: (@Sendable () -> TimeSpan)?
  package var random: RandomSource
  package var log: LogSink
  package var metrics: MetricsRegistry
  package var http: any HTTPClient
  /// Nil if requests are not traced.
  package var tracer: Tracer?
  /// Nil for a node that serves no clients.
  package var diagnostics: (any Diagnostics)?
  /// Reloads the configuration, as SIGHUP does. Subsystems are named as in `sys/config/reload`.
  package var reload: @Sendable (_ subsystem: String) throws -> Void

  package init(
    engineTypes: [EngineType], auditDeviceTypes: [AuditDeviceType], seals: ConfiguredSeals, store: any PhysicalStore,
    backups: @escaping BackupService.Factory,
    storageStatus: (@Sendable () -> StorageStatus)? = nil, cluster: (any ClusterControl)? = nil, clock: WallClock,
    random: RandomSource, log: LogSink,
    metrics: MetricsRegistry, http: any HTTPClient = UnavailableHTTPClient(),
    reload: @escaping @Sendable (_ subsystem: String) throws -> Void = { _ in }
  ) {
    self.engineTypes = engineTypes
    self.auditDeviceTypes = auditDeviceTypes
    self.seals = seals
    self.store = store
    self.backups = backups
    self.storageStatus = storageStatus
    self.cluster = cluster
    self.clock = clock
    self.random = random
    self.log = log
    self.metrics = metrics
    self.http = http
    self.reload = reload
  }
}

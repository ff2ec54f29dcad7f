internal import ClusterNode
internal import CommandFramework
internal import FileAuditDevice
internal import Gateway
internal import Glibc
internal import HTTPClientAPI
internal import HTTPServer
internal import Kernel
internal import KubernetesClient
internal import MemoryStore
internal import PodCertificates
internal import Primitives
internal import RaftStore
internal import SealAPI
internal import SecretMemory
internal import SelfInitialization
internal import ServerConfiguration
internal import ServerLogging
internal import ServerMetrics
internal import StorageAPI
internal import Tracing
internal import UserLockout
internal import VaultData
internal import VaultMigration

/// Creates the plan for a server from its configuration files.
struct ConfiguredServer {
  let configuration: ServerConfiguration
  let environment: StringMap<String>
  let http: any HTTPClient
  var isCalledBao: Bool = false
  let reloadConfiguration: @Sendable () throws -> ServerConfiguration

  func plan() throws -> ServerPlan {
    let endpoints = ClusterEndpoints.choose(
      among: configuration.listeners.compactMap(\.clusterEndpoint), clusterAddress: settings().clusterAddress)
    var plan = ServerPlan(
      settings: settings(), seals: try seals(), openStorage: { try openStorage($0, $1, $2, endpoints) },
      listeners: try listeners())
    if case .raft(let raft) = configuration.storage {
      plan.nodeSocket = NodeSocket.listener(folder: raft.path)
      plan.joinTargets = raft.retryJoin.map(Self.target)
      plan.spool = SpoolFolder(raft.path)
      plan.dataFolder = raft.path
      plan.settings.dataFolder = raft.path
      let hostname = environment["HOSTNAME"] ?? ""
      let peers =
        environment["KUBERNETES_SERVICE_HOST"] == nil
        ? nil : StatefulSetPeers(hostname: hostname, clusterAddress: plan.settings.clusterAddress)
      plan.restorePeers = RestorePeers(
        configured: plan.joinTargets,
        pods: (environment["COFFER_RESTORE_PODS"] ?? "").split(separator: ",").map { String($0).trimmingWhitespace() },
        hostname: hostname, statefulSet: peers, apiAddress: plan.settings.apiAddress)
      // A StatefulSet that shrinks and grows again gives its pods their old volumes.
      plan.rejoinsAfterRemoval = peers != nil
      if raft.retryJoin.isEmpty, let peers {
        plan.joinTargets = peers.targets(apiAddress: plan.settings.apiAddress)
        plan.settings.initializationRefusal = peers.initializationRefusal
      }
      if let settings = configuration.initialization {
        plan.initialization = try InitializationPlan(
          settings, recovery: configuration.disasterRecovery, raft: raft, joinTargets: plan.joinTargets,
          environment: environment, http: http)
        plan.initialization?.recovery?.reload = { [reloadConfiguration] in try? reloadConfiguration().disasterRecovery }
        plan.settings.initializesItself = true
        plan.settings.initializationRefusal = InitializationPlan.refusal
      }
    }
    if let registration = configuration.podRegistration {
      plan.podLabels = try PodRegistrationParts(registration, variables: environment, isCalledBao: isCalledBao).labels
    }
    plan.certificate = try configuration.managedCertificate.map(certificate)
    plan.metrics.prefix = configuration.telemetry.metricsPrefix
    plan.metrics.showsUnnamed = configuration.telemetry.filterDefault
    plan.metrics.rules = configuration.telemetry.prefixFilter.map { (String($0.dropFirst()), $0.hasPrefix("+")) }
    plan.tracing = try tracing()
    plan.locksMemory = configuration.disableMlock.map { $0 ? .disabled : .required } ?? .ifAllowed
    plan.log.level = try level(configuration.log.level)
    plan.log.format = configuration.log.format == .json ? .json : .standard
    plan.log.file = configuration.log.file
    plan.log.rotation = LogRotation(
      maxAge: configuration.log.rotateDuration, maxBytes: configuration.log.rotateBytes,
      maxOldFiles: Int(clamping: configuration.log.rotateMaxFiles))
    plan.auditFiles = Self.auditFiles(configuration.auditFiles)
    for device in configuration.auditDevices {
      plan.auditFilesOfDevices[device.path + "/"] = device.files.map(Self.auditFiles)
    }
    plan.notifications = configuration.notifications
    plan.plugins = PluginPlan(configuration, environment: environment)
    plan.pidFile = configuration.pidFile
    if let limit = configuration.maxOutboundRequests { plan.limits.maxOutboundRequests = Int(clamping: limit) }
    plan.limits.maxConnections = min(plan.limits.maxConnections, DescriptorBudget.clients)
    plan.summary = summary(endpoints)
    plan.snapshotStorages = SnapshotStorages(environment: environment, http: http).all
    let reloadConfiguration = reloadConfiguration
    plan.reloadConfiguration = {
      let configuration = try reloadConfiguration()
      let text = configuration.log.level
      guard let level = LogLevel(api: text) else { throw CommandFailure.local("Unknown log level: \(text)") }
      return ServerPlan.ReloadedConfiguration(level: level, auditDevices: Self.auditDevices(configuration))
    }
    let warnings = configuration.warnings
    let hasOpenBaoRequests = configuration.hasOpenBaoRequests
    let getsData = !plan.joinTargets.isEmpty || plan.initialization != nil
    if hasOpenBaoRequests && plan.settings.initializationRefusal.isEmpty {
      plan.settings.initializationRefusal = IgnoredRequests.refusal
    }
    plan.prepare = { node, _ in
      if hasOpenBaoRequests { try IgnoredRequests.check(node, getsData: getsData) }
      for warning in warnings { node.log.named("configuration").warn(warning) }
    }
    return plan
  }

  private func certificate(_ settings: ManagedCertificateConfiguration) throws -> PodCertificate {
    let namespace = try OwnNamespace(environment: environment, http: http)
    var sealKey: (@Sendable () throws -> SecretBytes)?
    if let key = configuration.initialization?.generatedKey { sealKey = { try namespace.secret(key).contents() } }
    return PodCertificate(
      PodAuthority(namespace.api, secret: namespace.object(settings.authoritySecret), sealKey: sealKey),
      folder: settings.folder,
      names: settings.names + ["localhost", "127.0.0.1"] + [environment["POD_IP"]].compactMap(\.self),
      clock: .system, random: .system)
  }

  func tracing() throws -> TracingSettings? {
    try TracingSettings(
      endpoint: configuration.telemetry.otlpEndpoint, variables: environment, hostname: MachineName.current)
  }

  func listeners() throws -> [ServerPlan.Listener] { try configuration.listeners.map { try listener($0) } }

  func level(_ text: String) throws -> LogLevel {
    guard let level = LogLevel(api: text) else { throw CommandFailure.local("Unknown log level: \(text)") }
    return level
  }

  // MARK: The node

  private func settings() -> NodeSettings {
    var nodeID = ""
    if case .raft(let raft) = configuration.storage { nodeID = raft.nodeID ?? "" }
    var settings = NodeSettings(
      version: Version.number, buildDate: Version.buildDate, storageType: configuration.storage.name)
    settings.apiAddress = configuration.apiAddress ?? listenerAddress
    settings.clusterAddress = Self.secure(configuration.clusterAddress ?? clusterAddress)
    settings.clusterName = configuration.clusterName ?? ""
    settings.defaultLeaseTTL = configuration.defaultLeaseTTL
    settings.maxLeaseTTL = configuration.maxLeaseTTL
    settings.namespaceNetworks = configuration.namespaceNetworks ?? .default
    settings.rawStorageEndpoint = configuration.rawStorageEndpoint
    settings.introspectionEndpoint = configuration.introspectionEndpoint
    if let limit = configuration.maxNamespaces { settings.namespaceLimits.count = Int(clamping: limit) }
    if let limit = configuration.maxNamespaceDepth { settings.namespaceLimits.depth = Int(clamping: limit) }
    if let limit = configuration.maxNamespaceMounts { settings.namespaceLimits.mounts = Int(clamping: limit) }
    if let limit = configuration.maxOutboundRequests {
      settings.namespaceLimits.outboundRequests = Int(clamping: limit)
    }
    if let size = configuration.maxInFlightRequestSize { settings.bodyBudgetBytes = Int(clamping: size) }
    settings.tidiesNewPKIMounts = configuration.tidiesNewPKIMounts
    settings.verifiesCredentials = configuration.verifiesCredentials
    settings.hostname = MachineName.current
    settings.raftNodeID = nodeID
    settings.warnings = []
    settings.prometheusIsEnabled = configuration.telemetry.prometheusRetention > .zero
    settings.requestsLevel = configuration.log.requestsLevel.flatMap { LogLevel(api: $0) }
    settings.allowsAuditPrefix = configuration.allowAuditLogPrefixing
    settings.allowsAuditCreation = configuration.allowsAuditCreation
    settings.auditDevices = Self.auditDevices(configuration)
    settings.allowsUnauthenticatedRekey = configuration.unauthenticatedAccess.contains("rekey")
    if configuration.unauthenticatedAccess.contains("generate-root") {
      settings.allowsUnauthenticatedRootGeneration = true
    } else if configuration.listeners.contains(where: \.disableUnauthenticatedRootGeneration) {
      settings.allowsUnauthenticatedRootGeneration = false
    }
    settings.userLockout = configuration.userLockout.mapValues { configured in
      var rule = LockoutRule()
      rule.threshold = configured.threshold
      rule.duration = configured.duration
      rule.counterReset = configured.counterReset
      rule.isDisabled = configured.isDisabled
      return rule
    }
    settings.sanitizedConfiguration = configuration.sanitized
    return settings
  }

  static func auditDevices(_ configuration: ServerConfiguration) -> [AuditTableEntry] {
    configuration.auditDevices.map { device in
      AuditTableEntry(
        path: device.path + "/", type: device.type, description: device.description, local: device.isLocal,
        options: device.options, isDeclared: true, isOnlyForNewServers: device.isOnlyForNewServers)
    }
  }

  private static func auditFiles(_ configured: AuditFilesConfiguration?) -> AuditFileSettings {
    var settings = AuditFileSettings()
    guard let configured else { return settings }
    settings.rotationBytes = configured.rotateBytes
    settings.rotationAge = configured.rotateDuration
    settings.compresses = configured.compress
    settings.deletionAge = configured.deleteAfter
    settings.maxSpacePercent = configured.maxSpacePercent
    settings.reserveBytes = configured.reserveBytes
    return settings
  }

  /// Nodes always use TLS between each other, so the address always gets the scheme `https`.
  private static func secure(_ address: String) -> String {
    address.hasPrefix("http://") ? "https://" + address.dropFirst(7) : address
  }

  private var listenerAddress: String {
    for listener in configuration.listeners {
      if case .tcp(let host, let port) = listener.address {
        return (listener.tls == nil ? "http" : "https") + "://" + ListenerConfiguration.text(host, port)
      }
    }
    return ""
  }

  private var clusterAddress: String {
    configuration.listeners.compactMap(\.clusterAddress).first.map { "https://" + $0 } ?? ""
  }

  private func summary(_ endpoints: [ClusterEndpoints.Endpoint]) -> [(String, String)] {
    var lines = [("Api Address", configuration.apiAddress ?? listenerAddress)]
    if case .raft = configuration.storage, !configuration.disableClustering, !endpoints.isEmpty {
      lines.append(("Cluster Address", settings().clusterAddress))
      let texts = endpoints.map { ListenerConfiguration.text($0.host, $0.port) }
      lines.append(("Cluster Listeners", texts.joined(separator: ", ")))
    }
    for (index, listener) in configuration.listeners.enumerated() {
      let text =
        switch listener.address {
        case .tcp(let host, let port):
          "tcp (addr: \"\(ListenerConfiguration.text(host, port))\", tls: \"\(listener.tls == nil ? "disabled" : "enabled")\")"
        case .unix(let path, _, _, _): "unix (addr: \"\(path)\")"
        }
      lines.append(("Listener \(index + 1)", text))
    }
    lines.append(("Log Level", configuration.log.level))
    switch configuration.storage {
    case .memory: lines.append(("Storage", "inmem"))
    case .raft(let raft): lines.append(("Storage", "raft (path: \"\(raft.path)\")"))
    }
    lines.append(("Seal", configuration.activeSeal.name))
    lines.append(("Version", "Coffer v\(Version.number)"))
    return lines
  }

  /// - Throws: an error if no enabled seal is usable. If only some are unusable, the server starts with the others. A
  ///   disabled seal may be unusable, because it can be gone after a migration.
  func seals() throws -> ConfiguredSeals {
    var seals = SealParts.shamir
    let factory = SealFactory(environment: environment, http: http)
    for configured in configuration.seals {
      guard let named = factory.seal(configured) else { continue }
      if configured.isDisabled { seals.disabled.append(named) } else { seals.automatic.append(named) }
    }
    let readings = seals.automatic.flatMap(\.readings)
    let unready = readings.compactMap { $0.seal as? UnreadySeal }
    if let first = unready.first, unready.count == readings.count { throw first.reason }
    return seals
  }

  // MARK: Storage

  private func openStorage(
    _ log: LogSink, _ metrics: MetricsRegistry, _ http: any HTTPClient, _ endpoints: [ClusterEndpoints.Endpoint]
  ) throws -> OpenedStorage {
    switch configuration.storage {
    case .memory: return OpenedStorage(store: MemoryStore())
    case .raft(let raft):
      if let refusal = NetworkVolume.refusal(of: raft.path) {
        throw CommandFailure.local("Error opening the storage: \(refusal)")
      }
      var settings = RaftStoreSettings(folder: raft.path, nodeID: raft.nodeID ?? MachineName.current)
      settings.snapshotThreshold = Int(clamping: raft.snapshotThreshold)
      settings.trailingLogs = Int(clamping: raft.trailingLogs)
      settings.maxEntrySize = Int(clamping: raft.maxEntrySize)
      if let size = raft.maxPendingSize { settings.maxPendingBytes = Int(clamping: size) }
      settings.maintainsFolder = true
      let syncs = metrics.summary("vault.raft.fsync")
      settings.observeSync = { syncs.observe(since: $0) }
      let volume: VaultVolume?
      do { volume = try VaultVolume(folder: raft.path, preferred: raft.isFileStorage ? .file : .raft) } catch {
        throw CommandFailure.local("Error reading the data of Vault or OpenBao in \(raft.path): \(error)")
      }
      // A Vault can be configured to store larger values than this program stores by default.
      if volume != nil { settings.maxEntrySize = max(settings.maxEntrySize, 256 << 20) }
      let logger = log.logger("storage.raft")
      // An empty node would convert the old data of a Vault again.
      let repair = volume == nil ? SelfRepair(folder: raft.path) : nil
      let store: RaftStore
      do {
        store = try RaftStore.open(settings) { level, message in logger.log(LogLevel(api: level) ?? .info, message) }
      } catch {
        guard case .damaged(let text) = error else {
          throw CommandFailure.local("Error opening the storage: \(error.text)")
        }
        throw DamagedStorage(text: text, repair: repair)
      }
      let migration = try volume.map {
        try VolumeMigration(
          $0, role: vaultRole($0, raft), store: store, seals: { try seals() }, log: log.logger("migration"))
      }
      return OpenedStorage(
        store: store, maxEntryBytes: settings.maxEntrySize,
        status: {
          let status = store.status
          return StorageStatus(
            committedIndex: status.committedIndex, appliedIndex: status.appliedIndex, term: status.term,
            nodeID: status.nodeID)
        },
        cluster: ClusterNode(
          cluster(raft, settings.nodeID, endpoints), store: store, http: http, log: log.logger("cluster")),
        migrationSource: migration, repair: repair)
    }
  }

  /// Whether this node converts the data of a Vault, or another one.
  private func vaultRole(_ volume: VaultVolume, _ raft: RaftConfiguration) -> VaultVolumeRole {
    let hostname = environment["HOSTNAME"] ?? ""
    let peers =
      environment["KUBERNETES_SERVICE_HOST"] == nil
      ? nil : StatefulSetPeers(hostname: hostname, clusterAddress: settings().clusterAddress)
    return VaultVolumeRole(
      members: volume.members, names: [raft.nodeID, volume.nodeName].compactMap { $0 },
      clusterAddress: settings().clusterAddress, firstPod: peers?.firstPod, hostname: hostname)
  }

  private func cluster(_ raft: RaftConfiguration, _ name: String, _ endpoints: [ClusterEndpoints.Endpoint])
    -> ClusterNodeSettings
  {
    var cluster = ClusterNodeSettings(name: name, folder: raft.path + "/raft")
    let node = settings()
    cluster.apiAddress = node.apiAddress
    cluster.clusterAddress = node.clusterAddress
    cluster.hostname = node.hostname
    cluster.version = node.version
    cluster.staysAlone = configuration.disableClustering
    cluster.leaderTimeout = raft.leaderTimeout
    if !endpoints.isEmpty { cluster.endpoints = endpoints }
    return cluster
  }

  private static func target(_ join: RetryJoin) -> JoinTarget {
    var target = JoinTarget(address: join.address)
    target.serverName = join.serverName
    target.authorities = join.authorities
    target.certificate = join.certificate
    target.key = join.key.isEmpty ? nil : SecretBytes(copying: join.key.utf8)
    return target
  }

  // MARK: Listeners

  /// What the HTTP server needs of a listener's configuration.
  static func http(_ configured: ListenerConfiguration) -> ListenerSettings {
    let address: ListenerSettings.Address =
      switch configured.address {
      case .tcp(let host, let port): .tcp(host: host, port: port)
      case .unix(let path, let mode, let user, let group): .unix(path: path, mode: mode, user: user, group: group)
      }
    return ListenerSettings(
      address: address, tls: configured.tls.map(Self.tls),
      maxRequestBytes: configured.maxRequestSize.map { Int(clamping: $0) } ?? .max, timeouts: Self.timeouts(configured))
  }

  private func listener(_ configured: ListenerConfiguration) throws -> ServerPlan.Listener {
    let http = Self.http(configured)
    var behaviour = ListenerBehaviour()
    let forwarded = configured.forwardedFor
    behaviour.forwarding = ForwardingSettings(
      authorised: forwarded.authorizedAddresses.compactMap { AddressBlock($0) },
      hopSkips: Int(clamping: forwarded.hopSkips), rejectsUnauthorised: forwarded.rejectsNotAuthorized,
      rejectsAbsent: forwarded.rejectsNotPresent)
    behaviour.forwarding.clientCertificateHeader = forwarded.clientCertificateHeader.map { name in
      ClientCertificateHeader(
        name: name,
        decoders: forwarded.clientCertificateDecoders.map { decoder in
          switch decoder {
          case .url: .percentEncoding
          case .base64: .base64
          case .der: .pem
          }
        })
    }
    behaviour.jsonLimits = configured.jsonLimits
    behaviour.maxRequestBytes = configured.maxRequestSize.map { Int(clamping: $0) }
    if case .raft(let raft) = configuration.storage { behaviour.maxEntryBytes = Int(clamping: raft.maxEntrySize) }
    behaviour.maxRequestDuration = configured.maxRequestDuration
    for rule in configured.customResponseHeaders {
      let key =
        switch rule.statuses {
        case .all: "default"
        case .hundreds(let digit): "\(digit)xx"
        case .one(let status): String(status)
        }
      behaviour.responseHeaders[key, default: []] += rule.headers.map { ($0.name, $0.values.joined(separator: "; ")) }
    }
    behaviour.maxTokenBytes = Int(clamping: configured.maxTokenHeaderSize)
    if configuration.enableResponseHeaderHostname {
      behaviour.nodeHeaders.append(("X-Vault-Hostname", MachineName.current))
    }
    if configuration.enableResponseHeaderRaftNodeID, case .raft(let raft) = configuration.storage {
      behaviour.nodeHeaders.append(("X-Vault-Raft-Node-ID", raft.nodeID ?? MachineName.current))
    }
    if configured.unauthenticatedInFlightRequestAccess {
      behaviour.unauthenticatedTraits.insert(.unauthenticatedInFlightRequests)
    }
    if configured.unauthenticatedProfileAccess { behaviour.unauthenticatedTraits.insert(.unauthenticatedProfiles) }
    behaviour.hidesReplicationStatus = configured.disableReplicationStatusEndpoints
    behaviour.servesWebInterface = configuration.ui ?? true
    behaviour.metricsWithoutToken = configured.unauthenticatedMetricsAccess
    behaviour.servesOnlyMetrics = configured.metricsOnly
    behaviour.servesOnlyPublicPKI = configured.publicPKIOnly
    behaviour.hidesMetrics = configured.disallowMetrics
    behaviour.requiresRequestHeader = configured.requireRequestHeader
    behaviour.redactsAddresses = configured.redactAddresses
    behaviour.redactsClusterName = configured.redactClusterName
    behaviour.redactsVersion = configured.redactVersion
    behaviour.checksPrintable = !configuration.disablePrintableCheck
    return ServerPlan.Listener(http: http, behaviour: behaviour)
  }

  private static func timeouts(_ configured: ListenerConfiguration) -> ClientTimeouts {
    var timeouts = ClientTimeouts()
    timeouts.header = configured.readHeaderTimeout
    timeouts.request = configured.readTimeout
    timeouts.idle = configured.idleTimeout
    // The default applies if no timeout is configured. Without a timeout, a client that reads no data would keep its
    // response in memory forever.
    if configured.writeTimeout > .zero { timeouts.write = configured.writeTimeout }
    return timeouts
  }

  static func tls(_ configured: TLSConfiguration) -> TLSSettings {
    TLSSettings(
      certificateFile: configured.certificateFile, keyFile: configured.keyFile,
      minVersion: TLSVersion(rawValue: configured.minVersion.rawValue) ?? .tls12,
      maxVersion: TLSVersion(rawValue: configured.maxVersion.rawValue) ?? .tls13,
      cipherSuites: configured.cipherSuites, clientCAFile: configured.clientCAFile,
      requireClientCertificate: configured.requireClientCertificate,
      disableClientCertificates: configured.disableClientCertificates)
  }
}

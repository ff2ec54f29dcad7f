internal import Backups
internal import CSystem
internal import ClusterNode
internal import CommandFramework
internal import EngineAPI
internal import Gateway
internal import Glibc
internal import HTTPClientAPI
internal import HTTPServer
internal import Kernel
internal import PluginHost
internal import PluginPrograms
internal import PodCertificates
internal import Primitives
internal import ServerLogging
internal import ServerMetrics
internal import ServerProblems
internal import Tracing
internal import TransitEngine

/// Runs a server with its node, listeners and signal handling until SIGTERM or SIGINT.
struct ServerProcess {
  private let plan: ServerPlan
  /// For all requests to other systems.
  private let http: any HTTPClient
  /// Nil in a drill. Without `plugin_directory`, it refuses to start anything.
  private let pluginPrograms: PluginPrograms?

  init(_ plan: ServerPlan, http: any HTTPClient) {
    self.plan = plan
    self.http = http
    pluginPrograms = plan.plugins.map { PluginPrograms($0.settings) }
  }

  func run(_ printLine: (String) -> Void) throws {
    defer { plan.cleanUp() }
    // Before any thread starts, because threads inherit the blocked signals.
    let blockedSignals = Signals()
    // A write beyond the limit for files then fails as on a full disk.
    signal(SIGXFSZ, SIG_IGN)
    ProcessMemory.limitArenas(isTrimmed: true)
    ProcessMemory.forbidDumps()
    ProcessMemory.zeroWhenFreed()
    let logFile = try plan.log.file.map { try ServerLogFile(path: $0, rotation: plan.log.rotation, clock: .system) }
    let log = LogSink(format: plan.log.format, level: plan.log.level, output: Self.output(logFile))
    coffer_report_crashes(
      "\(Version.number) \(Version.commit)".trimmingWhitespace(), logFile?.path, plan.log.format == .json)
    try ProcessMemory.lock(plan.locksMemory, log: log.logger("core"))
    let metrics = MetricsRegistry(naming: plan.metrics)
    let startup =
      plan.dataFolder == nil && plan.restore == nil ? nil : StartupWatch(log: log.logger("core"))
    defer { startup?.finish() }
    let opened = try plan.openOrRepairStorage(log, metrics, self.http)
    let http = plan.settings.isDrill ? UnavailableHTTPClient() : self.http
    let control = ServerControl(log: log, logFile: logFile, reloadConfiguration: plan.reloadConfiguration)
    var composition = Composition(
      engineTypes: Parts.engines,
      auditDeviceTypes: plan.settings.isDrill
        ? DiscardingAuditDevice.types
        : Parts.auditDevices(http: http, files: plan.auditFiles, ofDevices: plan.auditFilesOfDevices),
      seals: plan.seals,
      store: opened.store, backups: SnapshotScheduler.factory(storages: plan.snapshotStorages),
      storageStatus: opened.status, cluster: opened.cluster, clock: .system, random: .system,
      log: log, metrics: metrics, http: http, reload: { try control.reload($0) })
    // Every request reads the uptime, and a generic conversion would be slow in this unoptimised module.
    composition.uptime = { TimeSpan(nanoseconds: Int64(bitPattern: WallClock.monotonicNanoseconds())) }
    let tracer = plan.tracing.map {
      Tracer($0, version: Version.number, http: http, random: .system, log: log.logger("traces"), metrics: metrics)
    }
    composition.tracer = tracer
    composition.pluginHost = pluginPrograms.map {
      ProgramHost(programs: $0, serverVersion: Version.number, random: .system, log: log.logger("core").named("mount"))
    }
    composition.migrationSource = opened.migrationSource
    composition.misreadKeys = { try $0.type == Transit.type.name ? Transit.misreadKeys(in: $1) : [] }
    let notifier = plan.settings.isDrill ? nil : plan.notifications.map { Notifier($0, plan.installation, http: http) }
    composition.diagnostics = ServerDiagnostics(
      cluster: ClusterSurvey(plan.kubernetes, http: http, clock: .system), notifier: notifier)
    var settings = plan.settings
    settings.maxEntryBytes = opened.maxEntryBytes
    settings.longestRequest = plan.listeners.map(\.behaviour.maxRequestDuration).max() ?? settings.longestRequest
    if let pluginPrograms { settings.outputRefusal = { pluginPrograms.refusal(of: $0) } }
    let node = try Node(composition, settings: settings)
    pluginPrograms?.protectOutputs(of: node)
    var restore = plan.restore
    restore?.source.progress = { startup?.report($0) }
    try restore?.fill(node, plan, log: log.logger("storage"))
    startup?.storageIsReady()
    let signals = try ServerSignals(blockedSignals, shutdownTimeout: plan.shutdownTimeout, log: log.logger("core"))
    try plan.certificate?.prepare(log: log.logger("http"))
    let systemd = SystemdNotifier()
    node.lifecycle.watch(systemd)
    let server = try listen(node, opened.cluster, log: log.logger("http"))
    control.attach(server: server, node: node)
    let pid = try plan.pidFile.map { try PIDFile(path: $0) }

    printLine("==> Coffer server configuration:\n")
    for (name, value) in plan.summary {
      printLine("\(String(repeating: " ", count: max(0, 20 - name.count)))\(name): \(value)")
    }
    printLine("")
    try plan.prepare(node, printLine)
    if let warning = pluginPrograms?.warning() { log.logger("plugins").warn(warning) }
    try node.sealStore.checkAtStart()
    let labels = try plan.podLabels?(http, log.logger("service_registration"), node)
    labels?.start()
    opened.cluster?.start(node, gateway: gateway(node, plan.listeners))
    tracer?.start()
    try server.start()
    opened.cluster?.joinLater(plan.joinTargets)
    let unsealing = AutomaticUnsealing(node: node)
    // The check after unsealing may still run if the start fails.
    defer { node.sealStore.abandonCalls() }
    unsealing.start()
    let initialization = plan.initialization.map {
      InitializationThread($0, node: node, restores: plan.restore != nil, http: http, log: log.logger("initialize"))
    }
    try initialization?.start()
    let maintenance = ProcessMaintenance(metrics: metrics, server: server, node: node, store: opened.store)
    maintenance.start()
    let certificates = CertificateFiles(server, managed: plan.certificate, log: log.logger("http")) { !node.isSealed }
    certificates.start()
    let problems = ProblemWatch(
      node: node, process: ProcessChecks(plan, node: node, server: server, control: control),
      delivery: DeliveryCheck(plan.settings.isDrill ? nil : plan.kubernetes, http: http),
      plugins: PluginCheck(host: composition.pluginHost, folder: plan.plugins?.settings.folder), notifier: notifier)
    problems.start()
    printLine("==> Coffer server started! Log data will stream in below:\n")
    startup?.finish()
    systemd.ready()

    while true {
      switch signals.next() {
      case .reload:
        systemd.reloading()
        do { try control.reload("all") } catch {
          log.logger("core").error("reloading failed; the previous configuration stays in use", [("error", "\(error)")])
        }
        systemd.ready()
      case .stop:
        let end = Deadline(after: plan.shutdownTimeout)
        printLine("==> Coffer shutdown triggered")
        systemd.stopping()
        problems.stop()
        unsealing.stop()
        initialization?.stop()
        certificates.stop()
        maintenance.stop()
        // Clients that stream the log would otherwise stay connected until the timeout.
        log.endListeners()
        // Only the leader can store what its plugins have done. The rest of the time is for backups and the handover.
        let reserved = min(TimeSpan(nanoseconds: plan.shutdownTimeout.nanoseconds / 4), .seconds(5))
        node.lifecycle.pausePlugins(atMost: TimeSpan(nanoseconds: end.remaining.nanoseconds - reserved.nanoseconds))
        node.lifecycle.saveUnsavedChanges(atMost: TimeSpan(nanoseconds: end.remaining.nanoseconds / 4))
        // Kubernetes Services go on sending clients here until they have noticed the end of the pod and the new leader.
        let available = TimeSpan(nanoseconds: end.remaining.nanoseconds / 4 * 3)
        if labels != nil { opened.cluster?.drain(for: min(.seconds(3), available)) }
        opened.cluster?.stop(handingOverWithin: end.remaining)
        labels?.stop()
        server.stop(grace: end.remaining)
        node.useRecorder.finish(atMost: end.remaining)
        tracer?.stop()
        node.lifecycle.seal(atMost: min(max(end.remaining, .seconds(1)), Lifecycle.sealLimit))
        opened.store.close()
        pid?.remove()
        return
      }
    }
  }

  private func gateway(_ node: Node, _ listeners: [ServerPlan.Listener]) -> HTTPGateway {
    HTTPGateway(node: node, listeners: listeners.map(\.behaviour), spool: plan.spool)
  }

  private func listen(_ node: Node, _ cluster: ClusterNode?, log: Logger) throws -> HTTPServer {
    func server(_ listeners: [ServerPlan.Listener]) throws -> HTTPServer {
      let gateway = gateway(node, listeners)
      let handler: any HTTPHandler = cluster.map { StandbyGateway(gateway, node: node, forwarder: $0) } ?? gateway
      var limits = plan.limits
      limits.maxWorkers = node.shares.workers
      return try HTTPServer(
        listeners: listeners.map(\.http), limits: limits, handler: handler,
        log: { level, message in log.log(LogLevel(api: level) ?? .info, message) })
    }
    guard let nodeSocket = plan.nodeSocket else { return try server(plan.listeners) }
    do { return try server(plan.listeners + [NodeSocket.refusing(pluginPrograms, nodeSocket)]) } catch {
      // Some file systems do not support sockets, and the length of a socket's path is limited. If another listener
      // caused the error, this call fails, too.
      let withoutSocket = try server(plan.listeners)
      log.warn(
        "cannot open the socket in the data folder; generating a root token needs a token with sudo",
        [("error", "\(error)")])
      return withoutSocket
    }
  }

  private static func output(_ file: ServerLogFile?) -> @Sendable ([UInt8]) -> Void {
    let standardError = LogSink.descriptor(STDERR_FILENO)
    guard let file else { return standardError }
    return { line in
      standardError(line)
      file.write(line)
    }
  }
}

/// Reloads certificates, log files and settings while the server runs.
final class ServerControl: Sendable {
  private let log: LogSink
  private let logFile: ServerLogFile?
  private let reloadConfiguration: (@Sendable () throws -> ServerPlan.ReloadedConfiguration)?
  private let attached = Locked<(server: HTTPServer, node: Node)?>(nil)

  init(
    log: LogSink, logFile: ServerLogFile?,
    reloadConfiguration: (@Sendable () throws -> ServerPlan.ReloadedConfiguration)?
  ) {
    self.log = log
    self.logFile = logFile
    self.reloadConfiguration = reloadConfiguration
  }

  func attach(server: HTTPServer, node: Node) { attached.withLock { $0 = (server, node) } }

  func checkConfiguration() { _ = try? readConfiguration() }

  private func readConfiguration() throws -> ServerPlan.ReloadedConfiguration? {
    let result: Result<ServerPlan.ReloadedConfiguration?, any Error> = Result { try reloadConfiguration?() }
    attached.withLock { $0 }?.node.problemList.run(.configuration) {
      guard case .failure(let error) = result else { return .complete([]) }
      return .complete([ServerProblem(.configurationInvalid, (error as? CommandFailure)?.message ?? "\(error)")])
    }
    return try result.get()
  }

  /// - Parameter subsystem: `listener`, `log` or `all`.
  func reload(_ subsystem: String) throws {
    let running = attached.withLock { $0 }
    // Audit files are reopened first, so an error in the configuration cannot keep old files in use.
    if subsystem == "all" { running?.node.audit?.reopen() }
    var reloaded: ServerPlan.ReloadedConfiguration?
    if subsystem == "log" || subsystem == "all" {
      logFile?.reopen()
      reloaded = try readConfiguration()
      if let reloaded { log.setLevel(reloaded.level) }
    }
    if subsystem == "listener" || subsystem == "all" { try running?.server.reloadCertificates() }
    if subsystem == "all", let reloaded { try running?.node.lifecycle.declare(auditDevices: reloaded.auditDevices) }
    log.logger("core").info("reloaded", [("subsystem", subsystem)])
  }
}

/// Unseals a node that uses auto-unseal, and retries until the seal responds.
final class AutomaticUnsealing: Sendable {
  private static let retryInterval = TimeSpan.seconds(5)

  private let node: Node
  private let stopped = ConditionLocked(false)
  private let thread = Locked<BackgroundThread?>(nil)

  init(node: Node) { self.node = node }

  func start() {
    // The first attempt runs before this method returns, so a node with a working seal is unsealed from its first
    // response on. Converting the data of another server can take minutes.
    let isLong = node.migration.isPending
    if !isLong && attempt() { return }
    thread.withLock {
      $0 = BackgroundThread { [self] in
        if isLong && attempt() { return }
        while stopped.wait(atMost: Self.retryInterval, until: { $0 ? true : nil }) == nil { if attempt() { return } }
      }
    }
  }

  func stop() {
    stopped.update { $0 = true }
    node.sealStore.abandonCalls()
    node.migration.stop()
    thread.withLock { $0 }?.join()
  }

  /// - Returns: true if no further attempt is needed.
  private func attempt() -> Bool {
    do {
      guard try node.isInitialized else { return true }
      try node.unsealer.unsealAutomatically()
      return true
    } catch let error as EngineError where error.status < 500 {
      // Only a different configuration can help, and that needs a restart.
      node.log.error("this configuration cannot unseal the node", [("error", "\(error)")])
      return true
    } catch {
      node.log.error("auto-unseal failed; retrying", [("error", "\(error)")])
      return false
    }
  }
}

internal import CommandFramework
internal import HTTPClientAPI
internal import Kernel
internal import Primitives
internal import SelfInitialization
internal import ServerLogging

/// Bootstraps the cluster and applies its first configuration while the server listens, so that its status can say what
/// it waits for.
final class InitializationThread: Sendable {
  private static let tick = TimeSpan.milliseconds(250)
  private static let stopTimeout = TimeSpan.seconds(3)

  private let node: Node
  private let local: LocalBootstrapNode
  private let bootstrapper: Bootstrapper
  private let files: FirstConfiguration
  private let traces: ClusterTraces?
  private let recovery: LostCluster?
  private let log: Logger
  private let isStopped: ConditionLocked<Bool>
  private let hasEnded = ConditionLocked(false)

  /// - Parameter restores: the server was started with a snapshot.
  init(_ plan: InitializationPlan, node: Node, restores: Bool, http: any HTTPClient, log: Logger) {
    self.node = node
    self.log = log
    let local = LocalBootstrapNode(node, plan: plan, http: http)
    let isStopped = ConditionLocked(false)
    self.local = local
    self.isStopped = isStopped
    traces = plan.recovery?.traces
    recovery = plan.recovery.map {
      LostCluster($0, local: local, node: node, http: http, log: log) { isStopped.withLock { $0 } }
    }
    files = FirstConfiguration(settings: plan.settings)
    bootstrapper = Bootstrapper(
      Bootstrapper.Role(ownName: plan.ownName, designatedNode: plan.settings.node, restores: restores), node: local,
      permission: plan.permission, keys: plan.keys, recovery: recovery, random: .system, log: log)
  }

  func start() throws {
    let thread = BackgroundThread { [self] in
      run()
      hasEnded.update { $0 = true }
    }
    guard let thread else { throw CommandFailure.local("the system cannot create a thread for the initialisation") }
    thread.detach()
  }

  /// Leaves time to revoke the root token, but does not wait for other systems. The next start continues.
  func stop() {
    isStopped.update { $0 = true }
    _ = hasEnded.wait(atMost: Self.stopTimeout) { $0 ? true : nil }
  }

  private func run() {
    var bootstrap = RepeatedTask(longestPause: .seconds(2))
    var unsealing = RepeatedTask(longestPause: .seconds(5))
    var configuring = RepeatedTask(longestPause: .seconds(15))
    var recording = RepeatedTask(longestPause: .seconds(15))
    var hasLoggedShares = false
    var hasStoredKeys = false
    repeat {
      bootstrap.run(log: log, now: WallClock.monotonicTime, found)
      unsealing.run(log: log, now: WallClock.monotonicTime) {
        do { try local.unsealAfterInitialization() } catch { return Self.failure("cannot unseal this node", error) }
        return .done(nextAfter: .zero)
      }
      recording.run(log: log, now: WallClock.monotonicTime) { record(hasStoredKeys: &hasStoredKeys) }
      configuring.run(log: log, now: WallClock.monotonicTime) { configure(hasLoggedShares: &hasLoggedShares) }
      node.initializer.report(
        warning: configuring.warning ?? unsealing.warning ?? bootstrap.warning ?? recording.warning)
    } while isStopped.wait(atMost: Self.tick, until: { $0 ? true : nil }) == nil
  }

  private func found() -> RepeatedTask.Outcome {
    recovery?.reload()
    do {
      if case .waiting(let reason) = try bootstrapper.advance() { return .waiting(reason) }
      // A permission that somebody has renewed accidentally is spent again.
      return .done(nextAfter: .minutes(10))
    } catch let obstacle as OriginalServer.Obstacle {
      return .waiting(obstacle.description)
    } catch let failure as BootstrapFailure {
      return .failed(failure.summary, cause: failure.cause)
    } catch {
      let hasData = (try? local.hasData()) == true
      return Self.failure(
        hasData ? "cannot make sure that the permission to initialise is spent" : "cannot initialise this node", error)
    }
  }

  private func record(hasStoredKeys: inout Bool) -> RepeatedTask.Outcome {
    guard let traces, let state = node.state else { return .done(nextAfter: .zero) }
    do {
      if !hasStoredKeys { try recovery?.storeCredentials() }
      hasStoredKeys = true
      try traces.record(cluster: state.cluster.id)
      try recovery?.recordSavedKey(state)
    } catch {
      return Self.failure("cannot record this cluster in Kubernetes", error)
    }
    return .done(nextAfter: .minutes(10))
  }

  private func configure(hasLoggedShares: inout Bool) -> RepeatedTask.Outcome {
    do {
      guard !node.isSealed, try node.initializer.awaitsFirstConfiguration else { return .done(nextAfter: .zero) }
      guard let state = node.state else {
        return .waiting("the first configuration is not applied yet: the leader's log says why")
      }
      if !hasLoggedShares { try logShares(state) }
      hasLoggedShares = true
      let declared = try files.read()
      let http = InProcessClient(node) { [isStopped] in isStopped.withLock { $0 } }
      try node.initializer.configureFirst(state) { try files.apply(declared, token: $0, http: http, log: log) }
      log.info("applied the first configuration, and revoked the root token", [("folder", files.settings.folder)])
      return .done(nextAfter: .zero)
    } catch { return Self.failure("cannot apply the first configuration", error) }
  }

  /// Their holders must get them even if nobody can log in.
  private func logShares(_ state: ActiveState) throws {
    for entry in try state.shareBackup(.recovery)?.entries ?? [] {
      log.info("encrypted recovery key", [("pgp_key", entry.fingerprint), ("message", Base64.encode(entry.message))])
    }
  }

  private static func failure(_ summary: String, _ error: any Error) -> RepeatedTask.Outcome {
    .failed(summary, cause: (error as? CommandFailure)?.message ?? "\(error)")
  }
}

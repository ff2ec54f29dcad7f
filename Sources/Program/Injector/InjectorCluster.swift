internal import HTTPServer
internal import Injector
internal import InjectorServer
internal import KubernetesClient
internal import Primitives
internal import ServerLogging

/// What the injector learns from its cluster and changes there, on a thread of its own.
final class InjectorCluster: Sendable {
  private static let interval = TimeSpan.seconds(10)
  /// Listing all nodes of a large cluster takes a while.
  private static let versionInterval = TimeSpan.minutes(5)

  private struct State {
    var isStopped = false
    var mustRefresh = false
  }

  private let client: APIServerClient
  private let plan: InjectorPlan
  private let log: Logger
  private let election: LeaderElection
  private let keeper = Locked<CertificateKeeper?>(nil)
  private let hasNativeSidecars = Locked(false)
  /// Vault's chart gives no right to leases. Then every replica may act: the version of the Secret decides.
  private let hasLeases = Locked(true)
  private let state = ConditionLocked(State())
  private let thread = Locked<BackgroundThread?>(nil)

  init(_ client: APIServerClient, _ plan: InjectorPlan, _ log: Logger) {
    self.client = client
    self.plan = plan
    self.log = log
    election = LeaderElection(
      client, lease: ObjectName(namespace: client.access.namespace, name: FixedNames.installation),
      identity: MachineName.current + "_" + RandomSource.system.base62(8))
  }

  /// Whether the API server trusts this replica.
  var isReady: Bool { plan.webhookConfiguration == nil || keeper.withLock { $0 }?.isTrusted ?? false }
  var supportsNativeSidecars: Bool { hasNativeSidecars.withLock { $0 } }

  func start(_ server: HTTPServer) {
    if let configuration = plan.webhookConfiguration {
      let plan = plan
      let log = log
      let keeper = CertificateKeeper(
        client, configuration: configuration, names: plan.hosts, namespace: client.access.namespace,
        isLeader: { [self] in election.timeLeft() > .zero || !hasLeases.withLock { $0 } }, log: log,
        serve: { certificate in
          do { try InjectorTLS(certificate, plan.tls).apply(to: server) } catch {
            log.error("the new certificate cannot be used", [("error", "\(error)")])
          }
        })
      self.keeper.withLock { $0 = keeper }
      elect()
    }
    thread.withLock { $0 = BackgroundThread { [self] in run() } }
  }

  func stop() {
    state.update { $0.isStopped = true }
    thread.withLock { $0 }?.join()
    if plan.webhookConfiguration != nil { election.stop() }
  }

  private func elect() {
    do throws(KubernetesError) {
      try election.start(
        failed: { [self] error in
          if error.status != 403 { return log.warn("cannot renew the lease", [("error", "\(error)")]) }
          let isNews = hasLeases.withLock { hasLeases in
            defer { hasLeases = false }
            return hasLeases
          }
          if isNews { state.update { $0.mustRefresh = true } }
        },
        changed: { [self] isLeader in
          hasLeases.withLock { $0 = true }
          if isLeader { state.update { $0.mustRefresh = true } }
        })
    } catch { log.error("cannot take part in the election of a leader", [("error", "\(error)")]) }
  }

  private func run() {
    var nextVersions = Deadline(after: .zero)
    while !state.withLock({ $0.isStopped }) {
      if let keeper = keeper.withLock({ $0 }) {
        do { try keeper.refresh() } catch {
          log.warn("cannot check the webhook's certificate", [("error", "\(error)")])
        }
      }
      if nextVersions.hasPassed, checkVersions() {
        nextVersions = Deadline(after: Self.versionInterval)
      }
      _ = state.wait(atMost: Self.interval) { state in
        defer { state.mustRefresh = false }
        return state.isStopped || state.mustRefresh ? true : nil
      }
    }
  }

  /// False if another attempt should follow soon: until then, the agents of Jobs could keep them from ending.
  private func checkVersions() -> Bool {
    let isSupported: Bool
    do throws(KubernetesError) {
      isSupported = NativeSidecarSupport.isSupported(
        apiServer: try client.serverVersion(),
        nodes: try client.list(ResourceType.node, namespace: nil, selector: "").objects)
    } catch {
      log.warn("cannot read the versions of the cluster", [("error", "\(error)")])
      return error.status == 403
    }
    let wasSupported = hasNativeSidecars.withLock { current in
      defer { current = isSupported }
      return current
    }
    if isSupported != wasSupported { log.info("native sidecars", [("supported", "\(isSupported)")]) }
    return true
  }
}

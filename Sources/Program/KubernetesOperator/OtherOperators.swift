internal import Handover
internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions
internal import ServerLogging
internal import ServerMetrics

/// Watches whether the original operators run in the cluster, and reports each change.
final class OtherOperators: Sendable {
  private struct State: Sendable {
    var presences: [ResourceFamily: OperatorPresence] = [:]
    /// What was reported last. Without an entry, it is not known yet whether the operator runs.
    var reported: [ResourceFamily: OriginalState] = [:]
    var watches: [any RunningWatch] = []
    var hasNews: Bool = false
    var isStopped: Bool = false
  }

  private let state: ConditionLocked<State> = ConditionLocked(State())
  private let needsRight: Bool
  private let log: Logger
  private let metrics: MetricsRegistry

  /// - Parameter needsRight: false to serve the resources even if the API server forbids listing pods. Installations
  ///   with `-serve` may lack that right.
  init(needsRight: Bool, log: Logger, metrics: MetricsRegistry) {
    self.needsRight = needsRight
    self.log = log
    self.metrics = metrics
  }

  /// Watches the pods and Leases of the whole cluster.
  /// - Parameter changed: called when the state of an operator becomes known, and when it changes.
  ///   There is a message if people should know.
  func start(
    _ source: any WatchSource, _ families: [ResourceFamily],
    changed: @escaping @Sendable (ResourceFamily, _ message: String?) -> Void
  ) throws(KubernetesError) {
    for family in families {
      let presence = OperatorPresence(family)
      state.withLock { $0.presences[family] = presence }
      for scope in presence.scopes {
        let watch = try source.watch(scope) {
          self.fail(family, scope, $0)
        } receive: {
          self.observe(family, scope, $0)
        }
        state.withLock { $0.watches.append(watch) }
      }
    }
    guard let thread = BackgroundThread({ self.report(changed) }) else {
      throw KubernetesError(status: 0, "the system cannot start another thread")
    }
    thread.detach()
  }

  func stop() {
    let watches = state.update { state in
      state.isStopped = true
      return state.watches
    }
    for watch in watches { watch.stop() }
  }

  /// Unknown until the first lists are there, so that never two operators serve an object. Gone if nobody watches.
  func state(of family: ResourceFamily) -> OriginalState {
    state.withLock { $0.presences[family] == nil ? .gone : $0.reported[family] ?? .unknown }
  }

  private func observe(_ family: ResourceFamily, _ scope: WatchScope, _ event: WatchEvent) {
    let now = WallClock.uptime.now()
    let calendar = WallClock.system.now()
    state.update { state in
      state.presences[family]?.observe(scope, event, now: now, calendar: calendar)
      state.hasNews = true
    }
  }

  private func fail(_ family: ResourceFamily, _ scope: WatchScope, _ error: KubernetesError) {
    // Without the right for Leases, the pods decide.
    guard error.status == 403, scope.type == .lease || !needsRight else {
      return log.warn("watching the \(scope.type.plural) of other operators failed: \(error)")
    }
    guard state.withLock({ $0.presences[family]?.hasListed(scope) == false }) else { return }
    log.warn(
      scope.type == .lease
        ? "\(family.operatorName) is not recognised by its Lease: \(error)"
        : "the resources of \(family.operatorName) are served even if it runs: \(error)")
    observe(family, scope, .replaced([]))
  }

  /// A Lease ends without an event, so this also looks once a second.
  private func report(_ changed: (ResourceFamily, String?) -> Void) {
    while state.wait(atMost: .seconds(1), until: { $0.hasNews || $0.isStopped ? $0.isStopped : nil }) != true {
      let now = WallClock.uptime.now()
      let changes = state.withLock { state in
        state.hasNews = false
        var changes: [(family: ResourceFamily, before: OriginalState?, current: OriginalState)] = []
        for (family, presence) in state.presences {
          let current = presence.state(now: now)
          guard current != .unknown, current != state.reported[family] else { continue }
          changes.append((family, state.reported.updateValue(current, forKey: family), current))
        }
        return changes
      }
      for (family, before, current) in changes {
        let isRunning = current.isPresent
        metrics.gauge("vault.operator.other_operator_running", [("operator", family.rawValue)]).set(isRunning ? 1 : 0)
        let message = isRunning == (before?.isPresent ?? false) ? nil : Self.message(family, isRunning: isRunning)
        if let message { log.info(message) }
        changed(family, message)
      }
    }
  }

  private static func message(_ family: ResourceFamily, isRunning: Bool) -> String {
    guard isRunning else { return "\(family.operatorName) is gone; its resources are served" }
    return "\(family.operatorName) runs in this cluster, so resources that Coffer does not serve yet are left to it; "
      + "\"coffer kubernetes take-over \(family.rawValue)\" moves them"
  }
}

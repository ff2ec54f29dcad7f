internal import JSONText
package import KubernetesClient
internal import Primitives
package import ServerLogging
package import ServerMetrics

/// Looks for pods without their agent at intervals, and reports them with Events and a gauge.
package final class SidecarMonitor: Sendable {
  /// Each check reads all pods, because no selector tells annotations apart.
  private static let interval = TimeSpan.minutes(5)
  /// For each list of pods. After an outage of the webhook, thousands of pods can be without an agent.
  private static let maxEvents = 100

  private let sidecars: MissingSidecars
  private let namespaces: [String?]
  private let events: EventRecorder
  private let log: Logger
  private let missing: Gauge
  private let isActive = ConditionLocked(false)

  /// - Parameter namespaces: empty for the whole cluster.
  package init(
    _ sidecars: MissingSidecars, namespaces: [String], events: EventRecorder, log: Logger, metrics: MetricsRegistry
  ) {
    self.sidecars = sidecars
    self.namespaces = namespaces.isEmpty ? [nil] : StringSet(namespaces).map { Optional($0) }
    self.events = events
    self.log = log
    missing = metrics.gauge("vault.operator.pods_without_agent")
  }

  /// Starts a thread that lasts as long as the process.
  package func start() throws(KubernetesError) {
    guard let thread = BackgroundThread({ self.run() }) else {
      throw KubernetesError(status: 0, "the system cannot start another thread")
    }
    thread.detach()
  }

  /// Only the leader checks, beginning at once.
  package func setActive(_ isActive: Bool) { self.isActive.update { $0 = isActive } }

  private func run() {
    while true {
      _ = isActive.wait { $0 ? true : nil }
      missing.set(Double(namespaces.map(check).reduce(0, +)))
      if isActive.wait(atMost: Self.interval, until: { $0 ? nil : true }) != nil { missing.set(0) }
    }
  }

  /// Returns the number of pods that go on without an agent.
  private func check(_ namespace: String?) -> Int {
    do throws(KubernetesError) {
      let findings = try sidecars.check(namespace: namespace)
      for finding in findings where finding.action == .evicted { log.info("evicted \(finding.pod): it had no agent") }
      for finding in findings.prefix(Self.maxEvents) {
        var pod = KubernetesObject(.pod, finding.pod)
        pod.metadata["uid"] = .string(finding.uid)
        events.record(.warning, reason: "VaultAgentMissing", Self.message(finding.action), about: pod)
      }
      return findings.count { $0.action != .evicted }
    } catch {
      log.warn("looking for pods without their agent failed: \(error)")
      return 0
    }
  }

  private static func message(_ action: MissingSidecars.Finding.Action) -> String {
    let problem = "the pod asks for an agent and started without one"
    return switch action {
    case .reported: "\(problem); check the injector, then replace the pod"
    case .evicted: "\(problem), so it was evicted"
    case .kept(let reason): "\(problem); it was not evicted: \(reason)"
    }
  }
}

internal import KubernetesClient
internal import Primitives
internal import ResourceDefinitions
internal import ServerLogging
internal import ServerMetrics

/// Notices whether the original operators run in the cluster. Exactly one operator serves an object.
final class OtherOperators: Sendable {
  /// The pods of each operator, by uid. Without an entry, it is not known yet whether there are any.
  private let pods = Locked(StringMap<StringSet>())
  private let watches = Locked<[any RunningWatch]>([])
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

  /// Watches the pods of the whole cluster.
  /// - Parameter changed: called when it becomes known whether an operator runs, and when it begins or stops to run.
  ///   There is a message if people should know.
  func start(
    _ source: any WatchSource, _ families: [ResourceFamily],
    changed: @escaping @Sendable (ResourceFamily, _ message: String?) -> Void
  ) throws(KubernetesError) {
    for family in families {
      let scope = WatchScope(.pod, selector: "app.kubernetes.io/name=\(family.operatorName)", onlyMetadata: true)
      let watch = try source.watch(scope) { error in
        self.log.warn("watching the pods of other operators failed: \(error)")
        guard error.status == 403, !self.needsRight, self.pods.withLock({ $0[family.rawValue] == nil }) else { return }
        self.log.warn("the resources of \(family.operatorName) are served even if it runs")
        self.observe(family, .replaced([]), changed)
      } receive: {
        self.observe(family, $0, changed)
      }
      watches.withLock { $0.append(watch) }
    }
  }

  func stop() { for watch in watches.withLock({ $0 }) { watch.stop() } }

  /// True until the first list of pods is there, so that never two operators serve an object. False if nobody watches.
  func isRunning(_ family: ResourceFamily) -> Bool {
    if watches.withLock({ $0.isEmpty }) { return false }
    return pods.withLock { $0[family.rawValue] }.map { !$0.isEmpty } ?? true
  }

  private func observe(_ family: ResourceFamily, _ event: WatchEvent, _ changed: (ResourceFamily, String?) -> Void) {
    let (before, now) = pods.withLock { pods in
      var known = pods[family.rawValue] ?? []
      let before = pods[family.rawValue].map { !$0.isEmpty }
      switch event {
      case .replaced(let all): known = StringSet(all.map(\.uid))
      case .changed(let pod): known.insert(pod.uid)
      case .deleted(let pod): known.remove(pod.uid)
      }
      pods[family.rawValue] = known
      return (before, !known.isEmpty)
    }
    guard before != now else { return }
    metrics.gauge("vault.operator.other_operator_running", [("operator", family.rawValue)]).set(now ? 1 : 0)
    guard now || before != nil else { return changed(family, nil) }
    let message = Self.message(family, isRunning: now)
    log.info(message)
    changed(family, message)
  }

  private static func message(_ family: ResourceFamily, isRunning: Bool) -> String {
    guard isRunning else { return "\(family.operatorName) is gone; its resources are served" }
    return "\(family.operatorName) runs in this cluster, so its resources are left to it; "
      + "\"coffer kubernetes take-over \(family.rawValue)\" moves them"
  }
}

internal import EngineAPI
internal import Primitives
internal import ServerMetrics
internal import Synchronization

/// Measures the requests of a mount by operation, such as `vault.route.read.secret-`. Requests find their summary
/// without a lock. The summaries disappear with the mount.
final class RouteTimings: Sendable {
  private final class Timing: Sendable {
    let summary: Summary
    private let name: String
    private let metrics: MetricsRegistry

    init(_ name: String, _ metrics: MetricsRegistry) {
      self.name = name
      self.metrics = metrics
      summary = metrics.newSummary(name)
    }

    deinit { metrics.removeSummary(name, summary) }
  }

  private final class Slot: Sendable { let timing = AtomicLazyReference<Timing>() }

  let path: String
  private let slots = (0..<7).map { _ in Slot() }
  private let creation = Locked(())

  /// - Parameter path: the mount's path, such as `secret/`.
  init(path: String) { self.path = path }

  func observe(_ operation: Operation, milliseconds: Double, at now: Timestamp, _ metrics: MetricsRegistry) {
    guard let index = Self.index(operation) else { return }
    let timing = slots[index].timing.load() ?? create(operation, index, metrics)
    timing.summary.observe(milliseconds: milliseconds, at: now)
  }

  private func create(_ operation: Operation, _ index: Int, _ metrics: MetricsRegistry) -> Timing {
    creation.withLock { _ in
      if let existing = slots[index].timing.load() { return existing }
      let name = "vault.route.\(operation.rawValue).\(path.replacing("/", with: "-"))"
      return slots[index].timing.storeIfNil(Timing(name, metrics))
    }
  }

  private static func index(_ operation: Operation) -> Int? {
    switch operation {
    case .read: 0
    case .list: 1
    case .create: 2
    case .update: 3
    case .patch: 4
    case .delete: 5
    case .scan: 6
    case .help, .header, .options: nil
    }
  }
}

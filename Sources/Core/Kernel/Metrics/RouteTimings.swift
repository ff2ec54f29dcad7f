internal import EngineAPI
internal import Primitives
internal import ServerMetrics

/// Measures the requests of a mount by operation, such as `vault.route.read.secret-`. The summaries disappear with
/// the mount.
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

  let path: String
  private let timings: Locked<[Timing?]> = Locked(Array(repeating: nil, count: 7))

  /// - Parameter path: the mount's path, such as `secret/`.
  init(path: String) { self.path = path }

  func observe(_ operation: Operation, milliseconds: Double, at now: Timestamp, _ metrics: MetricsRegistry) {
    guard let index = Self.index(operation) else { return }
    let summary = timings.withLock { timings in
      if let existing = timings[index] { return existing.summary }
      let timing = Timing("vault.route.\(operation.rawValue).\(path.replacing("/", with: "-"))", metrics)
      timings[index] = timing
      return timing.summary
    }
    summary.observe(milliseconds: milliseconds, at: now)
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

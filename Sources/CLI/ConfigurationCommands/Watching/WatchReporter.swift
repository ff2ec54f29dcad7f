internal import ConfigurationAsCode
internal import KubernetesClient
internal import Primitives
internal import ServerLogging
internal import ServerMetrics

/// Tells people what a watch does: in the log, in metrics, and in Events of Kubernetes.
/// `Deploy/Helm/coffer/monitoring/configuration-alerts.yaml` has rules for the metrics.
struct WatchReporter {
  /// An error in a shared file can make all objects fail.
  private static let maxEventsPerRun = 8

  let metrics = MetricsRegistry()
  let log: Logger
  private let events: EventRecorder?
  /// What Events are about.
  var subject: KubernetesObject?

  init(log: Logger, events: EventRecorder?, subject: KubernetesObject?) {
    self.log = log
    self.events = events
    self.subject = subject
    // Alerts need the metrics before anything has happened.
    for name in ["runs", "failures", "changes", "drift"] { _ = counter(name) }
    for name in ["in_sync", "last_success_time", "pending", "undeclared"] { gauge(name).set(0) }
  }

  func record(_ outcome: WatchOutcome, _ reports: [WatchState.Report], now: Timestamp) {
    counter("runs").increment()
    counter("changes").increment(by: Double(outcome.made.count))
    for case .driftCorrected(let items) in reports { counter("drift").increment(by: Double(items.count)) }
    gauge("in_sync").set(outcome.failures.isEmpty ? 1 : 0)
    if outcome.failures.isEmpty {
      gauge("last_success_time").set(Double(now.seconds))
    } else {
      counter("failures").increment()
    }
    if let pending = outcome.pending {
      gauge("pending").set(Double(pending.count))
      gauge("undeclared").set(Double(outcome.undeclared.count))
    }
    for (index, report) in reports.enumerated() {
      let (level, reason, message) = Self.describe(report)
      tell(level, reason, message, isEvent: index < Self.maxEventsPerRun)
    }
    if !outcome.remainingData.isEmpty {
      let lines = outcome.remainingData.lines.map { $0.trimmingWhitespace() }.filter { !$0.isEmpty }
      tell(.info, "DataRemains", lines.joined(separator: " | "))
    }
  }

  func tell(_ level: LogLevel, _ reason: String, _ message: String, isEvent: Bool = true) {
    log.log(level, message, [("reason", reason)])
    guard let subject, isEvent else { return }
    events?.record(level == .info ? .normal : .warning, reason: reason, message, about: subject)
  }

  func recordCopyFailures(_ failures: [String], known: [String]) {
    if failures.isEmpty { tell(.info, "Copied", "All copies equal their sources") }
    for (index, text) in failures.filter({ !known.contains($0) }).enumerated() {
      tell(.error, "CopyFailed", text.replacing("\n", with: " "), isEvent: index < Self.maxEventsPerRun)
    }
  }

  /// Copies can fail between two runs.
  func record(isInSync: Bool) { gauge("in_sync").set(isInSync ? 1 : 0) }

  func recordRest(now: Timestamp) {
    counter("runs").increment()
    gauge("last_success_time").set(Double(now.seconds))
  }

  private static func describe(_ report: WatchState.Report) -> (LogLevel, reason: String, message: String) {
    func list(_ items: [WatchOutcome.Item]) -> String { items.map { "\($0.verb) \($0.title)" }.joined(separator: ", ") }
    switch report {
    case .applied([]): return (.info, "Applied", "The server has what the files declare")
    case .applied(let items): return (.info, "Applied", "Applied the files: \(list(items))")
    case .driftCorrected(let items):
      return (.warn, "DriftCorrected", "Undid changes that are not in the files: \(list(items))")
    case .undeclared(let titles):
      return (.warn, "Undeclared", "Only on the server, and not deleted: \(titles.joined(separator: ", "))")
    case .failed(let text):
      let lines = text.utf8.split(separator: UInt8(ascii: "\n")).map { String(Substring($0)) }
      return (.error, "ApplyFailed", lines.joined(separator: " "))
    }
  }

  private func counter(_ name: String) -> Counter { metrics.counter("vault.config.\(name)") }
  private func gauge(_ name: String) -> Gauge { metrics.gauge("vault.config.\(name)") }
}

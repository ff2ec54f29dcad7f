internal import EngineAPI
internal import Primitives
internal import ServerMetrics
internal import ServerProblems

/// Counts what an active node stores, for the gauges that Vault has. Counting reads all tokens and lists all secrets,
/// so it takes at most half a percent of the time.
final class GaugeCollection: Sendable {
  private struct State {
    var next = Timestamp(nanoseconds: .min)
    var isFilled = false
    var warnings: [String] = []
    /// That of the last count, until the list of problems has taken it.
    var finding: ProblemLedger.Finding?
  }

  private static let interval = TimeSpan.minutes(1)
  private static let pauseFactor: Int64 = 200
  private static let longestCount = TimeSpan.minutes(5)

  let namespaces: NamespaceLabels = NamespaceLabels()
  private let state = Locked(State())

  /// Those of the root. Everybody may read them.
  var warnings: [String] { state.withLock { $0.warnings } }

  /// Returns the finding of each count once, so that an old count does not confirm a problem.
  func takeFinding() -> ProblemLedger.Finding? { state.withLock { $0.finding.take() } }

  func updateIfDue(_ active: ActiveState, _ metrics: MetricsRegistry, now: Timestamp) {
    guard state.withLock({ now >= $0.next }) else { return }
    // Counting loads every namespace. After a failover, the sweep does that at a pace that spares requests.
    let ids = active.namespaces.ids
    let sweep = TimeSpan(nanoseconds: ActiveState.sweepStep.nanoseconds * Int64(ids.count - 1))
    if active.since <= now, now < active.since + sweep { return }
    let start = WallClock.monotonicNanoseconds()
    defer {
      let spent = min(Int64(clamping: WallClock.monotonicNanoseconds() &- start), Self.longestCount.nanoseconds)
      let pause = TimeSpan(nanoseconds: max(Self.interval.nanoseconds, spent * Self.pauseFactor))
      state.withLock { state in
        state.next = now + pause
        state.isFilled = true
      }
    }
    var census = Census(active: active, namespaces: namespaces, now: now)
    var failure: String?
    for id in ids where !active.gate.isClosed {
      // One tenant's damage must not hide the figures and reminders of the others.
      do { if let namespace = try active.namespaces.namespace(id) { try census.count(namespace) } } catch {
        if id.isRoot { failure = ProblemList.text(error) }
      }
    }
    do { try census.countTokens() } catch { failure = ProblemList.text(error) }
    if active.gate.isClosed { return }
    for gauge in Census.Figure.allCases { metrics.setGauges(gauge.rawValue, census.values(of: gauge)) }
    let finding: ProblemLedger.Finding = failure.map { .failed($0) } ?? .complete(census.problems)
    let warnings = census.warnings
    state.withLock { state in
      state.finding = finding
      state.warnings = warnings
    }
  }

  /// The next update is due at once.
  func expedite() { state.withLock { $0.next = Timestamp(nanoseconds: .min) } }

  /// Another node counts them now, or none does.
  func clear(_ metrics: MetricsRegistry) {
    let wasFilled = state.withLock { state in
      defer { state = State() }
      return state.isFilled
    }
    if wasFilled { for gauge in Census.Figure.allCases { metrics.setGauges(gauge.rawValue, []) } }
  }
}

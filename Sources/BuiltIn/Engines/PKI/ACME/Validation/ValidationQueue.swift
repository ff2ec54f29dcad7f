internal import ACME
internal import Primitives

/// Decides which challenges are checked when. A failed validation is retried, because DNS records need time to spread.
struct ValidationQueue: Sendable {
  struct Job: Sendable, Hashable {
    let account: String
    let authorization: String
    let kind: Challenge.Kind
  }

  /// The delays between attempts.
  static let delays = [2, 5, 10].map { TimeSpan.seconds($0) }
  /// Checks at the same time. The others wait, so that slow hosts do not take all threads.
  static let maxRunning = 16

  private var waiting: [Job: (due: Timestamp, attempts: Int)] = [:]
  private var running: [Job: Int] = [:]

  mutating func add(_ job: Job, now: Timestamp) {
    if running[job] == nil && waiting[job] == nil { waiting[job] = (now, 0) }
  }

  /// The jobs to start now.
  mutating func takeDue(_ now: Timestamp) -> [Job] {
    let due = waiting.filter { $0.value.due <= now }.sorted { $0.value.due < $1.value.due }
    let started = due.prefix(max(0, Self.maxRunning - running.count))
    for (job, state) in started {
      waiting[job] = nil
      running[job] = state.attempts + 1
    }
    return started.map(\.key)
  }

  /// Whether a failure of this running job is final.
  func isLastAttempt(_ job: Job) -> Bool { running[job].map { $0 > Self.delays.count } ?? true }

  /// The job is over.
  mutating func finish(_ job: Job) { running[job] = nil }

  /// The job has failed, and gets another attempt later.
  mutating func retry(_ job: Job, now: Timestamp) {
    guard let attempts = running.removeValue(forKey: job) else { return }
    waiting[job] = (now + Self.delays[min(attempts, Self.delays.count) - 1], attempts)
  }

  var isIdle: Bool { waiting.isEmpty && running.isEmpty }

  /// When `takeDue` has something to start. Nil if nothing waits, or if the end of a running job comes first.
  var next: Timestamp? { running.count >= Self.maxRunning ? nil : waiting.values.map(\.due).min() }
}

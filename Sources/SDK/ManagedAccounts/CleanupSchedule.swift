internal import EngineAPI
internal import Primitives

/// When the account of each interrupted creation is deleted next, by the ID of its record. A state machine without a
/// clock.
struct CleanupSchedule: Sendable {
  private struct Retry {
    var due: Timestamp
    var failures: Int = 0
    var problem: EngineProblem?
  }

  private static let longestPause: TimeSpan = .hours(1)
  private static let whileUnavailable: Backoff = Backoff(shortest: .seconds(15), longest: .minutes(5))
  private static let afterRefusal: Backoff = Backoff(shortest: .minutes(5), longest: longestPause)

  private var retries: StringMap<Retry> = [:]

  var problems: [EngineProblem] { retries.values.compactMap(\.problem).sorted { $0.name < $1.name } }

  /// Nil if the record is due. A time that no pause explains comes from a clock that was ahead.
  func nextAttempt(_ id: String, now: Timestamp) -> Timestamp? {
    retries[id].flatMap { $0.due > now && $0.due - now <= Self.longestPause ? $0.due : nil }
  }

  /// - Parameter refusal: nil if the system is unavailable.
  /// - Returns: the pause until the next attempt.
  mutating func noteFailure(_ id: String, refusal: EngineProblem?, now: Timestamp) -> TimeSpan {
    let failures = (retries[id]?.failures ?? 0) + 1
    let pause = (refusal == nil ? Self.whileUnavailable : Self.afterRefusal).pause(afterFailures: failures)
    retries[id] = Retry(due: now + pause, failures: failures, problem: refusal ?? retries[id]?.problem)
    return pause
  }

  mutating func noteDeletion(_ id: String, repeatingAt due: Timestamp) { retries[id] = Retry(due: due) }

  mutating func keep(_ ids: StringSet) { retries = retries.filter { ids.contains($0.key) } }
}

package import Primitives
package import ServerLogging

/// Decides when work is tried again, and what operators learn about it.
package struct RepeatedTask {
  package enum Outcome: Equatable {
    case done(nextAfter: TimeSpan)
    case waiting(String)
    /// Anybody can read the summary. The cause may quote files, so only the log has it.
    case failed(String, cause: String)
  }

  /// Nodes that start together wait for each other. Advice about lost volumes would only alarm people then.
  private static let ordinaryWait = TimeSpan.seconds(5)

  private var backoff: Backoff
  private var due = Timestamp(nanoseconds: 0)
  private var last = Outcome.done(nextAfter: .zero)
  private var since = Timestamp(nanoseconds: 0)
  private var logged: Outcome?

  package init(longestPause: TimeSpan) { backoff = Backoff(shortest: .milliseconds(250), longest: longestPause) }

  /// For the seal status.
  package var warning: String? {
    switch last {
    case .done: nil
    case .waiting(let reason): reason
    case .failed(let summary, _): summary + ": the server's log says why, and it tries again"
    }
  }

  /// Calls `work` if it is due. Logs an obstacle once, and not for each attempt.
  /// - Parameter now: a monotonic time.
  package mutating func run(log: Logger, now: () -> Timestamp, _ work: () -> Outcome) {
    guard now() >= due else { return }
    let outcome = work()
    let time = now()
    if outcome != last {
      last = outcome
      since = time
    }
    switch outcome {
    case .done(let interval):
      due = time + interval
      logged = nil
      backoff.reset()
      return
    case .waiting(let reason) where outcome != logged && time - since >= Self.ordinaryWait:
      log.warn("\(reason)")
      logged = outcome
    case .failed(let summary, let cause) where outcome != logged:
      log.error("\(summary); will retry", [("error", cause)])
      logged = outcome
    case .waiting, .failed: break
    }
    due = time + backoff.next()
  }
}

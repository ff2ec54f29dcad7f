internal import Primitives

/// Decides how a watch goes on after each list, event and failure. It starts with a list.
struct WatchMachine: Sendable {
  enum Step: Sendable, Equatable {
    case list
    case watch(from: String)
  }

  private static let backoff: Backoff = Backoff(
    shortest: .milliseconds(800), longest: .seconds(30), jitter: .upToHalfShorter)
  /// A connection that ends sooner and brought nothing counts as failed.
  private static let shortConnection = TimeSpan.seconds(5)

  private(set) var step = Step.list
  private var failures = 0

  /// A list alone does not end a series of failures: the watch after it can fail each time.
  mutating func listed(version: String) { step = .watch(from: version) }

  /// A changed object or a bookmark came.
  mutating func received(version: String) {
    failures = 0
    if !version.isEmpty { step = .watch(from: version) }
  }

  /// The API server closed the connection, as it does after some minutes.
  /// - Returns: how long to wait before the next step.
  mutating func ended(after duration: TimeSpan, random: RandomSource) -> TimeSpan {
    if duration >= Self.shortConnection { failures = 0 } else { failures += 1 }
    return pause(random)
  }

  /// A request failed, or an error came as an event.
  /// - Returns: how long to wait before the next step.
  mutating func failed(_ error: KubernetesError, random: RandomSource) -> TimeSpan {
    if step != .list && Self.needsList(error) {
      step = .list
      // That is usual after a long interruption, so the first list begins at once.
      if error.isExpired && failures == 0 {
        failures = 1
        return error.retryAfter ?? .zero
      }
    }
    failures += 1
    return max(pause(random), error.retryAfter ?? .zero)
  }

  /// Whether the watch cannot continue from its version. After most failures it can, which spares the API server a
  /// list.
  private static func needsList(_ error: KubernetesError) -> Bool {
    if error.isExpired || error.isTooLargeVersion { return true }
    return (400..<500).contains(error.status) && error.status != 429 && error.status != 401
  }

  /// Doubles with each failure. The random part spreads the requests of many programs after an outage.
  private func pause(_ random: RandomSource) -> TimeSpan {
    failures == 0 ? .zero : Self.backoff.pause(afterFailures: failures, random: random)
  }
}

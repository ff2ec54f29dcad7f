package import Primitives

/// Decides, after a stream of change events has ended, when to open the next one and whether to verify the token first.
///
/// A stream that lasted is reopened at once. Interruptions are retried quickly at first, and slowly in a long outage.
/// Refusals by the server cause much longer pauses.
package struct WatchRetry: Sendable {
  package enum End: Sendable, Equatable {
    /// The stream broke or could not be opened, including when the server is sealed or a proxy responded in its place.
    case interrupted
    case forbidden
    /// The server refused the stream, because it does not support events or has no room for another stream.
    case declined

    /// Classifies the end of a stream by its HTTP status.
    /// - Parameter status: the status of an error that the server itself has sent, or nil for any other end.
    package init(refusal status: Int?) {
      switch status {
      case 403?: self = .forbidden
      case (400..<500)?: self = .declined
      default: self = .interrupted
      }
    }
  }

  /// The pauses after an interrupted stream. They are short, because a restore or an election takes only seconds, and
  /// changes should not be noticed much later than that.
  private static let afterInterruption: Backoff = Backoff(shortest: .milliseconds(250), longest: .seconds(3))
  /// The number of quick retries, about two minutes in total, before the slower pauses for an outage apply.
  private static let quickTries: Int = 50
  private static let inOutage: Backoff = Backoff(shortest: .seconds(30), longest: .seconds(30))
  private static let afterRefusal: Backoff = Backoff(shortest: .seconds(10), longest: .minutes(10), factor: 4)
  /// A stream that ends sooner than this counts as a failure, because each new stream causes secrets to be read again.
  private static let shortestLife: TimeSpan = .seconds(5)

  private var start: Timestamp?
  private var interruptions: Int = 0
  private var refusals: Int = 0
  private var wasAccepted: Bool = false

  package init() {}

  package mutating func started(at now: Timestamp) {
    start = now
    refusals = 0
    wasAccepted = true
  }

  package mutating func tokenChanged() { wasAccepted = false }

  /// Whether the server's refusal of an event stream suggests that the token has ended, so that the token should be
  /// looked up.
  /// - Parameter mayLookUp: false if even a valid token may be refused its own lookup (see `TokenValidity`). That would
  ///   cause a needless login, which replaces all secrets that have a lease.
  package func shouldVerifyToken(after end: End, mayLookUp: Bool) -> Bool {
    end == .forbidden && (mayLookUp || wasAccepted)
  }

  package mutating func pause(after end: End, at now: Timestamp, random: RandomSource) -> TimeSpan {
    defer { start = nil }
    guard end == .interrupted else {
      refusals += 1
      return Self.afterRefusal.pause(afterFailures: refusals, random: random)
    }
    if let start, now - start >= Self.shortestLife {
      interruptions = 0
      return .zero
    }
    interruptions += 1
    let backoff = interruptions <= Self.quickTries ? Self.afterInterruption : Self.inOutage
    return backoff.pause(afterFailures: interruptions, random: random)
  }
}

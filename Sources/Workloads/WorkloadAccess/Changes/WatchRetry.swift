package import Primitives

/// Decides what follows the end of a watch: when to open the next one, and whether to check the token first.
package struct WatchRetry: Sendable {
  package enum End: Sendable, Equatable {
    /// Also if the server is sealed, or a proxy has answered in its place.
    case interrupted
    case forbidden
    /// The server has no events, or no room for another stream.
    case declined

    /// - Parameter status: of an error that the server itself has sent; nil for all other ends.
    package init(refusal status: Int?) {
      switch status {
      case 403?: self = .forbidden
      case (400..<500)?: self = .declined
      default: self = .interrupted
      }
    }
  }

  /// A restore or an election takes seconds, and must not delay what has changed by much more.
  private static let afterInterruption: Backoff = Backoff(shortest: .milliseconds(250), longest: .seconds(3))
  /// About two minutes of these.
  private static let quickTries: Int = 50
  private static let inOutage: Backoff = Backoff(shortest: .seconds(30), longest: .seconds(30))
  private static let afterRefusal: Backoff = Backoff(shortest: .seconds(10), longest: .minutes(10), factor: 4)
  /// Each start causes reads, so a stream that ends sooner counts as a failure.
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

  /// Whether the token may have ended, and a lookup can tell.
  /// - Parameter mayLookUp: see `TokenValidity`. A login in vain would replace all secrets with a lease.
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

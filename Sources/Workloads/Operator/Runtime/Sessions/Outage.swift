internal import Primitives

/// Decides when the objects that wait for a server try again, although its health check still fails.
struct Outage: Sendable {
  /// A server that keeps restarting must not make all objects rewrite their status at each check.
  private static let shortestPause: TimeSpan = .seconds(10)
  /// Any tenant can have chosen the connection of the check, so the server may work for the others.
  private static let longestPause: TimeSpan = .minutes(1)

  private var lastRetry: Timestamp
  /// Of the check before the last retry. What the objects saw before the first one is unknown.
  private var lastStatus: Int?

  init(since start: Timestamp) { lastRetry = start }

  /// Whether the checks have stopped, because no object waits any more.
  func isAbandoned(at now: Timestamp) -> Bool { now - lastRetry > .minutes(2) }

  /// Returns whether the objects try again now. They do so soon after the failure has changed, so that they report the
  /// present cause: a server that was down can come back sealed.
  /// - Parameter status: of the failed check; 0 without a response.
  mutating func checkFailed(status: Int, at now: Timestamp) -> Bool {
    guard now - lastRetry >= (status == lastStatus ? Self.longestPause : Self.shortestPause) else { return false }
    lastRetry = now
    lastStatus = status
    return true
  }
}

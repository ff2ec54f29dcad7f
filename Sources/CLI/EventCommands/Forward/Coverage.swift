internal import Primitives

/// Follows the subscription, and finds the times in which there was none. The server stores no events.
struct Coverage {
  /// A longer interruption is also reported while it lasts, because it may never end.
  static let outageTimeout = TimeSpan.seconds(60)

  private(set) var isSubscribed = false
  /// Up to when all events have arrived. Nil before the first subscription.
  private(set) var completeUntil: Timestamp?
  private var reason = "the forwarder has started"
  private var firstFailure: Timestamp?
  private var isReported = false

  /// The server has sent something. Returns the gap that ends with this.
  /// - Parameter lastEvent: the time of the last event in it. Later ones may still wait in the server.
  mutating func heard(lastEvent: Timestamp?, now: Timestamp) -> Gap? {
    let gap = isSubscribed ? nil : Gap(from: completeUntil, until: now, reasons: [reason])
    isSubscribed = true
    completeUntil = min(lastEvent ?? now, now)
    firstFailure = nil
    isReported = false
    return gap
  }

  /// The subscription has ended, or an attempt to subscribe has failed.
  mutating func failed(_ failure: String, now: Timestamp) -> Gap? {
    if isSubscribed { reason = "the subscription was interrupted: \(failure)" }
    isSubscribed = false
    let since = firstFailure ?? now
    firstFailure = since
    guard !isReported, now - since >= Self.outageTimeout else { return nil }
    isReported = true
    return Gap(from: completeUntil, until: now, reasons: ["there is still no subscription: \(failure)"])
  }
}

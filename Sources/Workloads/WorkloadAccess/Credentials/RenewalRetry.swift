package import Primitives

/// What operator, agent, proxy and `exec` do when the renewal of a lease has failed.
///
/// The server refuses a renewal in the same way whether the lease has ended or its database is away. So only a lookup
/// tells the end, and a lease that still exists is renewed again.
package enum RenewalRetry {
  /// Whether the lease has ended.
  /// - Parameters:
  ///   - status: of the server's own refusal of the renewal; nil for other failures.
  ///   - isFound: the result of the lookup; nil if the token may not look leases up.
  package static func hasEnded(refusal status: Int?, isFound: Bool?) -> Bool { isFound.map { !$0 } ?? (status == 400) }

  /// When to try again. Nil if the lease must be replaced now, so that its successor is in use before it expires.
  /// - Parameter ttl: the time that the server has last granted. Zero for a holder that cannot replace the lease.
  package static func next(expiry: Timestamp, ttl: TimeSpan, at now: Timestamp) -> Timestamp? {
    let reserve = ttl > .zero ? max(TimeSpan(nanoseconds: ttl.nanoseconds / 20), .seconds(2)) : .zero
    let rest = expiry - reserve - now
    guard rest > .zero else { return nil }
    return now + min(max(TimeSpan(nanoseconds: rest.nanoseconds / 8), .seconds(1)), .minutes(1), rest)
  }
}

package import Primitives

/// Decides when to warn that the TLS certificate of a listener is about to expire.
package struct CertificateEnd: Sendable {
  /// The longest time before a certificate's expiry at which the warning begins. It is below 30 days, because ACME
  /// clients renew a 90-day certificate when 30 days are left.
  private static let longestWarning: TimeSpan = .hours(21 * 24)
  private static let shortestWarning: TimeSpan = .hours(3 * 24)

  private let listener: String
  private let validity: (start: Timestamp, end: Timestamp)

  package init(listener: String, start: Timestamp, end: Timestamp) {
    self.listener = listener
    validity = (start, end)
  }

  package func hasExpired(at now: Timestamp) -> Bool { now > validity.end }

  /// Returns a warning if the listener's certificate expires soon or has expired.
  /// - Parameter isRenewed: true if some program has replaced the certificate before. A short lifetime is then
  ///   expected, so the warning begins only in its last quarter.
  package func warning(at now: Timestamp, isRenewed: Bool = false) -> String? {
    let quarter: TimeSpan = .seconds((validity.end.seconds - validity.start.seconds) / 4)
    let lead = min(Self.longestWarning, isRenewed ? quarter : max(quarter, Self.shortestWarning))
    guard validity.end.seconds - now.seconds < lead.seconds else { return nil }
    return "the certificate of \(listener) \(hasExpired(at: now) ? "expired" : "expires") at \(validity.end.rfc3339)"
  }
}

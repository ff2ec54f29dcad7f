package import Primitives

/// When the certificate of a listener needs attention.
package struct CertificateEnd: Sendable {
  /// Clients of ACME renew a certificate of 90 days when 30 are left.
  private static let longestWarning: TimeSpan = .hours(21 * 24)
  private static let shortestWarning: TimeSpan = .hours(3 * 24)

  private let listener: String
  private let validity: (start: Timestamp, end: Timestamp)

  package init(listener: String, start: Timestamp, end: Timestamp) {
    self.listener = listener
    validity = (start, end)
  }

  package func hasExpired(at now: Timestamp) -> Bool { now > validity.end }

  /// - Parameter isRenewed: some program has replaced the certificate before, so a short one is no surprise.
  package func warning(at now: Timestamp, isRenewed: Bool = false) -> String? {
    let quarter: TimeSpan = .seconds((validity.end.seconds - validity.start.seconds) / 4)
    let lead = min(Self.longestWarning, isRenewed ? quarter : max(quarter, Self.shortestWarning))
    guard validity.end.seconds - now.seconds < lead.seconds else { return nil }
    return "the certificate of \(listener) \(hasExpired(at: now) ? "expired" : "expires") at \(validity.end.rfc3339)"
  }
}

internal import EngineAPI
internal import Primitives

/// The first and the last moment of a certificate. The decision depends only on its arguments.
struct Lifetime: Sendable, Equatable {
  var notBefore: Timestamp
  var notAfter: DateTime
  var warnings: [String] = []

  /// What was requested. Zero and empty values are missing.
  struct Request: Sendable {
    var ttl = TimeSpan.zero
    var notAfter = ""
  }

  /// The role's or the mount's values.
  struct Limits: Sendable {
    var defaultTTL: TimeSpan
    var maxTTL: TimeSpan
    /// A fixed end, also for requests with a later one.
    var notAfter = ""
    var notBefore = TimeSpan.seconds(30)
    /// Whether `maxTTL` also limits a fixed end.
    var limitsFixedEnd = false
  }

  /// Adds two equal warnings when it shortens the TTL, because clients of this API compare the list.
  init(_ request: Request, _ limits: Limits, now: Timestamp) throws(EngineError) {
    notBefore = now - limits.notBefore
    var ends: [DateTime] = []
    for text in [limits.notAfter, request.notAfter] where !text.isEmpty { ends.append(try NotAfterText.time(text)) }
    if !ends.isEmpty, request.ttl > .zero {
      throw .invalid("Either ttl or not_after should be provided. Both should not be provided in the same request.")
    }
    if let end = ends.min() {
      notAfter = end
      if limits.limitsFixedEnd, notAfter.timestamp > now + limits.maxTTL {
        notAfter = DateTime(now + limits.maxTTL)
        warnings = [
          "not_after is later than maxTTL \"\(limits.maxTTL.goDescription)\" permits, so maxTTL is being used"
        ]
      }
    } else {
      var ttl = request.ttl > .zero ? request.ttl : limits.defaultTTL
      if ttl > limits.maxTTL {
        let warning =
          "TTL \"\(ttl.goDescription)\" is longer than permitted maxTTL \"\(limits.maxTTL.goDescription)\", so maxTTL "
          + "is being used"
        warnings = [warning, warning]
        ttl = limits.maxTTL
      }
      notAfter = DateTime(now + ttl)
    }
    if notAfter.timestamp <= notBefore { throw .invalid("notAfter before notBefore") }
  }

  /// Applies what the issuer does with certificates that would outlive it.
  mutating func fit(_ issuer: Lifetime, _ behavior: LeafNotAfterBehavior, now: Timestamp) throws(EngineError) {
    if notBefore.seconds < issuer.notBefore.seconds { throw .invalid("notBefore before signer's notBefore") }
    if notAfter <= issuer.notAfter { return }
    switch behavior {
    case .permit where issuer.notAfter.timestamp <= now, .truncate where issuer.notAfter.timestamp <= now:
      throw .invalid("cannot satisfy request, as the CA certificate expired at \(issuer.notAfter.rfc3339)")
    case .permit: return
    case .truncate: notAfter = issuer.notAfter
    case .err, .alwaysEnforceErr:
      throw .invalid(
        "cannot satisfy request, as TTL would result in notAfter of \(notAfter.rfc3339) that is beyond the expiration "
          + "of the CA certificate at \(issuer.notAfter.rfc3339)"
      ).concerning("ttl")
    }
  }

  init(notBefore: Timestamp, notAfter: DateTime) {
    self.notBefore = notBefore
    self.notAfter = notAfter
  }
}

extension Issuer {
  var lifetime: Lifetime { Lifetime(notBefore: certificate.notBefore, notAfter: certificate.end) }
}

package import Client
internal import JSONText
package import Primitives
internal import WorkloadAccess

/// How long the response to a query can be used.
package enum SecretValidity: Sendable, Equatable {
  /// - id: nil if there is nothing to renew.
  case lease(id: String?, ttl: TimeSpan, isRenewable: Bool)
  /// A token that this query created.
  case token(ttl: TimeSpan)
  /// The server changes the secret then.
  case changes(after: TimeSpan)
  /// It has no end, but somebody can change it.
  case unlimited

  /// - Parameters:
  ///   - isNew: whether a write has made the secret. A stored one can have the fields of a certificate, too, but
  ///     somebody can change it at any time.
  ///   - now: the time of day, for certificates.
  package init(_ secret: Secret, isNew: Bool, at now: Timestamp) {
    switch IssuedCredential(secret).limit {
    case .lease(let ttl, let isRenewable)?: self = .lease(id: secret.leaseID, ttl: ttl, isRenewable: isRenewable)
    case .token(let ttl, _)?: self = .token(ttl: ttl)
    case .certificate(let end)? where isNew:
      // One of the clocks is wrong. The server's may be right again soon, and then nobody accepts this certificate.
      let isValid = now < end && !IssuedCredential.certificate(in: secret.data, beginsAfter: now)
      self = .lease(id: nil, ttl: isValid ? max(.seconds(1), end - now) : .minutes(1), isRenewable: false)
    case .lifetime(let ttl)? where isNew: self = .lease(id: nil, ttl: ttl, isRenewable: false)
    default:
      let isRotated = secret.data?["rotation_period"] != nil || secret.data?["rotation_schedule"] != nil
      let ttl = isRotated ? secret.data?["ttl"]?.int64Value : nil
      // A second later, so that the rotation is over.
      self = ttl.map { .changes(after: .seconds(max(0, $0) &+ 1)) } ?? .unlimited
    }
  }
}

package import Client
internal import Cryptography
internal import JSONText
package import Primitives
internal import WorkloadAccess
internal import X509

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
    if !secret.leaseID.isEmpty, secret.leaseDuration > 0 {
      self = .lease(id: secret.leaseID, ttl: .seconds(secret.leaseDuration), isRenewable: secret.renewable)
    } else if let auth = secret.auth, auth.leaseDuration > 0 {
      self = .token(ttl: .seconds(auth.leaseDuration))
    } else if isNew, let end = Self.certificateEnd(secret, at: now) {
      self = .lease(id: nil, ttl: max(.seconds(1), end - now), isRenewable: false)
    } else if isNew, let ttl = secret.data.flatMap(SecretValue.lifetime(ofNew:)) {
      self = .lease(id: nil, ttl: ttl, isRenewable: false)
    } else if secret.data?["rotation_period"] != nil || secret.data?["rotation_schedule"] != nil,
      let ttl = secret.data?["ttl"]?.int64Value
    {
      // A second later, so that the rotation is over.
      self = .changes(after: .seconds(max(0, ttl) &+ 1))
    } else {
      self = .unlimited
    }
  }

  /// Only for a certificate that was issued with its key. Others do not belong to this program.
  private static func certificateEnd(_ secret: Secret, at now: Timestamp) -> Timestamp? {
    guard let data = secret.data, data["private_key"] != nil || data["serial_number"] != nil,
      let text = data["certificate"]?.stringValue
    else { return nil }
    // The formats `pem`, `pem_bundle` and `der`.
    let der = PEM.all(in: text)?.first { $0.label == "CERTIFICATE" }?.bytes ?? (try? Base64.decode(text))
    guard let certificate = der.flatMap({ try? Certificate(der: $0) }) else { return nil }
    // One of the clocks is wrong. The server's may be right again soon, and then nobody accepts this certificate.
    let isValid = certificate.notBefore <= now + .minutes(5) && now < certificate.notAfter
    return isValid ? certificate.notAfter : now + .minutes(1)
  }
}

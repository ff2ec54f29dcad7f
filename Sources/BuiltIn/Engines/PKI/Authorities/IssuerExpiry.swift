internal import EngineAPI
internal import JSONText
internal import Primitives

extension PKIMount {
  static let issuerExpiryRoutes: [Route<PKIMount>] = [
    Route(
      "issuers/expiring", summary: "The issuers that need a successor soon",
      help: """
        Coffer warns when an issuer has less time left than 30 days plus the longest `ttl` or `max_ttl` of its \
        roles. With `max_ttl=720h`, that is 60 days. It warns only in the last third of the issuer's lifetime. So \
        an issuer that lasts 90 days gets the warning only for its last 30. The warning stops when the issuer is \
        deleted or revoked. After expiry, it stays only while the issuer is the default, a role names it, or the \
        mount has no default.

        The warning appears in `coffer status`, the web UI, the log, the metric \
        `vault.secret.pki.expiring_issuers` and an alert.
        """,
      [
        .read: { engine, call in
          .data(["issuers": .array(try engine.expiringIssuers(call.now).map { $0.issuer.summary(since: $0.since) })])
        }
      ])
  ]

  private static let checkInterval = TimeSpan.hours(24)

  /// Writes a warning to the log for each issuer that expires soon, once a day.
  /// - Returns: the time of the next check.
  func warnOfExpiringIssuers(now: Timestamp) throws -> Timestamp {
    if let next = nextExpiryCheck.withLock({ $0 }), now < next, next <= now + Self.checkInterval { return next }
    for issuer in try expiringIssuers(now).map(\.issuer) {
      context.log(
        "an issuer expires soon; create its successor",
        ["issuer": issuer.name.isEmpty ? issuer.id : issuer.name, "expiration": issuer.certificate.notAfter.rfc3339])
    }
    let next = now + Self.checkInterval
    nextExpiryCheck.withLock { $0 = next }
    return next
  }

  /// One that has expired counts for as long as something would still use it.
  private func expiringIssuers(_ now: Timestamp) throws -> [(issuer: Issuer, since: Timestamp)] {
    let authorities = try authorities()
    // Most of the time there is none, and no role has to be read.
    let old = authorities.issuers.filter { $0.revoked == nil && $0.isInLastThird(now) }
    if old.isEmpty { return [] }
    let longest = try longestTTLs(authorities)
    let defaultIssuer = authorities.findIssuer("default")?.id
    return old.filter { $0.expiresSoon(now, longestTTL: longest[$0.id] ?? .zero) }
      .filter {
        now <= $0.certificate.notAfter || $0.id == defaultIssuer || longest[$0.id] != nil || defaultIssuer == nil
      }
      .sorted { $0.certificate.notAfter < $1.certificate.notAfter }
      .map { ($0, $0.warningStart(longestTTL: longest[$0.id] ?? .zero)) }
  }

  /// The longest TTL that roles set, by the ID of their issuer.
  private func longestTTLs(_ authorities: Authorities) throws -> StringMap<TimeSpan> {
    var longest: StringMap<TimeSpan> = [:]
    for name in try roles.names() {
      guard let role = try roles[name].get(), let issuer = authorities.findIssuer(role.issuer) else { continue }
      longest[issuer.id] = max(longest[issuer.id] ?? .zero, role.ttl, role.maxTTL)
    }
    return longest
  }
}

extension Issuer {
  private static let reserve = TimeSpan.hours(30 * 24)

  private var thirdOfLifetime: TimeSpan {
    TimeSpan(nanoseconds: (certificate.notAfter - certificate.notBefore).nanoseconds / 3)
  }

  /// Also true after the end.
  fileprivate func isInLastThird(_ now: Timestamp) -> Bool { certificate.notAfter - now < thirdOfLifetime }

  /// Certificates must not outlive their issuer, so issuing stops `longestTTL` before its end.
  fileprivate func expiresSoon(_ now: Timestamp, longestTTL: TimeSpan) -> Bool {
    certificate.notAfter - (now + Self.reserve) < longestTTL
  }

  /// When both `isInLastThird` and `expiresSoon` became true.
  fileprivate func warningStart(longestTTL: TimeSpan) -> Timestamp {
    max(certificate.notAfter - thirdOfLifetime, certificate.notAfter - Self.reserve - longestTTL)
  }

  fileprivate func summary(since: Timestamp) -> JSONValue {
    [
      "issuer_id": .string(id), "issuer_name": .string(name), "expiration": .string(certificate.notAfter.rfc3339),
      "since": .string(since.rfc3339),
    ]
  }
}

package import EngineAPI
package import JSONText
package import Primitives

/// The TTL and limits for renewing a token, from the token itself and the current settings of its role or auth method.
/// Zero means no limit.
package struct RenewalTerms: Sendable, Equatable {
  /// For a renewal without `increment`.
  package var ttl: TimeSpan
  package var methodMaxTTL: TimeSpan
  package var explicitMaxTTL: TimeSpan
  package var period: TimeSpan
  package var methodData: JSONObject

  /// Uses the lower value of the token and its role. On a renewal, the token stays periodic only if its role still has
  /// a period. Otherwise it ends at its maximum TTL.
  package init(of entry: TokenEntry, role: TokenRole?, isRenewal: Bool = false) {
    ttl = entry.ttl
    methodMaxTTL = role?.maxTTL ?? entry.methodMaxTTL
    explicitMaxTTL = Self.lesser(entry.explicitMaxTTL, role?.explicitMaxTTL.value ?? .zero)
    let rolesPeriod = role?.period.value ?? .zero
    period = isRenewal && role != nil && rolesPeriod <= .zero ? .zero : Self.lesser(entry.period, rolesPeriod)
    methodData = entry.methodData
  }

  /// The terms that an auth method returned when it approved the renewal.
  package init(of entry: TokenEntry, renewed login: LoginGrant) {
    ttl = login.ttl
    methodMaxTTL = login.maxTTL
    explicitMaxTTL = Self.lesser(entry.explicitMaxTTL, login.explicitMaxTTL)
    period = login.period
    methodData = login.internalData
  }

  /// The lower one of two limits, of which zero means no limit.
  static func lesser(_ a: TimeSpan, _ b: TimeSpan) -> TimeSpan {
    if a <= .zero || b <= .zero { return max(a, b) }
    return min(a, b)
  }
}

extension TokenEntry {
  /// The grant from which the token was created. The auth method gets it to approve a renewal.
  package var login: LoginGrant {
    var grant = LoginGrant(aliasName: "", displayName: displayName, policies: policies)
    grant.metadata = metadata ?? [:]
    grant.ttl = ttl
    grant.maxTTL = methodMaxTTL
    grant.explicitMaxTTL = explicitMaxTTL
    grant.period = period
    grant.numberOfUses = grantedUses
    grant.boundCIDRs = boundCIDRs
    grant.tokenType = type
    grant.renewable = renewable
    grant.internalData = methodData
    return grant
  }
}

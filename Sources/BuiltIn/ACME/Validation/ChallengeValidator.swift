package import DNSClient
package import HTTPClientAPI
internal import Primitives

/// Validates the challenges of ACME clients. Each validation has time limits, and can take as long as they allow.
package struct ChallengeValidator: Sendable {
  let resolver: DNSResolver
  let http: any HTTPClient
  let forbidden: ForbiddenTargets

  package init(resolver: DNSResolver, http: any HTTPClient, forbidden: ForbiddenTargets) {
    self.resolver = resolver
    self.http = http
    self.forbidden = forbidden
  }

  /// - Parameter thumbprint: of the account's key.
  package func check(
    _ challenge: Challenge, for identifier: ACMEIdentifier, thumbprint: String
  ) throws(ACMEProblem) {
    let authorization = AccountKey.authorization(token: challenge.token, thumbprint: thumbprint)
    switch challenge.kind {
    case .http: try checkHTTP(identifier, token: challenge.token, authorization)
    case .dns: try checkDNS(identifier, authorization)
    case .tlsALPN: try checkTLS(identifier, authorization)
    }
  }

  /// The addresses of a host to which this server may connect.
  /// - Parameter host: a name, or an address without brackets.
  func addresses(of host: String) throws(ACMEProblem) -> [[UInt8]] {
    let found: [[UInt8]]
    if let address = IPAddress.bytes(host) {
      found = [address]
    } else {
      do throws(DNSFailure) { found = try resolver.addresses(of: host) } catch {
        throw ACMEProblem(.dns, "cannot find an address of \(host): \(error)")
      }
    }
    let allowed = found.filter { !forbidden.contains($0) }
    if allowed.isEmpty {
      let mountDecides = found.contains { forbidden.access.permits(IPAddress.text($0)) }
      let setting = mountDecides ? "challenge_permitted_ip_ranges" : "namespace_allowed_networks"
      throw ACMEProblem(.connection, "this server does not connect to the address of \(host): see \(setting)")
    }
    return allowed
  }
}

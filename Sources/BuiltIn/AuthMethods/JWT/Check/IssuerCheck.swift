internal import EngineAPI
internal import HTTPClientAPI
internal import LoginChecks
internal import Primitives
internal import TokenIssuers

/// Checks where the keys come from that verify tokens.
struct IssuerCheck {
  /// Without cached documents.
  let configuration: ActiveConfiguration
  let http: any HTTPClient
  let now: Timestamp

  func findings() -> [Finding] {
    if !configuration.publicKeys.isEmpty {
      let count = configuration.publicKeys.count
      return [Finding("keys", .ok, expected: "jwt_validation_pubkeys", found: "\(count) in the configuration")]
    }
    var findings: [Finding] = []
    var sets = configuration.keySets
    if let provider = configuration.provider {
      var set: RemoteKeySet?
      findings.append(
        Finding("issuer", expected: "an OpenID provider at \(provider.location.url)") {
          set = try provider.keySet(now: now)
          return "responds"
        })
      sets = set.map { [$0] } ?? []
    }
    findings += sets.map { set in
      Finding("keys", expected: "keys at \(set.location.url)") {
        let keys = try set.current(now: now)
        if keys.isEmpty { throw EngineError.invalid(RemoteKeySet.noKeys) }
        return "\(keys.count)"
      }
    }
    if let location = sets.first?.location, let response = try? http.send(location.request("GET", location.url)) {
      findings.append(ClockCheck.finding(response, now: now))
    }
    return findings
  }
}

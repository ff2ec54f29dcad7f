internal import EngineAPI
internal import JOSE
internal import JSONText
internal import LoginChecks
internal import Primitives
internal import TokenIssuers

/// Compares a token with what a role requires, claim by claim. The findings never contain the token.
struct JWTCheck {
  static func unreadable(_ text: String) -> Finding {
    Finding("token", .failed, expected: "a signed JSON Web Token", found: "another text" + EncryptedToken.advice(text))
  }

  let role: JWTRole
  let configuration: ActiveConfiguration
  let now: Timestamp

  func findings(_ text: String) -> [Finding] {
    guard let token = SignedToken(text) else { return [Self.unreadable(text)] }
    var findings = [
      Finding("role_type", role.kind == .jwt, expected: "jwt, for logins with a token", found: role.kind.rawValue),
      Finding("signature", expected: "valid, by \(algorithms)") {
        try configuration.verify(token, now: now)
        return "valid"
      },
    ]
    let registered: RegisteredClaims
    do throws(EngineError) { registered = try RegisteredClaims(token.claims) } catch {
      return findings + [Finding("claims", .failed, expected: "as the standard says", found: error.description)]
    }
    findings += [issuer(registered), audience(registered)]
    if !role.boundSubject.isEmpty {
      let subject = registered.subject ?? ""
      findings.append(Finding("subject", subject == role.boundSubject, expected: role.boundSubject, found: subject))
    }
    let claims = Claims(token.claims)
    findings += boundClaims(claims)
    findings.append(.times(at: now) { () throws(EngineError) in try registered.times.check(now: now, role.leeways) })
    return findings + [user(claims)]
  }

  private var algorithms: String { configuration.algorithms.map(\.rawValue).joined(separator: ", ") }

  private func issuer(_ registered: RegisteredClaims) -> Finding {
    let settings = configuration.settings
    let expected = [settings.boundIssuer, settings.provider.url, "any"].first { !$0.isEmpty } ?? ""
    return Finding(
      "token's issuer", JWTMethod.issuerProblem(registered.issuer, settings) == nil, expected: expected,
      found: registered.issuer ?? "none")
  }

  private func audience(_ registered: RegisteredClaims) -> Finding {
    let bound = role.boundAudiences ?? []
    let found = registered.audiences
    return Finding(
      "audience", role.admits(audiences: found),
      expected: bound.isEmpty ? "none, because the role has no bound_audiences" : bound.joined(separator: ", "),
      found: found.isEmpty ? "none" : found.joined(separator: ", "))
  }

  private func boundClaims(_ claims: Claims) -> [Finding] {
    guard let bound = role.boundClaims else { return [] }
    return bound.object.members.map { member in
      let fits = bound.problem(member, claims) == nil
      let found = claims[member.name]
      // Only the quotes of JSON tell "true" from true.
      let looksEqual = !fits && found.map(Self.text) == Self.text(member.value)
      func text(_ value: JSONValue) -> String { looksEqual ? JSONText(value).string : Self.text(value) }
      return Finding(
        "claim \(member.name)", fits, expected: text(member.value) + (bound.matching == .glob ? " (glob)" : ""),
        found: found.map(text) ?? "none")
    }
  }

  /// Who would log in.
  private func user(_ claims: Claims) -> Finding {
    let names = [role.userClaim, role.groupsClaim].filter { !$0.isEmpty }
    return Finding("user", expected: "in \(names.joined(separator: " and "))") { () throws(EngineError) in
      let identity = try ClaimIdentity(claims, role)
      return identity.groups.isEmpty ? identity.name : "\(identity.name), in \(identity.groups.joined(separator: ", "))"
    }
  }

  private static func text(_ value: JSONValue) -> String {
    (value.arrayValue ?? [value]).map { $0.stringValue ?? JSONText($0).string }.joined(separator: ", ")
  }
}

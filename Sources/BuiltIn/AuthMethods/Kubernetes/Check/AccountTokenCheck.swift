internal import EngineAPI
internal import LoginChecks
internal import Primitives

/// Compares a token with what a role requires, claim by claim. The findings never contain the token.
struct AccountTokenCheck {
  let token: ServiceAccountToken
  let role: KubernetesRole
  let configuration: KubernetesLoginConfiguration
  let now: Timestamp

  func findings() -> [Finding] {
    var findings = [
      Finding(
        "ServiceAccount", role.admits(accountName: token.account.name), expected: Self.list(role.accountNames),
        found: token.account.name),
      namespace(),
      Finding(
        "audience", Self.passes { () throws(EngineError) in try token.check(audience: role.audience) },
        expected: role.audience.isEmpty ? "any" : role.audience, found: Self.list(token.audiences)),
    ]
    if !configuration.ignoresIssuer, !configuration.issuer.isEmpty {
      findings.append(
        Finding(
          "token's issuer", token.issuer == configuration.issuer, expected: configuration.issuer, found: token.issuer))
    }
    return findings + [.times(at: now) { () throws(EngineError) in try token.checkTimes(now: now) }]
  }

  private static func passes(_ check: () throws(EngineError) -> Void) -> Bool { (try? check()) != nil }

  private func namespace() -> Finding {
    let isAdmitted = role.admits(namespace: token.account.namespace)
    var expected = Self.list(role.namespaces ?? [])
    if !role.selectorText.isEmpty { expected += (expected.isEmpty ? "" : ", or ") + "labels \(role.selectorText)" }
    // Whether the labels match, the API server knows.
    let result: Finding.Result = isAdmitted ? .ok : role.selectorText.isEmpty ? .failed : .skipped
    return Finding("namespace", result, expected: expected, found: token.account.namespace)
  }

  private static func list(_ names: [String]) -> String { names.joined(separator: ", ") }
}

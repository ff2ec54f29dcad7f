internal import EngineAPI
internal import JOSE
internal import LoginChecks
internal import Primitives
internal import TokenIssuers

extension JWTMethod {
  private static let token = Field.string("jwt", "The signed token. It is not used for a login.", secret: true)

  static let checkRoutes: [Route<JWTMethod>] = [
    Route(
      CheckRoute.path, outbound: [.update],
      fields: [
        CheckRoute.role.description.asIdentifier, token.description.asIdentifier, CheckRoute.addressDescription,
      ],
      summary: "Check the connection to the issuer, and why a token is accepted or refused",
      help: "Nothing is changed, and nobody is logged in.",
      otherPaths: { _, call in try call[CheckRoute.role].map { ["role/" + $0.lowercased()] } ?? [] },
      [.update: { engine, call in try engine.check(call) }])
  ]

  private func check(_ call: Call) throws -> Reply {
    guard let stored = try configuration() else {
      throw EngineError.invalid("the method is not configured: write config")
    }
    let text = try call[Self.token] ?? ""
    let roleName = try roleName(call, CheckRoute.role)
    let role = try roles[roleName].get()
    if role == nil, !roleName.isEmpty { throw EngineError.invalid("role \"\(roleName)\" could not be found") }
    if role == nil, !text.isEmpty { throw EngineError.invalid("missing role") }

    // Without the cached documents, which would hide that the issuer cannot be reached.
    let current = ActiveConfiguration(stored.settings, index: stored.index, http: context.http, now: call.now)
    var findings = issuerFindings(current, now: call.now)
    if findings.contains(where: { $0.result == .failed }) { context.probes.request() }
    if let role {
      findings.append(.address("client address", try CheckRoute.address(call), in: role.token.boundCIDRs))
      if !text.isEmpty {
        let check = TokenCheck(role: role, configuration: current, now: call.now)
        findings += text.utf8.count > Self.maxTokenBytes ? [TokenCheck.unreadable] : check.findings(text)
      }
    }
    return CheckRoute.reply(findings)
  }

  private func issuerFindings(_ configuration: ActiveConfiguration, now: Timestamp) -> [Finding] {
    let findings = IssuerCheck(configuration: configuration, http: context.http, now: now).findings()
    guard let provider = configuration.provider, configuration.settings.hasClient else { return findings }
    return findings + [client(configuration.settings, provider, now: now)]
  }

  private func client(_ settings: Configuration, _ provider: OpenIDProvider, now: Timestamp) -> Finding {
    let name = "client"
    let expected = "the provider accepts oidc_client_id and oidc_client_secret"
    let brake = brake(settings)
    if let objection = brake.objectionToCheck { return Finding(name, .failed, expected: expected, found: objection) }
    switch verifySecret(settings, provider, now: now) {
    case .accepted:
      brake.clear()
      return Finding(name, .ok, expected: expected, found: "accepted")
    case .refused(let reason):
      brake.noteRefusal(reason)
      return Finding(name, .failed, expected: expected, found: reason)
    case .unknown(let reason): return Finding(name, .skipped, expected: expected, found: reason)
    }
  }
}

extension JWTMethod: ProbedEngine {
  func permitOneLogin(to system: String) throws { try configuration().map { brake($0.settings) }?.permitOneAttempt() }

  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard let stored = try configuration() else { return .unused }
    let uncached = ActiveConfiguration(stored.settings, index: stored.index, http: context.http, now: now)
    return CheckRoute.probeResult(issuerFindings(uncached, now: now))
  }
}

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
    let missingRole = role == nil && !roleName.isEmpty ? "role \"\(roleName)\" could not be found" : nil
    if let missingRole, try call[CheckRoute.role]?.isEmpty == false { throw EngineError.invalid(missingRole) }
    if roleName.isEmpty, !text.isEmpty { throw EngineError.invalid("missing role") }

    // Without the cached documents, which would hide that the issuer cannot be reached.
    let current = ActiveConfiguration(stored.settings, index: stored.index, http: context.http, now: call.now)
    var findings = IssuerCheck(configuration: current, http: context.http, now: call.now).findings()
    if let provider = current.provider, current.settings.hasClient {
      findings.append(client(current.settings, provider, now: call.now))
    }
    if findings.contains(where: { $0.result == .failed }) { context.probes.request() }
    if let missingRole {
      findings.append(Finding("default_role", .failed, expected: "an existing role", found: missingRole))
    }
    if let role {
      findings.append(.address("client address", try CheckRoute.address(call), in: role.token.boundCIDRs))
      if !text.isEmpty {
        let check = JWTCheck(role: role, configuration: current, now: call.now)
        findings += text.utf8.count > Self.maxTokenBytes ? [JWTCheck.unreadable(text)] : check.findings(text)
      }
    }
    return CheckRoute.reply(findings)
  }

  private func client(_ settings: JWTConfiguration, _ provider: OpenIDProvider, now: Timestamp) -> Finding {
    let name = "client"
    let expected = "the provider accepts oidc_client_id and oidc_client_secret"
    let brake = brake(settings)
    if let objection = brake.objectionToCheck { return Finding(name, .failed, expected: expected, found: objection) }
    switch SecretVerdict(settings, provider, now: now) {
    case .accepted:
      forgetRefusal(settings)
      return Finding(name, .ok, expected: expected, found: "accepted")
    case .refused(let reason):
      brake.noteRefusal(reason)
      return Finding(name, .failed, expected: expected, found: reason)
    case .unknown(let reason): return Finding(name, .skipped, expected: expected, found: reason)
    }
  }
}

extension JWTMethod: ProbedEngine {
  func permitOneLogin(to system: String) { dueSecretTest.withLock { $0 = .person } }

  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard let stored = try configuration() else { return .unused }
    let uncached = ActiveConfiguration(stored.settings, index: stored.index, http: context.http, now: now)
    let result = CheckRoute.probeResult(IssuerCheck(configuration: uncached, http: context.http, now: now).findings())
    guard result == .works, let provider = uncached.provider, uncached.settings.hasClient else { return result }
    return try probeSecret(uncached.settings, provider, now: now)
  }
}

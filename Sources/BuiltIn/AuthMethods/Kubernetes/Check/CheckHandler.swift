internal import EngineAPI
internal import JSONText
internal import LoginChecks
internal import Primitives
internal import SecretMemory

extension KubernetesMethod {
  private static let token = Field.string(
    "jwt", "The token of a ServiceAccount. It is not used for a login.", secret: true)

  static let checkRoutes: [Route<KubernetesMethod>] = [
    Route(
      CheckRoute.path, outbound: [.update],
      fields: [CheckRoute.role.description.asIdentifier, token.description.asIdentifier],
      summary: "Check the connection to the cluster, and why a token is accepted or refused",
      help: "Nothing is changed, and nobody is logged in.",
      otherPaths: { _, call in try call[CheckRoute.role].map { ["role/" + $0.lowercased()] } ?? [] },
      [.update: { engine, call in try engine.check(call) }])
  ]

  private func check(_ call: Call) throws -> Reply {
    guard let configuration = try configuration() else {
      throw EngineError.invalid("the method is not configured: write kubernetes_host to config")
    }
    let text = try call[Self.token] ?? ""
    let roleName = try call[CheckRoute.role] ?? ""
    let role = try roles[roleName.lowercased()].get()
    if role == nil, !roleName.isEmpty { throw EngineError.invalid("invalid role name \"\(roleName)\"") }
    if role == nil, !text.isEmpty { throw EngineError.invalid("missing role") }

    let server = apiServer(configuration.value, caller: text.isEmpty ? nil : SecretBytes(copying: Array(text.utf8)))
    let credentialName = ownCredential(configuration.value)?.name ?? "the token that logs in"
    var findings = ConnectionCheck(
      server: server, configuration: configuration.value, credentialName: credentialName, now: context.clock.now()
    ).findings()
    if findings.contains(where: { $0.result == .failed }) { context.probes.request() }
    if let role, !text.isEmpty {
      if let token = try? ServiceAccountToken(text) {
        findings += AccountTokenCheck(token: token, role: role, configuration: configuration.value, now: call.now)
          .findings()
        findings.append(validation(token, role, configuration, server, now: call.now))
      } else {
        findings.append(Finding("token", .failed, expected: "of a ServiceAccount", found: "another text"))
      }
    }
    return CheckRoute.reply(findings)
  }

  /// Validates the token as a login does.
  private func validation(
    _ token: ServiceAccountToken, _ role: KubernetesRole, _ configuration: StoredConfiguration, _ server: APIServer,
    now: Timestamp
  ) -> Finding {
    let isLocal = configuration.value.validatesLocally
    let name = isLocal ? "local validation" : "review"
    let expected = isLocal ? "a valid token of the cluster" : "the API server confirms the token"
    var objection: String?
    do throws(EngineError) {
      if isLocal {
        try validateLocally(token, role, configuration, server, now: now)
      } else {
        objection = try server.objection(
          to: token, audiences: role.audience.isEmpty ? token.audiences : [role.audience])
      }
    } catch { objection = error.description }
    return Finding(name, objection == nil, expected: expected, found: objection ?? "confirmed")
  }
}

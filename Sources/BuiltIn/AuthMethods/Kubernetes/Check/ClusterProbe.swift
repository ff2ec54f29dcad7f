internal import EngineAPI
internal import KubernetesClient
internal import LoginChecks
internal import Primitives

extension KubernetesMethod: ProbedEngine {
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard let settings = try configuration()?.value, !settings.validatesLocally || settings.publicKeys.isEmpty else {
      return .unused
    }
    var server = apiServer(settings, caller: nil)
    // The problem has the reason, and a failing probe is repeated twice a minute.
    server.log = { _, _ in }
    let check = ConnectionCheck(
      server: server, configuration: settings, credentialName: ownCredential(settings)?.name ?? "", now: now)
    return CheckRoute.probeResult(check.findings())
  }

  func problems() throws -> [EngineProblem] {
    let end = try configuration()?.value.reviewerToken.flatMap(AccountToken.expiry)
    return EngineProblem.expiring("token_reviewer_jwt", at: end, now: context.clock.now())
  }
}

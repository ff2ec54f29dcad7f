internal import EngineAPI
internal import LoginBrakes
internal import Primitives
internal import TokenIssuers

enum SecretTestCause { case person, rejectedLogin, outage }

/// When a probe tests the client's secret.
///
/// A failed login cannot decide, because anybody can bring a made-up code, and some providers report that like a wrong
/// secret. So it only asks for a test. A refusal is stored, and probes report it without sending the secret again.
extension JWTMethod {
  /// Remembers that the provider refuses the client's secret.
  func brake(_ settings: JWTConfiguration) -> LoginBrake {
    // A stored refusal without the URL must not match, because it can be that of a right secret.
    refused.brake(for: [settings.provider.url, settings.clientID], passwords: [settings.clientSecret])
  }

  /// Call it when the provider has rejected a request of a login, or has not judged it.
  func noteRejection(_ failure: TokenEndpoint.Failure, _ settings: JWTConfiguration) {
    // Any other rejection casts doubt on a stored refusal: the secret may have been repaired at the provider.
    guard failure.isOutage || failure.mayRefuseClient || brake(settings).objectionToCheck != nil else { return }
    dueSecretTest.withLock { $0 = failure.isOutage ? .outage : .rejectedLogin }
    context.probes.noteFailure()
  }

  /// Call it when the provider has accepted the secret, or when the secret has been written.
  func forgetRefusal(_ settings: JWTConfiguration) {
    dueSecretTest.withLock { $0 = nil }
    brake(settings).clear()
  }

  /// The part of a probe that follows when the provider's documents are in order.
  func probeSecret(_ settings: JWTConfiguration, _ provider: OpenIDProvider, now: Timestamp) throws -> ProbeResult {
    let brake = brake(settings)
    let cause = dueSecretTest.withLock { exchange(&$0, with: nil) }
    if cause == nil {
      if let objection = brake.objectionToCheck { return .fails("client: " + objection) }
      // The documents alone do not end a failure, because a secret that was written since may be wrong, too.
      if !context.probes.isFailing(ProbeRequests.onlySystem) { return .works }
    }
    switch SecretTest(endpoint: try TokenEndpoint(provider, settings, now: now)).outcome() {
    // A provider may fail only on the test's requests, so that counts only if a login has met the same.
    case .unavailable(let reason): return cause == .outage ? .fails("token endpoint: " + reason) : .unknown
    case .notRefused(let requests):
      if requests.isEmpty, brake.objectionToCheck != nil { return .unknown }
      brake.clear()
      return .works
    case .refused(let reason):
      brake.noteRefusal(reason)
      return .fails("client: " + (brake.objectionToCheck ?? reason))
    }
  }
}

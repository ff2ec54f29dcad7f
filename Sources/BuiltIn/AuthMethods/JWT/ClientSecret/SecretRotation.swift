internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import TokenIssuers

extension JWTMethod {
  /// Replaces the client's secret and keeps everything else, so that the rotation needs no other setting.
  func replaceClientSecret(_ secret: SecretBytes, _ call: Call) throws -> Reply {
    guard let current = try configuration(), let provider = current.provider, current.settings.hasClient else {
      throw EngineError.invalid("there is no oidc_client_id yet: write the whole configuration")
    }
    var settings = current.settings
    settings.clientSecret = secret
    let verdict = SecretVerdict(settings, provider, now: call.now)
    if case .refused(let reason) = verdict {
      throw EngineError.invalid("the provider refuses the new oidc_client_secret, so the old one stays: \(reason)")
    }
    try storage.transaction { transaction in
      guard let stored = try transaction.get(Self.configurationKey) else { return }
      var latest = try JWTConfiguration(encoded: stored)
      guard latest.clientID == settings.clientID else {
        throw EngineError.invalid("the client has changed at the same time; try again")
      }
      latest.clientSecret = secret
      transaction.put(Self.configurationKey, latest.encoded)
    }
    forgetRefusal(settings)
    return verdict.warning.map { .warning($0) } ?? .none
  }
}

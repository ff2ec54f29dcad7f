internal import EngineAPI
internal import JSONText
internal import LoginBrakes
internal import Primitives
internal import SecretMemory
internal import TokenIssuers

/// What the provider says about the client's secret.
enum SecretVerdict {
  case accepted
  case refused(String)
  /// The provider does not respond, or not as the standard says.
  case unknown(String)
}

extension JWTMethod {
  /// Remembers that the provider refuses the client's secret.
  func brake(_ settings: Configuration) -> LoginBrake {
    refused.brake(for: [settings.clientID], passwords: [settings.clientSecret].compactMap(\.self))
  }

  /// Uses a made-up code: a provider first checks the client, and refuses it if the secret is wrong. All other
  /// errors are about the code, or say nothing about the secret.
  func verifySecret(_ settings: Configuration, _ provider: OpenIDProvider, now: Timestamp) -> SecretVerdict {
    do {
      let endpoint = try TokenEndpoint(provider, settings, now: now)
      let login = BrowserLogin(
        role: "", redirectURI: "http://localhost:8250/oidc/callback", nonce: "",
        codeVerifier: context.random.base62(64), clientNonce: "", mode: .client(nil))
      _ = try endpoint.exchange(code: context.random.base62(32), login)
      return .accepted
    } catch let error as TokenEndpoint.Failure {
      // The description comes from the body of the response.
      let reason = "the provider responded with status \(error.status)"
      if error.refusesClient { return .refused("the provider reported \(error.code)") }
      return error.code.isEmpty ? .unknown(error.status == 0 ? "\(error)" : reason) : .accepted
    } catch { return .unknown("\(error)") }
  }

  /// Replaces the client's secret and keeps everything else, so that the rotation needs no other setting.
  func replaceClientSecret(_ secret: SecretBytes, _ call: Call) throws -> Reply {
    guard let current = try configuration(), let provider = current.provider, current.settings.hasClient else {
      throw EngineError.invalid("there is no oidc_client_id yet: write the whole configuration")
    }
    var settings = current.settings
    settings.clientSecret = secret
    var warning: String?
    switch verifySecret(settings, provider, now: call.now) {
    case .accepted: break
    case .refused(let reason):
      throw EngineError.invalid("the provider refuses the new oidc_client_secret, so the old one stays: \(reason)")
    case .unknown(let reason): warning = "the new oidc_client_secret is stored, but could not be checked: \(reason)"
    }
    try storage.transaction { transaction in
      guard let stored = try transaction.get(Self.configurationKey) else { return }
      var latest = try Configuration(encoded: stored)
      guard latest.clientID == settings.clientID else {
        throw EngineError.invalid("the client has changed at the same time; try again")
      }
      latest.clientSecret = secret
      transaction.put(Self.configurationKey, latest.encoded)
    }
    brake(settings).clear()
    return warning.map { .warning($0) } ?? .none
  }
}

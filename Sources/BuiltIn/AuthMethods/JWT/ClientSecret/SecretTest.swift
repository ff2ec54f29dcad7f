internal import Primitives
internal import SecretMemory
internal import TokenIssuers

/// What the provider says about the client's secret.
enum SecretVerdict {
  case accepted
  case refused(String)
  /// The provider does not respond, or its responses do not tell a right secret from a wrong one.
  case unknown(String)
}

/// Finds out whether a provider accepts the client's secret, with requests for a token that cannot succeed.
///
/// No single request works everywhere. Gitea tells a wrong secret from a wrong grant only for refresh tokens, while
/// Authentik rejects a grant type that the client lacks before it looks at the secret. So the absence of a refusal
/// means nothing by itself: a secret is accepted only if the same request is refused with a wrong one.
struct SecretTest {
  /// The responses to the secret itself.
  enum Outcome {
    case refused(String)
    /// With the requests that the provider has rejected for something other than the client.
    case notRefused([Request])
    /// The provider cannot be reached, or is out of order.
    case unavailable(String)
  }

  struct Request {
    let fields: [(name: String, value: String)]
    let hasSecretInForm: Bool
  }

  /// The code is empty, because Authentik goes on to the redirect URI otherwise. It reports an unregistered one as
  /// `invalid_client`, and alerts its administrators.
  private static let grants: [[(name: String, value: String)]] = [
    [("grant_type", "authorization_code"), ("code", "")],
    [("grant_type", "refresh_token"), ("refresh_token", "coffer-tests-its-client-secret")],
  ]
  /// Explains itself to whoever finds it in the provider's log.
  private static let wrongSecret: String = "coffer-tests-a-wrong-client-secret"

  let endpoint: TokenEndpoint

  func verdict() -> SecretVerdict {
    switch outcome() {
    case .refused(let reason): .refused(reason)
    case .unavailable(let reason): .unknown(reason)
    case .notRefused(let requests):
      // The refresh token comes first, because more providers check the client for it.
      requests.reversed().contains(where: isRefusedWithWrongSecret)
        ? .accepted : .unknown("the provider's responses do not tell a right secret from a wrong one")
    }
  }

  /// Sends a wrong secret only if the provider refuses the client for one grant type and not for the other.
  func outcome() -> Outcome {
    var passed: [Request] = []
    if endpoint.discovery.tokenEndpoint.isEmpty { return .notRefused([]) }
    for grant in Self.grants {
      switch outcome(of: grant) {
      case .notRefused(let requests): passed += requests
      case .unavailable(let reason): return .unavailable(reason)
      case .refused(let reason):
        // The refusal is about the grant type if the secret has passed a check in an earlier request.
        return passed.contains(where: isRefusedWithWrongSecret) ? .notRefused(passed) : .refused(reason)
      }
    }
    return .notRefused(passed)
  }

  /// A client may be registered with its secret in the form or as a password, so only a refusal of both counts.
  private func outcome(of grant: [(name: String, value: String)]) -> Outcome {
    let prefersForm = endpoint.discovery.wantsSecretInForm
    var refusals: [String] = []
    var passed: [Request] = []
    for hasSecretInForm in [prefersForm, !prefersForm] {
      let request = Request(fields: grant, hasSecretInForm: hasSecretInForm)
      guard let failure = endpoint.failure(of: grant, secretInForm: hasSecretInForm) else { break }
      // Only a failure without a response has a description that does not come from the response's body.
      if failure.status == 0 { return .unavailable(failure.description) }
      if failure.isOutage { return .unavailable("the provider responded with status \(failure.status)") }
      if failure.refusesClient {
        refusals.append(failure.code)
      } else if !failure.code.isEmpty, failure.status != 401, passed.isEmpty || !failure.mayHaveMissedSecret {
        passed = [request]
      }
      if !failure.mayHaveMissedSecret { break }
    }
    guard refusals.count == 2, let code = refusals.first else { return .notRefused(passed) }
    return .refused("the provider reported \(code)")
  }

  private func isRefusedWithWrongSecret(_ request: Request) -> Bool {
    var other = endpoint
    other.clientSecret = SecretBytes(copying: Array(Self.wrongSecret.utf8))
    return other.failure(of: request.fields, secretInForm: request.hasSecretInForm)?.refusesClient == true
  }
}

extension SecretVerdict {
  /// Tests the secret of a configuration.
  init(_ settings: JWTConfiguration, _ provider: OpenIDProvider, now: Timestamp) {
    do { self = SecretTest(endpoint: try TokenEndpoint(provider, settings, now: now)).verdict() } catch {
      self = .unknown("\(error)")
    }
  }

  /// For a write that has stored the secret.
  var warning: String? {
    switch self {
    case .accepted: nil
    case .refused(let reason): "oidc_client_secret is stored, but logins fail until the provider accepts it: \(reason)"
    case .unknown(let reason): "the new oidc_client_secret is stored, but could not be checked: \(reason)"
    }
  }
}

internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives

/// Who the user is, as the provider says.
extension JWTMethod {
  /// The claims of the user, from the provider's ID token and its other information about the user.
  func claims(
    _ response: PendingBrowserLogin.FormResponse, _ login: PendingBrowserLogin, _ role: JWTRole,
    _ configuration: ActiveConfiguration, now: Timestamp
  ) throws -> Claims {
    guard let provider = configuration.provider, configuration.settings.hasClient else {
      throw Self.failed("Could not load configuration")
    }
    guard !response.code.isEmpty else {
      do {
        let tokens = TokenEndpoint.Tokens(idToken: response.idToken, accessToken: "")
        return try verifiedClaims(tokens, login.nonce, role, configuration, now: now)
      } catch let error as EngineError { throw EngineError.invalid("Token verification failed. \(error)") }
    }
    do {
      let endpoint = try TokenEndpoint(provider, configuration.settings, now: now)
      let tokens = try endpoint.exchange(code: response.code, login)
      return try identity(tokens, login.nonce, role, configuration, endpoint, now: now)
    } catch let error as TokenEndpoint.Failure {
      noteRejection(error, configuration.settings)
      throw Self.failed("Error exchanging oidc code: \"\(error)\".")
    } catch let error as EngineError where error.status == 400 {
      throw Self.failed("Error exchanging oidc code: \"\(error)\".")
    }
  }

  /// The verified claims of the ID token, with those that the provider has only at its endpoint for user information.
  func identity(
    _ tokens: TokenEndpoint.Tokens, _ nonce: String?, _ role: JWTRole, _ configuration: ActiveConfiguration,
    _ endpoint: TokenEndpoint, now: Timestamp
  ) throws -> Claims {
    // The provider has issued the tokens, so it accepts the client.
    forgetRefusal(configuration.settings)
    var claims = try verifiedClaims(tokens, nonce, role, configuration, now: now)
    let subject = claims.object["sub"]?.stringValue ?? ""
    let more = endpoint.userInfo(accessToken: tokens.accessToken, subject: subject)
    for member in more?.members ?? [] where !Self.protocolClaims.contains(member.name) {
      claims.object[member.name] = member.value
    }
    if let dialect = configuration.settings.dialect {
      claims = try dialect.normalize(
        claims, groupsClaim: role.groupsClaim, settings: configuration.settings.providerSettings,
        accessToken: tokens.accessToken, provider: endpoint.provider)
    }
    claims.isPartial = more == nil && !tokens.accessToken.isEmpty && !endpoint.discovery.userInfoEndpoint.isEmpty
    if role.isVerbose {
      context.log(
        "claims of a login in the browser", ["role": role.name, "claims": JSONText(claims.object).string])
    }
    return claims
  }

  /// They describe the ID token itself.
  private static let protocolClaims: StringSet = [
    "iss", "sub", "aud", "azp", "exp", "nbf", "iat", "nonce", "auth_time",
  ]

  private func verifiedClaims(
    _ tokens: TokenEndpoint.Tokens, _ nonce: String?, _ role: JWTRole, _ configuration: ActiveConfiguration,
    now: Timestamp
  ) throws -> Claims {
    guard tokens.idToken.utf8.count <= Self.maxTokenBytes, let token = SignedToken(tokens.idToken) else {
      throw EngineError.invalid("the ID token is not a signed JSON Web Token" + EncryptedToken.advice(tokens.idToken))
    }
    try configuration.verify(token, now: now)
    let check = IDTokenCheck(
      issuer: configuration.settings.provider.url, clientID: configuration.settings.clientID, role: role, nonce: nonce)
    try check.verify(token.claims, now: now)
    try IDTokenCheck.verifyHashes(in: token, of: tokens)
    return Claims(token.claims)
  }
}

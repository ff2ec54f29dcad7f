internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

/// The userinfo endpoint (OpenID Connect Core 1.0, section 5.3). The kernel does not authenticate its requests, because
/// access tokens belong to the provider.
extension IdentityEngine {
  static let oidcUserInfoRoutes: [Route<IdentityEngine>] = [
    Route(
      "oidc/provider/{name}/userinfo", traits: .unauthenticated,
      summary: "The claims that an access token's scopes allow",
      [.read: { try $0.userInfo($1) }, .update: { try $0.userInfo($1) }])
  ]

  private func userInfo(_ call: Call) throws -> Reply {
    do {
      guard try oidc.read(OIDCProvider.self, call.capture("name")) != nil else {
        throw OAuthError(.invalidRequest, "provider not found")
      }
      guard let grant = try validGrant(call) else { throw OAuthError(.invalidToken, "permission denied") }
      var claims = try claims(of: grant.entityID, scopes: grant.scopes, call)
      claims["sub"] = .string(grant.entityID)
      return OAuthReply.json(claims)
    } catch let error as OAuthError { return error.bearerReply }
  }

  /// The grant in the caller's token. Nil if the provider, the client or the entity no longer allows it.
  private func validGrant(_ call: Call) throws -> UserInfoGrant? {
    let token = try call.session.inbound.token
    guard let grant = try oidc.loadAccessTokens().open(token, now: call.now), grant.provider == call.capture("name"),
      let provider = try oidc.read(OIDCProvider.self, grant.provider), provider.allows(clientID: grant.clientID),
      let client = try oidc.client(id: grant.clientID)?.client, try !oidc.replayedCodes.contains(id: grant.codeID)
    else { return nil }
    let identity = try call.identity.store
    guard let entity = identity.entity(id: grant.entityID), !entity.isDisabled,
      try isAssigned(entity, to: client, identity)
    else { return nil }
    return grant
  }
}

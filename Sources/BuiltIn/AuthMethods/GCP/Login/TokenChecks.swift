internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import TokenIssuers

/// Verifies the tokens of clients.
extension GCPMethod {
  private static let maximumTokenBytes = 16 << 10
  private static let issuers: StringSet = ["https://accounts.google.com", "accounts.google.com"]
  /// Google's tokens are valid for one hour.
  private static let maximumExpiration = TimeSpan.hours(1)
  private static let clockSkew = TimeSpan.seconds(60)

  /// Who got or signed the token. The role may still refuse that identity.
  func identity(in text: String, _ role: GCPRole, named name: String, now: Timestamp) throws -> CloudIdentity {
    guard text.utf8.count <= Self.maximumTokenBytes, let token = SignedToken(text) else {
      throw EngineError.invalid("unable to parse signed JWT")
    }
    let claims = try RegisteredClaims(token.claims)
    let isGoogles = claims.issuer.map { Self.issuers.contains($0) } ?? false
    switch role.kind {
    case .gce:
      guard isGoogles else { throw EngineError.invalid("the token is not the identity token of a machine") }
      let identity = try identityFromGoogle(token, claims, roleName: name, now: now)
      guard identity.machine != nil else {
        throw EngineError.invalid(
          "expected JWT to have claims with GCE metadata: request it with format=full")
      }
      return identity
    case .iam:
      guard isGoogles else {
        return CloudIdentity(account: try accountThatSigned(token, claims, role, named: name, now: now))
      }
      guard role.allowsInference else {
        throw EngineError.invalid("Got GCE token but IAM role \"\(name)\" does not allow GCE inference")
      }
      return try identityFromGoogle(token, claims, roleName: name, now: now)
    }
  }

  /// A token that Google gave to a machine for its service account.
  private func identityFromGoogle(
    _ token: SignedToken, _ claims: RegisteredClaims, roleName name: String, now: Timestamp
  ) throws -> CloudIdentity {
    // The machine names the audience as a URL, such as http://vault/ROLE.
    let audience = "vault/" + name
    guard claims.audiences.count == 1, claims.audiences[0] == audience || claims.audiences[0].hasSuffix("/" + audience)
    else { throw EngineError.invalid("the audience of the token must end in \"/\(audience)\"") }
    try claims.times.check(now: now, Leeways())
    guard let end = claims.times.expiration, end <= now + Self.maximumExpiration + Self.clockSkew else {
      throw EngineError.invalid("the token must expire within one hour")
    }
    guard
      try RemoteKeySet.verify(token, withOneOf: [keySetOfGoogle(now: now)], algorithms: [.rs256], now: now)
    else { throw EngineError.invalid("the signature of the token is not valid") }
    guard let subject = claims.subject, GCPRole.isAccountID(subject) else {
      throw EngineError.invalid("expected JWT to have 'sub' claim with the ID of a service account")
    }
    let isVerified = token.claims["email_verified"] == true
    return CloudIdentity(
      account: isVerified ? token.claims["email"]?.stringValue.flatMap { ServiceAccountName($0) } : nil,
      accountID: subject, machine: MachineIdentity(token.claims["google"]?["compute_engine"]))
  }

  private func accountThatSigned(
    _ token: SignedToken, _ claims: RegisteredClaims, _ role: GCPRole, named name: String, now: Timestamp
  ) throws -> ServiceAccountName {
    guard let subject = claims.subject else {
      throw EngineError.invalid("unable to get public key for signed JWT: expected 'sub' claim from JWT")
    }
    guard let account = ServiceAccountName(subject) else {
      throw EngineError.invalid("the claim 'sub' must be the email address of a service account")
    }
    // The server asks only for the keys of accounts that can log in.
    guard role.canAdmit(account) else { throw role.refusal(of: account.email, named: name) }
    // The name of the role shows that the account signed the token for this purpose.
    guard claims.audiences == ["vault/" + name] else {
      throw EngineError.invalid("the audience of the token must be \"vault/\(name)\"")
    }
    // Many tokens have only an expiration time.
    try claims.times.check(now: now, Leeways(notBefore: role.maximumExpiration))
    guard let end = claims.times.expiration, end <= now + role.maximumExpiration + Self.clockSkew else {
      throw EngineError.invalid(
        "role requires that service account JWTs expire within \(role.maximumExpiration.seconds) seconds")
    }
    let keys = try keySet(of: account, now: now)
    guard try RemoteKeySet.verify(token, withOneOf: [keys], algorithms: [.rs256], now: now) else {
      throw EngineError.invalid("the signature of the token is not valid")
    }
    return account
  }
}

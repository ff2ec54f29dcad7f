internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import TokenIssuers
internal import TokenParameters

private enum Fields {
  static let role = Field.string("role", "The role to log in with. The configuration's default_role by default.")
  static let token = Field.string("jwt", "The signed token.", required: true, secret: true)
  static let accessToken = Field.string(
    "distributed_claim_access_token", "A token for Microsoft Graph, for users whose groups are not in the token.",
    secret: true)
}

extension JWTMethod {
  static let loginRoutes: [Route<JWTMethod>] = [
    Route(
      "login", traits: [.login, .nonBlocking],
      fields: [
        Fields.role.description.asIdentifier, Fields.token.description.asIdentifier, Fields.accessToken.description,
      ],
      summary: "Log in with a signed token",
      loginRole: { engine, call in try engine.roleName(call, Fields.role) },
      [.update: { engine, call in try engine.logIn(call) }])
  ]

  /// Tokens with hundreds of groups are smaller.
  static let maxTokenBytes = 256 << 10

  /// The name of the role in a login, in lower case.
  func roleName(_ call: Call, _ field: Field<String>) throws -> String {
    let name = try call[field] ?? ""
    if !name.isEmpty { return name.lowercased() }
    return try configuration()?.settings.defaultRole.lowercased() ?? ""
  }

  /// The role of a login.
  /// - Throws: if it does not exist, or if the client's address must not use it.
  func loginRole(_ call: Call, _ field: Field<String>) throws -> JWTRole {
    let name = try roleName(call, field)
    if name.isEmpty { throw EngineError.invalid("missing role") }
    guard let role = try roles[name].get() else { throw EngineError.unknownRole("role \"\(name)\" could not be found") }
    call.origin.noteLogin { $0.role = name }
    try role.token.checkAddress(of: call)
    return role
  }

  private func logIn(_ call: Call) throws -> Reply {
    guard let configuration = try configuration() else { throw EngineError.invalid("could not load configuration") }
    // Operators learn the subject also if an earlier check than that of the token refuses the login.
    let given = try call[Fields.token] ?? ""
    let token = given.utf8.count <= Self.maxTokenBytes ? SignedToken(given) : nil
    if let name = token?.claims["sub"]?.stringValue { call.origin.noteLogin { $0.subject = .init(.subject, name) } }
    let role = try loginRole(call, Fields.role)
    if role.kind == .oidc { throw EngineError.invalid("role with oidc role_type is not allowed") }
    let text = try call.required(Fields.token, "missing token")
    var claims = try verifiedClaims(text, token, configuration, role, call)
    if let dialect = configuration.settings.dialect, let provider = configuration.provider {
      claims = try dialect.normalize(
        claims, groupsClaim: role.groupsClaim, settings: configuration.settings.providerSettings,
        accessToken: try call[Fields.accessToken] ?? "", provider: provider)
    }
    return Reply(.login(try grant(claims, role, call)))
  }

  /// - Parameter token: nil if the text is not one.
  private func verifiedClaims(
    _ text: String, _ token: SignedToken?, _ configuration: ActiveConfiguration, _ role: JWTRole, _ call: Call
  ) throws -> Claims {
    let now = call.now
    func invalid(_ reason: String) -> EngineError { .invalid("error validating token: " + reason) }
    guard text.utf8.count <= Self.maxTokenBytes else {
      throw invalid("the token is longer than \(Self.maxTokenBytes) bytes")
    }
    guard let token else {
      throw invalid(
        "error verifying token signature: the token is not a signed JSON Web Token" + EncryptedToken.advice(text))
    }
    do {
      // Each key takes up to a tenth of a millisecond.
      if configuration.triesManyKeys(token) {
        try Blocking.run { try configuration.verify(token, now: now) }
      } else {
        try configuration.verify(token, now: now)
      }
    } catch let error as EngineError where error.status == 400 {
      throw invalid("error verifying token signature: " + error.description)
    }
    call.origin.noteLogin { $0.subject?.isVerified = true }
    let registered: RegisteredClaims
    do throws(EngineError) {
      registered = try RegisteredClaims(token.claims)
      try registered.times.check(now: now, role.leeways)
    } catch { throw invalid(error.description) }
    if let reason = Self.issuerProblem(registered.issuer, configuration.settings) { throw invalid(reason) }
    if !role.boundSubject.isEmpty, registered.subject != role.boundSubject {
      throw invalid("invalid subject (sub) claim")
    }
    if !role.admits(audiences: registered.audiences) {
      if (role.boundAudiences ?? []).isEmpty {
        throw EngineError.invalid("audience claim found in JWT but no audiences bound to the role")
      }
      throw invalid("invalid audience (aud) claim: audience claim does not match any expected audience")
    }
    return Claims(token.claims)
  }

  /// Nil if the issuer is right. Some providers sign the tokens of all their tenants with the same keys, so the issuer
  /// of the discovery document is required even if `bound_issuer` is not set.
  static func issuerProblem(_ issuer: String?, _ settings: JWTConfiguration) -> String? {
    if !settings.boundIssuer.isEmpty { return issuer == settings.boundIssuer ? nil : "invalid issuer (iss) claim" }
    if settings.provider.url.isEmpty || issuer == settings.provider.url { return nil }
    return "invalid issuer (iss) claim: it is not \(settings.provider.url). If the provider's tokens name another "
      + "issuer, set bound_issuer"
  }

  /// The login of the user that the verified claims describe.
  func grant(_ claims: Claims, _ role: JWTRole, _ call: Call) throws -> LoginGrant {
    let identity: ClaimIdentity
    do {
      try role.boundClaims?.verify(claims)
      identity = try ClaimIdentity(claims, role)
    } catch {
      try endMemberships(afterRefusalOf: claims, role, call)
      throw error
    }
    var grant = LoginGrant(aliasName: identity.name, displayName: identity.name, policies: [])
    role.token.fill(&grant)
    grant.metadata = identity.metadata
    grant.aliasMetadata = identity.metadata
    grant.groupAliases = identity.groups
    grant.role = role.name
    grant.internalData = [Self.roleNameKey: .string(role.name)]
    return grant
  }

  /// Whoever has left the last group is refused, but still has earlier tokens. So a token that fails only for its
  /// groups ends the memberships that the same claim has given. All come from the last login.
  private func endMemberships(afterRefusalOf claims: Claims, _ role: JWTRole, _ call: Call) throws {
    var withoutGroups = role
    withoutGroups.groupsClaim = ""
    let otherBounds = role.boundClaims?.object.members.filter { !Self.isSameClaim($0.name, role.groupsClaim) } ?? []
    guard otherBounds.allSatisfy({ role.boundClaims?.problem($0, claims) == nil }),
      (try? ClaimIdentity(claims, withoutGroups)) != nil, let (name, groups) = ClaimIdentity.statedGroups(claims, role)
    else { return }
    try call.origin.endMemberships(mountAccessor: context.accessor, name: name, except: groups) { metadata in
      guard let last = try metadata["role"].flatMap({ try roles[$0].get() }) else { return false }
      return Self.isSameClaim(last.groupsClaim, role.groupsClaim) && Self.isSameClaim(last.userClaim, role.userClaim)
    }
  }

  /// A claim can be named, or given as a JSON pointer.
  private static func isSameClaim(_ first: String, _ second: String) -> Bool {
    first == second || "/" + first == second || first == "/" + second
  }

  private static let roleNameKey = "role"

  /// Renews a token as long as its role exists. The token keeps its policies.
  func renew(_ login: LoginGrant) throws -> LoginGrant {
    let name = login.internalData[Self.roleNameKey]?.stringValue ?? ""
    guard let role = try roles[name].get() else {
      throw EngineError.invalid("role \(name) does not exist during renewal")
    }
    return role.token.withCurrentTTLs(of: login)
  }
}

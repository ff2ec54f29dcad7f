internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import TokenIssuers
internal import TokenParameters

private enum Fields {
  static let role = Field.string("role", "The role to log in with.", required: true)
  static let token = Field.string(
    "jwt", "The token that Azure gave the managed identity.", required: true, secret: true)
  /// Clients send them for servers that ask Azure about the machine.
  static let ignored = ["subscription_id", "resource_group_name", "vm_name", "vmss_name", "resource_id"].map {
    Field.string($0, "Ignored. The token names the machine.").description
  }
}

extension AzureMethod {
  private static let roleNameKey = "role"
  private static let objectIDKey = "object_id"
  private static let maximumTokenBytes = 64 << 10

  static let loginRoutes: [Route<AzureMethod>] = [
    Route(
      "login", traits: [.login, .nonBlocking],
      fields: [Fields.role.description.asIdentifier, Fields.token.description.asIdentifier] + Fields.ignored,
      summary: "Log in with the token of a managed identity", [.update: { engine, call in try engine.logIn(call) }])
  ]

  private func logIn(_ call: Call) throws -> Reply {
    let text = try call.required(Fields.token, "jwt is required")
    let name = try call.required(Fields.role, "role is required")
    guard let role = try roles[name.lowercased()].get() else {
      throw EngineError.unknownRole("invalid role name \"\(name)\"")
    }
    try role.token.checkAddress(of: call)
    guard let tenant = try tenant() else { throw EngineError.invalid("azure auth method not configured") }
    let identity = try verified(text, tenant, now: call.now)
    call.origin.noteLogin { $0.subject = .init(.subject, identity.subject, isVerified: true) }
    if let bound = role.violation(by: identity) {
      throw EngineError.denied("the identity does not fulfil \(bound.rawValue) of the role")
    }
    var grant = LoginGrant(aliasName: identity.subject, displayName: identity.subject, policies: [])
    role.token.fill(&grant)
    grant.metadata = [
      "role": name, "subscription_id": identity.resource?.subscription ?? "",
      "resource_group_name": identity.resource?.group ?? "",
    ]
    grant.aliasMetadata = grant.metadata
    grant.aliasMetadata["role"] = nil
    grant.internalData = [
      Self.roleNameKey: .string(name.lowercased()), Self.objectIDKey: .string(identity.objectID),
    ]
    return Reply(.login(grant))
  }

  private func verified(_ text: String, _ tenant: Tenant, now: Timestamp) throws -> ManagedIdentity {
    guard text.utf8.count <= Self.maximumTokenBytes, let token = SignedToken(text) else {
      throw EngineError.invalid("jwt is not a signed JSON Web Token")
    }
    let claims = try RegisteredClaims(token.claims)
    // These need no keys, so that tokens for others cause no request to Azure.
    guard claims.issuer == tenant.issuer else { throw EngineError.invalid("the token is not from the tenant") }
    guard claims.audiences == [tenant.configuration.resource] else {
      throw EngineError.invalid("the audience of the token is not the configured resource")
    }
    guard claims.times.expiration != nil else { throw EngineError.invalid("the token has no expiration time") }
    try claims.times.check(now: now, Leeways())
    guard try RemoteKeySet.verify(token, withOneOf: [tenant.keys], algorithms: [.rs256], now: now) else {
      throw EngineError.invalid("the signature of the token is not valid")
    }
    return try ManagedIdentity(token.claims, claims)
  }

  /// Renews a token while its role exists and still admits the identity.
  func renew(_ login: LoginGrant) throws -> LoginGrant {
    let name = login.internalData[Self.roleNameKey]?.stringValue ?? ""
    guard let role = try roles[name].get() else {
      throw EngineError.invalid("role \(name) does not exist during renewal")
    }
    let principals = role.bounds[.principals]
    let objectID = login.internalData[Self.objectIDKey]?.stringValue ?? ""
    guard principals.isEmpty || principals == ["*"] || principals.contains(objectID) else {
      throw EngineError.invalid("role \(name) no longer admits the identity")
    }
    return role.token.withCurrentTTLs(of: login)
  }
}

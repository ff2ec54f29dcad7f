internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenIssuers
internal import TokenParameters

extension JWTMethod: StoresRoles {
  static let roleRoutes = makeRoleRoutes(
    RoleFields.all,
    writes: "A write changes the fields that it contains, and sets role_type and bound_claims_type in any case.")

  func roleFields(_ name: String) throws -> JSONObject? { try role(named: name)?.responseFields }

  func writeRole(_ name: String, _ call: Call) throws -> Reply {
    let role = try storage.transaction { transaction in
      var role = try transaction.get(Self.roleKey(name)).map { try JWTRole($0) } ?? JWTRole(name: name)
      try role.update(from: call, maxPeriod: context.settings().maxTTL)
      transaction.put(Self.roleKey(name), role.encoded)
      return role
    }
    guard role.isVerbose else { return .none }
    return .warning("verbose_oidc_logging writes the claims of users to the server's log; switch it off after use")
  }
}

extension JWTRole {
  /// Changes the fields that the request contains, and validates the role.
  mutating func update(from call: Call, maxPeriod: TimeSpan) throws {
    let kindName = try call[RoleFields.kind] ?? ""
    guard let kind = kindName.isEmpty ? .oidc : Kind(rawValue: kindName) else {
      throw EngineError.invalid("invalid 'role_type': \(kindName)")
    }
    self.kind = kind
    try token.update(from: call, legacyNames: RoleFields.legacyNames)
    try token.updateCheckedRoles(from: call)
    if token.period > maxPeriod {
      throw EngineError.invalid(
        "'period' of '\"\(token.period.goDescription)\"' is greater than the backend's maximum lease TTL of "
          + "'\"\(maxPeriod.goDescription)\"'")
    }
    if let value = try call[RoleFields.userClaim] { userClaim = value }
    if userClaim.isEmpty { throw EngineError.invalid("a user claim must be defined on the role") }
    if let value = try call[RoleFields.userClaimIsPointer] { userClaimIsPointer = value }
    if let value = try call[RoleFields.boundAudiences] { boundAudiences = value.filter { !$0.isEmpty } }
    if let value = try call[RoleFields.boundSubject] { boundSubject = value }
    if let value = try call[RoleFields.groupsClaim] { groupsClaim = value }
    if let value = try call[RoleFields.scopes] { scopes = value.filter { !$0.isEmpty } }
    if let value = try call[RoleFields.redirectURIs] { redirectURIs = value.filter { !$0.isEmpty } }
    if let value = try call[RoleFields.expirationLeeway] { leeways.expiration = value }
    if let value = try call[RoleFields.notBeforeLeeway] { leeways.notBefore = value }
    if let value = try call[RoleFields.clockSkewLeeway] { leeways.clockSkew = value }
    if let value = try call[RoleFields.isVerbose] { isVerbose = value }
    if let value = try call[RoleFields.maxAge] { maxAge = value }
    if let name = try call[RoleFields.callback] {
      guard let value = name.isEmpty ? .client : Callback(rawValue: name) else {
        throw EngineError.invalid("invalid 'callback_mode': \(name)")
      }
      callback = value
    }
    if let value = try call[RoleFields.pollInterval] {
      guard value >= .seconds(1), value <= .minutes(1) else {
        throw EngineError.invalid("'poll_interval' must be between one second and one minute")
      }
      pollInterval = value
    }
    try updateBoundClaims(from: call)
    if let value = try call[RoleFields.claimMappings] {
      try Self.checkMetadataKeys(value.map(\.value))
      claimMappings = value
    }
    switch kind {
    case .jwt:
      guard hasConstraint else {
        throw EngineError.invalid("must have at least one bound constraint when creating/updating a role")
      }
    case .oidc:
      guard callback == .device || !(redirectURIs ?? []).isEmpty else {
        throw EngineError.invalid(
          "'allowed_redirect_uris' must be set if 'role_type' is 'oidc' or unspecified.")
      }
    }
  }

  private mutating func updateBoundClaims(from call: Call) throws {
    let name = try call[RoleFields.claimMatching] ?? ""
    guard let matching = name.isEmpty ? .string : BoundClaims.Matching(rawValue: name) else {
      throw EngineError.invalid("invalid 'bound_claims_type': \(name)")
    }
    claimMatching = matching
    if let value = try call[RoleFields.boundClaims] { boundClaims = BoundClaims(object: value, matching: matching) }
    boundClaims?.matching = matching
    try boundClaims?.check()
  }

  private static func checkMetadataKeys(_ keys: [String]) throws(EngineError) {
    var known: StringSet = []
    for key in keys.sorted() {
      if key == "role" {
        throw .invalid("metadata key \"role\" is reserved and may not be a mapping destination")
      }
      if !known.insert(key).inserted { throw .invalid("multiple keys are mapped to metadata key \"\(key)\"") }
    }
  }
}

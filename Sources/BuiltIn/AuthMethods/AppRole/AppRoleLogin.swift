internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

extension AppRoleMethod {
  private static let roleNameKey = "role_name"
  private static let invalidCredentials = EngineError.failedLogin("invalid role or secret ID")
    .privatelyBecause("the secret ID is wrong, has expired or is used up")

  /// The role with the RoleID of a login. Fails if there is none, so that a guessed RoleID never counts as a user's
  /// failed login.
  func loginRole(_ call: Call) throws -> AppRoleRecord {
    let roleID = try call[AppRoleFields.roleID] ?? ""
    if roleID.isEmpty {
      throw EngineError.invalid("failed to determine alias name from login request").privatelyBecause("missing role_id")
    }
    guard let stored = try storage.get(Self.roleIDKey(try digest(roleID))),
      let role = try roles[String(decoding: stored.bytes, as: UTF8.self)].get(), role.roleID == roleID
    else { throw Self.invalidCredentials.privatelyBecause("no role has the role ID of the login") }
    call.origin.noteLogin { $0.role = role.name }
    return role
  }

  func login(_ call: Call) throws -> Reply {
    let role = try loginRole(call)
    let secretID = role.bindsSecretID ? try useSecretID(of: role, call) : nil
    guard CIDRBlocks.contain(role.secretIDBlocks, call.remoteAddress) else {
      throw Self.unauthorized(call, by: "role")
    }

    // `token_bound_cidrs` does not prevent a login. It only limits where the token can be used.
    var grant = LoginGrant(aliasName: role.roleID, displayName: "", policies: [])
    grant.isAliasExact = true
    role.token.fill(&grant)
    if let secretID, !secretID.tokenBlocks.isEmpty {
      grant.boundCIDRs = secretID.tokenBlocks.compactMap { AddressBlock($0)?.description }
    }
    grant.metadata = secretID?.metadata ?? [:]
    grant.metadata["role_name"] = role.name
    grant.aliasMetadata = grant.metadata
    grant.role = role.name
    grant.internalData = [Self.roleNameKey: .string(role.name)]
    return Reply(.login(grant))
  }

  /// Finds the SecretID of a login and counts one use. Fails if no use is left.
  private func useSecretID(of role: AppRoleRecord, _ call: Call) throws -> SecretID {
    let digest = try digest(secretID: try call.required(AppRoleFields.secretID), of: role)
    guard let found = try secretID(digest: digest, of: role, now: call.now) else { throw Self.invalidCredentials }
    // Check the client's address first: a login from a wrong address does not count as a use.
    try checkAddress(found, of: role, call)
    if found.usesLeft == 0 { return found }
    return try withSecretIDLock(digest) {
      try storage.transaction { transaction in
        guard let bytes = try transaction.get(Self.secretIDs(role) + digest) else { throw Self.invalidCredentials }
        var secretID = try SecretID(bytes)
        if secretID.isExpired(at: call.now) { throw Self.invalidCredentials }
        try checkAddress(secretID, of: role, call)
        if secretID.usesLeft == 1 {
          try Self.destroy(digest: digest, of: role, &transaction)
        } else if secretID.usesLeft > 1 {
          secretID.usesLeft -= 1
          secretID.updated = call.now
          transaction.put(Self.secretIDs(role) + digest, secretID.encoded)
        }
        return secretID
      }
    }
  }

  private func checkAddress(_ secretID: SecretID, of role: AppRoleRecord, _ call: Call) throws(EngineError) {
    guard CIDRBlocks.contain(secretID.blocks, call.remoteAddress) else {
      if secretID.usesLeft > 0 { throw Self.unauthorized(call, by: "secret ID") }
      throw .invalid(
        "source address \"\(call.remoteAddress)\" unauthorized through CIDR restrictions on the secret ID")
    }
    guard CIDRBlocks.contain(role.secretIDBlocks, call.remoteAddress) else { throw Self.unauthorized(call, by: "role") }
    // The role may have been narrowed since.
    try CIDRBlocks.checkSubset(secretID.blocks, of: role.secretIDBlocks)
    try CIDRBlocks.checkSubset(secretID.tokenBlocks, of: role.token.boundCIDRs.map(CIDRBlocks.notation))
  }

  private static func unauthorized(_ call: Call, by owner: String) -> EngineError {
    // Clients match this complete message, including its odd end.
    EngineError.invalid(
      "source address \"\(call.remoteAddress)\" unauthorized by CIDR restrictions on the \(owner): %!w(<nil>)"
    ).privatelyBecause("the client's address is not among those that the \(owner) allows")
  }

  /// Renews a token only if its role still exists. The token keeps its policies: a change of the role's policies only
  /// affects new logins.
  func renew(_ login: LoginGrant) throws -> LoginGrant {
    let name = login.internalData[Self.roleNameKey]?.stringValue ?? ""
    guard let role = try roles[name].get() else {
      throw EngineError.invalid("role \"\(name)\" does not exist during renewal")
    }
    return role.token.withCurrentTTLs(of: login)
  }
}

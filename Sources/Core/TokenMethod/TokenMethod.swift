package import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
package import Tokens

/// The auth method that is always mounted, at `auth/token/`. It creates, looks up, renews and revokes tokens.
package enum TokenMethod {
  package static let type = EngineType(
    name: "token", mountClass: .auth, version: "v1.0.0+builtin.coffer", isSingleton: true, hasExpiries: true
  ) { context in MountedEngine(TokenEndpoints(context: context)) }

  /// The storage key and the value of a role of another server.
  package static func record(of role: TokenRole) -> (key: String, value: [UInt8]) {
    (TokenEndpoints.roleFolder + role.name, role.encoded)
  }
}

struct TokenEndpoints: Engine {
  static let names: NameForm = .exact

  let context: MountContext
  let decodedRoles: DecodedRecords<TokenRole> = DecodedRecords()

  static let routes: [Route<TokenEndpoints>] =
    [
      Route(
        "lookup", traits: [.pureReads, .pureUpdates, .followsToken], fields: [TokenEndpointFields.token.description],
        summary: "Properties of a token",
        help: "If the request names no token, the caller's token. The lookup does not count as a use of the token.",
        [.read: { engine, call in try engine.lookup(call) }, .update: { engine, call in try engine.lookup(call) }]),
      Route(
        "lookup-self", traits: [.pureReads, .pureUpdates, .followsCaller],
        fields: [TokenEndpointFields.ignoredToken.description],
        summary: "Properties of the caller's token",
        [
          .read: { engine, call in try engine.lookupSelf(call) },
          .update: { engine, call in try engine.lookupSelf(call) },
        ]),
      Route(
        "lookup-accessor", traits: .pureUpdates, fields: [TokenEndpointFields.accessor.description],
        summary: "Properties of the token with an accessor",
        help: "The response does not contain the token itself.",
        [.update: { engine, call in try engine.lookupAccessor(call) }]),
      Route(
        "renew", traits: [.nonBlocking, .followsToken, .keepsConfiguration],
        fields: [TokenEndpointFields.token.description, TokenEndpointFields.increment.description],
        summary: "Renew a token",
        help: "The maximum TTLs of the token and of the mount count from the token's creation.",
        [.update: { engine, call in try engine.renew(call) }]),
      Route(
        "renew-self", traits: [.nonBlocking, .followsCaller, .keepsConfiguration],
        fields: [TokenEndpointFields.ignoredToken.description, TokenEndpointFields.increment.description],
        summary: "Renew the caller's token", [.update: { engine, call in try engine.renewSelf(call) }]),
      Route(
        "renew-accessor", traits: [.nonBlocking, .keepsConfiguration],
        fields: [TokenEndpointFields.accessor.description, TokenEndpointFields.increment.description],
        summary: "Renew the token with an accessor",
        [.update: { engine, call in try engine.renewAccessor(call) }]),
      Route(
        "revoke", traits: [.followsToken, .changesData], fields: [TokenEndpointFields.token.description],
        summary: "Revoke a token and its child tokens",
        [.update: { engine, call in try engine.revoke(call) }]),
      Route(
        "revoke-self", traits: [.followsCaller, .keepsConfiguration],
        fields: [TokenEndpointFields.ignoredToken.description],
        summary: "Revoke the caller's token and its child tokens",
        [.update: { engine, call in try engine.revokeSelf(call) }]),
      Route(
        "revoke-accessor", traits: .changesData, fields: [TokenEndpointFields.accessor.description],
        summary: "Revoke the token with an accessor and its child tokens",
        [.update: { engine, call in try engine.revokeAccessor(call) }]),
      Route(
        "revoke-orphan", traits: [.sudo, .followsToken, .changesData], fields: [TokenEndpointFields.token.description],
        summary: "Revoke a token, but keep its child tokens as orphans",
        [.update: { engine, call in try engine.revokeOrphan(call) }]),
      accessorListRoute,
      Route(
        "tidy", traits: .deletesByAge, summary: "Delete leftover records of expired and revoked tokens",
        help: "Runs in the background.",
        [.update: { engine, call in try engine.tidy(call) }]),
      Route(
        "create", traits: [.nonBlocking, .keepsConfiguration], fields: TokenEndpointFields.creation,
        summary: "Create a child token of the caller's token",
        help: """
          The new token is revoked together with the caller's token, unless it is an orphan. A token with a use \
          limit cannot create tokens, and only a root token can create a root token.
          """,
        [.update: { engine, call in try engine.create(call, isOrphanPath: false) }]),
      Route(
        "create-orphan", traits: [.nonBlocking, .keepsConfiguration], fields: TokenEndpointFields.creation,
        summary: "Create a token that is not revoked together with the caller's token. It needs no `sudo`",
        [.update: { engine, call in try engine.create(call, isOrphanPath: true) }]),
      Route(
        "create/{role_name}", traits: [.nonBlocking, .keepsConfiguration],
        fields: TokenEndpointFields.creation + [roleName],
        summary: "Create a token with a role", help: "The role's fields limit what the request can set.",
        [.update: { engine, call in try engine.create(call, isOrphanPath: false) }]),
    ] + roleRoutes

  // MARK: Create

  private func create(_ call: Call, isOrphanPath: Bool) throws -> Reply {
    let (session, state) = try call.active
    let namespace = try call.namespace
    guard let parent = session.token else { throw EngineError.denied }
    let path = call.mountPoint + call.path
    let settings = context.settings()
    var role: TokenRole?
    if let name = call.captures["role_name"] {
      role = try self.role(name)
      if role == nil { throw EngineError.invalid("unknown role \(name)") }
    }
    var issueContext = TokenIssueContext(
      hasSudo: try session.hasSudo(.update, path), defaultTTL: settings.defaultTTL,
      maxTTL: settings.maxTTL,
      // A policy that exists but cannot be read counts as existing.
      policyExists: { name in (try? namespace.policies.exists(name)) ?? true },
      entity: { [accessor = context.accessor] alias in
        let login = try namespace.identity.login(
          mountAccessor: accessor, name: alias, metadata: [:], groupAliases: [], now: call.now)
        if login.entity.isDisabled { throw EngineError.denied("entity from given entity alias is disabled") }
        return AliasedEntity(id: login.entity.id, policies: namespace.identity.policies(of: login.entity.id))
      })
    issueContext.identityPolicies = try state.identityPolicies(of: parent)
    let request = try TokenEndpointFields.request(call, path: path, isOrphanPath: isOrphanPath)
    // With `sudo` or a role's own list, an administrator has allowed more rights than the maker has.
    if !issueContext.hasSudo, role?.hasAllowedPolicies != true {
      try state.requireFactors(of: parent) {
        var made =
          try request.draft(parent: parent, in: namespace.id, role: role, under: issueContext, now: call.now).entry
        if !request.entityAlias.isEmpty {
          let alias = PolicyNames.normalized(request.entityAlias)
          made.entityID = namespace.identity.entity(mountAccessor: context.accessor, alias: alias)?.id ?? ""
        }
        return made
      }
    }
    let issued = try call.tokens.create(
      request: request, parent: parent, role: role, under: issueContext, now: call.now)
    if Self.isLasting(issued.entry) { state.backups.hurry() }
    return Self.reply(issued)
  }

  /// Whether the token is made to outlast its maker's session. Its holder cannot get another by logging in, so it
  /// belongs in the backup at once.
  private static func isLasting(_ token: TokenEntry) -> Bool {
    token.type == .service && (token.isRoot || token.period > .zero || token.orphan || token.expireTime == nil)
  }

  private static func reply(_ issued: IssuedToken) -> Reply {
    var reply = Reply(.auth(issued), warnings: issued.warnings)
    reply.wrappedAccessor = issued.entry.accessor
    return reply
  }

  // MARK: Look up

  private func lookup(_ call: Call) throws -> Reply {
    guard let text = try call[TokenEndpointFields.token], !text.isEmpty else { return try lookupSelf(call) }
    guard let entry = try call.tokens.lookup(text, now: call.now) else {
      throw EngineError.denied("bad token")
    }
    return try lookupReply(entry, id: text, call)
  }

  private func lookupSelf(_ call: Call) throws -> Reply {
    let (session, _) = try call.active
    return try lookupReply(try callerToken(call), id: session.inbound.token, call)
  }

  private func lookupAccessor(_ call: Call) throws -> Reply {
    try lookupReply(try tokenByAccessor(call), id: "", call)
  }

  private func lookupReply(_ entry: TokenEntry, id: String, _ call: Call) throws -> Reply {
    .data(
      entry.lookupObject(
        id: id, in: try call.namespace.path, now: call.now,
        identityPolicies: try call.active.state.identityPolicies(of: entry),
        externalPolicies: try call.active.state.externalPolicies(of: entry)))
  }

  // MARK: Renew

  private func renew(_ call: Call) throws -> Reply {
    let text = try requiredToken(call)
    guard let entry = try call.tokens.lookup(text, now: call.now) else {
      throw EngineError.invalid("token not found")
    }
    return try renew(entry, text: text, call)
  }

  private func renewSelf(_ call: Call) throws -> Reply {
    try renew(try callerToken(call), text: try call.session.inbound.token, call)
  }

  private func renewAccessor(_ call: Call) throws -> Reply { try renew(try tokenByAccessor(call), text: "", call) }

  private func renew(_ entry: TokenEntry, text: String, _ call: Call) throws -> Reply {
    let state = try call.active.state
    let (terms, settings) = try terms(entry, call.namespace, call)
    let renewed = try call.tokens.renew(
      entry, increment: try call[TokenEndpointFields.increment] ?? .zero, terms: terms, defaultTTL: settings.defaultTTL,
      maxTTL: settings.maxTTL, now: call.now)
    let auth = renewed.entry.authObject(token: text, identityPolicies: try state.identityPolicies(of: renewed.entry))
    return Self.reply(IssuedToken(text: text, authObject: auth, warnings: renewed.warnings, entry: renewed.entry))
  }

  /// The current terms for a renewal: from the token's role, or from the auth method that issued it.
  private func terms(_ entry: TokenEntry, _ namespace: Namespace, _ call: Call) throws -> (RenewalTerms?, MountSettings)
  {
    // A token that is not renewable gets the usual error, even if its role no longer exists.
    guard entry.type == .service, entry.renewable, entry.expireTime != nil else { return (nil, context.settings()) }
    if !entry.role.isEmpty {
      guard let role = try role(entry.role) else {
        throw EngineError.invalid(
          "failed to renew entry: original token role \"\(entry.role)\" could not be found, not renewing")
      }
      return (RenewalTerms(of: entry, role: role, isRenewal: true), context.settings())
    }
    if entry.path.hasPrefix(context.path()) || !entry.isFromAuthMethod { return (nil, context.settings()) }
    guard let mount = namespace.mounts.resolve(entry.path)?.mount else {
      throw EngineError.invalid("failed to renew entry: the auth method that issued the token no longer exists")
    }
    do {
      var granted = entry.login
      granted.token = LoginGrant.Token(accessor: entry.accessor, entityID: entry.entityID, issued: entry.issueTime)
      let login = try call.active.state.withOutboundSlot(in: namespace) {
        try mount.engine.renewLogin(granted, for: call)
      }
      if !login.aliasName.isEmpty, let entity = namespace.identity.entity(ofTokens: entry.entityID) {
        try namespace.identity.updateExternalGroups(
          of: entity.id, mountAccessor: mount.entry.accessor, groupAliases: login.groupAliases,
          now: context.clock.now())
      } else if let entity = namespace.identity.entity(ofTokens: entry.entityID) {
        try namespace.identity.leaveExternalGroups(
          entity.id, mountAccessor: mount.entry.accessor, except: nil, now: context.clock.now())
      }
      return (RenewalTerms(of: entry, renewed: login), namespace.mounts.settings(of: mount.entry))
    } catch let error as EngineError {
      if error.code == .invalidRenewalRequest { throw error }
      // A failure of the server or of another system says nothing about the token, so the client can try again.
      var failure = EngineError.list(
        status: error.status >= 500 ? error.status : 400,
        ["failed to renew entry: " + error.messages.joined(separator: "; ")])
      failure.retryAfterSeconds = error.retryAfterSeconds
      throw failure
    }
  }

  // MARK: Revoke

  private func revoke(_ call: Call) throws -> Reply {
    let text = try requiredToken(call)
    let tokens = try call.tokens
    if let entry = try tokens.lookup(text, now: call.now), entry.type == .batch { throw Self.batchRevocation }
    if try tokens.revoke(tokenText: text) { return .none }
    if try tokens.entry(accessor: text, now: call.now) != nil {
      throw EngineError.invalid("this is an accessor, not a token: use revoke-accessor, or \"token revoke -accessor\"")
    }
    return .unchanged(because: "this token does not exist, or has ended already")
  }

  private func revokeSelf(_ call: Call) throws -> Reply {
    let entry = try callerToken(call)
    if entry.type == .batch { throw Self.batchRevocation }
    try call.tokens.revoke(entry)
    // Workloads end their logins all the time. A token that somebody has created must be dead in the backup, too.
    if entry.isRoot || entry.path.hasPrefix(call.mountPoint) { try call.active.state.backups.hurry() }
    return .none
  }

  private func revokeAccessor(_ call: Call) throws -> Reply {
    let accessor = try requiredAccessor(call)
    let tokens = try call.tokens
    // A token that only seems to have expired is valid again when the clock is corrected.
    let settled = try call.active.session.node.time.settled
    guard
      let entry = try tokens.entry(accessor: accessor, now: call.now) ?? tokens.entry(accessor: accessor, now: settled)
    else {
      if try accessor.hasPrefix("hvs.") || tokens.lookup(accessor, now: call.now) != nil {
        throw EngineError.invalid("this is a token, not an accessor: use revoke, or \"token revoke\" without -accessor")
      }
      return .warning("No token found with this accessor").unchanged()
    }
    try tokens.revoke(entry)
    return .none
  }

  private func revokeOrphan(_ call: Call) throws -> Reply {
    let text = try requiredToken(call)
    let tokens = try call.tokens
    guard let entry = try tokens.lookup(text, now: call.now) else {
      throw EngineError.invalid("token to revoke not found")
    }
    if entry.type == .batch { throw Self.batchRevocation }
    try tokens.revokeOrphan(entry)
    return .none
  }

  private func tidy(_ call: Call) throws -> Reply {
    guard try call.tokens.startTidying() else {
      return .warning("Tidy operation already in progress.")
    }
    return .warning(
      "Tidy operation successfully started. Any information from the operation will be printed to Vault's server logs.",
      status: 202)
  }

  private static let batchRevocation = EngineError.invalid("batch tokens cannot be revoked")

  // MARK: Find the token of a request

  private static let invalidAccessor: EngineError = .list(status: 400, ["invalid accessor"])

  private func callerToken(_ call: Call) throws -> TokenEntry {
    guard let token = try call.session.token, let entry = try call.tokens.current(token) else {
      throw EngineError.denied("bad token")
    }
    return entry
  }

  private func requiredToken(_ call: Call) throws -> String {
    guard let text = try call[TokenEndpointFields.token], !text.isEmpty else {
      throw EngineError.invalid("missing token ID")
    }
    return text
  }

  private func requiredAccessor(_ call: Call) throws -> String {
    guard let accessor = try call[TokenEndpointFields.accessor], !accessor.isEmpty else {
      throw EngineError.list(status: 400, ["missing accessor"])
    }
    if try call.tokens.isForeign(accessor: accessor) { throw Self.invalidAccessor }
    return accessor
  }

  private func tokenByAccessor(_ call: Call) throws -> TokenEntry {
    let accessor = try requiredAccessor(call)
    guard let entry = try call.tokens.entry(accessor: accessor, now: call.now) else {
      throw Self.invalidAccessor
    }
    return entry
  }
}

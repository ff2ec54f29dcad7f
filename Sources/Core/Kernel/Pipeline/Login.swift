internal import EngineAPI
internal import Identity
internal import Primitives
internal import Tokens

/// A login that an auth method accepted, with its entity. It contains everything that is needed to issue the token.
struct Login: PendingLogin {
  let grant: LoginGrant
  let mountAccessor: String
  /// The path of the login request, in the client's letter case. It becomes the token's path.
  let path: String
  /// The role of the login; empty if there is none.
  let role: String
  let subject: LoginNotes.Subject?
  /// Empty if the auth method returned no alias name.
  var entityID = ""
  /// True if this login created the entity.
  var hasNewEntity = false
  /// The wrapping that the login request or the auth method asked for.
  let wrapTTL: TimeSpan?
  let wrapsAsJWT: Bool
  /// When its request began, on the monotonic clock.
  let started: UInt64
}

extension Exchange {
  /// Finds or creates the entity for a login.
  func login(_ grant: LoginGrant, wrapTTL: TimeSpan?) throws -> Login {
    guard let mount, traits.isSuperset(of: .login) else { throw Failures.internalError }
    let snapshot = mount.snapshot
    var login = Login(
      grant: grant, mountAccessor: snapshot.entry.accessor, path: request.path.hasSuffix("/") ? path : request.path,
      role: grant.role ?? namedRole, subject: loginAttempt?.state.withLock { $0.notes.subject },
      wrapTTL: wrapTTL, wrapsAsJWT: request.wrapsAsJWT, started: started)
    loginAttempt?.noteAcceptance(of: login)
    guard !grant.aliasName.isEmpty else { return login }
    let found = try namespace.identity.login(
      mountAccessor: snapshot.entry.accessor, isLocal: snapshot.entry.local, name: grant.aliasName,
      isExact: grant.isAliasExact,
      metadata: grant.aliasMetadata, customMetadata: grant.customAliasMetadata, groupAliases: grant.groupAliases,
      now: request.received)
    if found.entity.isDisabled { throw EngineError.denied.privatelyBecause("the entity of the login is disabled") }
    login.entityID = found.entity.id
    login.hasNewEntity = found.isNew
    return login
  }

  /// Issues the token for a login. All other conditions, such as a second factor, must be met before.
  func issue(_ login: Login) throws -> IssuedToken {
    // A login that waited for its second factor continues with a request to another mount.
    let loginMount =
      mountSnapshot?.entry.accessor == login.mountAccessor
      ? mount : namespace.mounts.mount(accessor: login.mountAccessor)
    guard let loginMount, loginMount === mount || loginMount.enter() else { throw EngineError.denied }
    defer { if loginMount !== mount { loginMount.leave() } }
    let snapshot = loginMount.snapshot
    // Moving or removing a mount finds its tokens by their path.
    guard login.path.hasPrefix(snapshot.requestPath) else { throw EngineError.denied }
    let settings = namespace.mounts.settings(of: snapshot.entry)
    let tokens = NamespaceTokens(state.tokens, in: namespace.id)
    let issued = try tokens.issue(
      login: login.grant, mountPath: namespace.path.description + snapshot.requestPath,
      mountTokenType: snapshot.entry.configuration.tokenType,
      defaultTTL: settings.defaultTTL, maxTTL: settings.maxTTL, now: request.received, path: login.path,
      entityID: login.entityID,
      identityPolicies: login.entityID.isEmpty ? [] : namespace.identity.policies(of: login.entityID),
      loginRole: login.role)
    guard state.deletedUsers.hasOvertaken(login) else { return issued }
    if issued.entry.type == .service { try tokens.revoke(issued.entry) }
    throw EngineError.denied.privatelyBecause("the user was deleted during the login")
  }
}

internal import Cryptography
internal import EngineAPI
package import JSONText
package import Primitives
internal import StorageAPI

/// A new token with the response for the client that requested it. It is a class, because copies of the entry
/// would make each response larger and slower.
package final class IssuedToken: AuthResponse {
  /// The token itself, which is not stored anywhere. Empty if only its accessor is known.
  package let text: String
  /// The envelope's `auth`.
  package let authObject: JSONText
  package let warnings: [String]
  package let entry: TokenEntry

  package init(text: String, authObject: JSONText, warnings: [String], entry: TokenEntry) {
    self.text = text
    self.authObject = authObject
    self.warnings = warnings
    self.entry = entry
  }
}

extension TokenStore {
  /// Creates a root token that does not expire.
  /// - Parameter id: the token's ID, for development servers. Such a token looks like a root token that was created
  ///   through the API.
  /// - Returns: the token itself.
  package func issueRoot(id: String?, now: Timestamp) throws -> String {
    let path = id == nil ? TokenEntry.rootPath : "auth/token/create"
    var entry = TokenEntry(.server, in: .root, type: .service, path: path, policies: ["root"], now: now)
    entry.displayName = id == nil ? "root" : "token"
    if id != nil { entry.recordedCreatorID = "" }
    return try issue(entry, id: id, parent: nil, identityPolicies: [], warnings: [], now: now).text
  }

  /// Creates the root token with which a node that has initialised itself applies its first configuration.
  package func issueForInitialization(now: Timestamp) throws -> String {
    var entry = TokenEntry(
      .server, in: .root, type: .service, path: Self.initializationPath, policies: ["root"], now: now)
    let lifetime = TimeSpan.hours(1)
    entry.displayName = "initialize"
    entry.ttl = lifetime
    entry.creationTTL = lifetime
    entry.explicitMaxTTL = lifetime
    // Only tokens that expire can be found by their path.
    entry.expireTime = now + lifetime
    entry.renewable = false
    return try issue(entry, id: nil, parent: nil, identityPolicies: [], warnings: [], now: now).text
  }

  /// Also revokes those of a process that has ended.
  package func revokeInitializationTokens() throws { try revokePrefix(Self.initializationPath, in: .root) }

  private static let initializationPath = "sys/init"

  /// Creates the token for a successful login.
  ///
  /// - Parameters:
  ///   - mountPath: for example `auth/userpass/`. It begins with the path of the namespace.
  ///   - mountTokenType: the mount's `token_type`: `default-service`, `default-batch`, `service`, `batch` or empty.
  ///   - path: the API path of the login in its namespace.
  ///   - identityPolicies: the policies of the entity. They only appear in the response.
  ///   - loginRole: the role that the login requested.
  func issue(
    login: LoginGrant, in namespace: NamespaceID, mountPath: String, mountTokenType: String, defaultTTL: TimeSpan,
    maxTTL: TimeSpan, now: Timestamp,
    path: String, entityID: String = "", identityPolicies: [String] = [], loginRole: String = ""
  ) throws -> IssuedToken {
    let policies = PolicyNames.normalized(login.policies, addingDefault: !login.noDefaultPolicy)
    if policies.contains("root") { throw EngineError.invalid("auth methods cannot create root tokens") }
    for name in policies where PolicyNames.unassignable.contains(name) {
      throw EngineError.invalid("cannot assign policy \"\(name)\"")
    }
    let type = try Self.type(of: login, mountTokenType: mountTokenType)
    var entry = TokenEntry(
      .login(login, entityID: entityID), in: namespace, type: type, path: path, policies: policies, now: now)
    entry.displayName = Self.displayName(login.displayName, mountPath: mountPath)
    entry.metadata = login.metadata.isEmpty ? nil : login.metadata
    entry.loginRole = loginRole
    var limits = EffectiveTTL.Limits(defaultTTL: defaultTTL, maxTTL: maxTTL)
    limits.methodMaxTTL = login.maxTTL
    limits.explicitMaxTTL = login.explicitMaxTTL
    limits.period = login.period
    guard let effective = EffectiveTTL.granted(login.ttl, within: limits, age: .zero) else {
      throw EngineError.invalid("no time to live is left")
    }
    entry.ttl = effective.ttl
    entry.creationTTL = effective.ttl
    entry.expireTime = now + effective.ttl
    if type == .service {
      entry.explicitMaxTTL = login.explicitMaxTTL
      entry.period = login.period
      entry.numberOfUses = login.numberOfUses
      entry.grantedUses = login.numberOfUses
      entry.renewable = login.renewable
      entry.methodMaxTTL = login.maxTTL
      entry.methodData = login.internalData
    }
    return try issue(
      entry, id: nil, parent: nil, identityPolicies: identityPolicies, warnings: effective.warnings, now: now)
  }

  /// Creates a token with another token.
  func create(
    request: TokenRequest, parent: TokenEntry, in namespace: NamespaceID, role: TokenRole? = nil,
    under context: TokenIssueContext, now: Timestamp
  ) throws -> IssuedToken {
    var parent = parent
    parent.inheritedLoginTime = try loginTime(of: parent)
    var draft = try request.draft(parent: parent, in: namespace, role: role, under: context, now: now)
    var identityPolicies = draft.entry.entityID.isEmpty ? [] : context.identityPolicies
    if !request.entityAlias.isEmpty {
      guard let entity = context.entity else {
        throw EngineError.invalid("'entity_alias' requires the identity engine, which is not available")
      }
      let aliased = try entity(PolicyNames.normalized(request.entityAlias))
      draft.entry.entityID = aliased.id
      draft.entry.keepsEntity = true
      draft.entry.isEntityVerified = draft.isOrphan && parent.isRoot
      identityPolicies = aliased.policies
    }
    if draft.entry.type == .service { draft.entry.recordedCreatorID = parent.creatorID }
    if draft.entry.type == .service { draft.entry.recordedLogin = try originalLogin(of: parent) }
    let id = request.id.flatMap { $0.isEmpty || draft.entry.type == .batch ? nil : $0 }
    return try issue(
      draft.entry, id: id, parent: draft.isOrphan ? nil : parent, identityPolicies: identityPolicies,
      warnings: draft.warnings, now: now)
  }

  /// Renews the token by `increment` from now on, or by the TTL of its terms if `increment` is zero, within its limits.
  /// - Parameter terms: the current terms of its role or auth method; nil for the token's own.
  func renew(
    _ entry: TokenEntry, increment: TimeSpan, terms: RenewalTerms? = nil, defaultTTL: TimeSpan, maxTTL: TimeSpan,
    now: Timestamp
  ) throws -> (entry: TokenEntry, warnings: [String]) {
    if entry.type == .batch { throw EngineError.invalid("batch tokens cannot be renewed") }
    while true {
      guard let token = try load(entry.key), token.entry.accessor == entry.accessor else {
        throw EngineError.invalid("token not found")
      }
      var renewed = token.entry
      guard renewed.renewable, renewed.purpose == nil, let oldEnd = renewed.expireTime else {
        throw EngineError.invalid("lease is not renewable")
      }
      let terms = terms ?? RenewalTerms(of: renewed, role: nil)
      var limits = EffectiveTTL.Limits(defaultTTL: defaultTTL, maxTTL: maxTTL)
      limits.methodMaxTTL = terms.methodMaxTTL
      limits.explicitMaxTTL = terms.explicitMaxTTL
      limits.period = terms.period
      let wanted = increment > .zero ? increment : terms.ttl
      guard let effective = EffectiveTTL.granted(wanted, within: limits, age: now - renewed.creationTime) else {
        throw EngineError.invalid("past the max TTL, cannot renew")
      }
      renewed.ttl = effective.ttl
      renewed.lastRenewal = now
      renewed.methodMaxTTL = terms.methodMaxTTL
      renewed.methodData = terms.methodData
      let newEnd = effective.end(at: now, issued: renewed.creationTime, within: limits)
      renewed.expireTime = newEnd
      var batch = WriteBatch()
      batch.put(TokenPaths.token(entry.key), TokenRecord.encode(renewed))
      batch.delete(TokenPaths.expiry.key(entry.key, at: oldEnd))
      batch.put(TokenPaths.expiry.key(entry.key, at: newEnd), Array(String(newEnd.nanoseconds).utf8))
      guard try commit(batch, ifUnchanged: [token]) else { continue }
      scheduleExpiry(renewed)
      return (renewed, effective.warnings)
    }
  }

  // MARK: The common end of every way to make a token

  /// Secret scanners recognise tokens by a length of 90 to 120 characters. All characters are random. The server stores
  /// a digest of fixed length.
  private static let tokenLength = 91
  /// The length of a root token that was not created by a request. The client gets it combined with a one-time password
  /// of this length.
  private static let rootTokenLength = 24
  static let accessorLength: Int = 24

  func issue(
    _ entry: TokenEntry, id: String?, parent: TokenEntry?, identityPolicies: [String], warnings: [String],
    now: Timestamp
  ) throws -> IssuedToken {
    let start = WallClock.monotonicNanoseconds()
    defer { timings?.create.observe(since: start) }
    var entry = entry
    entry.parent = parent.map { TokenEntry.Parent(key: $0.key, accessor: $0.accessor) }
    let text: String
    if entry.type == .batch {
      text = try secrets().seal(entry, random: random)
    } else {
      (entry, text) = try store(entry, id: id, now: now)
    }
    let auth = entry.authObject(token: text, identityPolicies: entry.usablePolicies(ofIdentity: identityPolicies))
    return IssuedToken(text: text, authObject: auth, warnings: warnings, entry: entry)
  }

  /// Assigns the token's ID, accessor and cubbyhole, and stores the entry.
  /// - Parameter more: returns further writes for the same batch, and tokens that must not have changed since they were
  ///   read. It runs again after each conflict.
  func store(
    _ draft: TokenEntry, id: String? = nil, now: Timestamp,
    more: (TokenEntry) throws -> (writes: [WriteBatch.Write], ifUnchanged: [CachedToken]) = { _ in ([], []) }
  ) throws -> (TokenEntry, String) {
    let secrets = try secrets()
    let settle = try admission.withLock { $0 }.admit?(draft)
    var made: TokenEntry?
    defer { settle?(made) }
    // The commit refuses a duplicate in any case, so a random ID is looked up only after a conflict.
    var mayExist = id != nil
    while true {
      let length = draft.path == TokenEntry.rootPath ? Self.rootTokenLength : Self.tokenLength
      let text = id ?? "hvs." + random.base62(length) + draft.namespaceID.suffix
      var entry = draft
      entry.key = secrets.key(text)
      entry.accessor = random.base62(Self.accessorLength) + draft.namespaceID.suffix
      entry.cubbyholeID = random.base62(24)
      var unchanged: [CachedToken] = []
      if let parent = entry.parent {
        guard let token = try live(parent.key, now: now), token.entry.accessor == parent.accessor else {
          throw EngineError.invalid("parent token lookup failed: no parent found")
        }
        unchanged.append(token)
        entry.dropEntity(removedFrom: token.entry)
      }
      if mayExist, try read(entry.key) != nil {
        if try live(entry.key, now: now) != nil || id == nil {
          throw EngineError.invalid("cannot create a token with a duplicate ID")
        }
        try revoke(key: entry.key)
      }
      let added = try more(entry)
      let batch = WriteBatch(writes: creation(entry, secrets) + added.writes)
      guard try commit(batch, ifUnchanged: unchanged + added.ifUnchanged, absent: [entry.key]) else {
        mayExist = true
        continue
      }
      scheduleExpiry(entry)
      made = entry
      return (entry, text)
    }
  }

  func creation(_ entry: TokenEntry, _ secrets: TokenSecrets) -> [WriteBatch.Write] {
    var batch = WriteBatch()
    batch.writes.reserveCapacity(5)
    batch.put(TokenPaths.token(entry.key), TokenRecord.encode(entry))
    let accessor = AccessorRecord(key: entry.key, accessor: entry.accessor)
    batch.put(TokenPaths.accessor(secrets.key(accessor: entry.accessor)), accessor.bytes)
    if let parent = entry.parent { batch.writes.append(.marker(TokenPaths.children(parent.key) + entry.key)) }
    if let end = entry.expireTime {
      batch.put(TokenPaths.expiry.key(entry.key, at: end), Array(String(end.nanoseconds).utf8))
      batch.writes.append(.marker(TokenPaths.origin(entry.path, in: entry.namespaceID) + entry.key))
    }
    return batch.writes
  }

  private static func type(of login: LoginGrant, mountTokenType: String) throws(EngineError) -> TokenType {
    let isCounted = login.numberOfUses > 0
    let type: TokenType =
      switch mountTokenType {
      case "service": .service
      case "batch": .batch
      case "default-batch": login.tokenType ?? (isCounted ? .service : .batch)
      default: login.tokenType ?? .service
      }
    if type == .batch, isCounted { throw TokenRole.uncountedUses }
    return type
  }

  /// The mount's path without `auth/` and with dashes instead of slashes, followed by the auth method's name for the
  /// user.
  private static func displayName(_ userName: String, mountPath: String) -> String {
    var names = Array(mountPath.utf8).split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
    if names.first == "auth" { names.removeFirst() }
    if !userName.isEmpty { names.append(userName) }
    return names.joined(separator: "-")
  }
}

package import EngineAPI
package import Primitives
internal import StorageAPI

/// The tokens of one namespace. No text, accessor or entry reaches a token of another one through it.
package struct NamespaceTokens: Sendable {
  let tokens: TokenStore
  let namespace: NamespaceID

  package init(_ tokens: TokenStore, in namespace: NamespaceID) {
    self.tokens = tokens
    self.namespace = namespace
  }

  private func own(_ entry: TokenEntry?) -> TokenEntry? { entry?.namespaceID == namespace ? entry : nil }

  private func checked(_ entry: TokenEntry) throws(EngineError) -> TokenEntry {
    guard entry.namespaceID == namespace else { throw .denied }
    return entry
  }

  // MARK: Finding

  package func lookup(_ text: String, now: Timestamp) throws -> TokenEntry? { own(try tokens.lookup(text, now: now)) }

  package func entry(accessor: String, now: Timestamp) throws -> TokenEntry? {
    NamespaceID(suffixOf: accessor) == namespace ? own(try tokens.entry(accessor: accessor, now: now)) : nil
  }

  /// True if the text has the form of another namespace's accessors. This does not tell whether it exists.
  package func isForeign(accessor: String) -> Bool {
    let claimed = NamespaceID(suffixOf: accessor)
    return claimed != namespace && accessor.utf8.count == TokenStore.accessorLength + claimed.suffix.utf8.count
  }

  package func current(_ entry: TokenEntry) throws -> TokenEntry? { own(try tokens.current(entry)) }

  package func revalidated(_ entry: TokenEntry, now: Timestamp) throws -> TokenEntry? {
    own(try tokens.revalidated(entry, now: now))
  }

  /// Unlike `revalidated`, this leaves the token out of the cache, from which a scan would push the tokens in use.
  package func hasValidAncestors(_ entry: TokenEntry, now: Timestamp) throws -> Bool {
    try tokens.isValid(parent: checked(entry).parent, now: now)
  }

  package func loginTime(of entry: TokenEntry) throws -> Timestamp? { try tokens.loginTime(of: checked(entry)) }

  package func originalLogin(of entry: TokenEntry) throws -> OriginalLogin? {
    try tokens.originalLogin(of: checked(entry))
  }

  // MARK: Listing

  /// The accessors of all stored tokens, sorted.
  package func accessors() throws -> [String] {
    var found: [String] = []
    try tokens.forEachAccessor(in: namespace) { found.append($0.accessor) }
    return found.sorted()
  }

  /// Includes invalid tokens that are not deleted yet.
  package func forEachStored(_ body: (TokenEntry) throws -> Void) throws {
    if namespace.isRoot { return try tokens.forEachStored { if $0.namespaceID.isRoot { try body($0) } } }
    try tokens.forEachAccessor(in: namespace) { try own(tokens.storedEntry($0.key)).map(body) }
  }

  /// The unexpired ones of one page of the stored tokens, read past the cache, and the `after` of the next page.
  package func unexpiredTokens(after: String?, limit: Int) throws -> (found: [TokenEntry], next: String?) {
    let (found, next): ([TokenEntry], String?) = try tokens.storedTokens(in: namespace, after: after, limit: limit)
    let now = tokens.clock.now()
    return (found.filter { $0.isAlive(now) }, next)
  }

  /// The names directly below a path in the tree of token leases, in byte order. Folders end in "/".
  package func leaseNames(below path: String, limit: Int = .max) throws -> [String] {
    try tokens.store.list(TokenPaths.origin(path, in: namespace), after: nil, limit: limit).map {
      $0.utf8.last == UInt8(ascii: "/") ? $0 : "h" + $0 + namespace.suffix
    }
  }

  // MARK: Issuing

  /// - Parameter mountPath: for the display name. It begins with the path of the namespace.
  package func issue(
    login: LoginGrant, mountPath: String, mountTokenType: String, defaultTTL: TimeSpan, maxTTL: TimeSpan,
    now: Timestamp, path: String, entityID: String = "", identityPolicies: [String] = [], loginRole: String = ""
  ) throws -> IssuedToken {
    try tokens.issue(
      login: login, in: namespace, mountPath: mountPath, mountTokenType: mountTokenType, defaultTTL: defaultTTL,
      maxTTL: maxTTL, now: now, path: path, entityID: entityID, identityPolicies: identityPolicies, loginRole: loginRole
    )
  }

  /// - Parameter parent: the caller's token, which can be from an ancestor.
  package func create(
    request: TokenRequest, parent: TokenEntry, role: TokenRole? = nil, under context: TokenIssueContext,
    now: Timestamp
  ) throws -> IssuedToken {
    try tokens.create(
      request: request, parent: parent, in: namespace, role: role, under: context, now: now)
  }

  package func renew(
    _ entry: TokenEntry, increment: TimeSpan, terms: RenewalTerms?, defaultTTL: TimeSpan, maxTTL: TimeSpan,
    now: Timestamp
  ) throws -> (entry: TokenEntry, warnings: [String]) {
    try tokens.renew(
      checked(entry), increment: increment, terms: terms, defaultTTL: defaultTTL, maxTTL: maxTTL, now: now)
  }

  // MARK: Revoking

  /// Like all revocations, this reaches the token's children and leases in descendants of the namespace.
  package func revoke(_ entry: TokenEntry) throws { try tokens.revoke(checked(entry)) }

  /// Also for a token that is no longer valid. Returns false if it does not exist.
  package func revoke(tokenText: String) throws -> Bool {
    guard let entry = own(try tokens.read(tokens.secrets().key(tokenText))?.entry) else { return false }
    try tokens.revoke(key: entry.key)
    return true
  }

  package func revokeOrphan(_ entry: TokenEntry) throws { try tokens.revokeOrphan(checked(entry)) }
  package func revokePrefix(_ path: String) throws { try tokens.revokePrefix(path, in: namespace) }
  package func revokeAll() throws {
    try tokens.revokeInBatches { add in try tokens.forEachAccessor(in: namespace) { try add($0.key) } }
  }

  /// Starts tidying in the background. Returns false if it is already running.
  package func startTidying() -> Bool {
    tokens.tidying.add(namespace) {
      do { try tokens.tidy(in: namespace, now: tokens.clock.now()) } catch {
        tokens.log("tidying tokens failed: \(error)")
      }
    }
  }

  // MARK: Shares

  /// A share is in the namespace of its wrapping token. Its sender can be from an ancestor.
  package func addShare(_ text: String, description: String, sender: TokenEntry, now: Timestamp) throws -> String {
    try tokens.addShare(text, description: description, sender: sender, in: namespace, now: now)
  }

  package func shares(of sender: TokenEntry, now: Timestamp) throws -> [Share] {
    try tokens.shares(of: sender, in: namespace, now: now)
  }

  package func waitingShares(ofEntity id: String, withdraws: Bool, now: Timestamp) throws -> [Share] {
    try tokens.waitingShares(ofEntity: id, withdraws: withdraws, in: namespace, now: now)
  }

  package func withdrawShare(_ id: String, of sender: TokenEntry, now: Timestamp) throws -> Share? {
    try tokens.withdrawShare(id, of: sender, in: namespace, now: now)
  }
}

package import EngineAPI
internal import JSONText
package import Primitives
package import StorageAPI

/// A token with a purpose has no auth method, so `methodData` holds what it knows about its approval.
extension TokenEntry {
  /// Links its audit entries to the approval. Empty for an ordinary token.
  package var approvalID: String { purpose == nil ? "" : methodData["approval"]?.stringValue ?? "" }

  /// For the token of a pending request: the entity that has sent it.
  package var requesterID: String? { purpose == .approval ? methodData["requester"]?.stringValue : nil }

  /// For temporary access to a namespace below the token's own: that namespace, and the policies in it.
  package var accessBelow: (namespace: NamespaceID, policies: [String])? {
    guard purpose == .access, let id = methodData["namespace"]?.stringValue.flatMap({ NamespaceID($0) })
    else { return nil }
    return (id, methodData["policies"]?.arrayValue?.compactMap(\.stringValue) ?? [])
  }

  /// Lets a pending request find the token again. A batch token is stored nowhere else, so this is the whole entry.
  package var reference: String { String(decoding: TokenRecord.encode(self), as: UTF8.self) }

  fileprivate mutating func restrict(to purpose: Purpose, approvalID: String, for lifetime: TimeSpan) {
    self.purpose = purpose
    methodData["approval"] = .string(approvalID)
    ttl = lifetime
    creationTTL = lifetime
    explicitMaxTTL = lifetime
    expireTime = creationTime + lifetime
  }
}

extension TokenStore {
  /// The valid tokens for temporary access whose requests were below the path.
  package func accessTokens(below path: String, in namespace: NamespaceID, now: Timestamp) throws -> [TokenEntry] {
    var found: [TokenEntry] = []
    try eachOrigin(below: TokenPaths.origin(path, in: namespace)) { key in
      guard let entry = try read(key)?.entry, entry.purpose == .access else { return }
      if try revalidated(entry, now: now) != nil { found.append(entry) }
    }
    return found
  }

  /// Creates the wrapping token of a pending request. It has no limit of uses, because it outlasts early attempts.
  /// - Parameter writes: store the request in the same commit.
  package func issueForApproval(
    _ approvalID: String, of requesterID: String, in namespace: NamespaceID, path: String, ttl: TimeSpan,
    now: Timestamp, writes: (TokenEntry) -> [WriteBatch.Write]
  ) throws -> WrapInfo {
    var draft = TokenEntry(
      .server, in: namespace, type: .service, path: path, policies: [TokenEntry.wrappingPolicy], now: now)
    draft.restrict(to: .approval, approvalID: approvalID, for: ttl)
    draft.methodData["requester"] = .string(requesterID)
    let (entry, text): (TokenEntry, String) = try store(draft, now: now) { (writes($0), []) }
    return WrapInfo(
      token: text, accessor: entry.accessor, ttl: ttl, creationTime: now, creationPath: path, wrappedAccessor: "",
      approvalID: approvalID)
  }

  /// Commits the batch only while the token of a pending request exists.
  /// - Parameter spends: deletes the token in the same commit.
  /// - Returns: false if the token is gone or a precondition fails; nothing was written.
  package func commit(_ batch: WriteBatch, whilePending entry: TokenEntry, spends: Bool) throws -> Bool {
    guard entry.purpose == .approval, let token = try load(entry.key) else { return false }
    var batch = batch
    if spends { batch.writes += removal(token.entry, isOpened: true) }
    return try commit(batch, ifUnchanged: [token])
  }

  /// Checks a token by its `key` and its `reference`.
  package func identification(
    key: String, reference: String, now: Timestamp, remoteAddress: String
  ) throws -> Identification {
    guard let earlier = TokenRecord.decode(Array(reference.utf8), key: key),
      let entry = try revalidated(earlier, now: now), entry.entityID == earlier.entityID
    else { return .unknown }
    // The cached object keeps audit data with the hash of the token's text, which is not known here.
    return entry.allows(remoteAddress: remoteAddress) ? .valid(CachedToken(entry: entry, index: 0)) : .wrongAddress
  }

  /// Whether the token's entity comes from a login, or was chosen by a root token. Otherwise it says nothing about the
  /// holder: whoever may use a token role chooses among its `allowed_entity_aliases`.
  package func hasVerifiedEntity(_ entry: TokenEntry) throws -> Bool {
    if entry.entityID.isEmpty { return false }
    let source = try ancestor(of: entry) {
      $0.entityID != entry.entityID || $0.isEntityVerified || (!$0.isMadeByToken && $0.purpose == nil)
    }
    return source.map { $0.entityID == entry.entityID || $0.isRoot } ?? false
  }

  /// The ancestors from which the token has inherited its entity.
  package func ancestors(withEntityOf entry: TokenEntry) throws -> [TokenEntry] {
    var line: [TokenEntry] = []
    _ = try ancestor(of: entry) { token in
      if token.entityID.isEmpty || token.entityID != entry.entityID { return true }
      line.append(token)
      return false
    }
    return Array(line.dropFirst())
  }

  /// Creates the token for temporary access. It is in the namespace of its parent, which has the entity.
  /// - Parameters:
  ///   - namespace: the one that has the policies.
  ///   - path: that of the request, relative to the parent's namespace.
  ///   - kept: policies of the parent that the token has, too.
  package func issueAccess(
    _ approvalID: String, to policies: [String], of namespace: NamespaceID, parent: TokenEntry, path: String,
    keeping kept: [String], ttl: TimeSpan, identityPolicies: [String], now: Timestamp
  ) throws -> IssuedToken {
    let isBelow: Bool = namespace != parent.namespaceID
    var entry = TokenEntry(
      .child(of: parent, role: nil), in: parent.namespaceID, type: .service, path: path,
      policies: PolicyNames.normalized(
        isBelow ? kept : kept + policies, addingDefault: parent.policies.contains("default")),
      now: now)
    entry.restrict(to: .access, approvalID: approvalID, for: ttl)
    entry.displayName = parent.displayName
    // Without a time, the token would pass for a new login.
    entry.inheritedLoginTime = try loginTime(of: parent) ?? Timestamp(seconds: 1)
    if isBelow {
      entry.methodData["namespace"] = .string(namespace.description)
      // With `default`, it can renew its leases there.
      entry.methodData["policies"] = .strings(
        PolicyNames.normalized(policies, addingDefault: parent.policies.contains("default")))
    }
    var warnings: [String] = []
    if !kept.isEmpty { warnings.append("the token keeps its parent's policies, because they restrict your other ones") }
    if let end = parent.expireTime, end < now + ttl {
      warnings.append("the access ends with its parent token at \(end.rfc3339), unless that is renewed")
    }
    return try issue(entry, id: nil, parent: parent, identityPolicies: identityPolicies, warnings: warnings, now: now)
  }
}

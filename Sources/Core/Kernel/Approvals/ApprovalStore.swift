internal import EngineAPI
internal import Identity
internal import Primitives
internal import StorageAPI
internal import Tokens

/// The pending requests of one namespace. The records of each exist exactly as long as its wrapping token: the commit
/// that deletes the token, by use, revocation or expiry, deletes them, too.
struct ApprovalStore {
  /// The keys of one request in the barrier.
  private struct Keys {
    let open: String
    let denied: String
    let call: String

    init(_ token: TokenEntry) {
      let folder = token.namespaceID.storagePrefix + StoragePaths.approvals
      open = "\(folder)open/\(token.requesterID ?? "")/\(token.accessor)"
      denied = "\(folder)denied/\(token.accessor)"
      call = "\(folder)call/\(token.accessor)"
    }
  }

  static let unknown: EngineError = .invalid("no request has this accessor: it may have been used, or has expired")
  private static let openPerEntity: Int = 20
  private static let attempts: Int = 64
  private static let openFolder: String = StoragePaths.approvals + "open/"

  let state: ActiveState
  let namespace: Namespace

  static func removal(with token: TokenEntry) -> [WriteBatch.Write] {
    guard token.purpose == .approval else { return [] }
    let keys = Keys(token)
    return [keys.open, keys.denied, keys.call].map { .delete(key: $0) }
  }

  // MARK: Reading

  func token(accessor: String, now: Timestamp) throws -> TokenEntry? {
    let token = try NamespaceTokens(state.tokens, in: namespace.id).entry(accessor: accessor, now: now)
    return token?.purpose == .approval ? token : nil
  }

  /// Nil if the token is gone.
  func read(_ token: TokenEntry) throws -> (tally: ApprovalTally, unchanged: WriteBatch.Precondition)? {
    let keys = Keys(token)
    guard let stored = try state.barrier.get(keys.open) ?? state.barrier.get(keys.denied) else {
      return nil
    }
    let tally = ApprovalTally(try ApprovalRequest(encoded: stored.bytes), signer: namespace.signer)
    return (tally, .unchanged(key: keys.open, since: stored.index))
  }

  /// Nil after a denial.
  func call(of token: TokenEntry) throws -> PendingCall? {
    try state.barrier.get(Keys(token).call).map { try PendingCall(encoded: $0.bytes) }
  }

  /// Oldest first.
  func open(concerning person: ApprovalSigner, now: Timestamp) throws -> [ApprovalTally] {
    try namespace.store.list(Self.openFolder, after: nil, limit: .max).flatMap { folder in
      try open(in: folder, now: now).map { ApprovalTally($0, signer: namespace.signer) }.filter { $0.concerns(person) }
    }.sorted { $0.request.requester.time < $1.request.requester.time }
  }

  /// The requests for temporary access that have their approvals, and whose token nobody has collected yet.
  func approvedAccess(now: Timestamp) throws -> [ApprovalRequest] {
    try namespace.store.list(Self.openFolder, after: nil, limit: .max).flatMap { try open(in: $0, now: now) }
      .filter { $0.access != nil && ApprovalTally($0, signer: namespace.signer).status == .approved }
  }

  private func open(in folder: String, now: Timestamp) throws -> [ApprovalRequest] {
    try namespace.store.list(Self.openFolder + folder, after: nil, limit: .max).compactMap { name in
      try namespace.store.get(Self.openFolder + folder + name).map { try ApprovalRequest(encoded: $0.bytes) }
    }.filter { now < $0.expires }
  }

  // MARK: Changing

  func add(_ draft: ApprovalRequest, _ call: PendingCall, from entity: Entity) throws -> WrapInfo {
    var request = draft
    let now = draft.requester.time
    let wrapped = try state.pendingRequestsMutex.withLock { (_) throws in
      let ids: [String] = [entity.id] + (entity.mergedIDs ?? [])
      guard try ids.flatMap({ try open(in: $0 + "/", now: now) }).count < Self.openPerEntity else {
        throw EngineError(
          status: 429, messages: ["you have \(Self.openPerEntity) open requests for approval: use or withdraw one"])
      }
      return try state.tokens.issueForApproval(
        draft.id, of: entity.id, in: namespace.id, path: draft.path, ttl: draft.expires - now, now: now
      ) { token in
        request.accessor = token.accessor
        return [.put(key: Keys(token).open, value: request.encoded), .put(key: Keys(token).call, value: call.encoded)]
      }
    }
    let tally = ApprovalTally(request, signer: namespace.signer)
    announce("requested", tally)
    if tally.status == .approved { announce("approved", tally) }
    return wrapped
  }

  /// - Parameter step: returns false if it has changed nothing. It runs again after a conflict.
  func change(_ token: TokenEntry, _ step: (inout ApprovalTally) throws -> Bool) throws -> ApprovalTally.Status {
    let keys = Keys(token)
    for _ in 0..<Self.attempts {
      guard let (before, unchanged) = try read(token) else { throw Self.unknown }
      var tally = before
      guard try step(&tally) else { return tally.status }
      let isOpen = tally.denier == nil
      var batch = WriteBatch(
        writes: isOpen ? [] : [.delete(key: keys.open), .delete(key: keys.call)], preconditions: [unchanged])
      batch.put(isOpen ? keys.open : keys.denied, tally.request.encoded)
      guard try state.tokens.commit(batch, whilePending: token, spends: false) else { continue }
      if tally.status != before.status { announce(isOpen ? "approved" : "denied", tally) }
      return tally.status
    }
    throw StoreError.conflict
  }

  /// Deletes an approved request for good. Of all callers for one request, at most one returns without an error.
  /// - Parameter factors: those that apply by now.
  func spend(_ token: TokenEntry, meeting factors: [ApprovalRequest.Factor]) throws {
    for _ in 0..<Self.attempts {
      guard let (tally, unchanged) = try read(token) else { throw Wrapping.invalidToken }
      try tally.requireApproval(also: factors)
      let batch = WriteBatch(writes: [], preconditions: [unchanged])
      if try state.tokens.commit(batch, whilePending: token, spends: true) { return }
    }
    throw StoreError.conflict
  }

  private func announce(_ change: String, _ tally: ApprovalTally) {
    let overseer = namespace.overseer(of: tally.request)
    guard let system = overseer.mounts.mount(.secret, "sys/")?.entry else { return }
    state.events.publish(tally.event(change, in: namespace.path), from: system, in: overseer.path)
  }
}

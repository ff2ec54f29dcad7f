package import EngineAPI
package import Primitives
internal import StorageAPI
internal import Tokens

/// A lease is revoked in two steps. Marking it makes it invalid for clients. Then its engine revokes the secret in the
/// other system, and the lease is deleted.
extension LeaseStore {
  /// Revokes one lease or token. Does nothing if the ID does not exist.
  /// - Parameter sync: wait until the engine has revoked the secret. Otherwise a worker does it soon.
  /// - Throws: the engine's error if it could not revoke the secret. A worker retries later.
  /// - Returns: the engine's warnings.
  @discardableResult
  package func revoke(_ id: String, sync: Bool = true, now: Timestamp) throws -> [String] {
    if TokenStore.isTokenLease(id) {
      try revokeToken(id, now: now)
      return []
    }
    try markRevoked([id], now: now)
    if sync { return try finish(id, force: false, now: now) }
    revokeSoon([id], now: now)
    return []
  }

  /// Revokes all leases and tokens below a path. The path can also be the ID of one lease.
  /// - Throws: the first error of an engine. Workers then revoke the rest.
  @discardableResult
  func revokePrefix(_ path: String, in namespace: NamespaceID, sync: Bool, now: Timestamp) throws -> [String] {
    let ids = try markAllRevoked(path, in: namespace, now: now)
    if sync { return try finishAll(ids, now: now) }
    revokeSoon(ids, now: now)
    return []
  }

  /// Revokes the tokens of a namespace and the leases of its mounts, whoever owns them.
  /// - Parameter force: also delete the leases whose secrets the engines cannot revoke.
  /// - Throws: like `revokePrefix`.
  package func revokeAll(in namespace: NamespaceID, force: Bool, now: Timestamp) throws {
    try NamespaceTokens(tokens, in: namespace).revokeAll()
    _ = try finishAll(try markRevoked(below: "", and: [], in: namespace, now: now), force: force, now: now)
  }

  private func finishAll(_ ids: [String], force: Bool = false, now: Timestamp) throws -> [String] {
    var warnings: [String] = []
    // Workers help with long lists, in parallel.
    if ids.count >= Self.minimumForWorkers { revokeSoon(ids, now: now) }
    for (number, id) in ids.enumerated() {
      do { warnings += try finish(id, force: force, now: now).prefix(Self.maxWarnings - warnings.count) } catch {
        revokeSoon(Array(ids[(number + 1)...]), now: now)
        guard let error = error as? EngineError, error.code != .pluginIsDown else { throw error }
        let reason = error.messages.joined(separator: "; ")
        throw EngineError.invalid("failed to revoke \"\(id)\" (\(number + 1) / \(ids.count)): \(reason)")
      }
    }
    return warnings
  }

  /// Revokes and deletes all leases and tokens below a path, even if engines cannot revoke the secrets.
  /// - Returns: the number of leases.
  @discardableResult
  func revokeForce(_ path: String, in namespace: NamespaceID, now: Timestamp) throws -> Int {
    let ids = try markAllRevoked(path, in: namespace, now: now)
    for id in ids { _ = try finish(id, force: true, now: now) }
    return ids.count
  }

  /// Revokes the lease of a response that was not sent. Never throws: after an error, the lease is revoked later.
  package func discard(_ id: String, now: Timestamp) {
    do { try revoke(id, sync: false, now: now) } catch {
      dependencies.log(
        "cannot revoke the lease of a response that was not sent; it is revoked when it expires", [("lease_id", id)])
    }
  }

  private func revokeToken(_ id: String, now: Timestamp) throws {
    let entry = try tokens.entry(leaseID: id, now: now) ?? tokens.entry(leaseID: id, now: workersTime(now))
    if let entry { try tokens.revoke(entry) }
  }

  /// After a jump of the clock, the time of requests is ahead of the workers' time. What a client revokes must not wait
  /// for that.
  func workersTime(_ now: Timestamp) -> Timestamp { min(now, dependencies.clock.now()) }

  /// Revokes the leases that were issued while the clock was ahead.
  package func revokeIssuedAhead(of now: Timestamp) throws {
    try LeasePaths.due.forEachEntry(in: store, after: HourlyIndex.hour(of: now)) { _, _, key in
      guard let entry = try store.get(key).flatMap({ DueEntry($0.bytes) }), let stored = try read(entry.id),
        max(stored.lease.issued, stored.lease.revocation?.due ?? now) > now + TokenEntry.longestLead
      else { return }
      var lease = stored.lease
      lease.revocation = Lease.Revocation(due: now)
      var batch = WriteBatch()
      batch.writes = replacement(stored.lease, by: lease)
      // After a conflict, the caller tries again.
      guard try commit(batch, ifUnchanged: [stored]) else { throw StoreError.conflict }
      revokeSoon([lease.id], now: now)
    }
  }

  /// Revokes the tokens below a path and marks the leases there.
  private func markAllRevoked(_ path: String, in namespace: NamespaceID, now: Timestamp) throws -> [String] {
    let folder = Self.folder(path)
    if folder.isEmpty { throw EngineError.invalid("prefix must be specified") }
    try NamespaceTokens(tokens, in: namespace).revokePrefix(folder)
    let id = String(folder.dropLast())
    let isOwn = NamespaceID(suffixOf: id) == namespace
    if isOwn, TokenStore.isTokenLease(id) { try revokeToken(id, now: now) }
    return try markRevoked(below: folder, and: isOwn && read(id) != nil ? [id] : [], in: namespace, now: now)
  }

  private func markRevoked(
    below folder: String, and others: [String], in namespace: NamespaceID, now: Timestamp
  ) throws -> [String] {
    var ids = others
    try eachLease(below: folder, in: namespace) { ids.append($0) }
    var from = 0
    while from < ids.count {
      let page = Array(ids[from..<min(from + Self.marksPerBatch, ids.count)])
      try markRevoked(page, now: now)
      from += page.count
    }
    return ids
  }

  func eachLease(below folder: String, in namespace: NamespaceID, _ body: (String) throws -> Void) throws {
    try store.forEachName(below: LeasePaths.leases(in: namespace) + folder) { name in
      if name.utf8.last == UInt8(ascii: "/") {
        try eachLease(below: folder + name, in: namespace, body)
      } else {
        try body(folder + name)
      }
    }
  }

  /// Makes leases invalid. Does not change those that are marked already.
  func markRevoked(_ ids: [String], now: Timestamp) throws {
    let now = workersTime(now)
    while true {
      var batch = WriteBatch()
      var marked: [StoredLease] = []
      for id in ids {
        guard let stored = try read(id), stored.lease.revocation == nil else { continue }
        var lease = stored.lease
        lease.revocation = Lease.Revocation(due: now)
        batch.writes += replacement(stored.lease, by: lease)
        marked.append(stored)
      }
      if marked.isEmpty { return }
      // If another request has changed one of the leases, read them again.
      guard try commit(batch, ifUnchanged: marked) else { continue }
      // The caller normally completes the revocation. A worker takes over if that fails or takes too long.
      work.update { work in for stored in marked { work.scheduleCheck(stored.lease.id, at: now + Self.workerDelay) } }
      return
    }
  }

  /// Lets workers complete the revocation of marked leases.
  func revokeSoon(_ ids: [String], now: Timestamp) {
    if ids.isEmpty { return }
    let now = workersTime(now)
    work.update { work in for id in ids { work.scheduleCheck(id, at: now) } }
  }

  /// Revokes the secret of a marked or expired lease and deletes the lease.
  private func finish(_ id: String, force: Bool, now: Timestamp) throws -> [String] {
    try withClaim(on: id) {
      guard let stored = try read(id), !stored.lease.isAlive(now) else { return [] }
      return try finishClaimed(stored, force: force, now: now)
    }
  }

  @discardableResult
  func finishClaimed(_ stored: StoredLease, force: Bool, now: Timestamp) throws -> [String] {
    var warning: String?
    let start = WallClock.monotonicNanoseconds()
    defer { meters.revocation.observe(since: start) }
    let mount = dependencies.mount(stored.lease.mountAccessor, stored.lease.id)
    let pluginCall = mount?.engine.external?.beginCall()
    defer { pluginCall?.end() }
    do {
      guard let mount else {
        throw EngineError.invalid("the mount of the lease does not exist, or its engine is not available")
      }
      warning = try mount.engine.revoke(stored.lease.request)
    } catch {
      meters.failures.increment()
      if !force {
        try recordFailure(stored, failure: Self.description(error), isUnavailable: Self.isUnavailable(error), now: now)
        throw Self.failure("failed to revoke entry", error)
      }
      dependencies.log(
        "deleted a lease by force, but its secret could not be revoked; revoke it manually",
        [("lease_id", stored.lease.id), ("error", Self.description(error))])
    }
    try delete(stored.lease)
    meters.revocations.increment()
    dependencies.changed(stored.lease.expires <= now ? .expired : .revoked, stored.lease)
    guard let warning else { return [] }
    dependencies.log(
      "revoked a lease, but not all access has ended", [("lease_id", stored.lease.id), ("warning", warning)])
    return [warning]
  }

  private func delete(_ lease: Lease) throws {
    var batch = WriteBatch()
    batch.writes = removal(lease)
    do { _ = try store.commit(batch) } catch {
      work.update { $0.retry(lease.id, dependencies.clock.now()) }
      throw error
    }
    work.withLock { $0.schedule(lease.id, at: nil) }
    dependencies.deleted(lease.id)
    meters.leases.add(-1)
    if let state = FailureState(lease) { meters.gauge(state).add(-1) }
  }

  /// Stores the error of a failed attempt and the time of the next one. An irrevocable lease stays irrevocable, so that
  /// alerts about it do not end before it is revoked.
  /// - Parameter isUnavailable: the system that must revoke the secret is not reachable. This says nothing about the
  ///   lease, so the attempts continue without limit.
  private func recordFailure(_ stored: StoredLease, failure: String, isUnavailable: Bool, now: Timestamp) throws {
    let now = workersTime(now)
    var lease = stored.lease
    var revocation = lease.revocation ?? Lease.Revocation(due: now)
    let wasIrrevocable = lease.isIrrevocable
    revocation.attempts += 1
    revocation.failure = String(failure.prefix(1000))
    if isUnavailable { revocation.attempts = min(revocation.attempts, RevocationBackoff.maximumAttempts - 1) }
    // Without a next attempt, the lease is irrevocable.
    let pause = wasIrrevocable ? nil : RevocationBackoff.pause(after: revocation.attempts, random: dependencies.random)
    revocation.due = pause.map { now + $0 }
    lease.revocation = revocation
    var batch = WriteBatch()
    batch.writes = replacement(stored.lease, by: lease)
    // If another request has changed the lease, that request schedules the next attempt.
    do { guard try commit(batch, ifUnchanged: [stored]) else { return } } catch {
      work.update { $0.retry(lease.id, now) }
      throw error
    }
    schedule(lease)
    if let state = FailureState(stored.lease) { meters.gauge(state).add(-1) }
    if let state = FailureState(lease) { meters.gauge(state).add(1) }
    if lease.isIrrevocable && !wasIrrevocable {
      dependencies.log(
        "cannot revoke a lease, and will retry only once an hour; see `coffer lease failures`",
        [("lease_id", lease.id), ("error", revocation.failure)])
    }
  }

  /// They travel in headers, for which proxies have little room.
  private static let maxWarnings: Int = 3
  static let marksPerBatch = 64
  private static let workerDelay = TimeSpan.seconds(30)
  /// If a request revokes at least this number of leases, workers help.
  private static let minimumForWorkers = 16
}

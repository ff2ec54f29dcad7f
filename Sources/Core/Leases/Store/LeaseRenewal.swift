internal import EngineAPI
internal import Primitives
internal import StorageAPI
internal import Tokens

extension LeaseStore {
  /// Renews a lease by `increment` from now on, or by the engine's default if `increment` is zero, within the current
  /// limits.
  func renew(
    _ id: String, increment: TimeSpan, now: Timestamp
  ) throws -> (lease: Lease, warnings: [String]) {
    if TokenStore.isTokenLease(id), try tokens.entry(leaseID: id, now: now) != nil {
      throw EngineError.invalid("tokens cannot be renewed through this endpoint")
    }
    let start = WallClock.monotonicNanoseconds()
    defer { meters.renewal.observe(since: start) }
    return try withClaim(on: id) { try renewClaimed(id, increment: increment, now: now) }
  }

  private func renewClaimed(
    _ id: String, increment: TimeSpan, now: Timestamp
  ) throws -> (lease: Lease, warnings: [String]) {
    while true {
      guard let stored = try read(id), stored.lease.revocation == nil else {
        throw EngineError.invalid("lease not found")
      }
      if !stored.lease.isAlive(now) { throw EngineError.invalid("lease expired") }
      if !stored.lease.renewable { throw EngineError.invalid("lease is not renewable") }
      guard let mount = dependencies.mount(stored.lease.mountAccessor, id) else {
        throw EngineError.invalid(
          "failed to renew entry: the mount of the lease does not exist, or its engine is not available")
      }
      let pluginCall = mount.engine.external?.beginCall()
      defer { pluginCall?.end() }
      let granted: LeaseRequest
      do { granted = try mount.engine.renew(stored.lease.request, increment) } catch {
        if (error as? EngineError)?.code == .secretIsGone { try endClaimed(id, now: now) }
        throw Self.failure("failed to renew entry", error)
      }
      var limits = EffectiveTTL.Limits(defaultTTL: mount.settings.defaultTTL, maxTTL: mount.settings.maxTTL)
      limits.methodMaxTTL = granted.maxTTL
      guard let effective = EffectiveTTL.granted(granted.ttl, within: limits, age: now - stored.lease.issued) else {
        throw EngineError.invalid("past the max TTL, cannot renew")
      }
      var lease = stored.lease
      lease.kind = granted.kind
      lease.data = granted.internalData
      lease.renewable = granted.renewable
      lease.maxTTL = granted.maxTTL
      lease.ttl = effective.ttl
      lease.expires = effective.end(at: now, issued: lease.issued, within: limits)
      lease.lastRenewal = now
      lease.limitToOwner(from: now)
      var batch = WriteBatch()
      batch.writes = replacement(stored.lease, by: lease)
      guard try commit(batch, ifUnchanged: [stored]) else { continue }
      schedule(lease)
      dependencies.changed(.renewed, lease)
      return (lease, effective.warnings)
    }
  }

  /// Revokes a lease before its client learns of the failed renewal, because the client's next step is a lookup. If the
  /// engine fails, workers retry.
  private func endClaimed(_ id: String, now: Timestamp) throws {
    try markRevoked([id], now: now)
    if let marked = try read(id) { _ = try? finishClaimed(marked, force: false, now: now) }
  }

  /// Runs `body` while no other caller can renew or revoke the lease.
  func withClaim<R>(on id: String, _ body: () throws -> R) throws -> R {
    _ = work.wait { $0.claim(id) ? true : nil }
    defer { work.update { $0.release(id) } }
    return try body()
  }

  /// An engine's error in Vault's format, which clients match. Contains only messages that are meant for clients.
  static func failure(_ action: String, _ error: any Error) -> EngineError {
    if let error = error as? EngineError, error.code == .pluginIsDown { return error }
    return .invalid("\(action): resp: (*logical.Response)(nil) err: \(description(error))")
  }

  /// True if the engine says that the same request may succeed later.
  static func isUnavailable(_ error: any Error) -> Bool { (error as? EngineError)?.status == 503 }

  static func description(_ error: any Error) -> String {
    if let error = error as? EngineError { return error.messages.joined(separator: "; ") }
    return "internal error"
  }
}

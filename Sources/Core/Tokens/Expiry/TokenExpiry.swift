package import Primitives
internal import StorageAPI

/// The state of the thread that revokes expired tokens.
struct ExpiryState: Sendable {
  var next = NextExpiries()
  var isRunning = false
  var isStopping = false
  /// Storage may contain interrupted revocations.
  var hasLeftovers = true
  /// The keys of tokens whose last use is in progress. Only `revokeLater` may revoke them.
  var lastUses: StringSet = []
  /// Changes when the thread must wake up earlier than planned.
  var wakeUps: UInt64 = 0
}

extension TokenStore {
  /// Starts to revoke expired tokens, and finishes revocations that an earlier process did not complete. It reads only
  /// tokens that expire within about an hour. Call it at most once before `stopExpiry`.
  /// - Parameter isDelayed: while it is true, expired tokens are refused, but keep their leases.
  package func startExpiry(isDelayed: @escaping @Sendable () -> Bool = { false }) {
    expiry.update {
      $0 = ExpiryState()
      $0.isRunning = true
    }
    let thread = BackgroundThread { [self] in
      var seenWakeUps: UInt64 = 0
      while true {
        seenWakeUps = expiry.withLock { $0.wakeUps }
        let next = sweep(now: clock.now(), isDelayed: isDelayed)
        let pause = next.map { max(TimeSpan.zero, $0 - clock.now()) }
        let continues = expiry.wait(atMost: pause) { state -> Bool? in
          state.isStopping ? false : state.wakeUps != seenWakeUps ? true : nil
        }
        if continues == false { return }
      }
    }
    if thread == nil {
      expiry.update { $0.isRunning = false }
      log("cannot revoke expired tokens: the system cannot create a thread; restart the server")
    }
    self.thread.withLock { $0 = thread }
  }

  /// Returns when the thread has ended. The next start finishes an interrupted revocation.
  package func stopExpiry() {
    expiry.update { $0.isStopping = true }
    let thread = self.thread.withLock { thread in
      defer { thread = nil }
      return thread
    }
    thread?.join()
    expiry.update { $0.isRunning = false }
  }

  /// Revokes all tokens that have expired at `now`. Returns the time of the next check.
  package func sweep(now: Timestamp, isDelayed: () -> Bool = { false }) -> Timestamp? {
    var hasFailed = false
    do {
      if expiry.withLock({ $0.hasLeftovers }) {
        expiry.withLock { $0.hasLeftovers = false }
        do { try finishRevocations() } catch {
          expiry.withLock { $0.hasLeftovers = true }
          throw error
        }
      }
      while !expiry.withLock({ $0.isStopping }) {
        let due = expiry.withLock { $0.next.takeDue(now, limit: 16) }
        for key in due where !revokeIfExpired(key, now: now, isDelayed: isDelayed()) { hasFailed = true }
        // After a failure, loading would return the same tokens at once.
        if due.isEmpty, try hasFailed || !loadNext(now) { break }
      }
    } catch {
      log("cannot read the expired tokens from storage; will retry: \(error)")
      return now + Self.retryAfter
    }
    return hasFailed ? now + Self.retryAfter : expiry.withLock { $0.next.next() }
  }

  /// Lets the thread revoke the token soon, after the request that used it up. Revokes it immediately if the thread
  /// does not run.
  package func revokeLater(_ entry: TokenEntry) {
    if entry.type == .batch { return }
    let isRunning = expiry.update { state in
      state.lastUses.remove(entry.key)
      if !state.isRunning { return false }
      state.next.revokeNow(entry.key)
      state.wakeUps &+= 1
      return true
    }
    if !isRunning { _ = revokeIfExpired(entry.key, now: clock.now()) }
  }

  /// Lets the thread plan again after a step of the clock.
  package func timeHasChanged() { expiry.update { $0.wakeUps &+= 1 } }

  /// Revokes the tokens that were issued while the clock was ahead.
  package func revokeIssuedAhead(of now: Timestamp) throws {
    try TokenPaths.expiry.forEachEntry(in: store, after: HourlyIndex.hour(of: now)) { _, key, _ in
      if try storedEntry(key)?.isIssuedAhead(of: now) == true { try revoke(key: key) }
    }
  }

  /// Call this after the commit that set the token's expiry.
  func scheduleExpiry(_ entry: TokenEntry) {
    guard let time = entry.expireTime else { return }
    if expiry.withLock({ $0.next.schedule(entry.key, at: time) }) { expiry.update { $0.wakeUps &+= 1 } }
  }

  /// Returns false if it has to be tried again.
  private func revokeIfExpired(_ key: String, now: Timestamp, isDelayed: Bool = false) -> Bool {
    do {
      guard let token = try read(key) else { return true }
      if token.entry.numberOfUses >= 0, let time = token.entry.expireTime, now < time {
        scheduleExpiry(token.entry)
        return true
      }
      if token.entry.numberOfUses >= 0 && token.entry.expireTime == nil { return true }
      if token.entry.numberOfUses >= 0, isDelayed {
        expiry.withLock { $0.next.retry(key, at: now + Self.retryAfter) }
        return false
      }
      try revoke(key: key)
      return true
    } catch {
      log("cannot revoke a token; will retry: \(error)")
      expiry.withLock { $0.next.retry(key, at: now + Self.retryAfter) }
      return false
    }
  }

  /// Loads the tokens that expire next, if the loaded ones have been revoked. Returns false if there is nothing to load.
  private func loadNext(_ now: Timestamp) throws -> Bool {
    let hour = HourlyIndex.hour(of: now) + 1
    let previous = expiry.withLock { state -> Timestamp? in
      let horizon = state.next.horizon
      if now < horizon { return nil }
      state.next.extend(to: HourlyIndex.start(ofHour: hour + 1))
      return horizon
    }
    guard let previous else { return false }
    do {
      var count = 0
      // Earlier hours contain only tokens that could not be revoked yet.
      try TokenPaths.expiry.forEachEntry(in: store, through: hour) { _, key, path in
        guard let stored = try store.get(path), let time = Int64(String(decoding: stored.bytes, as: UTF8.self)) else {
          return
        }
        count += 1
        expiry.withLock { $0.next.scheduleLoaded(key, at: Timestamp(nanoseconds: time), number: count) }
      }
    } catch {
      expiry.withLock { $0.next.extend(to: previous) }
      throw error
    }
    return true
  }

  private static let retryAfter = TimeSpan.seconds(5)
}

internal import EngineAPI
package import Primitives
internal import StorageAPI
internal import Tokens

extension LeaseStore {
  /// Starts the workers, which revoke expired leases and finish revocations that an earlier process did not complete.
  /// Returns immediately. The workers read only leases that expire within about an hour. Call this at most once before
  /// `stop`.
  package func start() {
    work.update { work in
      work.isStopping = false
      work.threads += LeaseWork.workers
    }
    for _ in 0..<LeaseWork.workers { startThread() }
  }

  /// The caller has counted it.
  private func startThread() {
    guard BackgroundThread({ [self] in run() })?.detach() == nil else { return }
    work.update { $0.threads -= 1 }
    dependencies.log("fewer workers revoke leases, because the system cannot create more threads", [])
  }

  /// Returns when all workers have ended, or after `limit` if an engine hangs.
  package func stop(atMost limit: TimeSpan = .seconds(10)) {
    work.update { $0.isStopping = true }
    _ = work.wait(atMost: limit) { $0.threads == 0 ? true : nil }
  }

  /// Lets the workers plan again after a step of the clock.
  package func timeHasChanged() { work.update { $0.timeHasChanged() } }

  private func run() {
    while true {
      let now = dependencies.clock.now()
      let isWithheld = dependencies.withholdsWork()
      let (step, seen) = work.withLock { work in
        let step = work.next(now, isWithheld: isWithheld)
        return (step, work.wakeUps)
      }
      switch step {
      case .stop: return work.update { $0.threads -= 1 }
      case .task(let task): perform(task, now: now)
      case .sleep(let until):
        if work.withLock({ $0.retireThread() }) { return }
        let pause = max(TimeSpan.zero, until - dependencies.clock.now())
        _ = work.wait(atMost: pause) { $0.isStopping || $0.wakeUps != seen ? true : nil }
      }
    }
  }

  /// Does all work that is due at `now` in the calling thread. Returns the time of the next check.
  package func sweep(now: Timestamp) -> Timestamp {
    while true {
      let isWithheld = dependencies.withholdsWork()
      switch work.withLock({ $0.next(now, isWithheld: isWithheld) }) {
      case .stop: return now
      case .sleep(let until): return until
      case .task(let task): perform(task, now: now)
      }
    }
  }

  private func perform(_ task: LeaseWork.Task, now: Timestamp) {
    switch task {
    case .revoke(let id): revokeDue(id, now: now)
    case .load(let hour): load(through: hour, now: now)
    case .revokeOrphaned: revokeOrphaned(now: now)
    case .retryIrrevocable: retryIrrevocable(now: now)
    case .count: count()
    }
  }

  /// Revokes a lease, and then the leases of the same mount that waited for a worker.
  private func revokeDue(_ id: String, now: Timestamp) {
    guard let lease = retryingOnError(id, now, { try read(id)?.lease }) ?? nil else { return }
    let tenant = lease.namespaceID.isRoot ? nil : dependencies.namespacePath(lease.namespaceID)?.names.first ?? ""
    let name = lease.mountAccessor + lease.namespaceID.suffix
    let claimed = work.withLock { work -> (mount: String, needsThread: Bool)? in
      let mount = work.group(ofMount: name, tenant: tenant)
      return work.claim(id, mount: mount, tenant: tenant, now) ? (mount, work.claimSpareThread()) : nil
    }
    guard let (mount, needsThread) = claimed else { return }
    if needsThread { startThread() }
    var id = id
    while true {
      let now = dependencies.clock.now()
      retryingOnError(id, now) { try revokeClaimedIfDue(id, now: now) }
      while let task = work.withLock({ $0.upkeep(now) }) { perform(task, now: now) }
      guard let next = work.update({ $0.release(id, mount: mount, now) }) else { return }
      id = next
    }
  }

  private func revokeClaimedIfDue(_ id: String, now: Timestamp) throws {
    // A pause can begin while leases wait for a worker of their mount.
    if dependencies.withholdsWork() { return revokeSoon([id], now: now) }
    // Read the lease again: the previous holder of the claim may have changed or revoked it.
    guard let stored = try read(id) else { return }
    if let due = stored.lease.due, due > now {
      schedule(stored.lease)
      return
    }
    // Another server with the same data may have renewed the lease. The first look can end with a claim or a pause.
    if stored.lease.revocation == nil && dependencies.delaysExpiries() || dependencies.withholdsWork() {
      return work.update { $0.retry(id, now) }
    }
    if let due = stored.lease.due { meters.lateness.observe(milliseconds: Double((now - due).nanoseconds) / 1_000_000) }
    try finishClaimed(stored, force: false, now: now)
  }

  /// Returns the result of `body`, or nil after an error, which is logged. After a storage error, the lease is
  /// scheduled again.
  @discardableResult
  private func retryingOnError<R>(_ id: String, _ now: Timestamp, _ body: () throws -> R) -> R? {
    do { return try body() } catch {
      let failure = Self.description(error)
      dependencies.log("cannot revoke a lease; will retry", [("lease_id", id), ("error", failure)])
      if error is StoreError { work.update { $0.retry(id, now) } }
      return nil
    }
  }

  private func load(through hour: Int64, now: Timestamp) {
    let loaded = work.withLock { $0.beginLoading(through: hour) }
    do {
      try LeasePaths.due.forEachEntry(in: store, after: loaded, through: hour) { _, _, key in
        guard let stored = try store.get(key), let entry = DueEntry(stored.bytes) else { return }
        work.withLock { $0.scheduleLoaded(entry.id, at: entry.time) }
      }
      work.update { $0.endLoading(now) }
    } catch {
      dependencies.log("cannot read the expired leases from storage; will retry", [("error", "\(error)")])
      work.update { $0.endLoading(backTo: loaded, now) }
    }
  }

  /// Marks the leases of revoked tokens. The workers then revoke them like any other due lease.
  private func revokeOrphaned(now: Timestamp) {
    do {
      try store.forEachName(below: LeasePaths.revokedOwners) { owner in
        let folder = LeasePaths.owner(owner)
        var after: String?
        while true {
          let names = try store.list(folder, after: after, limit: Self.marksPerBatch)
          var ids: [String] = []
          for name in names {
            if let stored = try store.get(folder + name) { ids.append(String(decoding: stored.bytes, as: UTF8.self)) }
          }
          try markRevoked(ids, now: now)
          revokeSoon(ids, now: now)
          guard names.count == Self.marksPerBatch, let last = names.last else { break }
          after = last
        }
        // There can be no new leases, because a lease is only created if its token exists.
        var batch = WriteBatch()
        batch.delete(LeasePaths.revokedOwners + owner)
        _ = try store.commit(batch)
      }
      work.update { $0.finishedOrphaned(completely: true, now) }
    } catch {
      dependencies.log("cannot revoke the leases of a revoked token; will retry", [("error", "\(error)")])
      work.update { $0.finishedOrphaned(completely: false, now) }
    }
  }

  /// Irrevocable leases have no due time, so only this brings them into the queue.
  private func retryIrrevocable(now: Timestamp) {
    do {
      for namespace in try namespaces(with: .irrevocable) {
        revokeSoon(try failed(.irrevocable, in: namespace).map(\.id), now: now)
      }
    } catch {
      dependencies.log("cannot read the irrevocable leases from storage; will retry", [("error", "\(error)")])
    }
  }

  /// Updates the gauges: the number of leases, including tokens, and the hours in which they expire.
  private func count() {
    do {
      var hours = try tokens.countsByHour()
      try LeasePaths.due.forEachEntry(in: store) { hour, _, _ in hours[hour, default: 0] += 1 }
      let irrevocable = try failedCount(.irrevocable)
      meters.gauge(.irrevocable).set(Double(irrevocable))
      meters.gauge(.retrying).set(Double(try failedCount(.retrying)))
      meters.leases.set(Double(hours.values.reduce(irrevocable, +)))
      let first = HourlyIndex.hour(of: dependencies.clock.now())
      dependencies.metrics.setGauges(
        Self.byExpiration,
        (first..<first + Self.gaugedHours).compactMap { hour in
          hours[hour].map { (labels: [("expiring", HourlyIndex.start(ofHour: hour).rfc3339)], value: Double($0)) }
        })
    } catch { dependencies.log("cannot count the leases", [("error", "\(error)")]) }
  }

  private static let byExpiration = "vault.expire.leases.by_expiration"
  private static let gaugedHours: Int64 = 168
}

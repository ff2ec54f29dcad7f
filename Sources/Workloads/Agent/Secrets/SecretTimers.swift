internal import Primitives

/// The timers of all secrets, ordered by what is due next, so that no event needs a pass over all of them.
struct SecretTimers: Sendable {
  /// The keys of all collections are those of the queries.
  private var timers: StringMap<(query: SecretQuery, timer: SecretTimer)> = [:]
  private var times = ExpiryQueue()
  private var busy: StringSet = []
  private var byLease: StringMap<StringSet> = [:]

  subscript(query: SecretQuery) -> SecretTimer? {
    get { timers[query.key]?.timer }
    set {
      let key = query.key
      if let lease = timers[key]?.timer.lease {
        _ = byLease[lease]?.remove(key)
        if byLease[lease]?.isEmpty == true { byLease[lease] = nil }
      }
      timers[key] = newValue.map { (query, $0) }
      if let lease = newValue?.lease { _ = byLease[lease, default: []].insert(key) }
      if newValue?.isBusy == true { _ = busy.insert(key) } else { _ = busy.remove(key) }
      if let due = newValue?.due { times.schedule(key, at: due) } else { times.cancel(key) }
    }
  }

  var queries: [SecretQuery] { timers.values.map(\.query) }

  mutating func nextTime() -> Timestamp? { times.next() }

  /// The action that is due first. Nil if none is.
  mutating func takeDue(at now: Timestamp) -> (query: SecretQuery, action: SecretTimer.Action)? {
    guard let key = times.takeDue(now, limit: 1).first, let query = timers[key]?.query else { return nil }
    return (self[query]?.next(at: now)).map { (query, $0) }
  }

  /// A running request can still bring the lease.
  mutating func leaseEnded(_ lease: String, at now: Timestamp) {
    for key in busy.union(byLease[lease] ?? []) {
      if let query = timers[key]?.query { self[query]?.leaseEnded(lease, at: now) }
    }
  }
}

internal import EngineAPI
package import Primitives
internal import StorageAPI
internal import Synchronization

/// The times that a node uses. All three are the system's time unless its clock is wrong.
///
/// | time | for | clock is behind | clock is ahead |
/// |---|---|---|---|
/// | `calendar` | certificates, schedules, claims of others | the clock, unless it was never set | the clock |
/// | `expiry` | whether tokens and leases are valid | the trusted time | the clock |
/// | `settled` | revoking and deleting what has expired | the trusted time | the trusted time |
package final class NodeTime: Sendable {
  private let system: WallClock
  private let uptime: (@Sendable () -> TimeSpan)?
  private let cluster: (any ClusterControl)?
  /// Nil until the node has been unsealed.
  private let rule = Locked<ClockRule?>(nil)
  /// Copies from the rule, because every request reads them.
  private let origin = Atomic(Int64.min)
  private let margin = Atomic(Int64(0))
  private let isUnverifiedFlag = Atomic(false)

  init(_ composition: Composition) {
    system = composition.clock
    uptime = composition.uptime
    cluster = composition.cluster
  }

  private var trusted: Timestamp? {
    let origin = origin.load(ordering: .relaxed)
    guard origin != .min, let uptime else { return nil }
    return Timestamp(nanoseconds: origin) + ClockRule.progress(uptime())
  }

  private func expiry(at now: Timestamp) -> Timestamp {
    trusted.map { max(now, $0 + TimeSpan(nanoseconds: margin.load(ordering: .relaxed))) } ?? now
  }

  package var expiry: Timestamp { expiry(at: system.now()) }

  var calendar: Timestamp {
    let now = system.now()
    return now < ClockRule.earliestSetClock ? expiry(at: now) : now
  }

  package var settled: Timestamp {
    let now = system.now()
    return trustedTime(before: now) ?? expiry(at: now)
  }

  /// True while nothing may be revoked or deleted because of its age.
  package var isAhead: Bool { trustedTime(before: system.now()) != nil }

  /// See `ClockRule.isUnverified`.
  var isUnverified: Bool { isUnverifiedFlag.load(ordering: .relaxed) }

  /// Nil unless `now` is ahead of it.
  private func trustedTime(before now: Timestamp) -> Timestamp? {
    guard let known = trusted, now - known > ClockRule.tolerance else { return nil }
    // Most steps are trusted as soon as the rule sees them.
    _ = observe()
    return trusted.flatMap { now - $0 > ClockRule.tolerance ? $0 : nil }
  }

  // MARK: The rule

  /// Compares the clocks, after `change`. Nil if the node does not know a trusted time.
  func observe(
    after change: (inout ClockRule?, ClockRule.Reading) -> Void = { _, _ in }
  ) -> (rule: ClockRule, reading: ClockRule.Reading)? {
    guard let uptime else { return nil }
    let peers = cluster?.peerClocks
    return rule.withLock { rule in
      let reading = ClockRule.Reading(system: system.now(), uptime: uptime(), peers: peers)
      change(&rule, reading)
      rule?.observe(reading)
      guard let rule else { return nil }
      origin.store(rule.origin.nanoseconds, ordering: .relaxed)
      margin.store(rule.margin.nanoseconds, ordering: .relaxed)
      isUnverifiedFlag.store(rule.isUnverified, ordering: .relaxed)
      return (rule, reading)
    }
  }

  /// Takes the stored time into account, and returns its record.
  @discardableResult
  func follow(_ store: any LogicalStore) throws -> TimeRecord? {
    guard uptime != nil else { return nil }
    // The data of early releases has no record.
    let record = try store.get(StoragePaths.trustedTime).flatMap { try? TimeRecord(encoded: $0.bytes) }
    _ = observe { rule, reading in
      if rule == nil {
        rule = ClockRule(record, reading)
      } else if let record {
        rule?.adopt(record, at: reading.uptime)
      }
    }
    return record
  }

  /// What a leader has to store now; nil if `stored` is good enough.
  func record(after stored: TimeRecord?) -> TimeRecord? {
    observe().flatMap { $0.rule.record(after: stored, $0.reading) }
  }
}

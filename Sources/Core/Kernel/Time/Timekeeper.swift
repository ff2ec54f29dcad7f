internal import Barrier
internal import EngineAPI
package import JSONText
internal import Leases
internal import Primitives
internal import ServerProblems
internal import StorageAPI
internal import Tokens

/// What `keepTime` saw at its last call.
struct ClockWatch: Sendable {
  /// The calendar time and the settled time, each without the uptime.
  var offsets: (calendar: Timestamp, settled: Timestamp)?
  var condition = ClockRule.Condition.correct
  /// After a failure, the uptime of the next attempt to store the time.
  var retry: TimeSpan?
}

extension ClockRule {
  /// For operators. Nil if there is nothing to do or to know.
  fileprivate func finding(_ reading: Reading) -> String? {
    let clock = Timestamp(seconds: reading.system.seconds)
    let other = Timestamp(seconds: reference.seconds)
    switch condition {
    case .correct, .unconfirmed: return nil
    case .behind:
      return "the clock (\(clock.rfc3339)) is earlier than the data (\(other.rfc3339)): set it by NTP; "
        + "if it is right, run `coffer write -f sys/clock/reset`"
    case .jumped:
      return "the clock has jumped from \(other.rfc3339) to \(clock.rfc3339): "
        + "for ten minutes, nothing that has expired is revoked or deleted; if it is wrong, correct it now"
    case .disagrees:
      return "the clock (\(clock.rfc3339)) disagrees with the other nodes (\(other.rfc3339)): set all by NTP"
    }
  }
}

/// Stores the trusted time, reports a wrong clock, and lets waiting work plan again after a step of the time.
package final class Timekeeper: NodePart {
  private static let smallestStep = TimeSpan.seconds(2)
  private static let storingRetry = TimeSpan.seconds(30)

  let context: NodeContext
  private let lifecycle: Lifecycle
  private let followers: StandbyFollowers
  private let pending: PendingUnsealing
  private let wrapping: RootKeyWrapping
  private let gauges: GaugeCollection
  /// The leader stores one record at a time.
  private let storing: FiberMutex<ClockWatch>

  init(
    context: NodeContext, lifecycle: Lifecycle, followers: StandbyFollowers, pending: PendingUnsealing,
    wrapping: RootKeyWrapping, gauges: GaugeCollection
  ) {
    self.context = context
    self.lifecycle = lifecycle
    self.followers = followers
    self.pending = pending
    self.wrapping = wrapping
    self.gauges = gauges
    let offset = context.composition.uptime.map { context.time.calendar - $0() }
    storing = FiberMutex(ClockWatch(offsets: offset.map { (calendar: $0, settled: $0) }))
  }

  /// A jump that the voters agree on is not a problem of one of them. It follows each outage of more than a day.
  var problems: [ServerProblem] {
    guard let (rule, reading) = time.observe(), let finding = rule.finding(reading),
      rule.condition != .jumped || reading.peers == nil
    else { return [] }
    return [ServerProblem(.clock, finding)]
  }

  var warnings: [String] { time.observe().flatMap { $0.rule.finding($0.reading) }.map { [$0] } ?? [] }

  package var status: JSONObject {
    let observed = time.observe()
    let system = observed?.reading.system ?? time.expiry
    return [
      "system_time": .string(system.rfc3339),
      "trusted_time": .string((observed.map { $0.rule.trusted(at: $0.reading.uptime) } ?? system).rfc3339),
      "condition": .string((observed?.rule.condition ?? .correct).rawValue),
    ]
  }

  /// Makes this node's clock the trusted time of the cluster.
  package func resetTrustedTime(_ state: ActiveState) throws {
    try storing.withLock { (_) throws in
      guard let (rule, reading) = time.observe() else { throw EngineError.busy("no other node is in contact") }
      guard reading.system >= ClockRule.earliestSetClock, rule.condition != .disagrees else {
        throw EngineError.invalid("the clock of the leader is wrong (\(reading.system.rfc3339)): set it first")
      }
      try store(TimeRecord(time: reading.system, resets: rule.resets &+ 1, hasRunAhead: true), state)
      try time.follow(state.barrier)
      log.warn("the trusted time was reset", [("time", reading.system.rfc3339)])
    }
  }

  private func store(_ record: TimeRecord, _ state: ActiveState) throws {
    var batch = WriteBatch()
    batch.put(StoragePaths.trustedTime, record.encoded)
    batch.put(StoragePaths.countedTime, record.encoded)
    _ = try state.barrier.commit(batch)
  }

  // MARK: Regular work

  /// Follows the stored time, and stores it on the leader. Call it every second.
  package func keepTime() {
    storing.withLock { watch in
      let state = lifecycle.state
      var stored: TimeRecord?
      var isRead = false
      if let barrier = state?.barrier ?? followers.reads?.state.barrier ?? lifecycle.standby?.barrier {
        // A node that cannot read its storage reports that elsewhere.
        do {
          stored = try time.follow(barrier)
          isRead = true
        } catch {}
      }
      guard let (rule, reading) = time.observe() else { return }
      report(rule, reading, &watch)
      noticeSteps(at: reading.uptime, &watch)
      guard let state, isRead, reading.uptime >= watch.retry ?? .zero else { return }
      do {
        try storeTime(after: stored, state)
        watch.retry = nil
      } catch {
        if watch.retry == nil { log.warn("cannot store the time; will retry", [("error", "\(error)")]) }
        watch.retry = TimeSpan(nanoseconds: reading.uptime.nanoseconds &+ Self.storingRetry.nanoseconds)
      }
    }
  }

  private func storeTime(after stored: TimeRecord?, _ state: ActiveState) throws {
    var next = time.record(after: stored)
    let now = time.settled
    // A leader with a slow clock would take the tokens of the other nodes for tokens from the future.
    let isConfirmed = time.observe().map { !$0.rule.isUnverified && $0.reading.peers?.isEmpty != true } ?? false
    if var record = next ?? stored, record.hasRunAhead, isConfirmed, !time.isAhead, now >= ClockRule.earliestSetClock {
      // What was issued while the clock was ahead would last until then.
      try state.leases.revokeIssuedAhead(of: now)
      try state.tokens.revokeIssuedAhead(of: now)
      record.hasRunAhead = false
      next = record
    }
    if let next { try store(next, state) }
  }

  private func report(_ rule: ClockRule, _ reading: ClockRule.Reading, _ watch: inout ClockWatch) {
    guard rule.condition != watch.condition, rule.condition != .unconfirmed else { return }
    watch.condition = rule.condition
    if let finding = rule.finding(reading) {
      log.error("check the clock of this node", [("cause", finding)])
    } else {
      log.info("the clock is trusted again")
    }
  }

  /// Threads sleep by the uptime, so they have to plan again after a step of the time.
  private func noticeSteps(at uptime: TimeSpan, _ watch: inout ClockWatch) {
    let now = time.calendar
    let offsets = (calendar: now - uptime, settled: time.settled - uptime)
    defer { watch.offsets = offsets }
    guard let last = watch.offsets,
      max(last.calendar - offsets.calendar, offsets.calendar - last.calendar) > Self.smallestStep
        || max(last.settled - offsets.settled, offsets.settled - last.settled) > Self.smallestStep
    else { return }
    gauges.expedite()
    pending.retry.withLock { $0 = $0.map { min($0, now) } }
    wrapping.timeHasChanged(to: now)
    guard let state = lifecycle.state else { return }
    state.tokens.timeHasChanged()
    state.leases.timeHasChanged()
    state.requestAllMountWork(now: now)
    state.backups.wake()
  }
}

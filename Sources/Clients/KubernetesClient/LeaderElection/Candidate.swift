internal import JSONText
internal import Primitives

/// One replica's view of the lease that makes one of them the leader.
///
/// It compares no clocks of different machines: a lease is free when it has not changed for its duration, as measured
/// here.
struct Candidate: Sendable {
  let identity: String
  let times: LeaseTimes
  private var seen: JSONObject?
  private var changed = Timestamp(nanoseconds: 0)
  /// Until when this replica is the leader, by its own clock.
  private(set) var leadsUntil: Timestamp?

  init(identity: String, times: LeaseTimes) {
    self.identity = identity
    self.times = times
  }

  /// Whether to write the lease now: to renew it, or to take it.
  mutating func mayWrite(_ lease: KubernetesObject?, now: Timestamp) -> Bool {
    guard let lease else { return true }
    let holder = lease.holder
    if holder.isEmpty || holder == identity { return true }
    leadsUntil = nil
    if lease.spec != seen {
      seen = lease.spec
      changed = now
      return false
    }
    let duration = lease.spec["leaseDurationSeconds"]?.int64Value.map { TimeSpan.seconds($0) } ?? times.duration
    return now - changed >= duration
  }

  /// The lease was written. Its duration counts from before the request was sent.
  mutating func wrote(sent: Timestamp) { leadsUntil = sent + times.deadline }

  mutating func gaveUp() { leadsUntil = nil }

  func timeLeft(_ now: Timestamp) -> TimeSpan { leadsUntil.map { max(.zero, $0 - now) } ?? .zero }

  /// The lease as this replica writes it.
  /// - Parameter time: of the wall clock, for people who look at it.
  func lease(_ name: ObjectName, after old: KubernetesObject?, time: Timestamp) -> KubernetesObject {
    var lease = old ?? KubernetesObject(.lease, name)
    var spec = lease.spec
    if lease.holder != identity {
      spec["acquireTime"] = .string(time.microTime)
      spec["leaseTransitions"] = .int((spec["leaseTransitions"]?.int64Value ?? -1) &+ 1)
    }
    spec["holderIdentity"] = .string(identity)
    spec["leaseDurationSeconds"] = .int(times.duration.seconds)
    spec["renewTime"] = .string(time.microTime)
    lease["spec"] = .object(spec)
    return lease
  }

  /// The lease without a holder, so that another replica takes it at once.
  func returned(_ old: KubernetesObject, time: Timestamp) -> KubernetesObject {
    var lease = lease(old.name, after: old, time: time)
    var spec = lease.spec
    spec["holderIdentity"] = ""
    spec["leaseDurationSeconds"] = 1
    lease["spec"] = .object(spec)
    return lease
  }
}

extension KubernetesObject {
  fileprivate var holder: String { spec["holderIdentity"]?.stringValue ?? "" }
}

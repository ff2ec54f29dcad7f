internal import Primitives

/// Decides when the systems of one mount are probed. A state machine without a clock or threads.
struct ProbeSchedule: Sendable {
  private struct System {
    var due: Timestamp?
    var lastProbe: Timestamp?
    /// How many probes in a row have had the result of the last one.
    var streak: Int = 0
    var isFailing: Bool = false
    var recovery: Timestamp?
    /// When a real request last succeeded. Nil if none has since the last probe began.
    var success: Timestamp?
  }

  /// A system that drops one connection, as in a restart, gets this long before it is judged.
  private static let firstPause: TimeSpan = .seconds(2)
  /// Anybody can make a login fail, so requests get fewer probes the more often those succeed.
  private static let afterSuccess: Backoff = Backoff(shortest: .seconds(15), longest: .minutes(2))
  private static let afterFailure: Backoff = Backoff(shortest: .seconds(5), longest: .seconds(30))
  /// After this time without a probe, the pauses are short again.
  private static let quietTime: TimeSpan = .minutes(10)
  /// How long the background work of a mount has to catch up after its system has recovered.
  private static let catchUpTime: TimeSpan = .seconds(15)

  private var systems: StringMap<System> = [:]

  var next: Timestamp? { systems.values.compactMap(\.due).min() }

  /// - Parameter isUrgent: true for failures that no client can cause at will.
  mutating func request(_ name: String, isUrgent: Bool, now: Timestamp) {
    var system = systems[name] ?? System()
    var due = now + Self.firstPause
    if !isUrgent, let last = system.lastProbe, last <= now {
      due = max(due, last + Self.afterSuccess.pause(afterFailures: system.streak))
    }
    system.due = min(system.due ?? due, due)
    systems[name] = system
  }

  /// For a stored failure, which an earlier leader may have found.
  /// - Returns: false if a real request has ended it.
  mutating func resume(failing name: String, now: Timestamp) -> Bool {
    if hasSucceeded(name) { return false }
    if !isFailing(name) { systems[name] = System(due: now, isFailing: true) }
    return true
  }

  /// A real request outranks each probe that began before it.
  /// - Returns: whether that ends a failure.
  mutating func noteSuccess(_ name: String, now: Timestamp) -> Bool {
    let wasFailing = isFailing(name)
    if wasFailing { systems[name] = System(recovery: now) }
    systems[name, default: System()].success = now
    return wasFailing
  }

  func isFailing(_ name: String) -> Bool { systems[name]?.isFailing == true }
  func hasSucceeded(_ name: String) -> Bool { systems[name]?.success != nil }

  /// Whether a probe or a real request has succeeded after that time.
  func hasWorked(_ name: String, since time: Timestamp) -> Bool {
    guard let system = systems[name], !system.isFailing else { return false }
    return [system.lastProbe, system.success].compactMap(\.self).contains { $0 > time }
  }

  /// Probes the failing systems at once, because the mount's settings have changed.
  mutating func retryFailing(now: Timestamp) {
    for (name, system) in systems where system.isFailing { systems[name]?.due = now }
  }

  /// The system that has waited longest. A time that no pause explains comes from a clock that was ahead.
  func firstDue(at now: Timestamp) -> String? {
    systems.compactMap { name, system in system.due.map { (name: name, due: $0) } }
      .filter { $0.due <= now || $0.due > now + Self.quietTime }.min { $0.due < $1.due }?.name
  }

  mutating func begin(_ name: String) { systems[name]?.success = nil }

  /// Drops the requests that came during the probe, because the probe's own calls make them, too.
  mutating func finish(_ name: String, isFailing: Bool, now: Timestamp) {
    var system = systems[name] ?? System()
    let isFailing = isFailing && system.success == nil
    let isRecent = system.lastProbe.map { now - $0 < Self.quietTime } == true
    system.streak = isRecent && system.isFailing == isFailing ? system.streak + 1 : 1
    if system.isFailing, !isFailing { system.recovery = now }
    system.isFailing = isFailing
    system.lastProbe = now
    system.due = isFailing ? now + Self.afterFailure.pause(afterFailures: system.streak) : nil
    systems[name] = system
  }

  /// Whether the system may be the cause of other failures: it fails, is about to be probed, or has just recovered.
  /// A probe that is long overdue waits behind others that hang, and explains nothing.
  func isSuspect(_ name: String, now: Timestamp) -> Bool {
    guard let system = systems[name] else { return false }
    return system.isFailing || system.due.map { $0 <= now + Self.firstPause && now - $0 < Self.catchUpTime } == true
      || system.recovery.map { $0 <= now && now - $0 < Self.catchUpTime } == true
  }
}

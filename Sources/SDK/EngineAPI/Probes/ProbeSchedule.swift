internal import Primitives

/// Decides when the systems of one mount are probed, and what a failed probe means. A state machine without a clock or
/// threads.
struct ProbeSchedule: Sendable {
  enum Fault: Sendable, CaseIterable {
    /// A real request has failed, too, and none has succeeded since.
    case confirmed
    /// Only probes have failed. They may ask for something that no client needs.
    case unconfirmed
  }

  private struct System {
    var due: Timestamp?
    var lastProbe: Timestamp?
    /// How many probes in a row have had the result of the last one.
    var streak: Int = 0
    var fault: Fault?
    var recovery: Timestamp?
    /// When a real request last succeeded. Nil if none has since the last probe began.
    var success: Timestamp?
    /// The result of the last real request. Nil if a probe has succeeded since.
    var lastRequest: RequestResult?
  }

  private enum RequestResult { case succeeded, failed }

  /// A system that drops one connection, as in a restart, gets this long before it is judged.
  private static let firstPause: TimeSpan = .seconds(2)
  /// Anybody can make a login fail, so requests get fewer probes the more often those succeed.
  private static let afterSuccess: Backoff = Backoff(shortest: .seconds(15), longest: .minutes(2))
  private static let afterFailure: Backoff = Backoff(shortest: .seconds(5), longest: .seconds(30))
  /// A probe that keeps failing beside successful requests may never pass, and fills the other system's log.
  private static let afterContradiction: Backoff = Backoff(shortest: .seconds(5), longest: .minutes(5))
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

  /// For a stored fault, which an earlier leader may have found.
  /// - Returns: false if a real request has ended it.
  mutating func resume(_ fault: Fault, of name: String, now: Timestamp) -> Bool {
    if hasEnded(fault, of: name) { return false }
    if systems[name]?.fault == nil {
      systems[name, default: System()].fault = fault
      systems[name]?.due = now
    }
    return true
  }

  /// Only a probe ends an unconfirmed fault. Otherwise a probe that never passes would warn anew each hour.
  func hasEnded(_ fault: Fault, of name: String) -> Bool { fault == .confirmed && systems[name]?.success != nil }

  // MARK: Real requests

  mutating func noteFailure(_ name: String, isUrgent: Bool, now: Timestamp) {
    let isFirst = systems[name]?.fault == .unconfirmed && systems[name]?.lastRequest == nil
    request(name, isUrgent: isUrgent || isFirst, now: now)
    systems[name]?.lastRequest = .failed
  }

  /// A real request outranks each probe that began before it.
  /// - Returns: whether a check has to run, because a fault has ended or may have.
  mutating func noteSuccess(_ name: String, now: Timestamp) -> Bool {
    var system = systems[name] ?? System()
    let isNews = system.fault == .confirmed || system.fault != nil && system.lastRequest != .succeeded
    if system.fault == .confirmed { system = System(recovery: now) }
    // The request may have used an open connection, so a probe finds out whether a warning is left.
    if isNews { system.due = now }
    system.success = now
    system.lastRequest = .succeeded
    systems[name] = system
    return isNews
  }

  // MARK: Probes

  /// Probes the systems with a fault at once, because the mount's settings have changed.
  mutating func retryFailing(now: Timestamp) {
    for (name, system) in systems where system.fault != nil { systems[name]?.due = now }
  }

  /// The system that has waited longest. A time that no pause explains comes from a clock that was ahead.
  func firstDue(at now: Timestamp) -> String? {
    systems.compactMap { name, system in system.due.map { (name: name, due: $0) } }
      .filter { $0.due <= now || $0.due > now + Self.quietTime }.min { $0.due < $1.due }?.name
  }

  mutating func begin(_ name: String) { systems[name]?.success = nil }

  /// The system's fault after the running probe has had this result.
  func fault(of name: String, after result: ProbeResult) -> Fault? {
    let system = systems[name] ?? System()
    switch result {
    case .works, .unused: return nil
    case .fails where system.success == nil:
      return system.fault == .confirmed || system.lastRequest == .failed ? .confirmed : .unconfirmed
    case .fails, .unknown: return system.fault
    }
  }

  /// Answers the requests for a probe that came during this one, too.
  mutating func finish(_ name: String, with result: ProbeResult, now: Timestamp) {
    let fault = fault(of: name, after: result)
    var system = systems[name] ?? System()
    let isRecent = system.lastProbe.map { now - $0 < Self.quietTime } == true
    system.streak = isRecent && system.fault == fault ? system.streak + 1 : 1
    if system.fault != nil, fault == nil { system.recovery = now }
    if result == .works || result == .unused { system.lastRequest = nil }
    system.fault = fault
    system.lastProbe = now
    let backoff = system.lastRequest == .succeeded ? Self.afterContradiction : Self.afterFailure
    system.due = fault == nil ? nil : now + backoff.pause(afterFailures: system.streak)
    systems[name] = system
  }

  // MARK: Other problems

  func isFailing(_ name: String) -> Bool { systems[name]?.fault == .confirmed }

  /// Whether a probe or a real request has succeeded after that time.
  func hasWorked(_ name: String, since time: Timestamp) -> Bool {
    guard let system = systems[name], system.fault != .confirmed else { return false }
    return [system.fault == nil ? system.lastProbe : nil, system.success].compactMap(\.self).contains { $0 > time }
  }

  /// Whether the system may be the cause of other failures: it fails, is about to be probed, or has just recovered.
  /// A probe that is long overdue waits behind others that hang, and explains nothing.
  func isSuspect(_ name: String, now: Timestamp) -> Bool {
    guard let system = systems[name] else { return false }
    return isFailing(name) || system.due.map { $0 <= now + Self.firstPause && now - $0 < Self.catchUpTime } == true
      || system.recovery.map { $0 <= now && now - $0 < Self.catchUpTime } == true
  }
}

internal import Primitives

/// One problem in the ledger, with how long it has lasted and what the owner knows of it. Times are uptimes, which
/// setting the system clock does not affect.
struct ProblemEntry: Sendable {
  /// More than any delay of notifications.
  static let longest: TimeSpan = .hours(25)
  /// A problem's time shrinks this many times slower than it grows, so one that is there for more than about a tenth of
  /// the time adds up.
  private static let decay: Int64 = 10
  /// How long a problem that has ended untold is remembered at most.
  private static let memory: TimeSpan = .minutes(15)
  /// A problem that comes and goes is listed after this time, even if it never outlasts its grace period.
  private static let maxGrace: TimeSpan = .minutes(1)

  let check: ProblemCheck
  var problem: ServerProblem
  /// The sum of the problem's times until `updated`.
  var lasted: TimeSpan
  /// Nil for a problem that was loaded from storage, and not checked since.
  var updated: TimeSpan?
  /// When the problem last began or ended. Nil if that was before it was loaded.
  var changed: TimeSpan?
  var isListed: Bool = false
  var isTold: Bool = false
  /// Whether an administrator has accepted it since it last began or was loaded.
  var isAccepted: Bool = false
  /// An entry is kept after its end: until the owner has been told, or to add its time to that of its return.
  var hasEnded: Bool = false
  var hasReturned: Bool = false
  /// Whether it has ended because it became a worse problem.
  var isReplaced: Bool = false
  /// Whether it was still new at a restart or failover. It stays unlisted until a check finds it again, and then the time
  /// since its beginning counts. Otherwise a server that keeps restarting would never send it.
  var isInterrupted: Bool = false

  var isOpen: Bool { isListed && !hasEnded }

  var change: ProblemLedger.Change {
    ProblemLedger.Change(
      problem: problem, hasEnded: hasEnded, check: check, comesAndGoes: hasReturned, isReplaced: hasEnded && isReplaced)
  }

  private static func span(from start: TimeSpan?, to end: TimeSpan) -> TimeSpan {
    start.map { TimeSpan(nanoseconds: max(0, end.nanoseconds - $0.nanoseconds)) } ?? longest
  }

  /// The sum of the problem's times, if nothing has changed since its last check. The time in which it was a
  /// consequence does not count.
  func lasted(at uptime: TimeSpan) -> TimeSpan {
    let elapsed = Self.span(from: updated ?? uptime, to: uptime).nanoseconds
    let sum = lasted.nanoseconds + (hasEnded ? -elapsed / Self.decay : problem.isConsequence ? 0 : elapsed)
    return min(max(TimeSpan(nanoseconds: sum), .zero), Self.longest)
  }

  /// The time that a check has confirmed.
  func confirmed(at uptime: TimeSpan) -> TimeSpan { check.isSampled ? lasted : lasted(at: uptime) }

  mutating func advance(to uptime: TimeSpan) {
    lasted = lasted(at: uptime)
    updated = uptime
  }

  /// Whether a problem that comes and goes has been away for too short a time to be called over.
  func mayReturn(within delay: TimeSpan, at uptime: TimeSpan) -> Bool {
    hasEnded && hasReturned && Self.span(from: changed, to: uptime) < delay
  }

  func isForgotten(at uptime: TimeSpan) -> Bool {
    hasEnded && !isTold && (lasted(at: uptime) == .zero || Self.span(from: changed, to: uptime) > Self.memory)
  }

  mutating func noteFound(_ found: ServerProblem, now: Timestamp, uptime: TimeSpan) {
    advance(to: uptime)
    var since = problem.since
    if hasEnded {
      hasReturned = true
      changed = uptime
      if !isTold { since = nil }
    }
    if isInterrupted, changed == nil { changed = uptime }
    // More omitted problems are news, which an acceptance must not cover.
    if found.count > problem.count { since = nil }
    problem = found
    // Never keep a problem's start time in the future: the clock may have been ahead when it was recorded.
    problem.since = min(since ?? now, now)
    hasEnded = false
    isReplaced = false
    isListed =
      isTold || lasted >= Self.maxGrace || Self.span(from: changed, to: uptime) >= found.kind.definition.grace
    guard isInterrupted, isListed else { return }
    isInterrupted = false
    if !found.isConsequence { lasted = max(lasted, min(now - (problem.since ?? now), Self.longest)) }
  }

  mutating func end(at uptime: TimeSpan) {
    if !check.isSampled { advance(to: uptime) }
    hasEnded = true
    isAccepted = false
    isInterrupted = false
    updated = uptime
    changed = uptime
  }
}

internal import Primitives

/// Decides when the process of a plugin starts and ends. Its times are from a clock that nobody can set.
struct Supervision: Sendable {
  enum Action: Equatable {
    /// Report the result with `started` or `failedToStart`.
    case start
    /// Ask the process to end, or end it at once. Report either with `ended`.
    case stop, kill
    /// Report the result with `responded` or `lost`.
    case checkLiveness
    case wait(TimeSpan)
    case end
  }

  private enum Phase { case stopped, starting, running, lost, ending }

  /// A server that withholds its work stops a plugin that has had no call for this long.
  static let idleLimit: TimeSpan = .seconds(10)
  /// While calls wait and none gets a response for this long, the process may hang.
  static let silenceLimit: TimeSpan = .seconds(5)
  /// Replaced files cause at most one reload in this time.
  static let refreshPause: TimeSpan = .seconds(10)
  /// A crash is over when the next process has run for this long.
  static let recoveryTime: TimeSpan = .seconds(15)
  private static let tick: TimeSpan = .seconds(1)

  private var phase: Phase = .stopped
  private var backoff: Backoff = .init(shortest: .milliseconds(100), longest: .seconds(15))
  private var startedAt: Timestamp = .init(nanoseconds: 0)
  private var lastUse: Timestamp = .init(nanoseconds: 0)
  private var silentSince: Timestamp = .init(nanoseconds: 0)
  private var calls: Int = 0
  /// Set while a reload is due: when it stops waiting for running calls.
  private var reloadAt: Timestamp?
  private var nextRefresh: Timestamp = .init(nanoseconds: 0)
  private var hasCrashed: Bool = false
  /// No start before this time, after a failure.
  private(set) var notBefore: Timestamp = .init(nanoseconds: 0)
  /// The last failure, until it is over.
  private(set) var failure: PluginFailure?
  private(set) var begunStarts: Int = 0
  private(set) var finishedStarts: Int = 0
  /// Whether the last finished start has failed.
  private(set) var hasFailedToStart: Bool = false
  private(set) var responses: Int = 0

  /// The leader wants the plugin to run without a request, because plugins have timers of their own.
  var isWanted: Bool = false
  /// The number of callers that wait for a start.
  var waiting: Int = 0
  var isClosed: Bool = false

  var takesCalls: Bool { phase == .running && reloadAt == nil && !isClosed }

  /// - Parameter isWithheld: the server must not change other systems in the background.
  mutating func next(now: Timestamp, isWithheld: Bool) -> Action {
    switch phase {
    case .starting, .ending: return .wait(Self.tick)
    case .lost:
      phase = .ending
      return .kill
    case .running: return supervise(now: now, isWithheld: isWithheld)
    case .stopped:
      if isClosed { return .end }
      guard reloadAt != nil || waiting > 0 || isWanted && !isWithheld else { return .wait(Self.tick) }
      guard reloadAt != nil || notBefore <= now else { return .wait(min(notBefore - now, Self.tick)) }
      phase = .starting
      reloadAt = nil
      begunStarts += 1
      return .start
    }
  }

  private mutating func supervise(now: Timestamp, isWithheld: Bool) -> Action {
    if now - startedAt >= Self.recoveryTime { forgetFailure() }
    let isIdle = isWithheld && calls == 0 && now - lastUse >= Self.idleLimit
    if isClosed || isIdle || reloadAt.map({ calls == 0 || $0 <= now }) == true {
      if isIdle { forgetFailure() }
      phase = .ending
      return .stop
    }
    return calls > 0 && now - silentSince >= Self.silenceLimit ? .checkLiveness : .wait(Self.tick)
  }

  // MARK: The process

  mutating func started(now: Timestamp) {
    phase = .running
    finishedStarts += 1
    hasFailedToStart = false
    startedAt = now
    lastUse = now
    if !hasCrashed { forgetFailure() }
  }

  mutating func failedToStart(_ failure: PluginFailure, now: Timestamp) {
    phase = .stopped
    finishedStarts += 1
    hasFailedToStart = true
    hasCrashed = false
    note(failure, now: now)
  }

  /// The running process has crashed or hangs. Does nothing in any other phase.
  mutating func lost(_ failure: PluginFailure, now: Timestamp) {
    guard phase == .running else { return }
    phase = .lost
    hasCrashed = true
    note(failure, now: now)
  }

  mutating func ended() { phase = .stopped }

  /// The next start follows without a pause.
  /// - Parameter end: by then, the running calls have used up their time.
  mutating func reload(waitingUntil end: Timestamp) { reloadAt = reloadAt ?? end }

  /// Whether a replaced file may cause a reload now.
  func mayRefresh(now: Timestamp) -> Bool { takesCalls && nextRefresh <= now }

  /// Like `mayRefresh`, but only the first caller gets true.
  mutating func claimRefresh(now: Timestamp) -> Bool {
    guard mayRefresh(now: now) else { return false }
    nextRefresh = now + Self.refreshPause
    return true
  }

  private mutating func note(_ failure: PluginFailure, now: Timestamp) {
    self.failure = failure
    notBefore = now + backoff.next()
  }

  private mutating func forgetFailure() {
    failure = nil
    hasCrashed = false
    backoff.reset()
  }

  // MARK: Calls

  mutating func beginCall(now: Timestamp) {
    if calls == 0 { silentSince = now }
    calls += 1
  }

  /// - Returns: true if `next` has to be asked again.
  mutating func endCall(now: Timestamp, hasResponse: Bool) -> Bool {
    calls -= 1
    lastUse = now
    if hasResponse {
      responses += 1
      responded(now: now)
    }
    return calls == 0 && reloadAt != nil
  }

  mutating func responded(now: Timestamp) { silentSince = now }
}

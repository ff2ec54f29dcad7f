package import Primitives

/// Passcode attempts are counted for each entity and method, across all logins.
package struct GuessKey: Sendable, Hashable {
  package let entityID: String
  package let methodID: String

  package init(entityID: String, methodID: String) {
    self.entityID = entityID
    self.methodID = methodID
  }
}

/// Limits passcode attempts. It is a plain state machine, and callers pass the time.
///
/// After a number of consecutive wrong passcodes, there is a pause of one period. Each further pause is twice as long,
/// up to `longestPause`. With six digits, and three valid codes at a time, a million guesses take years. A correct
/// passcode resets the count. Attempts are counted before the passcode is verified, so concurrent requests cannot
/// exceed the limit.
package struct GuessLimit: Sendable {
  package enum Decision: Sendable, Equatable {
    case admitted
    case refused(attempts: Int64, wait: TimeSpan)
  }

  private struct State {
    /// The number of attempts since the last pause.
    var count: Int64 = 0
    var nextPause: TimeSpan
    var pausedUntil: Timestamp?
    var last: Timestamp
  }

  private static let longestPause = TimeSpan.minutes(15)
  /// The state of a key is reset after this time without attempts.
  private static let resetInterval = TimeSpan.hours(24)

  private var guesses: [GuessKey: State] = [:]
  private let limit: Int

  package init(limit: Int = 65_536) { self.limit = max(1, limit) }

  package var count: Int { guesses.count }

  /// Counts an attempt and decides whether to allow it.
  package mutating func attempt(
    _ key: GuessKey, allowed: Int64, period: TimeSpan, now: Timestamp
  ) -> Decision {
    let new = State(nextPause: min(period, Self.longestPause), last: now)
    var state = guesses[key] ?? new
    if now - state.last >= Self.resetInterval { state = new }
    if let end = state.pausedUntil {
      if now < end { return .refused(attempts: allowed &+ 1, wait: end - now) }
      state.pausedUntil = nil
      state.count = 0
    }
    state.count &+= 1
    state.last = now
    if state.count >= allowed {
      state.pausedUntil = now + state.nextPause
      state.nextPause = min(.seconds(state.nextPause.seconds &* 2), Self.longestPause)
    }
    guesses[key] = state
    if guesses.count > limit { removeOldest(except: key) }
    return .admitted
  }

  /// Resets the count after a correct passcode.
  package mutating func succeeded(_ key: GuessKey) { guesses[key] = nil }

  /// Removes a quarter of the keys at once, so that this happens rarely. Removes the least recently tried first, and
  /// those in a pause last.
  private mutating func removeOldest(except key: GuessKey) {
    let order = guesses.filter { $0.key != key }.sorted {
      let a = $0.value
      let b = $1.value
      if (a.pausedUntil == nil) != (b.pausedUntil == nil) { return a.pausedUntil == nil }
      return a.last < b.last
    }
    for entry in order.prefix(max(1, limit / 4)) { guesses[entry.key] = nil }
  }
}

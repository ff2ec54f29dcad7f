internal import Primitives

/// Remembers which problems clients were told about, so that each is repeated only once a day.
final class Reminders: Sendable {
  private struct State {
    var sent: [[ByteKey]: Timestamp] = [:]
    var minute: Int64?
    var countInMinute = 0
  }

  static let interval = TimeSpan.hours(24)
  /// Thousands at once would overflow the queues of the clients. The rest follows when it is seen again.
  static let perMinute = 100

  private let state = Locked(State())

  /// If this returns true, the problem counts as reported.
  /// - Parameter problem: the parts that identify it.
  func isDue(_ problem: [String], now: Timestamp) -> Bool {
    let key = problem.map(ByteKey.init)
    return state.withLock { state in
      if state.minute != now.seconds / 60 {
        state.minute = now.seconds / 60
        state.countInMinute = 0
        state.sent = state.sent.filter { $0.value <= now && now - $0.value < Self.interval }
      }
      guard state.sent[key] == nil, state.countInMinute < Self.perMinute else { return false }
      state.sent[key] = now
      state.countInMinute += 1
      return true
    }
  }
}

internal import Primitives

/// The tokens that expire next. Later ones are only in storage, so many tokens do not need much memory.
struct NextExpiries: Sendable {
  private let minCapacity: Int
  private var capacity: Int
  private var queue = ExpiryQueue()
  /// All tokens that expire before this time are in the queue.
  private(set) var horizon = Timestamp(nanoseconds: .min)

  init(capacity: Int = 16_384) {
    minCapacity = max(2, capacity)
    self.capacity = minCapacity
  }

  var count: Int { queue.count }

  /// When to revoke the next token, or to load more.
  mutating func next() -> Timestamp { min(queue.next() ?? horizon, horizon) }

  /// Call this before reading the tokens that expire before `horizon` from storage, so that those which requests write
  /// from now on get into the queue, too.
  mutating func extend(to horizon: Timestamp) { self.horizon = horizon }

  /// Returns true if the thread must wake up earlier than planned.
  mutating func schedule(_ key: String, at time: Timestamp) -> Bool {
    if time >= horizon || isDue(key) { return false }
    let earliest = next()
    queue.schedule(key, at: time)
    if queue.count > capacity, let dropped = queue.dropLatest(keeping: capacity / 2) {
      horizon = min(horizon, dropped)
    }
    return time < earliest
  }

  /// Schedules a token that was read from storage. If it is in the queue, that time is newer.
  /// - Parameter number: how many tokens this loading has read. Each loading reads all tokens of an hour, so it has to
  ///   keep a share of them, or a mass expiry would take quadratic time.
  mutating func scheduleLoaded(_ key: String, at time: Timestamp, number: Int = 0) {
    capacity = max(minCapacity, number / 4)
    if queue.time(of: key) == nil { _ = schedule(key, at: time) }
  }

  /// Schedules another attempt to revoke a token that has expired.
  mutating func retry(_ key: String, at time: Timestamp) { queue.schedule(key, at: time) }

  /// Makes the token due, whatever the clock says.
  mutating func revokeNow(_ key: String) { queue.schedule(key, at: Self.immediately) }

  mutating func cancel(_ key: String) { queue.cancel(key) }

  mutating func takeDue(_ now: Timestamp, limit: Int) -> [String] { queue.takeDue(now, limit: limit) }

  private func isDue(_ key: String) -> Bool { queue.time(of: key) == Self.immediately }

  private static let immediately = Timestamp(nanoseconds: .min)
}

internal import Primitives

/// Creations by requests that are running in this process. The cleanup skips their records.
struct RunningCreations: Sendable {
  /// How long after the handler's end the kernel has to create the lease.
  static let timeout = TimeSpan.minutes(1)

  /// When the handler ended, by record id. Nil while the handler is running.
  private var running: StringMap<Timestamp?> = [:]

  mutating func begin(_ id: String) { running[id] = .some(nil) }
  mutating func finishHandler(_ id: String, _ now: Timestamp) { running[id] = .some(now) }
  mutating func remove(_ id: String) { running[id] = nil }

  /// When to check the record again. Nil if no request is working on it.
  func nextCheck(_ id: String, _ now: Timestamp) -> Timestamp? {
    guard let ended = running[id] else { return nil }
    guard let ended else { return now + Self.timeout }
    let due = ended + Self.timeout
    return due > now ? due : nil
  }

  /// Removes expired entries that have no record any more.
  mutating func removeExpired(_ ids: StringSet, _ now: Timestamp) {
    running = running.filter { id, ended in
      guard let ended else { return true }
      return ids.contains(id) || ended + Self.timeout > now
    }
  }
}

internal import Primitives

/// The users that plugins are creating, or whose leases the kernel may still be storing. Nothing in the storage shows
/// them yet, but a deleted connection has to be kept for them.
final class ExternalCreations: Sendable {
  private struct State {
    /// The number of running calls, by connection.
    var running: StringMap<Int> = [:]
    /// By username.
    var created: StringMap<(connection: String, time: Timestamp)> = [:]
    var lastPruning: Timestamp?
  }

  /// How long after the plugin's response the kernel has to store the lease.
  private static let timeout: TimeSpan = .minutes(1)

  private let state: Locked<State> = Locked(State())

  /// - Parameter create: returns the user's name.
  func run(in connection: String, clock: WallClock, _ create: () throws -> String) rethrows -> String {
    state.withLock { $0.running[connection, default: 0] += 1 }
    defer { state.withLock { $0.running[connection] = $0.running[connection].flatMap { $0 > 1 ? $0 - 1 : nil } } }
    let username = try create()
    let now = clock.now()
    state.withLock { state in
      state.created[username] = (connection, now)
      if let last = state.lastPruning, Self.isRecent(last, now) { return }
      state.created = state.created.filter { Self.isRecent($0.value.time, now) }
      state.lastPruning = now
    }
    return username
  }

  /// Call it when the user is revoked.
  func forget(_ username: String) { state.withLock { $0.created[username] = nil } }

  func connections(now: Timestamp) -> [String] {
    state.withLock {
      Array($0.running.keys) + $0.created.values.filter { Self.isRecent($0.time, now) }.map(\.connection)
    }
  }

  private static func isRecent(_ time: Timestamp, _ now: Timestamp) -> Bool {
    now - time < timeout && time - now < timeout
  }
}

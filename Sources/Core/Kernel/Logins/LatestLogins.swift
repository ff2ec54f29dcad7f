package import Primitives

/// The last login and the last refusal of each role. They are only in memory, so that a login writes nothing more.
package final class LatestLogins: Sendable {
  package struct Success: Sendable {
    package let time: Timestamp
    package let remoteAddress: String
    /// Who the credential has verified; empty if it names nobody.
    package let subject: String
  }

  package struct Latest: Sendable {
    package var login: Success?
    package var refusal: Denial?
  }

  private struct Key: Hashable {
    let mountAccessor: ByteKey
    let role: ByteKey

    init(_ mountAccessor: String, _ role: String) {
      self.mountAccessor = ByteKey(mountAccessor)
      self.role = ByteKey(role.lowercased())
    }
  }

  private struct State {
    var roles: [Key: Latest] = [:]
    var since: Timestamp
  }

  private let capacity: Int
  private let state: Locked<State>

  init(since: Timestamp, capacity: Int = 20_000) {
    self.capacity = capacity
    state = Locked(State(since: since))
  }

  /// The time from which no login or refusal of a role is missing.
  package var since: Timestamp { state.withLock { $0.since } }

  package func latest(ofRole role: String, mountAccessor: String) -> Latest {
    let key = Key(mountAccessor, role)
    return state.withLock { $0.roles[key] } ?? Latest()
  }

  /// - Parameter role: one that exists, so that unauthenticated clients cannot fill the table.
  func change(role: String, mountAccessor: String, now: Timestamp, _ change: (inout Latest) -> Void) {
    let key = Key(mountAccessor, role)
    state.withLock { state in
      // Deleted roles add up. Beginning again keeps `since` true for every role, which dropping some would not.
      if state.roles.count >= capacity, state.roles[key] == nil { state = State(since: now) }
      change(&state.roles[key, default: Latest()])
    }
  }
}

internal import EngineAPI
internal import Primitives

/// The sessions that revocations have left open in the database of one connection.
struct WatchedSessions: Record, Equatable {
  /// Without the right to list sessions, each revocation adds a user.
  private static let maxUsers: Int = 100

  var users: [OpenSessions] = []
  /// Whether there was no room for a user. Only a person can say that its sessions are gone.
  var hasMore: Bool = false

  static let schema: RecordSchema<WatchedSessions> = RecordSchema("the sessions that are still open") { watched in
    watched.state(\.users, "users")
    watched.state(\.hasMore, "has_more")
  }

  mutating func set(_ sessions: OpenSessions?, of username: String) {
    users.removeAll { $0.username == username }
    guard let sessions else { return }
    if users.count < Self.maxUsers { users.append(sessions) } else { hasMore = true }
  }

  var description: String {
    var reasons: StringSet = []
    let texts = users.map { $0.description + (reasons.insert($0.reason).inserted ? ": " + $0.reason : "") }
    return (texts + (hasMore ? ["further users, whom the server's log names"] : [])).joined(separator: "; ")
  }
}

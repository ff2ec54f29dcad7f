internal import Primitives

struct UserDeletion: Sendable {
  var name: String
  /// See `CreatedUser.number`.
  var number: Int64?
  var statements: [String]
  /// Whether the engine has created the user under a unique name. Any other may be a shared account, so only the
  /// statements may touch it.
  var isOwn: Bool
  /// False for the cleanup of a creation that has failed. Nobody has asked for that, so it must drop no data.
  var hasLease: Bool
}

/// What has become of a deleted user's sessions.
enum SessionEnd: Sendable, Equatable {
  case nothingToEnd
  case ended
  /// With the reason, such as a missing right.
  case mayBeOpen(String)

  /// The result of this attempt and a later one.
  func followed(by later: SessionEnd) -> SessionEnd { later == .nothingToEnd && self == .ended ? self : later }

  /// Ends sessions until `find` returns none.
  /// - Parameter end: returns why it cannot end them.
  static func ending<Failure: Error>(
    _ find: () throws(Failure) -> [Int64], _ end: ([Int64]) throws(Failure) -> String?
  ) throws(Failure) -> SessionEnd {
    let deadline = Deadline(after: .seconds(5))
    var result = SessionEnd.nothingToEnd
    while case let sessions = try find(), !sessions.isEmpty {
      if deadline.hasPassed { return .mayBeOpen("they were told to end, but have not done so within five seconds") }
      if let reason = try end(sessions) { return .mayBeOpen(reason) }
      result = .ended
      WallClock.sleep(.milliseconds(20))
    }
    return result
  }
}

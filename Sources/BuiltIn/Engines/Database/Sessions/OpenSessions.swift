internal import EngineAPI
internal import Primitives

/// The sessions of a revoked user that may still be open.
struct OpenSessions: Record, Equatable {
  /// How long a revocation waits for sessions to end.
  static let timeout: TimeSpan = .seconds(5)
  /// The same for sessions that have outlasted that already.
  static let laterTimeout: TimeSpan = .milliseconds(200)
  private static let maxIDs: Int = 100

  var username: String = ""
  /// See `CreatedUser.number`.
  var userNumber: Int64?
  /// The database's numbers of the sessions. Empty if they cannot be listed, or are too many.
  var ids: [Int64] = []
  /// Such as a missing right.
  var reason: String = ""

  static let schema: RecordSchema<OpenSessions> = RecordSchema("the open sessions of a revoked user") { sessions in
    sessions.state(\.username, "username").essential()
    sessions.state(\.userNumber, "user_number").stored(.unlessDefault)
    sessions.state(\.ids, "ids")
    sessions.state(\.reason, "reason")
  }

  var description: String {
    username + (ids.isEmpty ? "" : " (\(ids.map { String($0) }.joined(separator: ", ")))")
  }

  var warning: String { "The sessions of \(description) may still be open: \(reason)" }

  /// The same user with other sessions.
  func with(_ ids: [Int64] = [], because reason: String) -> OpenSessions {
    OpenSessions(username: username, userNumber: userNumber, ids: ids.count > Self.maxIDs ? [] : ids, reason: reason)
  }

  /// Ends this user's sessions until `find` returns none.
  /// - Parameters:
  ///   - find: returns the sessions that are the user's, and those that may be.
  ///   - end: returns why it cannot end them.
  /// - Returns: those that are left.
  func ending<Failure: Error>(
    within timeout: TimeSpan, _ find: () throws(Failure) -> (own: [Int64], undecided: [Int64]),
    _ end: ([Int64]) throws(Failure) -> String?
  ) throws(Failure) -> OpenSessions? {
    let deadline = Deadline(after: timeout)
    var told: Set<Int64> = []
    while true {
      let (own, undecided) = try find()
      if own.isEmpty, undecided.isEmpty { return nil }
      let hasPassed = deadline.hasPassed
      let isTold = told.isSuperset(of: own)
      if !isTold, let reason = try end(own) { return with(own + undecided, because: reason) }
      // Sessions that were told just now get a moment to end, unless new ones keep coming.
      if hasPassed, isTold || !told.isEmpty {
        return with(own + undecided, because: own.isEmpty ? Self.undecidedReason : Self.slowReason)
      }
      told.formUnion(own)
      WallClock.sleep(.milliseconds(20))
    }
  }

  private static let slowReason: String = "they were told to end, but have not done so yet"
  private static let undecidedReason: String =
    "these may be other users' sessions: they may be inside a stored routine, where the database shows its definer. "
    + "Coffer ends those that turn out to be this user's. It can tell at once if the performance schema is on, and it may "
    + "read performance_schema.threads"
}

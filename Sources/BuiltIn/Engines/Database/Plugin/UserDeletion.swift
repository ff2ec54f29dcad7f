internal import Primitives

struct UserDeletion: Sendable {
  /// How long a deletion waits for a lock, such as a backup's. The application's queries queue behind it meanwhile. It is
  /// longer than PostgreSQL needs to detect a deadlock.
  static let lockTimeout: TimeSpan = .seconds(2)

  var name: String
  /// See `CreatedUser.number`.
  var number: Int64?
  var statements: [String]
  /// Whether the engine has created the user under a unique name. Any other may be a shared account, so only the
  /// statements may touch it.
  var isOwn: Bool
  /// False for the cleanup of a creation that has failed. Nobody has asked for that, so it must drop no data.
  var hasLease: Bool
  /// See `LeasedUser.database`.
  var database: String?
  /// Those that the user's role has now, which need not be the ones that have created the user.
  var creationStatements: [String] = []
}

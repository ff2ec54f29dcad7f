internal import MySQL
internal import Primitives

/// What the errors of MySQL and MariaDB mean for the engine. The numbers are in the servers' manuals.
extension MySQLError {
  /// The connection broke, so the outcome of the statement is unknown: also if the server shuts down, or an operator
  /// ended the connection.
  var breaksConnection: Bool { kind == .connection || [1053, 1927].contains(code) }

  /// A retry may succeed later: too many connections or locks, no memory or disk space, a read-only server, a cluster
  /// without a majority, or a statement that took too long.
  var isUnavailable: Bool {
    breaksConnection
      || [
        1021, 1037, 1038, 1040, 1041, 1047, 1203, 1205, 1213, 1226, 1290, 1317, 1792, 1836, 1969, 3024, 3100,
      ].contains(code)
  }

  /// An account for other hosts gets the same errors.
  var refusesPassword: Bool { [1045, 1698].contains(code) }

  /// A deadlock. The server has undone the statement, and it can be repeated at once.
  var isCollision: Bool { code == 1213 }

  /// The statement names a user that does not exist. Some of these numbers also have other reasons.
  var canMeanMissingUser: Bool { [1133, 1141, 1147, 1269, 1396, 3162].contains(code) }

  /// - Parameter hasChanged: whether earlier statements have succeeded. MySQL cannot undo them.
  func databaseError(hasChanged: Bool = false) -> DatabaseError {
    DatabaseError(
      description, isUnavailable: isUnavailable, isOutcomeUnknown: breaksConnection || hasChanged,
      isRefusal: code != 0 && !isUnavailable && !hasChanged)
  }
}

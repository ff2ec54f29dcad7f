internal import MySQL
internal import Primitives

/// Creates a user completely or not at all. MySQL cannot undo statements about users, so this drops the user if a
/// statement fails.
struct MySQLCreation {
  /// MySQL's error for a user that exists already.
  private static let cannotCreateUser = 1396

  let session: MySQLSession
  let user: PlaceholderValues
  let statements: [String]
  let rollbackStatements: [String]

  func run() throws(DatabaseError) {
    let existing: [String]?
    do throws(MySQLError) { existing = try session.hosts(of: user) } catch {
      throw DatabaseError(error.description, isUnavailable: error.isUnavailable)
    }
    // Two leases must not share a user.
    if existing?.isEmpty == false { throw ReservedNames.exists(user.name) }
    for statement in statements {
      do throws(MySQLError) { try session.run(statement, user) } catch {
        // If the engine's user cannot read the list of users, the name may belong to somebody else.
        if existing == nil, error.code == Self.cannotCreateUser {
          var failure = error.databaseError()
          failure.isNameTaken = true
          throw failure
        }
        throw undo(error)
      }
    }
  }

  /// - Returns: the error for the caller. If the user could not be dropped, its outcome is unknown, and the engine
  ///   deletes the user later.
  private func undo(_ reason: MySQLError) -> DatabaseError {
    guard session.connection.isUsable else { return reason.databaseError(hasChanged: true) }
    for statement in rollbackStatements { _ = try? session.run(statement, user) }
    do throws(MySQLError) { try session.drop(user) } catch { return reason.databaseError(hasChanged: true) }
    return reason.databaseError()
  }
}

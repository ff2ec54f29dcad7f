internal import PostgreSQL
internal import Primitives

extension PostgreSQLConnection {
  /// On this path, names mean the system's objects, even if others have created objects with the same names.
  static let safeSearchPath: String = "SET LOCAL search_path = pg_catalog, pg_temp; "

  /// Runs statements in the open transaction, or in a new one. An error rolls it back.
  /// - Returns: the rows, or the server's refusal.
  /// - Throws: an error after which a retry can succeed.
  func attempt(_ statements: String) throws(PostgreSQLError) -> Result<Rows, PostgreSQLError> {
    let timeout = PostgreSQLDriver.statementTimeout
    do throws(PostgreSQLError) {
      if !isInTransaction { try begin(timeout: timeout, lockTimeout: UserDeletion.lockTimeout) }
      return .success(try execute(statements, timeout: timeout))
    } catch {
      if isUsable { _ = try? execute("ROLLBACK", timeout: timeout) }
      if !isUsable || error.isCollision || PostgreSQLDriver.isUnavailable(error) { throw error }
      return .failure(error)
    }
  }

  /// Runs the engine's own statements, and rolls them back.
  func inspect(_ statements: String) throws(PostgreSQLError) -> Result<Rows, PostgreSQLError> {
    try attempt(Self.safeSearchPath + statements + "; ROLLBACK")
  }
}

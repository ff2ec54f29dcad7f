internal import PostgreSQL
internal import Primitives

/// A user that is being revoked, as the catalogue describes it.
///
/// With only CREATEROLE, the engine lacks the privileges of the users that it has created, and needs a membership for
/// them. That is never committed: through `rds_iam` or `pg_hba.conf`, it could lock the engine out.
struct RevokedRole {
  enum LoginChange { case done, refused, blocked }

  let oid: UInt32
  /// Empty for a user that is dropped already.
  let identifier: String
  /// The engine's own role, quoted.
  let engine: String
  /// Gives the engine the user's privileges. Nil if it has them.
  let grant: String?
  /// The catalogue and the OID of each object that it owns, as rows for VALUES. Empty if there is none.
  let objects: String

  /// A FROM clause for what a role owns in this database. Default privileges and user mappings hold no data.
  static func objects(of role: String) -> String {
    """
    pg_shdepend WHERE refclassid = 'pg_authid'::regclass AND refobjid = \(role) AND deptype = 'o' \
    AND classid NOT IN ('pg_default_acl'::regclass, 'pg_user_mapping'::regclass) \
    AND dbid IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
    """
  }

  /// Nil if there is no such user.
  static func find(_ name: String, _ connection: PostgreSQLConnection) throws(PostgreSQLError) -> Result<
    RevokedRole?, PostgreSQLError
  > {
    let query = """
      SELECT r.oid, quote_ident(rolname), quote_ident(current_user), pg_has_role(r.oid, 'USAGE'),
        current_setting('server_version_num')::int >= 160000,
        (SELECT string_agg(format('(%s::oid, %s::oid)', classid, objid), ', ') FROM \(objects(of: "r.oid")))
      FROM pg_roles r WHERE rolname = \(PostgreSQLText.literal(PostgreSQLUsername.truncated(name)))
      """
    return try connection.inspect(query).map { rows in
      guard let row = rows.first?.map({ $0 ?? "" }), row.count == 6, let oid = UInt32(row[0]) else { return nil }
      let grant = "GRANT \(row[1]) TO \(row[2])" + (row[4] == "t" ? " WITH INHERIT TRUE" : "")
      return RevokedRole(
        oid: oid, identifier: row[1], engine: row[2], grant: row[3] == "t" ? nil : grant, objects: row[5])
    }
  }

  /// A user that somebody else has dropped. Its sessions go on.
  static func dropped(oid: Int64) -> RevokedRole? {
    UInt32(exactly: oid).map { RevokedRole(oid: $0, identifier: "", engine: "", grant: nil, objects: "") }
  }

  /// It is committed, so that the password stops working even if the statements fail.
  func forbidLogin(_ connection: PostgreSQLConnection) throws(PostgreSQLError) -> LoginChange {
    if identifier.isEmpty { return .done }
    let lockNotAvailable = "55P03"
    do throws(PostgreSQLError) {
      let result = try connection.attempt("ALTER ROLE \(identifier) NOLOGIN; COMMIT")
      return (try? result.get()) == nil ? .refused : .done
    } catch {
      if error.sqlState == lockNotAvailable { return .blocked }
      throw error
    }
  }

  /// - Parameter earlier: what the last attempt has left.
  /// - Returns: the sessions that may still be open.
  func endSessions(
    of username: String, after earlier: OpenSessions?, _ connection: PostgreSQLConnection
  ) throws(PostgreSQLError) -> OpenSessions? {
    // After a dump was restored, the OID of a dropped user can be that of another.
    let sessions = "FROM pg_stat_activity WHERE usesysid = \(oid)" + (identifier.isEmpty ? " AND usename IS NULL" : "")
    // An engine's role with NOINHERIT has to become the user. If the grant is refused, another right may do.
    let preparations = grant.map { ["\($0); ", "\($0); SET LOCAL ROLE \(identifier); ", ""] } ?? [""]
    var refusal: PostgreSQLError?
    func find() throws(PostgreSQLError) -> (own: [Int64], undecided: [Int64]) {
      switch try connection.inspect("SELECT pid \(sessions)") {
      case .success(let rows): return (rows.compactMap { ($0.first ?? nil).flatMap { Int64($0) } }, [])
      case .failure(let error):
        refusal = error
        return ([], [])
      }
    }
    let user = OpenSessions(username: username, userNumber: Int64(oid))
    let timeout = earlier == nil ? OpenSessions.timeout : OpenSessions.laterTimeout
    let remaining = try user.ending(within: timeout, find) { (_) throws(PostgreSQLError) in
      var reason = ""
      for preparation in preparations {
        guard
          case .failure(let error) = try connection.inspect(
            "\(preparation)SELECT pg_terminate_backend(pid) \(sessions)")
        else { return nil }
        reason = error.message
      }
      return "the connection's user needs the role pg_signal_backend, and EXECUTE on pg_terminate_backend: " + reason
    }
    if let refusal {
      return user.with(because: "the connection's user needs SELECT on pg_stat_activity: \(refusal.message)")
    }
    // The right to end a session can go with its user, but that is not why a session that hangs is still there.
    guard let remaining, let earlier, Set(remaining.ids).isSubset(of: earlier.ids), !earlier.ids.isEmpty else {
      return remaining
    }
    return remaining.with(remaining.ids, because: earlier.reason)
  }
}

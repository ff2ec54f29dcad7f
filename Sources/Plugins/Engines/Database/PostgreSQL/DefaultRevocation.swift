internal import PostgreSQL
internal import Primitives

/// Deletes a user whose role has no revocation statements: revokes its privileges, then drops it. A user that cannot be
/// dropped loses its login.
///
/// Starts in an open transaction and ends it. The server does everything in one statement. Separate statements would
/// cost a round trip each, while other transactions wait for the same rows.
struct DefaultRevocation {
  let user: String
  let connection: Connection
  let timeout: TimeSpan

  func run() throws(PostgreSQLError) {
    do throws(PostgreSQLError) {
      if try userExists() { try connection.execute(Self.block, timeout: timeout) }
      try connection.execute("COMMIT", timeout: timeout)
    } catch {
      if connection.isUsable { _ = try? connection.execute("ROLLBACK", timeout: timeout) }
      if error.sqlState == Self.dependentObjects, connection.isUsable { forbidLogin() }
      throw error
    }
  }

  /// PostgreSQL's error code for a user that owns objects or has privileges that could not be revoked.
  private static let dependentObjects = "2BP01"

  /// Such a user stays until an operator acts, and its password must not work that long. An error here would hide why
  /// the user stays. The next attempt of the revocation repeats the statement.
  private func forbidLogin() {
    _ = try? connection.execute("ALTER ROLE \(PostgreSQLPlugin.identifier(user)) NOLOGIN", timeout: timeout)
  }

  /// Whether the user exists. If so, this also sets two parameters for `block`, until the end of the transaction: the
  /// username, so that no statement contains it, and a search path on which names mean the system's objects, even if
  /// others have created objects with the same names.
  private func userExists() throws(PostgreSQLError) -> Bool {
    try !connection.execute(
      """
      SELECT pg_catalog.set_config('coffer.revoked_user', $1::text, true),
        pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true)
      FROM pg_catalog.pg_roles WHERE rolname OPERATOR(pg_catalog.=) $1::text
      """, [user], timeout: timeout
    ).isEmpty
  }

  /// Errors of single steps are ignored, because the engine's user may lack the right to revoke some privileges. If a
  /// privilege remains, dropping the user fails. Conflicts with other transactions, lost connections and a lack of
  /// resources are raised, because a retry can succeed. DROP OWNED runs only if the user owns no objects in this
  /// database, so it only revokes privileges.
  private static let block = """
    DO $block$
    DECLARE
      who CONSTANT text := current_setting('coffer.revoked_user');
      role CONSTANT oid := (SELECT oid FROM pg_roles WHERE rolname = who);
      here CONSTANT oid := (SELECT oid FROM pg_database WHERE datname = current_database());
      schemas CONSTANT text[] := ARRAY(
        SELECT n.nspname::text FROM pg_shdepend d
        JOIN pg_class c ON c.oid = d.objid JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE d.refclassid = 'pg_authid'::regclass AND d.refobjid = role AND d.deptype = 'a'
        AND d.classid = 'pg_class'::regclass AND d.dbid = here
        UNION SELECT 'public');
      steps text[] :=
        ARRAY(SELECT format('REVOKE ALL PRIVILEGES ON ALL TABLES IN SCHEMA %I FROM %I', s, who) FROM unnest(schemas) s)
        || ARRAY(SELECT format('REVOKE USAGE ON SCHEMA %I FROM %I', s, who) FROM unnest(schemas) s)
        || format('REVOKE ALL PRIVILEGES ON ALL SEQUENCES IN SCHEMA public FROM %I', who)
        || format('REVOKE CONNECT ON DATABASE %I FROM %I', current_database(), who);
      step text;
    BEGIN
      IF NOT EXISTS (
        SELECT 1 FROM pg_shdepend
        WHERE refclassid = 'pg_authid'::regclass AND refobjid = role AND deptype = 'o' AND dbid IN (0, here)
      ) THEN
        steps := steps || format('DROP OWNED BY %I', who);
      END IF;
      FOREACH step IN ARRAY steps LOOP
        BEGIN
          EXECUTE step;
        EXCEPTION WHEN OTHERS THEN
          IF left(SQLSTATE, 2) IN ('08', '40', '53', '57') OR SQLERRM LIKE 'tuple concurrently %' THEN
            RAISE;
          END IF;
        END;
      END LOOP;
      EXECUTE format('DROP ROLE IF EXISTS %I', who);
    END
    $block$
    """
}

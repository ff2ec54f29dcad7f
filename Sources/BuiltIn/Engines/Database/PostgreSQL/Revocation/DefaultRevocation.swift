internal import PostgreSQL
internal import Primitives

/// The statement for a role without revocation statements. It revokes the user's privileges, then drops the user.
///
/// The server does everything in one statement. Separate statements would cost a round trip each, while other
/// transactions wait for the same rows.
enum DefaultRevocation {
  static func statement(for user: String) -> String {
    PostgreSQLConnection.safeSearchPath + "DO " + PostgreSQLText.literal(block(user))
  }

  /// Errors of single steps are ignored, because the engine's user may lack the right to revoke some privileges. If a
  /// privilege remains, dropping the user fails. Conflicts with other transactions, their locks, lost connections and
  /// a lack of resources are raised, because a retry can succeed. DROP OWNED runs only if the user owns no objects
  /// in this database, so it only revokes privileges.
  private static func block(_ user: String) -> String {
    """
    DECLARE
      who CONSTANT text := \(PostgreSQLText.literal(user));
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
      IF role IS NULL THEN
        RETURN;
      END IF;
      IF NOT EXISTS (SELECT 1 FROM \(RevokedRole.objects(of: "role"))) THEN
        steps := steps || format('DROP OWNED BY %I', who);
      END IF;
      FOREACH step IN ARRAY steps LOOP
        BEGIN
          EXECUTE step;
        EXCEPTION WHEN OTHERS THEN
          IF left(SQLSTATE, 2) IN ('08', '40', '53', '57') OR SQLSTATE = '55P03'
            OR SQLERRM LIKE 'tuple concurrently %' THEN
            RAISE;
          END IF;
        END;
      END LOOP;
      EXECUTE format('DROP ROLE IF EXISTS %I', who);
    END
    """
  }
}

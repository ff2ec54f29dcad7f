internal import Primitives

/// The PostgreSQL role that holds the rights of an application. Its database users are members of it.
struct PostgreSQLRole {
  let name: String

  /// The part of the name that PostgreSQL compares. It ignores all after 63 bytes.
  var significantName: String { String(decoding: name.utf8.prefix(63), as: UTF8.self) }

  var identifier: String { "\"\(name.replacing("\"", with: "\"\""))\"" }

  /// Creates the role without any rights, and leaves an existing one as it is. If two logins do this at once, the
  /// second waits for the first one's commit, and gets `unique_violation` instead of `duplicate_object`.
  var creation: String {
    Self.block(
      "BEGIN CREATE ROLE \(identifier) NOLOGIN; EXCEPTION WHEN duplicate_object OR unique_violation THEN NULL; END")
  }

  /// The role that the users of an application act as if they get roles of other applications. A session acts as one
  /// role, which then needs all rights. This one cannot have them, because its own members would inherit them.
  var withSharedRoles: PostgreSQLRole {
    let suffix = "+shared"
    var stem = name.unicodeScalars
    while String(stem).utf8.count + suffix.utf8.count > 63 { stem.removeLast() }
    return PostgreSQLRole(name: String(stem) + suffix)
  }

  /// Creates the role if necessary, and makes it a member of exactly these roles.
  /// - Parameter beneficiary: gets all rights on what this role creates.
  func combination(of roles: [PostgreSQLRole], beneficiary: PostgreSQLRole?) -> String {
    let wanted = roles.map(\.literal).joined(separator: ", ")
    var steps = [
      // PostgreSQL fails if two transactions change the same membership or default privileges.
      "PERFORM pg_advisory_xact_lock(hashtext(\(literal)))",
      "IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = \(literal)) THEN CREATE ROLE \(identifier) NOLOGIN; END IF",
      "FOR former IN SELECT r.rolname FROM pg_auth_members m JOIN pg_roles r ON r.oid = m.roleid "
        + "JOIN pg_roles u ON u.oid = m.member WHERE u.rolname = \(literal) "
        + "AND r.rolname <> ALL (ARRAY[\(wanted)]::name[]) "
        + "LOOP EXECUTE format('REVOKE %I FROM %I', former, \(literal)); END LOOP",
      "GRANT \(roles.map(\.identifier).joined(separator: ", ")) TO \(identifier)",
    ]
    if let beneficiary {
      // Only members can change the default privileges of a role.
      steps.append("GRANT \(identifier) TO CURRENT_USER")
      steps += ["SCHEMAS", "TABLES", "SEQUENCES"].map {
        "ALTER DEFAULT PRIVILEGES FOR ROLE \(identifier) GRANT ALL ON \($0) TO \(beneficiary.identifier)"
      }
    }
    return Self.block("DECLARE former name; BEGIN \(steps.joined(separator: "; ")); END")
  }

  private var literal: String { "E'\(name.replacing("\\", with: "\\\\").replacing("'", with: "''"))'" }

  private static func block(_ code: String) -> String {
    // A name must not end the quoted block.
    var tag = "$role$"
    while code.contains(tag) { tag = "$_" + tag.dropFirst() }
    return "DO \(tag) \(code) \(tag);"
  }
}

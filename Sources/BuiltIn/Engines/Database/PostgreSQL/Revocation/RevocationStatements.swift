internal import PostgreSQL
internal import Primitives
internal import SecretMemory

/// Runs the revocation statements of a role, or the default, in one transaction.
struct RevocationStatements {
  private static let undefinedObject: String = "42704"
  /// The errors of statements that control the transaction, and so cannot run in a block.
  private static let transactionControl: StringSet = ["0A000", "25001", "2D000"]

  let isDefault: Bool
  private let user: UserDeletion
  private let statements: [String]
  private let namesUser: Bool

  init(_ user: UserDeletion) {
    let name = PostgreSQLUsername.truncated(user.name)
    let custom = StatementText.statements(user.statements)
    self.user = user
    isDefault = custom.isEmpty
    namesUser = custom.contains { Placeholder.name.isIn($0) || Placeholder.username.isIn($0) }
    statements =
      custom.isEmpty
      ? [DefaultRevocation.statement(for: name)]
      : custom.map { PlaceholderValues(name: name).fill($0).withBytes { String(decoding: $0, as: UTF8.self) } }
  }

  func run(_ connection: PostgreSQLConnection) throws(PostgreSQLError) {
    let found = try RevokedRole.find(user.name, connection)
    if !user.hasLease, try found.get()?.objects.isEmpty == false {
      throw PostgreSQLError(.usage, "the user owns objects, so it stays: run REASSIGN OWNED, and drop the user")
    }
    let role = try? found.get()
    if user.isOwn, let role, try runWithMembership(in: role, connection) { return }
    for statement in statements + ["COMMIT"] {
      guard case .failure(var error) = try connection.attempt(statement) else { continue }
      // Somebody has dropped the user by hand.
      if user.isOwn, namesUser, error.sqlState == Self.undefinedObject,
        case .success(nil) = try RevokedRole.find(user.name, connection)
      {
        return
      }
      if !isDefault, role?.objects.isEmpty == false {
        error.detail = (error.detail.map { $0 + " " } ?? "") + "The user owns objects: begin with REASSIGN OWNED."
      }
      throw error
    }
  }

  /// The membership must not let statements drop data that they could not drop without it. Their text cannot tell that,
  /// so their effect decides, before the commit. They run in a block, in which PostgreSQL refuses a COMMIT of their own.
  /// - Returns: false if nothing has changed, and the statements have to run without the membership.
  private func runWithMembership(in role: RevokedRole, _ connection: PostgreSQLConnection) throws(PostgreSQLError)
    -> Bool
  {
    guard let grant = role.grant, case .success = try connection.attempt(grant) else { return false }
    let block = "BEGIN " + statements.map { "EXECUTE \(PostgreSQLText.literal($0)); " }.joined() + "END"
    if case .failure(let error) = try connection.attempt("DO " + PostgreSQLText.literal(block)) {
      if Self.transactionControl.contains(error.sqlState) { return false }
      throw error
    }
    let hasLostObjects =
      role.objects.isEmpty
      ? "false"
      : "EXISTS (SELECT FROM (VALUES \(role.objects)) AS owned(catalogue, id) WHERE pg_describe_object(catalogue, id, 0) IS NULL)"
    let ending = """
      DECLARE
        remaining CONSTANT name := (SELECT rolname FROM pg_roles WHERE oid = \(role.oid));
      BEGIN
        IF \(hasLostObjects) THEN
          RAISE 'the statements would drop objects of the user';
        END IF;
        IF remaining IS NOT NULL THEN
          EXECUTE format('REVOKE %I FROM CURRENT_USER', remaining);
        END IF;
      END
      """
    let result = try connection.attempt(
      PostgreSQLConnection.safeSearchPath
        + "SET LOCAL ROLE \(role.engine); DO \(PostgreSQLText.literal(ending)); COMMIT")
    return (try? result.get()) != nil
  }
}

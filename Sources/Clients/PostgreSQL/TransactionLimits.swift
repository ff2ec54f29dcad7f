internal import Primitives

/// Makes the server end a transaction's statements before the client stops waiting for them. The limits are set in each
/// transaction, because poolers keep no settings between transactions.
struct TransactionLimits {
  private static let statement: String = "statement_timeout"
  private static let lock: String = "lock_timeout"
  private static let idleness: String = "idle_in_transaction_session_timeout"

  /// The session's own limits in milliseconds, where 0 is none. Servers that only speak the protocol lack some.
  private var own: StringMap<Int64> = [statement: 0, lock: 0, idleness: 0]

  /// Asks the server in advance. A query at the start of a transaction would forbid `SET TRANSACTION` after it.
  init(of connection: PostgreSQLConnection, timeout: TimeSpan) throws(PostgreSQLError) {
    let names = own.keys.sorted().map { "'\($0)'" }.joined(separator: ", ")
    do throws(PostgreSQLError) {
      let rows = try connection.execute(
        "SELECT name, setting FROM pg_catalog.pg_settings WHERE name IN (\(names))", timeout: timeout)
      own = [:]
      for row in rows where row.count == 2 { own[row[0] ?? ""] = row[1].flatMap { Int64($0) } }
    } catch {
      if !connection.isUsable { throw error }
    }
  }

  /// The statements to append to `BEGIN`. They keep a limit that is stricter already.
  func statements(timeout: TimeSpan, lockTimeout: TimeSpan?) -> String {
    // The server's error names the cause, and leaves no doubt about the outcome, so it should come first.
    let statementTimeout = TimeSpan(nanoseconds: timeout.nanoseconds - timeout.nanoseconds / 30)
    return set(Self.statement, statementTimeout) + set(Self.idleness, timeout)
      + (lockTimeout.map { set(Self.lock, $0) } ?? "")
  }

  private func set(_ name: String, _ limit: TimeSpan) -> String {
    let milliseconds = max(1, limit.nanoseconds / 1_000_000)
    guard let current = own[name], current == 0 || current > milliseconds else { return "" }
    return "; SET LOCAL \(name) = \(milliseconds)"
  }
}

internal import Primitives

/// Why a PostgreSQL operation failed. Messages come from the server or libpq. They contain no passwords, unless the
/// statement did: the server may quote it.
package struct PostgreSQLError: Error, Sendable, Equatable, CustomStringConvertible {
  package enum Kind: Sendable, Equatable {
    /// The connection could not be opened or broke. The outcome of the statement is unknown.
    case connection
    /// The server did not respond in time.
    case timeout
    /// The server returned an error, with its five-character SQLSTATE (PostgreSQL documentation, appendix A).
    case server(sqlState: String)
    /// Invalid arguments or settings.
    case usage
  }

  package let kind: Kind
  package let message: String
  /// The server's DETAIL. It can quote the values of a row.
  package var detail: String?
  package internal(set) var loginFailure: LoginFailure.Reason?

  package init(_ kind: Kind, _ message: String) {
    self.kind = kind
    self.message = message
  }

  package var sqlState: String { if case .server(let state) = kind { state } else { "" } }

  /// Whether the transaction failed because of a concurrent one and can be retried at once: serialisation failures,
  /// deadlocks, and concurrent updates of catalogue rows, which have no error code of their own.
  package var isCollision: Bool {
    ["40001", "40P01"].contains(sqlState) || sqlState == "XX000" && message.hasPrefix("tuple concurrently ")
  }

  package var description: String {
    if case .server(let state) = kind { return "ERROR: \(message) (SQLSTATE \(state))" }
    return message
  }
}

internal import CMariaDB
internal import Primitives

/// Why a MySQL operation failed. Messages come from the server or libmariadb. They contain no passwords, unless the
/// statement did: the server may quote it.
package struct MySQLError: Error, Sendable, Equatable, CustomStringConvertible {
  package enum Kind: Sendable, Equatable {
    /// The connection could not be opened or broke. The outcome of the statement is unknown.
    case connection
    /// The server returned an error, with its number and its five-character SQLSTATE.
    case server(code: Int, sqlState: String)
    /// The library is missing, or a setting is invalid.
    case usage
  }

  package let kind: Kind
  package let message: String

  package init(_ kind: Kind, _ message: String) {
    self.kind = kind
    self.message = message
  }

  /// 0 for errors that do not come from the server.
  package var code: Int { if case .server(let code, _) = kind { code } else { 0 } }

  package var description: String {
    if case .server(let code, let state) = kind { return "Error \(code) (\(state)): \(message)" }
    return message
  }
}

extension MySQLError {
  /// The last error of a connection in libmariadb.
  /// - Parameter end: the time limit of the operation.
  init(of handle: OpaquePointer, until end: Deadline) {
    let code = Int(coffer_mariadb_error_code(handle))
    let message = coffer_mariadb_error_message(handle).map { String(cString: $0) } ?? ""
    // The library's own numbers.
    if code == 0 || (2000...2999).contains(code) || (5000...5999).contains(code) {
      // The library's text for a timeout does not say that it is one.
      let isLate = end.hasPassed
      self.init(.connection, isLate ? "timeout: the server does not respond" : message)
    } else {
      let state = coffer_mariadb_sql_state(handle).map { String(cString: $0) } ?? ""
      self.init(.server(code: code, sqlState: state), message)
    }
  }
}

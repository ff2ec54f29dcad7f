internal import CMariaDB
internal import Primitives

/// Loads libmariadb for the first connection. Servers without MySQL do not need it.
package enum MariaDBLibrary {
  // Global because libraries belong to the process.
  private static let failure: MySQLError? = coffer_mariadb_load().map { reason in
    MySQLError(.usage, "libmariadb is missing; install Debian's package libmariadb3 (\(String(cString: reason)))")
  }

  /// Must succeed before anything else of `CMariaDB` is called.
  package static func load() throws(MySQLError) { if let failure { throw failure } }
}

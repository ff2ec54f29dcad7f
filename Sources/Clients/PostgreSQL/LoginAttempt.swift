internal import CPostgreSQL
package import Primitives

/// The result of logging in to PostgreSQL to find out whether a password is correct.
package enum LoginAttempt: Sendable {
  case accepted
  /// The login succeeded without the password, because the server trusts the client's address or certificate.
  case passwordNotUsed
  case wrongPassword
  /// The server refused the login because of `pg_hba.conf`, or because the role lacks the LOGIN attribute.
  case notAdmitted
  case failed(PostgreSQLError)

  package init(_ settings: ConnectionSettings, timeout: TimeSpan) {
    do throws(PostgreSQLError) {
      let handle = try ConnectionAttempt.connect(settings, timeout: timeout, showsOnlyCodes: true)
      defer { PQfinish(handle) }
      self = PQconnectionUsedPassword(handle) == 1 ? .accepted : .passwordNotUsed
    } catch {
      // libpq has no function for the SQLSTATE of a failed login, so search the error message. The message has one code
      // for each connection attempt, with TLS and without.
      let words = StringSet(error.message.split(separator: " ").map(String.init))
      if words.contains("28P01") {
        self = .wrongPassword
      } else if words.contains("42501") {
        // PostgreSQL checks the right to connect to the database after the password, so the password was correct.
        self = .accepted
      } else {
        self = words.contains("28000") ? .notAdmitted : .failed(error)
      }
    }
  }
}

internal import CPostgreSQL
package import Primitives

/// What a login says about its password.
package enum LoginAttempt: Sendable {
  case accepted
  /// The server trusts the address or the certificate.
  case passwordNotUsed
  case wrongPassword
  /// By `pg_hba.conf`, or because the role has no LOGIN.
  case notAdmitted
  case failed(PostgreSQLError)

  package init(_ settings: ConnectionSettings, timeout: TimeSpan) {
    do throws(PostgreSQLError) {
      let handle = try ConnectionAttempt.connect(settings, timeout: timeout, showsOnlyCodes: true)
      defer { PQfinish(handle) }
      self = PQconnectionUsedPassword(handle) == 1 ? .accepted : .passwordNotUsed
    } catch {
      // libpq has no function for the SQLSTATE of a failed login. It lists one for each attempt, with TLS and without.
      let words = StringSet(error.message.split(separator: " ").map(String.init))
      if words.contains("28P01") {
        self = .wrongPassword
      } else if words.contains("42501") {
        // The right to connect to the database is checked after the password.
        self = .accepted
      } else {
        self = words.contains("28000") ? .notAdmitted : .failed(error)
      }
    }
  }
}

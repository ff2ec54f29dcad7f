internal import Primitives

/// Why a server has refused a login. libpq has no function for the fields of such an error, so they come from its
/// verbose format: `SEVERITY:  SQLSTATE: message`, and a last line with the server's routine.
package struct LoginFailure: Sendable, Equatable {
  package enum Reason: Sendable {
    case wrongPassword
    /// Another system, such as a directory, has not confirmed the password.
    case unconfirmedPassword
    /// A pooler has not accepted the password, and may have asked a directory about it.
    case refusedByPooler
    /// Because of `pg_hba.conf`, or because the role lacks the LOGIN attribute.
    case notAdmitted
    /// PostgreSQL checks the right to connect to the database after the password, so that was correct.
    case noRightToDatabase
  }

  let reason: Reason?
  /// In libpq's usual format.
  let message: String

  init(verbose text: String, hasSentPassword: Bool) {
    var codes: StringSet = []
    var isOfAuthentication = false
    var lines: [String] = []
    for line in text.split(separator: "\n").map(String.init) {
      if let location = line.after(prefix: "LOCATION:  ") {
        isOfAuthentication = isOfAuthentication || location.hasPrefix("auth_failed,")
        continue
      }
      let parts = line.split(separator: ":  ", maxSplits: 1).map(String.init)
      guard parts.count == 2, parts[1].utf8.dropFirst(5).starts(with: ": ".utf8) else {
        lines.append(line)
        continue
      }
      codes.insert(String(parts[1].prefix(5)))
      lines.append(parts[0] + ":  " + parts[1].dropFirst(7))
    }
    message = lines.joined(separator: "\n")
    if codes.contains("28P01") {
      reason = .wrongPassword
    } else if codes.contains("42501") {
      reason = .noRightToDatabase
    } else if codes.contains("28000") {
      reason = hasSentPassword && isOfAuthentication ? .unconfirmedPassword : .notAdmitted
    } else {
      // PgBouncer has this one code for all its errors, also for a database that is starting. It has no translations.
      let isRefused = hasSentPassword && codes.contains("08P01") && message.contains("authentication failed")
      reason = isRefused ? .refusedByPooler : nil
    }
  }

  var refusesPassword: Bool { reason == .wrongPassword || reason == .unconfirmedPassword }

  var error: PostgreSQLError {
    var error = PostgreSQLError(.connection, libpq: message)
    error.loginFailure = reason
    return error
  }
}

internal import CPostgreSQL
internal import Primitives

/// Prepares the connection URLs that operators write for libpq.
enum ConnectionURL {
  private static let schemes = ["postgresql://", "postgres://"]

  static func isURL(_ text: String) -> Bool { schemes.contains { text.hasPrefix($0) } }

  /// Trims whitespace, for example a newline from a file, and escapes each `@` in the username and password. The last
  /// `@` precedes the host, but libpq would use the first one.
  static func normalized(_ text: String) -> String {
    let text = String(text.unicodeScalars.trimming(while: isSpace))
    guard let scheme = schemes.first(where: { text.hasPrefix($0) }) else { return text }
    let rest = text.utf8.dropFirst(scheme.utf8.count)
    let authority = rest.prefix { $0 != UInt8(ascii: "/") && $0 != UInt8(ascii: "?") }
    guard let last = authority.lastIndex(of: UInt8(ascii: "@")) else { return text }
    let user = authority[..<last].flatMap { $0 == UInt8(ascii: "@") ? Array("%40".utf8) : [$0] }
    return scheme + String(decoding: user, as: UTF8.self) + String(decoding: text.utf8[last...], as: UTF8.self)
  }

  private static func isSpace(_ scalar: Unicode.Scalar) -> Bool {
    scalar.properties.isWhitespace || scalar == "\u{FEFF}"
  }

  /// Refuses a port that is not a number. If a `/` or `?` in the password is not escaped, libpq uses the text before it
  /// as the port and would include it in error messages. Also refuses Kerberos in a build without it.
  static func check(_ settings: ConnectionSettings) throws(PostgreSQLError) {
    let ports = (settings["port"] ?? "").utf8
    guard ports.allSatisfy({ $0.isASCIIDigit || $0 == UInt8(ascii: ",") }) else {
      throw PostgreSQLError(
        .usage,
        "cannot parse the connection URL: the port is not a number; escape special characters in username and "
          + "password, or use {{username}} and {{password}}")
    }
    // libpq would only say that there is no credential cache.
    if settings["gssencmode"] == "require", let refusal = coffer_postgresql_kerberos_refusal() {
      throw PostgreSQLError(.usage, "gssencmode=require needs Kerberos; \(String(cString: refusal))")
    }
  }
}

internal import Primitives

/// Generates usernames for PostgreSQL, which truncates names to 63 bytes.
struct PostgreSQLUsername: Sendable {
  private static let defaultTemplate =
    #"{{ printf "v-%s-%s-%s-%s" (.DisplayName | truncate 8) (.RoleName | truncate 8) (random 20) (unix_time) }}"#
  private static let maxBytes = 63

  private let template: UsernameTemplate

  /// - Parameter text: the template. Empty for the default one.
  init(template text: String, random: RandomSource) throws(DatabaseError) {
    template = try UsernameTemplate(text, fallback: Self.defaultTemplate, random: random)
  }

  /// Refuses a template whose names differ only after the part that PostgreSQL keeps. Only the first user could be
  /// created.
  func check() throws(DatabaseError) {
    let names = try [0, 1_000_000_000].map { (seconds) throws(DatabaseError) in
      try username(
        for: UsernameSubject(displayName: "token", roleName: "role", now: Timestamp(seconds: seconds)))
    }
    if names[0] != names[1], Self.truncated(names[0]) == Self.truncated(names[1]) {
      throw DatabaseError(
        "invalid username template: PostgreSQL keeps the first \(Self.maxBytes) characters of a name, and what makes "
          + "names differ comes behind them")
    }
  }

  func username(for subject: UsernameSubject) throws(DatabaseError) -> String { try template.username(for: subject) }

  /// Whether a name ends like those of the default template, with 20 random characters and a time.
  static func isDefault(_ name: String) -> Bool {
    let parts = Array(name.utf8.split(separator: UInt8(ascii: "-"), omittingEmptySubsequences: false).reversed())
    return name.hasPrefix(DatabaseMount.usernamePrefix) && parts.count >= 5 && parts[1].count == 20
      && parts[0].count == 10
      && UInt64(Substring(parts[0])) != nil
  }

  /// The name as the server stores it. PostgreSQL truncates names in statements and at login in the same way.
  static func truncated(_ name: String) -> String {
    if name.utf8.count <= maxBytes { return name }
    var bytes = Array(name.utf8.prefix(maxBytes))
    // Do not cut a character in two.
    while !bytes.isEmpty, String(validating: bytes, as: UTF8.self) == nil { bytes.removeLast() }
    return String(decoding: bytes, as: UTF8.self)
  }
}

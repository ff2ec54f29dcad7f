internal import Primitives

/// Quotes values for statements that take no parameters.
enum PostgreSQLText {
  /// It means the same whatever `standard_conforming_strings` is.
  static func literal(_ text: String) -> String {
    // A quote followed by a combining accent is one `Character`, but still a quote for PostgreSQL.
    "E'" + String(decoding: text.utf8.flatMap { "'\\".utf8.contains($0) ? [$0, $0] : [$0] }, as: UTF8.self) + "'"
  }
}

internal import Primitives

/// Quotes values for statements that take no parameters.
enum PostgreSQLText {
  static func identifier(_ name: String) -> String { "\"" + doubling("\"", in: name) + "\"" }

  /// It means the same whatever `standard_conforming_strings` is.
  static func literal(_ text: String) -> String { "E'" + doubling("'\\", in: text) + "'" }

  /// Compares bytes: a quote followed by a combining accent is one `Character`, but still a quote for PostgreSQL.
  private static func doubling(_ special: String, in text: String) -> String {
    String(decoding: text.utf8.flatMap { special.utf8.contains($0) ? [$0, $0] : [$0] }, as: UTF8.self)
  }
}

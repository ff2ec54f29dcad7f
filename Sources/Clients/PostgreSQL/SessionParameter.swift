internal import Primitives

/// A server parameter, such as `search_path`, that is set in each transaction. libpq can set it at the start of a
/// session only with `options`, which connection poolers refuse. Poolers also do not keep settings between
/// transactions.
package struct SessionParameter: Sendable, Equatable {
  package let name: String
  package let value: String

  /// The statement that sets the parameter, to be appended to `BEGIN`.
  var statement: String { "; SELECT pg_catalog.set_config(\(Self.literal(name)), \(Self.literal(value)), true)" }

  /// An escape string constant. Its meaning does not depend on the server's setting for backslashes.
  private static func literal(_ text: String) -> String {
    var out = "E'"
    for scalar in text.unicodeScalars {
      if scalar == "'" || scalar == "\\" { out.unicodeScalars.append(scalar) }
      out.unicodeScalars.append(scalar)
    }
    return out + "'"
  }
}

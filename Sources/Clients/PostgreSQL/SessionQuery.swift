internal import Primitives

/// Splits a connection URI into the part that libpq supports and session parameters such as `search_path`, which other
/// drivers accept in the query.
struct SessionQuery {
  private(set) var uri: String
  private(set) var parameters: [SessionParameter] = []

  /// Settings of the pgx driver, which the server does not know.
  private static let ignored: StringSet = [
    "default_query_exec_mode", "statement_cache_capacity", "description_cache_capacity", "statement_cache_mode",
  ]
  private static let libpqKeywords = StringSet((ConnectionSettings.parse("") ?? [:]).keys)

  /// - Throws: `.usage` for an invalid parameter name.
  init(uri: String) throws(PostgreSQLError) {
    self.uri = uri
    guard ConnectionURL.isURL(uri), let mark = uri.utf8.firstIndex(of: UInt8(ascii: "?")) else { return }
    var libpqParameters: [Substring] = []
    for part in uri[uri.utf8.index(after: mark)...].split(separator: "&") {
      let name = part.prefix { $0 != "=" }
      // libpq accepts the old name `ssl` in a URI.
      if Self.libpqKeywords.contains(String(name)) || name == "ssl" {
        libpqParameters.append(part)
      } else if !Self.ignored.contains(String(name)) {
        parameters.append(try Self.parameter(name, part.dropFirst(name.count + 1)))
      }
    }
    self.uri = uri[..<mark] + (libpqParameters.isEmpty ? "" : "?" + libpqParameters.joined(separator: "&"))
  }

  private static func parameter(_ name: Substring, _ value: Substring) throws(PostgreSQLError) -> SessionParameter {
    let isName =
      !name.isEmpty
      && name.utf8.allSatisfy { $0 == UInt8(ascii: "_") || $0 == UInt8(ascii: ".") || $0.isASCIIAlphanumeric }
    guard isName, let bytes = PercentEncoding.decodeBytes(Array(value.utf8)),
      let text = String(validating: bytes, as: UTF8.self), !bytes.contains(0)
    else {
      throw PostgreSQLError(.usage, "cannot parse the connection URL: a query parameter has no valid name or value")
    }
    return SessionParameter(name: String(name), value: text)
  }

}

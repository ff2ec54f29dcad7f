internal import Primitives

/// Checks the form of a search filter (RFC 4515). As in libldap, a single comparison needs no brackets, and white space
/// may stand between filters.
struct FilterSyntax {
  private static let maxDepth = 100
  private static let open = UInt8(ascii: "(")
  private static let close = UInt8(ascii: ")")

  private struct Problem: Error { let reason: String }

  private var rest: ArraySlice<UInt8>

  /// Nil if the filter is valid.
  static func problem(in filter: String) -> String? {
    var syntax = FilterSyntax(rest: Array(filter.utf8)[...])
    do throws(Problem) {
      if syntax.rest.first == open { try syntax.filter(depth: 0) } else { try syntax.comparison() }
    } catch { return error.reason }
    if syntax.rest.isEmpty { return nil }
    return syntax.rest.first == close ? "a \"(\" is missing" : "there is more after its end; join filters with (&…)"
  }

  /// Begins at an opening bracket.
  private mutating func filter(depth: Int) throws(Problem) {
    if depth > Self.maxDepth { throw Problem(reason: "it is nested too deeply") }
    rest = rest.dropFirst()
    skipSpace()
    if let operation = rest.first, "&|!".utf8.contains(operation) {
      rest = rest.dropFirst()
      skipSpace()
      var count = 0
      while rest.first == Self.open {
        try filter(depth: depth + 1)
        count += 1
      }
      if operation == UInt8(ascii: "!"), count != 1 { throw Problem(reason: "\"!\" needs exactly one filter") }
    } else {
      try comparison()
    }
    guard rest.popFirst() == Self.close else { throw Problem(reason: "a bracket is missing") }
    skipSpace()
  }

  private mutating func comparison() throws(Problem) {
    let name = rest.prefix { Self.isNameByte($0) }
    rest = rest.dropFirst(name.count)
    if let first = rest.first, "<>~".utf8.contains(first) { rest = rest.dropFirst() }
    guard !name.isEmpty, rest.popFirst() == UInt8(ascii: "=") else {
      throw Problem(reason: "a comparison must have the form (ATTRIBUTE=VALUE)")
    }
    while let byte = rest.first, byte != Self.close {
      rest = rest.dropFirst()
      if byte == Self.open { throw Problem(reason: "a \")\" is missing, or a \"(\" in a value must be \\28") }
      guard byte == UInt8(ascii: "\\") else { continue }
      // RFC 1960 escapes the character itself.
      if let next = rest.first, "()*\\".utf8.contains(next) {
        rest = rest.dropFirst()
      } else if rest.prefix(2).count(where: { "0123456789abcdefABCDEF".utf8.contains($0) }) != 2 {
        throw Problem(reason: "a backslash in a value must be \\5c")
      }
    }
  }

  /// Of attributes with their options and matching rules.
  private static func isNameByte(_ byte: UInt8) -> Bool {
    (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20) || "0123456789-_.;:".utf8.contains(byte)
  }

  private mutating func skipSpace() { rest = rest.drop { " \t\r\n".utf8.contains($0) } }
}

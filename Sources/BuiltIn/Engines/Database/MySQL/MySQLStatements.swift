internal import Primitives

/// Splits a text into statements. MySQL's protocol runs one at a time.
enum MySQLStatements {
  /// The statements of all texts, without those that are empty. A semicolon in quotes or in a comment does not end a
  /// statement.
  static func split(_ texts: [String]) -> [String] { texts.flatMap { split($0) } }

  private static func split(_ text: String) -> [String] {
    let bytes = Array(text.utf8)
    var statements: [String] = []
    var start = 0
    var position = 0
    func append(until end: Int) {
      let statement = String(decoding: bytes[start..<end], as: UTF8.self).trimmingWhitespace()
      if !statement.isEmpty { statements.append(statement) }
    }
    while position < bytes.count {
      if bytes[position] == UInt8(ascii: ";") {
        append(until: position)
        start = position + 1
      }
      position = end(ofItemAt: position, in: bytes)
    }
    append(until: bytes.count)
    return statements
  }

  /// The position after a quoted text, a comment, or a single byte.
  private static func end(ofItemAt start: Int, in bytes: [UInt8]) -> Int {
    let next = start + 1 < bytes.count ? bytes[start + 1] : 0
    switch bytes[start] {
    case UInt8(ascii: "'"), UInt8(ascii: "\""), UInt8(ascii: "`"): return endOfQuotes(at: start, in: bytes)
    case UInt8(ascii: "#"): return endOfLine(start, bytes)
    // Two dashes begin a comment only if whitespace follows.
    case UInt8(ascii: "-") where next == UInt8(ascii: "-") && (start + 2 >= bytes.count || bytes[start + 2] <= 0x20):
      return endOfLine(start, bytes)
    case UInt8(ascii: "/") where next == UInt8(ascii: "*"):
      var position = start + 2
      while position + 1 < bytes.count, bytes[position] != UInt8(ascii: "*") || bytes[position + 1] != UInt8(ascii: "/")
      {
        position += 1
      }
      return min(position + 2, bytes.count)
    default: return start + 1
    }
  }

  /// Two quotes in a row need no attention: they end one quoted text and begin the next.
  private static func endOfQuotes(at start: Int, in bytes: [UInt8]) -> Int {
    let quote = bytes[start]
    var position = start + 1
    while position < bytes.count, bytes[position] != quote {
      let isEscape = bytes[position] == UInt8(ascii: "\\") && quote != UInt8(ascii: "`")
      position += isEscape ? 2 : 1
    }
    return min(position + 1, bytes.count)
  }

  private static func endOfLine(_ start: Int, _ bytes: [UInt8]) -> Int {
    bytes[start...].firstIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? bytes.count
  }
}

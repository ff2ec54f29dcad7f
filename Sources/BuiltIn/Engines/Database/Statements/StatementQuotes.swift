internal import Primitives

/// The quotes in which the placeholders of a statement stand.
///
/// A string can contain SQL with quotes of its own, as the body of `DO` does. The database then reads a value twice, so
/// it must be escaped twice. In any other string, a quote is only a character, as in `'it''s {{name}}'`. Each escape
/// writes a byte twice, so the order of the layers does not matter.
struct StatementQuotes {
  /// All quotes around one place.
  struct Layers {
    /// The bytes to write twice, each as often as a layer requires that.
    var doubled: [UInt8] = []
    /// The offsets of the `$` that ends each opening and closing tag of dollar quotes.
    var tagEnds: [Int] = []

    func repetitions(of byte: UInt8) -> Int { doubled.reduce(1) { $1 == byte ? 2 * $0 : $0 } }
  }

  /// A byte as the database reads it, and its offset in the statement.
  private typealias SourceByte = (value: UInt8, offset: Int)

  /// A string that begins with one of these is SQL.
  private static let commands: StringSet = [
    "alter", "begin", "call", "comment", "create", "declare", "delete", "do", "drop", "execute", "grant", "insert",
    "reassign", "rename", "revoke", "select", "set", "update", "with",
  ]
  /// The strings after one of these, or after `||`, are SQL or fragments of it, up to the next semicolon.
  private static let wordsBeforeSQL: StringSet = ["concat", "do", "execute", "prepare"]
  /// Limits the recursion, and the growth of a value.
  private static let maxDepth: Int = 6

  private let dialect: SQLDialect
  private var layers: [Int: Layers] = [:]

  init(_ statement: String, _ dialect: SQLDialect) {
    self.dialect = dialect
    scan(statement.utf8.enumerated().map { (value: $1, offset: $0) }, inside: Layers(), depth: 0)
  }

  /// - Parameter offset: that of a placeholder's first brace.
  subscript(offset: Int) -> Layers { layers[offset] ?? Layers() }

  private mutating func scan(_ text: [SourceByte], inside outer: Layers, depth: Int) {
    var scanner = SQLScanner(text.map(\.value), dialect)
    var expectsSQL = false
    var startsFormat = false
    while let token = scanner.next() {
      switch token {
      case .space, .symbol(UInt8(ascii: "(")): continue
      case .symbol(UInt8(ascii: ";")): expectsSQL = false
      case .symbol(let symbol): expectsSQL = expectsSQL || symbol == UInt8(ascii: "|")
      case .word(let word):
        expectsSQL = expectsSQL || Self.wordsBeforeSQL.contains(word)
        startsFormat = word == "format" && dialect != .mySQL
        continue
      case .quoted(let quoted):
        var inner = outer
        inner.doubled += quoted.doubled
        // PostgreSQL's `format` takes `%` in its first argument for the start of a specifier.
        if startsFormat, quoted.kind != .name { inner.doubled.append(UInt8(ascii: "%")) }
        if quoted.kind == .dollar {
          inner.tagEnds += [text[quoted.content.lowerBound - 1].offset, text[scanner.position - 1].offset]
        }
        let content = Self.unescaped(text[quoted.content], quoted.doubled)
        for byte in content where byte.value == UInt8(ascii: "{") { layers[byte.offset] = inner }
        if quoted.kind != .name, depth < Self.maxDepth, expectsSQL || beginsWithCommand(content) {
          scan(content, inside: inner, depth: depth + 1)
        }
      }
      startsFormat = false
    }
  }

  private func beginsWithCommand(_ text: [SourceByte]) -> Bool {
    var scanner = SQLScanner(text.map(\.value), dialect)
    while let token = scanner.next() {
      if case .space = token { continue }
      guard case .word(let word) = token, case .space? = scanner.next() else { return false }
      return Self.commands.contains(word)
    }
    return false
  }

  /// Resolves the escapes that matter for quotes and comments.
  private static func unescaped(_ content: ArraySlice<SourceByte>, _ doubled: [UInt8]) -> [SourceByte] {
    var result: [SourceByte] = []
    var rest = content
    while var byte = rest.popFirst() {
      if doubled.contains(byte.value), let escaped = rest.popFirst() {
        byte = escaped
        if "nr".utf8.contains(byte.value) { byte.value = UInt8(ascii: "\n") }
        if byte.value == UInt8(ascii: "t") { byte.value = UInt8(ascii: "\t") }
      }
      result.append(byte)
    }
    return result
  }
}

internal import Primitives

enum SQLDialect {
  case postgreSQL
  /// With `standard_conforming_strings=off`, where each string is read like `E'…'`.
  case legacyPostgreSQL
  /// Without the mode `NO_BACKSLASH_ESCAPES`.
  case mySQL
}

/// Splits SQL into tokens, as far as that is needed to tell where quotes begin and end.
struct SQLScanner {
  /// A string or a quoted name.
  struct Quoted {
    enum Kind: Equatable {
      case string, name
      /// `$tag$…$tag$`, which has no escapes.
      case dollar
    }

    let kind: Kind
    let content: Range<Int>
    /// The bytes that stand for themselves only if they are written twice.
    let doubled: [UInt8]
  }

  enum Token {
    /// In lower case.
    case word(String)
    case symbol(UInt8)
    case quoted(Quoted)
    /// Whitespace or a comment.
    case space
  }

  private let bytes: [UInt8]
  private let dialect: SQLDialect
  private(set) var position: Int = 0
  /// Kinds of quotes that had no end, as in a fragment of a statement. They are symbols from then on.
  private var unclosed: [UInt8] = []
  /// Whether the last token was `E'…'`. A string on the next line continues it.
  private var continuesEscapes: Bool = false

  private static let backslash: UInt8 = UInt8(ascii: "\\")
  private static let dollar: UInt8 = UInt8(ascii: "$")

  init(_ bytes: [UInt8], _ dialect: SQLDialect) {
    self.bytes = bytes
    self.dialect = dialect
  }

  mutating func next() -> Token? {
    guard position < bytes.count else { return nil }
    if skipSpace() { return .space }
    let start = position
    if let quoted = dialect == .mySQL ? readMySQLQuotes() : readPostgreSQLQuotes() { return .quoted(quoted) }
    continuesEscapes = false
    position = start + 1
    guard Self.isLetter(bytes[start]) else { return .symbol(bytes[start]) }
    position = bytes[start...].prefix { Self.isLetter($0) || $0.isASCIIDigit || $0 == Self.dollar }.endIndex
    return .word(String(decoding: bytes[start..<position], as: UTF8.self).lowercased())
  }

  private static func isLetter(_ byte: UInt8) -> Bool {
    byte.isASCIIAlphanumeric && !byte.isASCIIDigit || byte == UInt8(ascii: "_") || byte >= 0x80
  }

  private func has(_ text: String) -> Bool { bytes[position...].starts(with: text.utf8) }

  private mutating func skip(_ text: String) -> Bool {
    guard has(text) else { return false }
    position += text.utf8.count
    return true
  }

  // MARK: Comments

  private mutating func skipSpace() -> Bool {
    let isMySQL = dialect == .mySQL
    if bytes[position] <= 0x20 {
      position += 1
    } else if isMySQL ? has("#") || has("--") && bytes.dropFirst(position + 2).first ?? 0 <= 0x20 : has("--") {
      position = bytes[position...].firstIndex(of: UInt8(ascii: "\n")) ?? bytes.count
    } else if isMySQL, skip("/*!") || skip("/*M!") {
      // MySQL runs what these comments contain.
    } else if skip("/*") {
      var depth = 1
      while depth > 0, position < bytes.count {
        if skip("*/") {
          depth -= 1
        } else if !isMySQL, skip("/*") {
          depth += 1
        } else {
          position += 1
        }
      }
    } else {
      return false
    }
    return true
  }

  // MARK: Quotes

  private mutating func readMySQLQuotes() -> Quoted? {
    if has("`") { return readQuotes(.name) }
    return has("'") || has("\"") ? readQuotes(.string, backslashEscapes: true) : nil
  }

  private mutating func readPostgreSQLQuotes() -> Quoted? {
    if has("$") { return readDollarQuotes() }
    if skip("U&") || skip("u&") {
      // A backslash begins a code point here, but does not escape a quote.
      guard has("'") || has("\""), let quoted = readQuotes(has("'") ? .string : .name) else { return nil }
      return Quoted(kind: quoted.kind, content: quoted.content, doubled: quoted.doubled + [Self.backslash])
    }
    if has("\"") { return readQuotes(.name) }
    if has("E'") || has("e'") {
      position += 1
      continuesEscapes = true
    }
    return has("'") ? readQuotes(.string, backslashEscapes: continuesEscapes || dialect == .legacyPostgreSQL) : nil
  }

  private mutating func readQuotes(_ kind: Quoted.Kind, backslashEscapes: Bool = false) -> Quoted? {
    let quote = bytes[position]
    if unclosed.contains(quote) { return nil }
    let start = position + 1
    var end = start
    while end < bytes.count {
      if bytes[end] == quote, bytes.dropFirst(end + 1).first != quote {
        position = end + 1
        return Quoted(kind: kind, content: start..<end, doubled: backslashEscapes ? [quote, Self.backslash] : [quote])
      }
      end += bytes[end] == quote || backslashEscapes && bytes[end] == Self.backslash ? 2 : 1
    }
    unclosed.append(quote)
    return nil
  }

  private mutating func readDollarQuotes() -> Quoted? {
    let name = bytes[(position + 1)...].prefix { Self.isLetter($0) || $0.isASCIIDigit }
    guard !unclosed.contains(Self.dollar), name.first?.isASCIIDigit != true,
      bytes[name.endIndex...].first == Self.dollar
    else { return nil }
    let tag = bytes[position...name.endIndex]
    guard let end = (tag.endIndex..<bytes.count).first(where: { bytes[$0...].starts(with: tag) }) else {
      unclosed.append(Self.dollar)
      return nil
    }
    position = end + tag.count
    return Quoted(kind: .dollar, content: tag.endIndex..<end, doubled: [])
  }
}

internal import Primitives

/// Splits a template into tokens. A fault ends the tokens with one that says what is wrong, so that the parser reports
/// an earlier error first.
struct Lexer {
  private let source: [UInt8]
  private let left: [UInt8]
  private let right: [UInt8]
  private var at = 0
  private var line = 1
  private var parentheses = 0
  private(set) var tokens: [Token] = []

  static func tokens(_ source: [UInt8], _ options: TemplateSet.Options) -> [Token] {
    var lexer = Lexer(source, options)
    lexer.scan()
    return lexer.tokens
  }

  private init(_ source: [UInt8], _ options: TemplateSet.Options) {
    self.source = source
    left = Array((options.leftDelimiter.isEmpty ? "{{" : options.leftDelimiter).utf8)
    right = Array((options.rightDelimiter.isEmpty ? "}}" : options.rightDelimiter).utf8)
  }

  private static let keywords = [
    "block", "break", "continue", "define", "else", "end", "if", "nil", "range", "template", "with",
  ]

  // MARK: Text and delimiters

  private mutating func scan() {
    while true {
      guard let start = Self.index(of: left, in: source, from: at) else {
        if at < source.count { emit(.text, to: source.count) }
        emit(.end, to: at)
        return
      }
      let trimsBefore = hasLeftTrimMarker(start + left.count)
      let textEnd = trimsBefore ? trimmedEnd(start) : start
      if textEnd > at { emit(.text, to: textEnd) }
      skip(to: start)
      let inside = start + left.count + (trimsBefore ? 2 : 0)
      if source[inside...].starts(with: "/*".utf8) {
        guard comment(inside) else { return }
        continue
      }
      emit(.leftDelimiter, to: start + left.count)
      skip(to: inside)
      parentheses = 0
      guard action() else { return }
    }
  }

  /// A dash that trims has white space on its inner side.
  private func hasLeftTrimMarker(_ index: Int) -> Bool {
    index + 1 < source.count && source[index] == UInt8(ascii: "-") && Self.isSpace(source[index + 1])
  }

  private func hasRightTrimMarker(_ index: Int) -> Bool {
    index + 1 < source.count && Self.isSpace(source[index]) && source[index + 1] == UInt8(ascii: "-")
  }

  private func trimmedEnd(_ end: Int) -> Int {
    var end = end
    while end > at, Self.isSpace(source[end - 1]) { end -= 1 }
    return end
  }

  private mutating func comment(_ start: Int) -> Bool {
    guard let end = Self.index(of: Array("*/".utf8), in: source, from: start) else {
      return fail("unclosed comment")
    }
    skip(to: end + 2)
    guard let closed = closingDelimiter() else { return fail("comment ends before closing delimiter") }
    skip(to: closed.end)
    if closed.trims { skipSpace() }
    return true
  }

  /// The end of the right delimiter at the current position, if there is one.
  private func closingDelimiter() -> (end: Int, trims: Bool)? {
    if hasRightTrimMarker(at), source[(at + 2)...].starts(with: right) { return (at + 2 + right.count, true) }
    if source[at...].starts(with: right) { return (at + right.count, false) }
    return nil
  }

  // MARK: Inside an action

  /// False if the text cannot be read further.
  private mutating func action() -> Bool {
    while true {
      if let closed = closingDelimiter() {
        guard parentheses == 0 else { return fail("unclosed left paren") }
        if closed.trims { skip(to: closed.end - right.count) }
        emit(.rightDelimiter, to: closed.end)
        if closed.trims { skipSpace() }
        return true
      }
      guard at < source.count else { return fail("unclosed action") }
      guard token() else { return false }
    }
  }

  private mutating func token() -> Bool {
    let character = source[at]
    switch character {
    case UInt8(ascii: " "), UInt8(ascii: "\t"), UInt8(ascii: "\r"), UInt8(ascii: "\n"): return space()
    case UInt8(ascii: "="): return emit(.assign, to: at + 1)
    case UInt8(ascii: ":"):
      guard at + 1 < source.count, source[at + 1] == UInt8(ascii: "=") else { return fail("expected :=") }
      return emit(.declare, to: at + 2)
    case UInt8(ascii: "|"): return emit(.pipe, to: at + 1)
    case UInt8(ascii: "\""): return quoted(by: character, .string, "unterminated quoted string")
    case UInt8(ascii: "'"): return quoted(by: character, .characterConstant, "unterminated character constant")
    case UInt8(ascii: "`"):
      guard let end = source[(at + 1)...].firstIndex(of: character) else {
        return fail("unterminated raw quoted string")
      }
      return emit(.rawString, to: end + 1)
    case UInt8(ascii: "$"): return name(.variable)
    case UInt8(ascii: "."):
      if at + 1 < source.count, source[at + 1].isASCIIDigit { return number() }
      return name(.field)
    case UInt8(ascii: "+"), UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"): return number()
    case UInt8(ascii: "("):
      parentheses += 1
      return emit(.leftParenthesis, to: at + 1)
    case UInt8(ascii: ")"):
      parentheses -= 1
      guard parentheses >= 0 else { return fail("unexpected right paren") }
      return emit(.rightParenthesis, to: at + 1)
    default:
      if alphanumericEnd(at) > at { return name(.identifier) }
      if character > 0x20, character < 0x7F { return emit(.character, to: at + 1) }
      return fail("unrecognized character in action: \(describeCharacter(at))")
    }
  }

  /// Spaces. The last one belongs to a right delimiter that trims.
  private mutating func space() -> Bool {
    var end = at
    while end < source.count, Self.isSpace(source[end]) { end += 1 }
    if hasRightTrimMarker(end - 1), source[(end + 1)...].starts(with: right) {
      end -= 1
      if end == at { return true }
    }
    return emit(.space, to: end)
  }

  private mutating func quoted(by quote: UInt8, _ kind: Token.Kind, _ message: String) -> Bool {
    var end = at + 1
    while end < source.count, source[end] != quote, source[end] != UInt8(ascii: "\n") {
      end += source[end] == UInt8(ascii: "\\") && end + 1 < source.count && source[end + 1] != 10 ? 2 : 1
    }
    guard end < source.count, source[end] == quote else { return fail(message) }
    return emit(kind, to: end + 1)
  }

  private mutating func name(_ kind: Token.Kind) -> Bool {
    let start = kind == .identifier ? at : at + 1
    let end = alphanumericEnd(start)
    if end == start {
      // "." and "$" alone.
      guard isTerminator(end) else { return fail("bad character \(describeCharacter(end))") }
      return emit(kind == .variable ? .variable : .dot, to: end)
    }
    guard isTerminator(end) else { return fail("bad character \(describeCharacter(end))") }
    guard kind == .identifier else { return emit(kind, to: end) }
    let word = String(decoding: source[start..<end], as: UTF8.self)
    if Self.keywords.contains(word) { return emit(.keyword, to: end) }
    return emit(word == "true" || word == "false" ? .bool : .identifier, to: end)
  }

  /// Whether a name can end here.
  private func isTerminator(_ index: Int) -> Bool {
    guard index < source.count else { return true }
    if Self.isSpace(source[index]) || ".,|:)(".utf8.contains(source[index]) { return true }
    return source[index...].starts(with: right)
  }

  private mutating func number() -> Bool {
    var (end, isNumber) = GoNumber.end(in: source, from: at)
    if isNumber, end < source.count, source[end] == UInt8(ascii: "+") || source[end] == UInt8(ascii: "-") {
      // An imaginary part must follow.
      (end, isNumber) = GoNumber.end(in: source, from: end)
      if source[end - 1] != UInt8(ascii: "i") { isNumber = false }
    }
    if isNumber, alphanumericEnd(end) > end {
      end = nextCharacter(end)
      isNumber = false
    }
    guard isNumber else { return fail("bad number syntax: \(GoQuote.quote(source[at..<end]))") }
    return emit(.number, to: end)
  }

  // MARK: Characters

  private func scalar(_ index: Int) -> (scalar: UnicodeScalar, length: Int)? {
    index < source.count ? UTF8Decoding.first(source[index...]) : nil
  }

  private func nextCharacter(_ index: Int) -> Int { index + (scalar(index)?.length ?? 1) }

  private func describeCharacter(_ index: Int) -> String {
    guard let scalar = scalar(index)?.scalar else { return "U+FFFD" }
    return Printer.unicode(scalar.value, withCharacter: true)
  }

  /// The end of the letters, digits and underscores from here.
  private func alphanumericEnd(_ start: Int) -> Int {
    var end = start
    while end < source.count {
      let byte = source[end]
      if byte < 0x80 {
        guard byte.isASCIIDigit || byte == UInt8(ascii: "_") || (byte | 0x20) >= 97 && (byte | 0x20) <= 122 else {
          break
        }
        end += 1
        continue
      }
      guard let (scalar, length) = scalar(end),
        scalar.properties.generalCategory.isLetter || scalar.properties.generalCategory == .decimalNumber
      else { break }
      end += length
    }
    return end
  }

  static func isSpace(_ byte: UInt8) -> Bool { byte == 32 || byte == 9 || byte == 13 || byte == 10 }

  static func index(of pattern: [UInt8], in bytes: [UInt8], from start: Int) -> Int? {
    guard let first = pattern.first else { return nil }
    var at = start
    while let found = bytes[at...].firstIndex(of: first) {
      if bytes[found...].starts(with: pattern) { return found }
      at = found + 1
    }
    return nil
  }

  // MARK: Output

  @discardableResult
  private mutating func emit(_ kind: Token.Kind, to end: Int) -> Bool {
    tokens.append(Token(kind: kind, range: at..<end, line: line))
    skip(to: end)
    return true
  }

  private mutating func fail(_ message: String) -> Bool {
    tokens.append(Token(kind: .error(message), range: at..<at, line: line))
    return false
  }

  private mutating func skip(to end: Int) {
    for byte in source[at..<end] where byte == 10 { line += 1 }
    at = end
  }

  private mutating func skipSpace() {
    var end = at
    while end < source.count, Self.isSpace(source[end]) { end += 1 }
    skip(to: end)
  }
}

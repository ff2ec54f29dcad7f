internal import JSONText
internal import Primitives

/// The tokens of HCL 1. Raw values are the names in error messages.
enum HCLTokenKind: String {
  case endOfText = "EOF"
  case comment = "COMMENT"
  case identifier = "IDENT"
  case number = "NUMBER"
  case float = "FLOAT"
  case bool = "BOOL"
  case string = "STRING"
  case heredoc = "HEREDOC"
  case listStart = "LBRACK"
  case listEnd = "RBRACK"
  case objectStart = "LBRACE"
  case objectEnd = "RBRACE"
  case comma = "COMMA"
  case period = "PERIOD"
  case assign = "ASSIGN"
  case plus = "ADD"
  case minus = "SUB"
}

struct HCLPosition: Equatable {
  var line: Int
  var column: Int
}

struct HCLToken {
  let kind: HCLTokenKind
  /// The source text, including quotes and markers.
  let text: String
  /// The value of a string or heredoc; otherwise the same as `text`.
  let value: String
  let start: HCLPosition
  let endLine: Int

  func error(_ message: String) -> HCLError {
    HCLError(message: message, line: start.line, column: start.column)
  }

  func unexpected(_ expectation: String) -> HCLError {
    var failure = error("\(expectation) got: \(kind.rawValue)")
    failure.isAtBareWord = kind == .identifier
    return failure
  }
}

/// Splits a text into tokens.
struct HCLScanner {
  private let input: [Unicode.Scalar]
  private var at = 0
  /// The position of the last scalar that was read. Each read after the end advances it by one column, because error
  /// messages contain that column.
  private var position = HCLPosition(line: 1, column: 0)
  private var previous = HCLPosition(line: 1, column: 0)
  private var wasNewline = false
  private var wasNewlineBefore = false

  init(_ text: String) {
    input = Array(text.withoutByteOrderMark.unicodeScalars)
  }

  mutating func next() throws(HCLError) -> HCLToken {
    var c = read()
    while let blank = c, blank == " " || blank == "\t" || blank == "\n" || blank == "\r" { c = read() }
    let start = position
    guard let c else {
      return HCLToken(kind: .endOfText, text: "", value: "", start: start, endLine: start.line)
    }
    let from = at - 1
    func token(_ kind: HCLTokenKind, _ scanner: HCLScanner, value: String? = nil) -> HCLToken {
      let text = scanner.text(from..<scanner.at)
      return HCLToken(kind: kind, text: text, value: value ?? text, start: start, endLine: scanner.position.line)
    }
    if Self.isLetter(c) {
      readWhile { Self.isLetter($0) || Self.isDigit($0) || $0 == "-" || $0 == "." }
      let word = text(from..<at)
      return token(word == "true" || word == "false" ? .bool : .identifier, self)
    }
    if Self.isDecimal(c) { return token(try number(c), self) }
    switch c {
    case "\"":
      let value = try string()
      return token(.string, self, value: value)
    case "#", "/":
      try comment(c)
      return token(.comment, self)
    case ".":
      if let digit = peek(), Self.isDecimal(digit) {
        readWhile(Self.isDecimal)
        try exponent()
        return token(.float, self)
      }
      return token(.period, self)
    case "-":
      if let digit = peek(), Self.isDecimal(digit) {
        _ = read()
        return token(try number(digit), self)
      }
      return token(.minus, self)
    case "<":
      let value = try heredoc()
      return token(.heredoc, self, value: value)
    case "[": return token(.listStart, self)
    case "]": return token(.listEnd, self)
    case "{": return token(.objectStart, self)
    case "}": return token(.objectEnd, self)
    case ",": return token(.comma, self)
    case "=": return token(.assign, self)
    case "+": return token(.plus, self)
    default: throw error("illegal char")
    }
  }

  // MARK: Characters

  private mutating func read() -> Unicode.Scalar? {
    previous = position
    wasNewlineBefore = wasNewline
    if wasNewline {
      position = HCLPosition(line: position.line + 1, column: 0)
      wasNewline = false
    }
    position.column += 1
    guard at < input.count else { return nil }
    let c = input[at]
    at += 1
    wasNewline = c == "\n"
    return c
  }

  /// Undoes the last `read`, also if it was at the end.
  private mutating func unread() {
    at -= 1
    position = previous
    wasNewline = wasNewlineBefore
  }

  private func peek() -> Unicode.Scalar? { at < input.count ? input[at] : nil }

  private mutating func readWhile(_ isIncluded: (Unicode.Scalar) -> Bool) {
    while let c = read() {
      if !isIncluded(c) {
        unread()
        return
      }
    }
  }

  private func text(_ range: Range<Int>) -> String { String(scalars: input[range]) }

  private func error(_ message: String) -> HCLError {
    HCLError(message: message, line: position.line, column: position.column)
  }

  private static func isLetter(_ c: Unicode.Scalar) -> Bool {
    switch c {
    case "a"..."z", "A"..."Z", "_": true
    default: c.value >= 0x80 && c.properties.isAlphabetic
    }
  }
  private static func isDigit(_ c: Unicode.Scalar) -> Bool {
    isDecimal(c) || c.value >= 0x80 && c.properties.generalCategory == .decimalNumber
  }
  private static func isDecimal(_ c: Unicode.Scalar) -> Bool { c >= "0" && c <= "9" }
  private static func isHex(_ c: Unicode.Scalar) -> Bool { c.properties.isASCIIHexDigit }

  // MARK: Numbers and comments

  private mutating func number(_ first: Unicode.Scalar) throws(HCLError) -> HCLTokenKind {
    if first == "0" {
      if let c = peek(), c == "x" || c == "X" {
        _ = read()
        guard let digit = peek(), Self.isHex(digit) else {
          _ = read()
          throw error("illegal hexadecimal number")
        }
        readWhile(Self.isHex)
        return .number
      }
      var octal = true
      readWhile {
        if $0 == "8" || $0 == "9" { octal = false }
        return Self.isDecimal($0)
      }
      if try fraction() { return .float }
      if !octal { throw error("illegal octal number") }
      return .number
    }
    readWhile(Self.isDecimal)
    return try fraction() ? .float : .number
  }

  private mutating func fraction() throws(HCLError) -> Bool {
    var isFloat = false
    if peek() == "." {
      _ = read()
      readWhile(Self.isDecimal)
      isFloat = true
    }
    return try exponent() || isFloat
  }

  @discardableResult
  private mutating func exponent() throws(HCLError) -> Bool {
    guard let e = peek(), e == "e" || e == "E" else { return false }
    _ = read()
    if let sign = peek(), sign == "+" || sign == "-" { _ = read() }
    guard let digit = peek(), Self.isDecimal(digit) else {
      _ = read()
      throw error("illegal number: its exponent has no digits")
    }
    readWhile(Self.isDecimal)
    return true
  }

  private mutating func comment(_ first: Unicode.Scalar) throws(HCLError) {
    if first == "/" {
      let second = read()
      if second == "*" {
        var star = false
        while let c = read() {
          if star, c == "/" { return }
          star = c == "*"
        }
        throw error("comment not terminated")
      }
      if second != "/" { throw error("expected '/' for comment") }
    }
    readWhile { $0 != "\n" }
  }

  // MARK: Strings

  /// Reads a string after its opening quote. Text inside `${…}` is not unescaped and can contain quotes and line
  /// breaks.
  private mutating func string() throws(HCLError) -> String {
    var out = ByteBuffer(reserving: 64)
    var braces = 0
    while true {
      guard let c = read() else { throw error("literal not terminated") }
      if braces == 0 {
        switch c {
        case "\"": return out.string
        case "\n": throw error("literal not terminated")
        case "\\":
          out.append(scalar: try escape())
          continue
        case "$" where peek() == "{":
          _ = read()
          out.append("${" as StaticString)
          braces = 1
          continue
        default: break
        }
      } else if c == "{" {
        braces += 1
      } else if c == "}" {
        braces -= 1
      }
      out.append(scalar: c)
    }
  }

  private mutating func escape() throws(HCLError) -> Unicode.Scalar {
    guard let c = read() else { throw error("literal not terminated") }
    switch c {
    case "a": return "\u{07}"
    case "b": return "\u{08}"
    case "f": return "\u{0C}"
    case "n": return "\n"
    case "r": return "\r"
    case "t": return "\t"
    case "v": return "\u{0B}"
    case "\\", "\"": return c
    case "0"..."7":
      unread()
      return try scalar(digits: 3, radix: 8)
    case "x": return try scalar(digits: 2, radix: 16)
    case "u": return try scalar(digits: 4, radix: 16)
    case "U": return try scalar(digits: 8, radix: 16)
    default: throw error("illegal char escape")
    }
  }

  private mutating func scalar(digits: Int, radix: UInt32) throws(HCLError) -> Unicode.Scalar {
    var code: UInt32 = 0
    for _ in 0..<digits {
      guard let c = read(), let digit = Character(c).hexDigitValue, digit < radix, c.isASCII else {
        throw error("illegal char escape")
      }
      code = code &* radix &+ UInt32(digit)
    }
    guard let scalar = Unicode.Scalar(code) else { throw error("illegal char escape") }
    return scalar
  }

  /// Reads a heredoc after the first `<`. The value ends with the line break before the end marker.
  private mutating func heredoc() throws(HCLError) -> String {
    if read() != "<" { throw error("heredoc expected second '<', didn't see it") }
    let isIndented = peek() == "-"
    if isIndented { _ = read() }
    let markerStart = at
    readWhile { Self.isLetter($0) || Self.isDigit($0) }
    let marker = Array(input[markerStart..<at])
    if marker.isEmpty { throw error("zero-length heredoc anchor") }
    // Editors leave spaces at the ends of lines.
    readWhile { $0 == " " || $0 == "\t" || $0 == "\r" }
    guard let end = read() else { throw error("heredoc not terminated") }
    if end != "\n" { throw error("invalid characters in heredoc anchor") }
    var lines: [ArraySlice<Unicode.Scalar>] = []
    while true {
      let lineStart = at
      var hasLineEnd = false
      while let c = peek() {
        if c == "\n" {
          hasLineEnd = true
          break
        }
        _ = read()
      }
      let line = input[lineStart..<at]
      let blank = line.prefix { $0 == " " || $0 == "\t" }
      var rest = line.dropFirst(blank.count)
      while let c = rest.last, c == "\r" || c == " " || c == "\t" { rest = rest.dropLast() }
      if rest.elementsEqual(marker) {
        if isIndented, lines.allSatisfy({ $0.starts(with: blank) }) {
          lines = lines.map { $0.dropFirst(blank.count) }
        }
        return String(scalars: lines.flatMap { $0 + ["\n"] })
      }
      if !hasLineEnd {
        _ = read()
        throw error("heredoc not terminated")
      }
      // The line ends of the editor are not part of the value.
      lines.append(line.last == "\r" ? line.dropLast() : line)
      _ = read()
    }
  }
}

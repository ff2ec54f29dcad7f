package import JSONText
package import Primitives

/// A file with environment variables (`.env`): lines with `NAME=value`. Shells and libraries disagree about details, so
/// the reader refuses or notes what is ambiguous.
///
/// The web interface has the same reader in `parts/secrets/env-file.js`. Both pass `Tests/Support/env-files.json`.
package struct EnvironmentFile {
  /// It contains no text from the file.
  package struct Malformed: Error, Equatable, CustomStringConvertible {
    package enum Reason: String, Sendable {
      case noAssignment, unclosedQuote, afterQuote, continuation, wrapped, substitution, control, tooLarge
    }

    package let line: Int
    package let reason: Reason

    package var description: String {
      let text =
        switch reason {
        case .noAssignment: "expected NAME=value"
        case .unclosedQuote: "the closing quote is missing"
        case .afterQuote: "text after the closing quote"
        case .continuation: "a backslash ends the line. Join the lines, or put the value in single quotes"
        case .wrapped: "this looks like the end of base64 from the line above. Join the lines, or write NAME=''"
        case .substitution:
          "the value needs a command, or a variable that no earlier line sets. Write its result, or put the value in "
            + "single quotes to keep it as it is"
        case .control: "there is a control character, such as a CR without LF"
        case .tooLarge: "variables make the values too large"
        }
      return "line \(line): \(text)"
    }
  }

  /// Another program could read this variable differently.
  package struct Note: Equatable, CustomStringConvertible {
    package enum Kind: String { case expanded, asWritten, comment, repeated, doubledDollar }

    package let name: String
    package let kind: Kind

    package var description: String {
      switch kind {
      case .expanded: "\(name) refers to other variables, whose values were inserted. Single quotes prevent that"
      case .asWritten: "\(name) was taken as it is written. A shell would read it differently"
      case .comment: "\(name) ends before a #, which begins a comment. Quotes make it a part of the value"
      case .repeated: "\(name) has several values, and the last one counts"
      case .doubledDollar:
        "\(name) keeps each $$, which Docker Compose reads as one $. If that is meant, write one $, in single quotes"
      }
    }
  }

  /// A line whose variables are not inserted yet.
  package struct Assignment: Equatable {
    package enum Piece: Equatable {
      case text(String)
      /// `${NAME}`, or `${NAME:-default}`, whose default counts if the variable is unset or empty.
      case variable(String, default: [Piece]?)
    }

    package let name: String
    package let line: Int
    package let pieces: [Piece]
  }

  package let values: JSONObject
  package let notes: [Note]
  /// Where each variable gets its value.
  package let lines: StringMap<Int>

  package init(_ text: String) throws(Malformed) {
    var reader = Reader(text)
    try reader.read()
    values = JSONObject(reader.names.map { ($0, .string(reader.values[$0] ?? "")) })
    notes = reader.notes
    lines = reader.lines
  }

  /// For a caller that knows more variables than the file, and inserts them itself.
  package static func assignments(in text: String) throws(Malformed) -> (assignments: [Assignment], notes: [Note]) {
    var reader = Reader(text)
    reader.assignments = []
    try reader.read()
    return (reader.assignments ?? [], reader.notes)
  }

  package static func isName(_ byte: UInt8) -> Bool {
    isShellName(byte) || byte == .init(ascii: ".") || byte == .init(ascii: "-")
  }

  static func isShellName(_ byte: UInt8) -> Bool {
    (97...122).contains(byte | 0x20) || byte.isASCIIDigit || byte == UInt8(ascii: "_")
  }

  /// Whether a long line and the text before the `=` of the next are base64 together. Hexadecimal keys lack either
  /// small or capital letters, and do not count.
  private static func isWrappedBase64(_ start: [UInt8], end: String) -> Bool {
    let whole = start + end.utf8
    return start.count >= 40 && whole.count % 4 == 3
      && whole.allSatisfy { isShellName($0) && $0 != UInt8(ascii: "_") || "+/".utf8.contains($0) }
      && start.contains { (97...122).contains($0) } && start.contains { (65...90).contains($0) }
  }

  private struct Reader {
    let bytes: [UInt8]
    var names: [String] = []
    var values: StringMap<String> = [:]
    var notes: [Note] = []
    var lines: StringMap<Int> = [:]
    /// Nil if variables are inserted at once.
    var assignments: [Assignment]?
    /// Those of the value that is being read. Its text after them begins at `pieceStart`.
    private var pieces: [Assignment.Piece] = []
    private var pieceStart: Int = 0
    private var position = 0
    private var line = 1
    /// Each line can double a value, so insertions have a limit.
    private var insertableBytes = 1 << 20
    /// Those of the variable that is being read.
    private var value: [UInt8] = []
    private var ambiguities: [Note.Kind] = []
    /// The last value without quotes, which its next line could continue.
    private var lastUnquoted: (nextLine: Int, value: [UInt8]) = (-1, [])

    init(_ text: String) {
      // A bare CR is refused, or is part of a quoted value.
      let bytes = Array(text.utf8.withoutByteOrderMark)
      self.bytes = Array(bytes.split(separator: [13, 10], omittingEmptySubsequences: false).joined(separator: [10]))
    }

    private var byte: UInt8? { position < bytes.count ? bytes[position] : nil }
    private var isAtLineEnd: Bool { byte == nil || byte == 10 }
    private static func isBlank(_ byte: UInt8) -> Bool { byte == 32 || byte == 9 }
    private func sees(_ text: String) -> Bool { bytes[position...].starts(with: text.utf8) }
    private func failure(_ reason: Malformed.Reason) -> Malformed { Malformed(line: line, reason: reason) }

    private mutating func take(_ text: String) -> Bool {
      guard sees(text) else { return false }
      position += text.utf8.count
      return true
    }

    @discardableResult private mutating func take(while matches: (UInt8) -> Bool) -> ArraySlice<UInt8> {
      let start = position
      while let byte, matches(byte) {
        if byte == 10 { line += 1 }
        position += 1
      }
      return bytes[start..<position]
    }

    private mutating func keep(_ byte: UInt8) {
      if byte == 10 { line += 1 }
      value.append(byte)
      position += 1
    }

    private mutating func noteAmbiguity(_ kind: Note.Kind) {
      if !ambiguities.contains(kind) { ambiguities.append(kind) }
    }

    mutating func read() throws(Malformed) {
      while true {
        take { Self.isBlank($0) || $0 == 10 }
        if byte == nil { return }
        if sees("#") {
          take { $0 != 10 && $0 != 13 }
          if !isAtLineEnd { throw failure(.control) }
        } else {
          try assignment()
        }
      }
    }

    private mutating func assignment() throws(Malformed) {
      let followsUnquoted = position == lastUnquoted.nextLine
      var name = String(decoding: take(while: isName), as: UTF8.self)
      take(while: Self.isBlank)
      if name == "export", !sees("=") { name = String(decoding: take(while: isName), as: UTF8.self) }
      take(while: Self.isBlank)
      guard !name.isEmpty, take("=") else { throw failure(.noAssignment) }
      value = []
      pieces = []
      pieceStart = 0
      ambiguities = []
      lines[name] = line
      let isSpaced = !take(while: Self.isBlank).isEmpty
      if sees("'") || sees("\"") {
        if sees("'") { try singleQuoted() } else { try doubleQuoted() }
        let isSeparated = !take(while: Self.isBlank).isEmpty
        guard isAtLineEnd || isSeparated && sees("#") else { throw failure(.afterQuote) }
      } else {
        try unquoted(isSpaced: isSpaced)
        // The last line of wrapped base64. A part of the secret would become a name.
        if !isSpaced, value == [UInt8(ascii: "=")] { throw failure(.noAssignment) }
        if !isSpaced, value.isEmpty, followsUnquoted, isWrappedBase64(lastUnquoted.value, end: name) {
          throw failure(.wrapped)
        }
        lastUnquoted = (position + 1, value)
      }
      endTextPiece()
      let assignment = Assignment(name: name, line: lines[name] ?? line, pieces: pieces)
      assignments?.append(assignment)
      let text = String(decoding: value, as: UTF8.self)
      // As in a shell, the last value counts.
      if let earlier = values.updateValue(text, forKey: name) {
        if !earlier.hasSameBytes(as: text) { noteAmbiguity(.repeated) }
      } else {
        names.append(name)
      }
      notes += ambiguities.map { Note(name: name, kind: $0) }
    }

    /// It ends with its line, or at a `#` after a blank.
    private mutating func unquoted(isSpaced: Bool) throws(Malformed) {
      // These are quotes for some libraries, and a command for shells.
      if sees("`") { throw failure(.substitution) }
      var hasBlank = false
      var isAfterBlank = isSpaced
      while let byte, byte != 10 {
        if isAfterBlank, sees("#") {
          if let next = bytes[position...].dropFirst().first, next > 32 { noteAmbiguity(.comment) }
          return
        }
        if Self.isBlank(byte) {
          let blanks = take(while: Self.isBlank)
          if !isAtLineEnd, !sees("#") { value += blanks }
          hasBlank = true
          isAfterBlank = true
          continue
        }
        isAfterBlank = false
        if byte < 32 { throw failure(.control) }
        if sees("\\\n") { throw failure(.continuation) }
        // After a blank, a shell would begin the next assignment.
        if sees("\\") || sees("`") || hasBlank && sees("=") { noteAmbiguity(.asWritten) }
        if take("\\$") {
          value += "\\$".utf8
        } else if sees("$") {
          try reference()
        } else {
          keep(byte)
        }
      }
    }

    private mutating func singleQuoted() throws(Malformed) {
      let unclosed = failure(.unclosedQuote)
      position += 1
      while let byte {
        if take(#"'\''"#) || take(#"'"'"'"#) {
          // The two ways to write an apostrophe for a shell.
          value.append(UInt8(ascii: "'"))
        } else if take("\r''") {
          // The quotes keep it from being a part of the line break.
          value.append(13)
        } else if take("'") {
          return
        } else {
          keep(byte)
        }
      }
      throw unclosed
    }

    private mutating func doubleQuoted() throws(Malformed) {
      let unclosed = failure(.unclosedQuote)
      position += 1
      while let byte {
        if take("\"") { return }
        if sees("\\\n") { throw failure(.continuation) }
        if sees("`") { noteAmbiguity(.asWritten) }
        if sees("$") {
          try reference()
        } else if sees("\\"), let escaped = bytes[position...].dropFirst().first.flatMap(Self.unescaped) {
          value.append(escaped)
          position += 2
        } else {
          keep(byte)
        }
      }
      throw unclosed
    }

    private static func unescaped(_ byte: UInt8) -> UInt8? {
      switch byte {
      case UInt8(ascii: "n"): 10
      case UInt8(ascii: "r"): 13
      case UInt8(ascii: "t"): 9
      default: "\"\\$`".utf8.contains(byte) ? byte : nil
      }
    }

    /// Reads what begins with `$`. Only variables of the file count: this environment is not the application's.
    private mutating func reference() throws(Malformed) {
      if take("$$") {
        value += "$$".utf8
        return noteAmbiguity(.doubledDollar)
      }
      if sees("$(") { throw failure(.substitution) }
      if assignments != nil, sees("${") { return keepVariable(try bracedVariable(depth: 0)) }
      position += 1
      let hasBraces = take("{")
      let name = take(while: isShellName)
      let known = values[String(decoding: name, as: UTF8.self)]
      if hasBraces, known == nil || !take("}") { throw failure(.substitution) }
      guard let known else {
        // Passwords and their hashes often contain a `$`.
        value += [UInt8(ascii: "$")] + name
        if !name.isEmpty { noteAmbiguity(.asWritten) }
        return
      }
      if assignments != nil { return keepVariable(.variable(String(decoding: name, as: UTF8.self), default: nil)) }
      insertableBytes -= known.utf8.count
      guard insertableBytes >= 0 else { throw failure(.tooLarge) }
      value += known.utf8
      noteAmbiguity(.expanded)
    }

    private mutating func endTextPiece() {
      if pieceStart < value.count { pieces.append(.text(String(decoding: value[pieceStart...], as: UTF8.self))) }
    }

    private mutating func keepVariable(_ variable: Assignment.Piece) {
      endTextPiece()
      pieces.append(variable)
      // It stands for the variable, so that the value does not look empty.
      value += "\(variable)".utf8
      pieceStart = value.count
    }

    /// Reads `${NAME}` or `${NAME:-default}`.
    private mutating func bracedVariable(depth: Int) throws(Malformed) -> Assignment.Piece {
      position += 2
      let name = String(decoding: take(while: isShellName), as: UTF8.self)
      guard !name.isEmpty, depth < 8 else { throw failure(.substitution) }
      if take("}") { return .variable(name, default: nil) }
      guard take(":-") else { throw failure(.substitution) }
      var pieces: [Assignment.Piece] = []
      while !take("}") {
        if sees("${") {
          pieces.append(try bracedVariable(depth: depth + 1))
          continue
        }
        // Programs disagree about quotes, escapes and other uses of `$` in a default.
        let text = take { $0 >= 32 && !"}$\"'\\`".utf8.contains($0) }
        if text.isEmpty { throw failure(.substitution) }
        pieces.append(.text(String(decoding: text, as: UTF8.self)))
      }
      return .variable(name, default: pieces)
    }
  }
}

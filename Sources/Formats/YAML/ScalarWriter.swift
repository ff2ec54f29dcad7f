internal import Primitives

/// Writes texts in the style that libyaml chooses: plain if possible, with quotes, or as a block of lines.
struct ScalarWriter {
  let layout: YAMLLayout
  /// Of further lines.
  let indentation: Int
  /// Where the text begins.
  let column: Int
  /// Keys are on one line.
  let isKey: Bool

  /// What a text contains that a style cannot show.
  private struct Analysis {
    var hasLineBreak = false
    var allowsPlain = true
    var allowsSingleQuotes = true
    var allowsBlock = true
  }

  func encode(_ bytes: [UInt8]) -> [UInt8] {
    guard let text = String(validating: bytes, as: UTF8.self) else {
      return Array("!!binary ".utf8) + Array(Base64.encode(bytes).utf8)
    }
    let scalars = Array(text.unicodeScalars)
    let analysis = Self.analyze(scalars)
    if ScalarForm.needsQuotes(text, likeGo: layout == .go) { return doubleQuoted(scalars) }
    if analysis.hasLineBreak, analysis.allowsBlock, !isKey { return block(bytes) }
    if analysis.hasLineBreak || !analysis.allowsSingleQuotes { return doubleQuoted(scalars) }
    if analysis.allowsPlain { return folded(bytes) { [$0] } }
    return [39] + folded(bytes, quotes: 1) { $0 == 39 ? [39, 39] : [$0] } + [39]
  }

  /// Breaks long lines. A line end takes the place of a single space.
  /// - Parameter quotes: how many characters precede the text.
  private func folded(_ bytes: [UInt8], quotes: Int = 0, _ escape: (UInt8) -> [UInt8]) -> [UInt8] {
    var out: [UInt8] = []
    var column = self.column + quotes
    for (index, byte) in bytes.enumerated() {
      let isSingleSpace =
        byte == 32 && index > 0 && index < bytes.count - 1 && bytes[index - 1] != 32 && bytes[index + 1] != 32
      if isSingleSpace, column > layout.width, !isKey {
        out += [10] + [UInt8](repeating: 32, count: indentation)
        column = indentation
      } else {
        let escaped = escape(byte)
        out += escaped
        // Only the first byte of a character counts.
        if byte & 0xC0 != 0x80 { column += escaped.count }
      }
    }
    return out
  }

  private static func analyze(_ scalars: [UnicodeScalar]) -> Analysis {
    var analysis = Analysis()
    guard let first = scalars.first, let last = scalars.last else { return analysis }
    if scalars.starts(with: "---".unicodeScalars) || scalars.starts(with: "...".unicodeScalars) {
      analysis.allowsPlain = false
    }
    if "#,[]{}&*!|>'\"%@`".unicodeScalars.contains(first) { analysis.allowsPlain = false }
    if first == " " || first == "\n" || last == " " || last == "\n" { analysis.allowsPlain = false }
    if last == " " { analysis.allowsBlock = false }
    for (index, scalar) in scalars.enumerated() {
      let next = index + 1 < scalars.count ? scalars[index + 1] : nil
      let isFollowedBySpace = next.map { $0 == " " || $0 == "\n" || $0 == "\t" } ?? true
      switch scalar {
      case "?", "-": if index == 0, isFollowedBySpace { analysis.allowsPlain = false }
      case ":": if isFollowedBySpace { analysis.allowsPlain = false }
      case "#": if index > 0, scalars[index - 1] == " " || scalars[index - 1] == "\n" { analysis.allowsPlain = false }
      case "\n":
        analysis.hasLineBreak = true
        analysis.allowsPlain = false
        if next == " " { analysis.allowsSingleQuotes = false }
      case " ":
        if next == "\n" {
          analysis.allowsSingleQuotes = false
          analysis.allowsBlock = false
          analysis.allowsPlain = false
        }
      default: break
      }
      if scalar != "\n", !isPrintable(scalar) {
        analysis = Analysis(
          hasLineBreak: analysis.hasLineBreak, allowsPlain: false, allowsSingleQuotes: false, allowsBlock: false)
        // Nothing else matters then.
        analysis.hasLineBreak = analysis.hasLineBreak || scalars.contains("\n")
        return analysis
      }
    }
    return analysis
  }

  private static func isPrintable(_ scalar: UnicodeScalar) -> Bool {
    switch scalar.value {
    case 0x20...0x7E, 0xA0...0xD7FF, 0xE000...0xFFFD:
      scalar != "\u{FEFF}" && scalar != "\u{2028}" && scalar != "\u{2029}"
    default: false
    }
  }

  private func doubleQuoted(_ scalars: [UnicodeScalar]) -> [UInt8] {
    var out = [UInt8(ascii: "\"")]
    var column = self.column + 1
    for (index, scalar) in scalars.enumerated() {
      if scalar == " ", column > layout.width, !isKey, index > 0, index < scalars.count - 1, scalars[index - 1] != " " {
        out += [10] + [UInt8](repeating: 32, count: indentation)
        column = indentation
        // Further spaces would be lost.
        if scalars[index + 1] == " " { out.append(UInt8(ascii: "\\")) }
        continue
      }
      var text: [UInt8] = []
      switch scalar {
      case "\"", "\\": text = [UInt8(ascii: "\\"), UInt8(truncatingIfNeeded: scalar.value)]
      case _ where Self.isPrintable(scalar): text = Array(scalar.utf8)
      default: text = Array(Self.escape(scalar).utf8)
      }
      out += text
      column += Self.isPrintable(scalar) && !scalar.isASCII ? 1 : text.count
    }
    return out + [UInt8(ascii: "\"")]
  }

  private static func escape(_ scalar: UnicodeScalar) -> String {
    switch scalar {
    case "\0": return "\\0"
    case "\u{07}": return "\\a"
    case "\u{08}": return "\\b"
    case "\t": return "\\t"
    case "\n": return "\\n"
    case "\u{0B}": return "\\v"
    case "\u{0C}": return "\\f"
    case "\r": return "\\r"
    case "\u{1B}": return "\\e"
    case "\u{85}": return "\\N"
    case "\u{2028}": return "\\L"
    case "\u{2029}": return "\\P"
    default:
      let hex = String(scalar.value, radix: 16, uppercase: true)
      let (letter, digits) = scalar.value < 0x100 ? ("x", 2) : scalar.value < 0x10000 ? ("u", 4) : ("U", 8)
      return "\\\(letter)" + String(repeating: "0", count: digits - hex.utf8.count) + hex
    }
  }

  /// `|` and the lines. The character after it says what happens to line ends at the end.
  private func block(_ bytes: [UInt8]) -> [UInt8] {
    var out = Array("|".utf8)
    if bytes.first == 32 || bytes.first == 10 { out += "2".utf8 }
    if bytes.last != 10 { out += "-".utf8 } else if bytes.count == 1 || bytes.dropLast().last == 10 { out += "+".utf8 }
    for line in bytes.split(separator: 10, omittingEmptySubsequences: false) {
      out.append(10)
      if !line.isEmpty { out += [UInt8](repeating: 32, count: indentation) + line }
    }
    if bytes.last == 10 { out.removeLast() }
    return out + [10]
  }
}

internal import JSONText
internal import Primitives

/// Reads a file with environment variables (`.env`): lines with `NAME=value`.
///
/// A value in single quotes is taken as it is. In double quotes, `\n`, `\t`, `\r`, `\"`, `\$` and `\\` are escapes.
/// Both can have several lines. A value without quotes ends at the end of the line, or at a `#` after a space.
enum EnvironmentFile {
  struct Malformed: Error, Equatable, CustomStringConvertible {
    let line: Int
    let reason: String
    var description: String { "line \(line): \(reason)" }
  }

  static func parse(_ text: String) throws(Malformed) -> JSONObject {
    var reader = Reader(bytes: Array(text.utf8))
    var values: StringMap<String> = [:]
    var names: [String] = []
    while let (name, value) = try reader.next() {
      // As in a shell, the last value counts.
      if values.updateValue(value, forKey: name) == nil { names.append(name) }
    }
    return JSONObject(names.map { ($0, .string(values[$0] ?? "")) })
  }

  private struct Reader {
    let bytes: [UInt8]
    var position = 0
    var line = 1

    private static let newline = UInt8(ascii: "\n")

    init(bytes: [UInt8]) { self.bytes = bytes }

    private var byte: UInt8? { position < bytes.count ? bytes[position] : nil }

    private mutating func take() -> UInt8? {
      guard let byte else { return nil }
      position += 1
      if byte == Self.newline { line += 1 }
      return byte
    }

    private mutating func skip(while matches: (UInt8) -> Bool) { while let byte, matches(byte) { _ = take() } }

    private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 9 || byte == 13 }

    private static func isName(_ byte: UInt8) -> Bool {
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), UInt8(ascii: "."), UInt8(ascii: "-"):
        true
      default: false
      }
    }

    /// Nil at the end.
    mutating func next() throws(Malformed) -> (String, String)? {
      while true {
        skip { Self.isBlank($0) || $0 == Self.newline }
        guard byte == UInt8(ascii: "#") else { break }
        skip { $0 != Self.newline }
      }
      if byte == nil { return nil }
      var name = self.name()
      if name == "export" {
        skip(while: Self.isBlank)
        if byte != UInt8(ascii: "=") { name = self.name() }
      }
      skip(while: Self.isBlank)
      guard !name.isEmpty, byte == UInt8(ascii: "=") else { throw Malformed(line: line, reason: "expected NAME=value") }
      _ = take()
      skip(while: Self.isBlank)
      return (name, try value())
    }

    private mutating func name() -> String {
      let start = position
      skip(while: Self.isName)
      return String(decoding: bytes[start..<position], as: UTF8.self)
    }

    private mutating func value() throws(Malformed) -> String {
      guard let quote = byte, quote == UInt8(ascii: "'") || quote == UInt8(ascii: "\"") else {
        let start = position
        skip { $0 != Self.newline }
        let text = bytes[start..<position]
        let comment = text.indices.first { index in
          text[index] == UInt8(ascii: "#") && (index == start || Self.isBlank(text[index - 1]))
        }
        return String(decoding: text[..<(comment ?? text.endIndex)], as: UTF8.self).trimmingWhitespace()
      }
      let first = line
      _ = take()
      var value: [UInt8] = []
      while let byte = take() {
        if byte == quote {
          skip(while: Self.isBlank)
          guard self.byte == nil || self.byte == Self.newline || self.byte == UInt8(ascii: "#") else {
            throw Malformed(line: line, reason: "text after the closing quote")
          }
          skip { $0 != Self.newline }
          return String(decoding: value, as: UTF8.self)
        }
        if byte == UInt8(ascii: "\\"), quote == UInt8(ascii: "\""), let escaped = take() {
          value += Self.unescaped(escaped)
        } else {
          value.append(byte)
        }
      }
      throw Malformed(line: first, reason: "the closing quote is missing")
    }

    private static func unescaped(_ byte: UInt8) -> [UInt8] {
      switch byte {
      case UInt8(ascii: "n"): [10]
      case UInt8(ascii: "r"): [13]
      case UInt8(ascii: "t"): [9]
      case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "$"): [byte]
      default: [UInt8(ascii: "\\"), byte]
      }
    }
  }
}

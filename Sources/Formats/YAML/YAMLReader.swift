package import JSONText
internal import Primitives

/// A syntax error in YAML text, with its line.
package struct YAMLError: Error, Equatable, CustomStringConvertible {
  package let line: Int
  package let message: String
  package var description: String { "line \(line): \(message)" }
}

/// Reads one YAML document as JSON.
package struct YAMLReader {
  /// A document, and the lines of the values that versions of YAML disagree about.
  package struct Literal: Sendable {
    package var value = JSONValue.null
    /// Words such as `yes` and `off`. They became booleans.
    package var booleanLines: [Int] = []
    /// Numbers that JSON spells differently, such as `007` and `0x1F`. They stayed texts.
    package var numberLines: [Int] = []
  }

  /// Reads as kubectl does: with aliases, merge keys, tags and the scalars of YAML 1.1. The last of equal keys counts.
  /// - Parameter maxMegabytes: how long the text may be, in MiB.
  package static func read(_ bytes: [UInt8], maxMegabytes: Int = 1) throws(YAMLError) -> JSONValue {
    try read(bytes, maxMegabytes, isLiteral: false).value
  }

  /// Reads a file that was not written for Kubernetes, and loses nothing that it says. Keys and numbers keep their
  /// spelling. Duplicate keys and unknown tags are errors.
  package static func readLiterally(_ bytes: [UInt8]) throws(YAMLError) -> Literal {
    try read(bytes, 1, isLiteral: true)
  }

  private static func read(_ bytes: [UInt8], _ maxMegabytes: Int, isLiteral: Bool) throws(YAMLError) -> Literal {
    guard bytes.count <= maxMegabytes << 20 else {
      throw YAMLError(line: 1, message: "the text is longer than \(maxMegabytes) MiB")
    }
    let text: String
    do { text = try InputText.read(bytes) } catch { throw YAMLError(line: 1, message: error.description) }
    do throws(YAMLError) {
      var composer = try NodeComposer(Array(text.utf8), isLiteral: isLiteral)
      var reader = YAMLReader(isLiteral: isLiteral)
      while let (line, root) = try composer.nextDocument() {
        // A marker at the end of a file begins an empty document.
        if case .scalar("", isPlain: true) = root.content { continue }
        guard reader.result.value.isNull else { throw YAMLError(line: line, message: "expected only one document") }
        reader.result.value = try reader.value(root)
      }
      return reader.result
    } catch { throw explained(error, bytes) }
  }

  /// Text from web pages can contain no-break spaces, which look like spaces but are not.
  private static func explained(_ error: YAMLError, _ bytes: [UInt8]) -> YAMLError {
    let lines = bytes.split(separator: 10, omittingEmptySubsequences: false)
    guard lines.indices.contains(error.line - 1) else { return error }
    let line = lines[error.line - 1]
    guard zip(line, line.dropFirst()).contains(where: { $0 == 0xC2 && $1 == 0xA0 }) else { return error }
    return YAMLError(line: error.line, message: error.message + " (the line has a no-break space)")
  }

  private let isLiteral: Bool
  private var result = Literal()

  private init(isLiteral: Bool) { self.isLiteral = isLiteral }

  private mutating func value(_ node: YAMLNode) throws(YAMLError) -> JSONValue {
    switch node.content {
    case .scalar(let text, let isPlain): return isPlain ? try plain(text, node) : .string(text)
    case .sequence(let nodes):
      var values: [JSONValue] = []
      for node in nodes { values.append(try value(node)) }
      return .array(values)
    case .mapping(let members):
      var pairs: [(String, JSONValue)] = []
      var ownLines: StringMap<Int> = [:]
      for member in members {
        let name = try name(member.key)
        if isLiteral, let line = ownLines[name] {
          guard member.isMerged else { throw member.key.error("duplicate key \"\(name)\"") }
          throw YAMLError(line: line, message: "programs disagree whether << replaces \"\(name)\"; move << before it")
        }
        if isLiteral, !member.isMerged { ownLines[name] = member.key.line }
        pairs.append((name, try value(member.value)))
      }
      return .object(JSONObject(pairs))
    }
  }

  private func name(_ key: YAMLNode) throws(YAMLError) -> String {
    guard case .scalar(let text, let isPlain) = key.content else { throw key.error("a key must be a text") }
    guard isPlain, !isLiteral else { return text }
    switch PlainScalar(text) {
    case .null: throw key.error("a key must be a text")
    case .bool(let flag, _): return String(flag)
    case .integer(let number): return String(number)
    case .fraction(let number): return Self.shortest(Float(number).description)
    case .text: return text
    }
  }

  private static func shortest(_ number: String) -> String {
    number.hasSuffix(".0") ? String(number.dropLast(2)) : number
  }

  private mutating func plain(_ text: String, _ node: YAMLNode) throws(YAMLError) -> JSONValue {
    let number: String?
    switch PlainScalar(text) {
    case .null: return .null
    case .text: return .string(text)
    case .bool(let flag, let isWord):
      if isWord, !node.isTagged { result.booleanLines.append(node.line) }
      return .bool(flag)
    case .integer(let value): number = String(value)
    case .fraction(let value): number = value.isFinite ? Self.shortest(value.description) : nil
    }
    if isLiteral, !node.isTagged {
      if let value = try? JSONParser.parse(text) { return value }
      result.numberLines.append(node.line)
      return .string(text)
    }
    guard let number else { throw node.error("JSON has no infinite numbers and no NaN") }
    return .number(JSONNumber(text: number))
  }
}

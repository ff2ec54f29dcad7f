internal import LDAPClient
internal import Primitives
internal import SecretMemory

/// Changes of a directory as text (RFC 2849), without renames and without values from files.
struct LDIF: Sendable, Equatable {
  enum Operation: Sendable, Equatable {
    case add([AttributeChange])
    case modify([AttributeChange])
    case delete
  }

  struct Change: Sendable, Equatable {
    var entry: String
    var operation: Operation
  }

  struct SyntaxError: Error, Equatable {
    /// Never contains a value.
    let reason: String

    init(line: Int, _ reason: String) { self.reason = "line \(line): \(reason)" }
  }

  private(set) var changes: [Change] = []

  init(_ text: String) throws(SyntaxError) {
    var record: [Line] = []
    for line in try Self.lines(text) {
      if !line.isEnd {
        record.append(line)
      } else if !record.isEmpty {
        try add(record)
        record = []
      }
    }
    if !record.isEmpty { try add(record) }
    if changes.isEmpty { throw SyntaxError(line: 1, "there is no entry") }
  }

  // MARK: Lines

  private struct Line {
    let number: Int
    /// In lower case. Empty for the end of a record, `-` for the end of a change.
    var name = ""
    /// As written.
    var attribute = ""
    var value: [UInt8] = []

    var isEnd: Bool { name.isEmpty }
    var text: String? { value.withUnsafeBufferPointer { String(utf8Bytes: $0) } }
  }

  private static func lines(_ text: String) throws(SyntaxError) -> [Line] {
    var joined: [(number: Int, bytes: [UInt8])] = []
    for (index, part) in text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).enumerated() {
      var bytes = Array(part)
      if bytes.last == UInt8(ascii: "\r") { bytes.removeLast() }
      if bytes.first == UInt8(ascii: " "), let last = joined.indices.last, !joined[last].bytes.isEmpty {
        joined[last].bytes += bytes.dropFirst()
      } else {
        joined.append((index + 1, bytes))
      }
    }
    var lines: [Line] = []
    for (number, bytes) in joined where bytes.first != UInt8(ascii: "#") { lines.append(try line(number, bytes)) }
    return lines
  }

  private static func line(_ number: Int, _ bytes: [UInt8]) throws(SyntaxError) -> Line {
    var line = Line(number: number)
    if bytes.allSatisfy({ $0 == UInt8(ascii: " ") }) { return line }
    if bytes == [UInt8(ascii: "-")] {
      line.name = "-"
      return line
    }
    guard let colon = bytes.firstIndex(of: UInt8(ascii: ":")), colon > 0 else {
      throw SyntaxError(line: number, "a line must have the form name: value")
    }
    line.attribute = String(decoding: bytes[..<colon], as: UTF8.self).trimmingWhitespace()
    line.name = line.attribute.lowercased()
    var rest = bytes[(colon + 1)...]
    let marker = rest.first
    if marker == UInt8(ascii: "<") { throw SyntaxError(line: number, "values from files or URLs are not allowed") }
    if marker == UInt8(ascii: ":") { rest = rest.dropFirst() }
    line.value = Array(rest.drop { $0 == UInt8(ascii: " ") })
    if marker == UInt8(ascii: ":") {
      let text = String(decoding: line.value, as: UTF8.self).trimmingWhitespace()
      guard let decoded = try? Base64.decode(text) else { throw SyntaxError(line: number, "the value is not base64") }
      line.value = decoded
    }
    return line
  }

  // MARK: Records

  private mutating func add(_ record: [Line]) throws(SyntaxError) {
    var lines = record[...]
    if lines.first?.name == "version" { lines = lines.dropFirst() }
    guard let first = lines.popFirst() else { return }
    guard first.name == "dn", let entry = first.text, !entry.isEmpty else {
      throw SyntaxError(line: first.number, "an entry must begin with dn:")
    }
    var type = "add"
    if let line = lines.first, line.name == "changetype" {
      lines = lines.dropFirst()
      type = (line.text ?? "").lowercased()
    }
    let operation: Operation
    switch type {
    case "add": operation = .add(try Self.attributes(lines, after: first))
    case "modify": operation = .modify(try Self.modifications(lines, after: first))
    case "delete":
      if let line = lines.first { throw SyntaxError(line: line.number, "a deletion has no attributes") }
      operation = .delete
    default: throw SyntaxError(line: first.number, "the changetype must be add, modify or delete")
    }
    changes.append(Change(entry: entry, operation: operation))
  }

  private static func attributes(_ lines: ArraySlice<Line>, after dn: Line) throws(SyntaxError) -> [AttributeChange] {
    var attributes: [AttributeChange] = []
    for line in lines {
      if line.name == "-" { throw SyntaxError(line: line.number, "a new entry has no separate changes") }
      let value = SecretBytes(copying: line.value)
      if let index = attributes.firstIndex(where: { $0.attribute.lowercased() == line.name }) {
        attributes[index].values.append(value)
      } else {
        attributes.append(AttributeChange(.add, line.attribute, [value]))
      }
    }
    if attributes.isEmpty { throw SyntaxError(line: dn.number, "the new entry has no attributes") }
    return attributes
  }

  private static func modifications(
    _ lines: ArraySlice<Line>, after dn: Line
  ) throws(SyntaxError) -> [AttributeChange] {
    let kinds: StringMap<AttributeChange.Kind> = ["add": .add, "delete": .delete, "replace": .replace]
    var finished: [AttributeChange] = []
    var current: AttributeChange?
    for line in lines {
      if let change = current {
        if line.name == "-" {
          finished.append(change)
          current = nil
        } else if line.name == change.attribute.lowercased() {
          current?.values.append(SecretBytes(copying: line.value))
        } else {
          throw SyntaxError(line: line.number, "the attribute must be \(change.attribute)")
        }
      } else {
        guard let kind = kinds[line.name], let attribute = line.text, !attribute.isEmpty else {
          throw SyntaxError(line: line.number, "a change must begin with add:, delete: or replace:")
        }
        current = AttributeChange(kind, attribute, [])
      }
    }
    guard current == nil, !finished.isEmpty else {
      throw SyntaxError(line: dn.number, "each change must end with a line that contains only -")
    }
    return finished
  }
}

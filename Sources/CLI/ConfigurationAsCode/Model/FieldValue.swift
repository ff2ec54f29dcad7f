internal import JSONText
internal import Primitives

/// Converts values to one form for each type, so that equal settings are equal values.
enum FieldValue {
  static func canonical(_ value: JSONValue, _ type: ObjectField.FieldType) -> JSONValue {
    switch type {
    case .text, .secret: .string(text(value).withLineFeeds.withoutTrailingWhitespace)
    case .number: number(value)
    case .flag: flag(value)
    case .duration: duration(value)
    case .list: .strings(texts(value, splitsCommas: true).sorted())
    case .statements: .strings(texts(value, splitsCommas: false).map(\.withLineFeeds.withoutTrailingWhitespace))
    case .map: map(value)
    }
  }

  /// A scalar as text. Lists and objects as JSON, since such a value is compared but never interpreted.
  private static func text(_ value: JSONValue) -> String {
    switch value {
    case .null: ""
    case .string(let text): text
    case .number(let number): number.text
    case .bool(let bool): bool ? "true" : "false"
    case .array, .object: JSONText(value.sortedByName).string
    }
  }

  private static func number(_ value: JSONValue) -> JSONValue {
    let text = self.text(value).trimmingWhitespace()
    if text.isEmpty { return 0 }
    if let int = Int64(text) { return .int(int) }
    guard let double = Double(text), double.isFinite else { return .string(text) }
    if let int = Int64(exactly: double) { return .int(int) }
    return .number(JSONNumber(text: "\(double)"))
  }

  private static func flag(_ value: JSONValue) -> JSONValue {
    switch text(value).lowercased() {
    case "true", "t", "1": true
    case "false", "f", "0", "": false
    case let other: .string(other)
    }
  }

  private static func duration(_ value: JSONValue) -> JSONValue {
    let text = self.text(value).trimmingWhitespace()
    if text.isEmpty || text == "system" { return 0 }
    guard let span = TimeSpan(api: text) else { return .string(text) }
    return .int(span.seconds)
  }

  static func texts(_ value: JSONValue, splitsCommas: Bool) -> [String] {
    if value.isNull { return [] }
    if case .array(let values) = value { return values.map { self.text($0) } }
    let text = self.text(value)
    if !splitsCommas { return text.isEmpty ? [] : [text] }
    let words = text.utf8.split(separator: UInt8(ascii: ",")).map { String(Substring($0)).trimmingWhitespace() }
    return words.filter { !$0.isEmpty }
  }

  /// Scalars become texts, and a list of one text becomes that text: the server accepts both.
  private static func map(_ value: JSONValue) -> JSONValue {
    guard case .object(let object) = value else { return .object([:]) }
    let members = object.sorted.members.map { member -> (String, JSONValue) in
      let value: JSONValue =
        switch member.value {
        case .array(let values) where values.count == 1: .string(text(values[0]))
        case .array(let values): .strings(values.map { self.text($0) }.sorted())
        case .object: map(member.value)
        default: .string(text(member.value))
        }
      return (member.name, value)
    }
    return .object(JSONObject(members))
  }
}

extension String {
  /// The text with line feeds in place of the line ends of Windows.
  var withLineFeeds: String { contains("\r\n") ? replacing("\r\n", with: "\n") : self }

  /// Editors and heredocs add a line break at the end of a text.
  var withoutTrailingWhitespace: String {
    var bytes = utf8[...]
    while let last = bytes.last, last == 0x20 || (0x09...0x0D).contains(last) { bytes.removeLast() }
    return bytes.endIndex == utf8.endIndex ? self : String(Substring(bytes))
  }

  /// The lines, without their line feeds. A line feed at the end begins no further line.
  var lines: [String] {
    var lines = utf8.split(separator: 0x0A, omittingEmptySubsequences: false).map { String(Substring($0)) }
    if lines.last?.isEmpty == true { lines.removeLast() }
    return lines
  }
}

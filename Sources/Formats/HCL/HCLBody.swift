package import Primitives

/// A number as written: decimal, hexadecimal (`0x1F`), octal (`017`), or with a fraction or an exponent.
package struct HCLNumber: Sendable, Hashable {
  package let text: String

  package init(text: String) { self.text = text }

  /// Nil if the number has a fraction or an exponent, or does not fit.
  package var int64: Int64? {
    let negative = text.utf8.first == UInt8(ascii: "-")
    let digits = negative ? text.dropFirst() : text[...]
    let sign = negative ? "-" : ""
    if digits.hasPrefix("0x") || digits.hasPrefix("0X") { return Int64(sign + digits.dropFirst(2), radix: 16) }
    if digits.utf8.count > 1, digits.utf8.first == UInt8(ascii: "0") {
      return Int64(sign + digits.dropFirst(), radix: 8)
    }
    return Int64(text)
  }

  /// The number in JSON.
  package var jsonText: String {
    if let whole = int64 { return String(whole) }
    // JSON requires digits on both sides of the decimal point.
    return double.map { "\($0)" } ?? "0"
  }

  package var double: Double? {
    if let whole = int64 { return Double(whole) }
    guard let value = Double(text), value.isFinite else { return nil }
    return value
  }
}

/// The value after `=` (or `:` in JSON).
package enum HCLValue: Sendable, Equatable {
  case null
  case bool(Bool)
  case number(HCLNumber)
  case string(String)
  case list([HCLValue])
  case object(HCLBody)

  /// The type for error messages, which never contain the value.
  package var kind: String {
    switch self {
    case .null: "null"
    case .bool: "a boolean"
    case .number: "a number"
    case .string: "a string"
    case .list: "a list"
    case .object: "an object"
    }
  }
}

/// An attribute or block, in the order of the text.
package struct HCLItem: Sendable, Equatable {
  package enum Content: Sendable, Equatable {
    /// `key = value`
    case attribute(HCLValue)
    /// `key "label" { … }`
    case block(labels: [String], body: HCLBody)
  }
  package let key: String
  package let content: Content
  /// The position of the key, from 1.
  package let line: Int
  package let column: Int
  /// The line of `=` or `:`; 0 for a block.
  package let assignmentLine: Int

  package init(key: String, content: Content, line: Int, column: Int, assignmentLine: Int) {
    self.key = key
    self.content = content
    self.line = line
    self.column = column
    self.assignmentLine = assignmentLine
  }

  package var value: HCLValue? { if case .attribute(let value) = content { value } else { nil } }
  package var isBlock: Bool { if case .block = content { true } else { false } }

  func error(_ message: String) -> HCLError { HCLError(message: message, line: line, column: column) }
}

/// A block with its labels, from HCL or JSON.
package struct HCLBlock: Sendable, Equatable {
  package let labels: [String]
  package let body: HCLBody
  package let line: Int
  package let column: Int

  package init(labels: [String], body: HCLBody, line: Int, column: Int) {
    self.labels = labels
    self.body = body
    self.line = line
    self.column = column
  }
}

/// The contents of a file, a block or an object. If a key is repeated, the typed getters use its last value.
package struct HCLBody: Sendable, Equatable {
  package let items: [HCLItem]
  /// The line of `{`; 1 for a file.
  package let line: Int
  /// Whether the text was JSON, which has nested objects instead of blocks.
  package let isJSON: Bool

  package init(items: [HCLItem] = [], line: Int = 1, isJSON: Bool = false) {
    self.items = items
    self.line = line
    self.isJSON = isJSON
  }

  package var isEmpty: Bool { items.isEmpty }

  /// The distinct keys, in order of their first occurrence.
  package var keys: [String] {
    var seen: StringSet = []
    return items.compactMap { seen.insert($0.key).inserted ? $0.key : nil }
  }

  package func contains(_ key: String) -> Bool { items.contains { $0.key == key } }

  /// The last item with that key.
  package func item(_ key: String) -> HCLItem? { items.last { $0.key == key } }

  /// The items whose key is not in `known`, in order, with the line of the key.
  package func unknownKeys(known: StringSet) -> [(key: String, line: Int)] {
    items.filter { !known.contains($0.key) }.map { ($0.key, $0.line) }
  }

  /// The first attribute that is repeated in its body, at any depth. Blocks can be repeated.
  package var duplicateAttribute: HCLItem? {
    var seen: StringSet = []
    for item in items {
      switch item.content {
      case .attribute(let value):
        if !seen.insert(item.key).inserted { return item }
        if let inner = Self.duplicate(in: value) { return inner }
      case .block(_, let body):
        if let inner = body.duplicateAttribute { return inner }
      }
    }
    return nil
  }

  private static func duplicate(in value: HCLValue) -> HCLItem? {
    switch value {
    case .object(let body): return body.duplicateAttribute
    case .list(let values):
      for value in values { if let found = duplicate(in: value) { return found } }
      return nil
    default: return nil
    }
  }

  /// The value of an attribute; nil if it is absent or null.
  package func value(_ key: String) throws(HCLError) -> HCLValue? {
    guard let item = item(key) else { return nil }
    switch item.content {
    case .attribute(.null): return nil
    case .attribute(let value): return value
    case .block(let labels, let body):
      if labels.isEmpty { return .object(body) }
      throw item.error("\"\(key)\" must be an argument, not a block")
    }
  }

  /// Numbers and booleans are converted to strings as written.
  package func string(_ key: String) throws(HCLError) -> String? {
    guard let value = try value(key) else { return nil }
    guard let text = Self.text(value) else { throw mismatch(key, "a string", value) }
    return text
  }

  /// A number, or a string that contains one.
  package func int(_ key: String) throws(HCLError) -> Int64? {
    guard let value = try value(key) else { return nil }
    switch value {
    case .number(let number): if let int = number.int64 { return int }
    case .string(let text): if let int = HCLNumber(text: text.trimmingASCIIWhitespace()).int64 { return int }
    default: break
    }
    throw mismatch(key, "a whole number", value)
  }

  /// A boolean; a number (0 is false); or a string: `true`, `t`, `1`, `false`, `f`, `0` in the usual spellings. The
  /// empty string is false.
  package func bool(_ key: String) throws(HCLError) -> Bool? {
    guard let value = try value(key) else { return nil }
    switch value {
    case .bool(let bool): return bool
    case .number(let number): if let number = number.double { return number != 0 }
    case .string(let text):
      let word = text.trimmingASCIIWhitespace()
      if let flag = word.isEmpty ? false : Bool(go: word) { return flag }
    default: break
    }
    throw mismatch(key, "true or false", value)
  }

  /// A number of seconds, or a string such as `90`, `1h30m` or `7d`. The empty string is zero.
  package func duration(_ key: String) throws(HCLError) -> TimeSpan? {
    guard let value = try value(key) else { return nil }
    switch value {
    case .number(let number):
      if let seconds = number.int64 { return .seconds(seconds) }
      if let seconds = number.double, abs(seconds) < 9_000_000_000 {
        return TimeSpan(nanoseconds: Int64(seconds * 1_000_000_000))
      }
    case .string(let text):
      let text = text.trimmingASCIIWhitespace()
      if text.isEmpty { return .zero }
      if let span = TimeSpan(api: text) { return span }
    default: break
    }
    throw mismatch(key, "a length of time such as 90s, 12h or 7d", value)
  }

  /// A list of strings, or one comma-separated string.
  package func strings(_ key: String) throws(HCLError) -> [String]? {
    guard let value = try value(key) else { return nil }
    guard case .list(let values) = value else {
      guard let text = Self.text(value) else { throw mismatch(key, "a list of strings", value) }
      return text.split(separator: ",").map { $0.trimmingASCIIWhitespace() }.filter { !$0.isEmpty }
    }
    var out: [String] = []
    for value in values {
      guard let text = Self.text(value) else { throw mismatch(key, "a list of strings", value) }
      out.append(text)
    }
    return out
  }

  /// All blocks with that name, in order.
  ///
  /// An HCL block has the labels that were written. In JSON, a block is an object: `labels` levels of nested objects
  /// contain the labels, and a list at any level contains several blocks.
  package func blocks(_ name: String, labels: Int = 1) throws(HCLError) -> [HCLBlock] {
    var out: [HCLBlock] = []
    for item in items where item.key == name {
      switch item.content {
      case .block(let labels, let body):
        out.append(HCLBlock(labels: labels, body: body, line: item.line, column: item.column))
      case .attribute(let value):
        try Self.unfold(value, [], labels, item, into: &out)
      }
    }
    return out
  }

  private static func unfold(
    _ value: HCLValue, _ labels: [String], _ missing: Int, _ item: HCLItem, into out: inout [HCLBlock]
  ) throws(HCLError) {
    switch value {
    case .null: break
    case .list(let values):
      for value in values { try unfold(value, labels, missing, item, into: &out) }
    case .object(let body):
      guard missing > 0 else {
        out.append(HCLBlock(labels: labels, body: body, line: item.line, column: item.column))
        return
      }
      for inner in body.items {
        switch inner.content {
        case .attribute(let value): try unfold(value, labels + [inner.key], missing - 1, inner, into: &out)
        case .block(let more, let body):
          out.append(
            HCLBlock(labels: labels + [inner.key] + more, body: body, line: inner.line, column: inner.column))
        }
      }
    default: throw item.error("\"\(item.key)\" must be a block, not \(value.kind)")
    }
  }

  private static func text(_ value: HCLValue) -> String? {
    switch value {
    case .string(let text): text
    case .number(let number): number.text
    case .bool(let bool): bool ? "true" : "false"
    default: nil
    }
  }

  private func mismatch(_ key: String, _ expected: String, _ value: HCLValue) -> HCLError {
    // A string can be a valid type with an invalid value, so the message does not mention its type.
    let actual = if case .string = value { "" } else { ", not \(value.kind)" }
    return HCLError(
      message: "\"\(key)\" must be \(expected)\(actual)", line: item(key)?.line ?? 0,
      column: item(key)?.column ?? 0)
  }
}

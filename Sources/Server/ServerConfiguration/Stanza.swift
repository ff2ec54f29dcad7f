package import HCL
package import Primitives

/// The keys of a stanza or of a whole file. Reads typed values, and reports errors with file and line.
package struct Stanza: Sendable {
  package let file: String
  /// For example `listener "tcp"`. Empty for the top level of a file.
  package let title: String
  package let labels: [String]
  package let line: Int
  package let body: HCLBody

  package init(file: String, body: HCLBody) {
    self.file = file
    self.body = Self.withLowercaseKeys(body)
    title = ""
    labels = []
    line = 1
  }

  package init(file: String, name: String, block: HCLBlock, keepsCase: Bool = false) {
    self.file = file
    body = keepsCase ? block.body : Self.withLowercaseKeys(block.body)
    title = ([name] + block.labels.map { "\"\($0)\"" }).joined(separator: " ")
    labels = block.labels
    line = block.line
  }

  /// Keys of a configuration are case-insensitive.
  private static func withLowercaseKeys(_ body: HCLBody) -> HCLBody {
    let items = body.items.map {
      HCLItem(
        key: $0.key.lowercased(), content: $0.content, line: $0.line, column: $0.column,
        assignmentLine: $0.assignmentLine)
    }
    return HCLBody(items: items, line: body.line, isJSON: body.isJSON)
  }

  /// The same stanza without some of its keys, for a reader that does not know them.
  package func without(_ keys: StringSet) -> Stanza {
    let rest = HCLBody(items: body.items.filter { !keys.contains($0.key) }, line: body.line, isJSON: body.isJSON)
    return Stanza(self, body: rest)
  }

  private init(_ other: Stanza, body: HCLBody) {
    file = other.file
    title = other.title
    labels = other.labels
    line = other.line
    self.body = body
  }

  // MARK: Errors

  package func error(_ message: String, at key: String? = nil) -> ConfigurationError {
    let errorLine = key.flatMap { body.item($0)?.line } ?? line
    return ConfigurationError(file: file, line: errorLine, message: title.isEmpty ? message : "\(title): \(message)")
  }

  private func withLocation<Value>(_ read: () throws(HCLError) -> Value) throws(ConfigurationError) -> Value {
    do throws(HCLError) { return try read() } catch {
      let message = title.isEmpty ? error.message : "\(title): \(error.message)"
      throw ConfigurationError(file: file, line: error.line > 0 ? error.line : line, message: message)
    }
  }

  // MARK: Reading values

  /// Nil if the key is missing or empty.
  package func string(_ key: String) throws(ConfigurationError) -> String? {
    let text = try withLocation { () throws(HCLError) in try body.string(key) }
    return text.flatMap { $0.isEmpty ? nil : $0 }
  }

  package func bool(_ key: String) throws(ConfigurationError) -> Bool? {
    try withLocation { () throws(HCLError) in try body.bool(key) }
  }

  /// Nil if the key is missing or empty.
  package func int(_ key: String, in range: ClosedRange<Int64> = .min ... .max) throws(ConfigurationError) -> Int64? {
    if body.item(key)?.value == .string("") { return nil }
    guard let value = try withLocation({ () throws(HCLError) in try body.int(key) }) else { return nil }
    return try checked(value, of: key, in: range)
  }

  /// A number of bytes, or a whole number with a unit, such as "64MiB" or "10 MB".
  package func size(_ key: String, in range: ClosedRange<Int64> = .min ... .max) throws(ConfigurationError) -> Int64? {
    guard case .string(let text)? = body.item(key)?.value, !text.isEmpty else { return try int(key, in: range) }
    if let number = try? body.int(key) { return try checked(number, of: key, in: range) }
    let units: StringMap<Int64> = [
      "b": 1, "kb": 1000, "mb": 1_000_000, "gb": 1_000_000_000, "tb": 1_000_000_000_000,
      "kib": 1 << 10, "mib": 1 << 20, "gib": 1 << 30, "tib": 1 << 40,
    ]
    let trimmed = text.trimmingWhitespace().utf8
    let digits = trimmed.prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    let unit = String(decoding: trimmed.dropFirst(digits.count), as: UTF8.self).trimmingWhitespace().lowercased()
    guard let number = Int64(String(decoding: digits, as: UTF8.self)), let factor = units[unit],
      case (let bytes, false) = number.multipliedReportingOverflow(by: factor)
    else { throw error("\"\(key)\" must be a whole number of bytes, or have a unit, as in \"64MiB\"", at: key) }
    return try checked(bytes, of: key, in: range)
  }

  private func checked(_ value: Int64, of key: String, in range: ClosedRange<Int64>) throws(ConfigurationError) -> Int64
  {
    if range.contains(value) { return value }
    let bounds =
      range.upperBound == .max
      ? "at least \(range.lowerBound)" : "from \(range.lowerBound) to \(range.upperBound)"
    throw error("\"\(key)\" must be \(bounds)", at: key)
  }

  /// A duration, which must not be negative.
  package func duration(_ key: String) throws(ConfigurationError) -> TimeSpan? {
    guard let value = try withLocation({ () throws(HCLError) in try body.duration(key) }) else { return nil }
    if value < .zero { throw error("\"\(key)\" must not be negative", at: key) }
    return value
  }

  /// Nil if the key is missing, empty or zero: for durations whose zero means the default.
  package func positiveDuration(_ key: String) throws(ConfigurationError) -> TimeSpan? {
    try duration(key).flatMap { $0 > .zero ? $0 : nil }
  }

  package func strings(_ key: String) throws(ConfigurationError) -> [String]? {
    try withLocation { () throws(HCLError) in try body.strings(key) }
  }

  /// A map of strings, written as a block or an object. Numbers and booleans become strings.
  package func stringMap(_ key: String) throws(ConfigurationError) -> StringMap<String> {
    var values: StringMap<String> = [:]
    for block in try withLocation({ () throws(HCLError) in try body.blocks(key, labels: 0) }) {
      for name in block.body.keys {
        values[name] = try withLocation { () throws(HCLError) in try block.body.string(name) } ?? ""
      }
    }
    return values
  }

  /// The stanzas with this name. Each must have exactly `labels` labels.
  /// - Parameter keepsCase: for stanzas whose keys are chosen by the operator.
  package func stanzas(_ name: String, labels: Int, keepsCase: Bool = false) throws(ConfigurationError) -> [Stanza] {
    let blocks = try withLocation { () throws(HCLError) in try body.blocks(name, labels: labels) }
    var stanzas: [Stanza] = []
    for block in blocks {
      let stanza = Stanza(file: file, name: name, block: block, keepsCase: keepsCase)
      if block.labels.count != labels {
        let requirement = labels == 0 ? "takes no label" : labels == 1 ? "needs one label" : "needs \(labels) labels"
        throw ConfigurationError(file: file, line: block.line, message: "a \"\(name)\" stanza \(requirement)")
      }
      stanzas.append(stanza)
    }
    return stanzas
  }

  /// True if the key has a value other than null, false, zero, or an empty string, list or object.
  package func isSet(_ key: String) -> Bool {
    body.items.contains { item in
      guard item.key == key else { return false }
      switch item.content {
      case .block: return true
      case .attribute(.null): return false
      case .attribute(.bool(let value)): return value
      case .attribute(.number(let number)): return number.double != 0
      case .attribute(.string(let text)): return !["", "0", "false", "f"].contains(text.lowercased())
      case .attribute(.list(let values)): return !values.isEmpty
      case .attribute(.object(let body)): return !body.isEmpty
      }
    }
  }

  /// Lists the unknown keys, for errors about a missing key: its name may be misspelled. Empty if all keys are known.
  func unknownKeys(_ support: StringMap<KeySupport>) -> String {
    let unknown = body.keys.filter { support[$0] == nil }
    return unknown.isEmpty ? "" : " (unknown here: \(unknown.map { "\"\($0)\"" }.joined(separator: ", ")))"
  }

  /// Checks all keys. Throws an error for unsupported keys and returns warnings about others.
  package func checkKeys(_ support: StringMap<KeySupport>) throws(ConfigurationError) -> [String] {
    var warnings: [String] = []
    let titlePrefix = title.isEmpty ? "" : "\(title): "
    for item in body.items {
      let location = ConfigurationError.location(file, item.line) + titlePrefix
      switch support[item.key] {
      case .used: break
      case nil: warnings.append("\(location)unknown key \"\(item.key)\" is ignored")
      case .withoutEffect(let reason):
        if isSet(item.key) { warnings.append("\(location)\"\(item.key)\" has no effect: \(reason)") }
      case .unsupported(let reason):
        if isSet(item.key) { throw error("\"\(item.key)\" is not supported: \(reason)", at: item.key) }
      }
    }
    return warnings
  }
}

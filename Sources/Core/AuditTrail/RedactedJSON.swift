internal import JSONText
internal import Primitives

/// Copies a JSON object and hashes its strings, in one pass. It removes white space, so the result fits in a line.
///
/// The type of a value decides whether it is hashed, not its name. Operators can exempt names: this applies to strings
/// directly below the name, also in arrays, but not to strings in nested objects.
struct RedactedJSON: ~Copyable {
  struct Rules {
    /// Nil leaves everything readable.
    var hash: SaltedHash?
    /// Hashes all numbers like strings. Without it, only those below a member `data`: there, secrets with versions have
    /// their values.
    var hashesNumbers = false
    var clearKeys: [String] = []
    /// Replaces the lists `keys` and `key_info` by their counts.
    var elidesLists = false
  }

  private struct Malformed: Error {}

  private static let maxDepth = 1000
  private static let freeHashBytes: Int = 128 << 10
  private static let shortValueBytes: Int = 12

  private let input: UnsafeBufferPointer<UInt8>
  private var rules: Rules
  /// The size of the output at which copying stops.
  private let end: Int
  private var at = 0
  /// The bytes of all hashes so far.
  private var hashBytes: Int = 0
  /// The short values that were hashed since the entry has become too large.
  private var seen: StringSet = []

  /// Text that is not valid JSON is hashed as a whole, because it could contain secrets.
  /// - Parameter end: if `out` gets larger than this, the copy can be incomplete, and the caller must discard it.
  static func copy(_ text: JSONText, _ rules: Rules, to out: inout ByteBuffer, stoppingAfter end: Int = .max) {
    let start = out.count
    text.bytes.withUnsafeBufferPointer { input in
      var copy = RedactedJSON(input: input, rules: rules, end: end)
      do throws(Malformed) {
        _ = try copy.value(isClear: false, depth: 0, to: &out)
        copy.skipSpace()
        if copy.at == input.count { return }
      } catch {}
      if out.count > end { return }
      out.truncate(to: start)
      if let hash = rules.hash {
        hash.appendQuoted(UnsafeRawBufferPointer(input), to: &out)
      } else {
        out.append("null" as StaticString)
      }
    }
  }

  private init(input: UnsafeBufferPointer<UInt8>, rules: Rules, end: Int) {
    self.input = input
    self.end = end
    self.rules = rules
  }

  /// Copies a value. Returns the number of its elements or members.
  private mutating func value(
    isClear: Bool, depth: Int, to out: inout ByteBuffer
  ) throws(Malformed) -> Int {
    if depth > Self.maxDepth || out.count > end { throw Malformed() }
    skipSpace()
    switch try peek() {
    case UInt8(ascii: "{"): return try object(depth: depth, to: &out)
    case UInt8(ascii: "["): return try array(isClear: isClear, depth: depth, to: &out)
    case UInt8(ascii: "\""):
      let token = try string()
      if isClear || rules.hash == nil { out.append(token) } else { try appendHashed(token, to: &out) }
    case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"):
      let token = run { Self.isNumeric($0) }
      if isClear || !rules.hashesNumbers || rules.hash == nil {
        out.append(token)
      } else {
        appendHash(token, growth: 3, to: &out)
      }
    default:
      let token = run { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) }
      guard Self.is(token, "true") || Self.is(token, "false") || Self.is(token, "null") else { throw Malformed() }
      out.append(token)
    }
    return 0
  }

  private mutating func object(depth: Int, to out: inout ByteBuffer) throws(Malformed) -> Int {
    try copy(UInt8(ascii: "{"), to: &out)
    skipSpace()
    if try take(UInt8(ascii: "}"), to: &out) { return 0 }
    var count = 0
    while true {
      skipSpace()
      let name = try string()
      out.append(name)
      skipSpace()
      try copy(UInt8(ascii: ":"), to: &out)
      skipSpace()
      if depth == 0, rules.elidesLists, Self.isListKey(name), Self.startsContainer(try peek()) {
        try appendCount(depth: depth + 1, to: &out)
      } else {
        let hashedNumbers = rules.hashesNumbers
        if Self.is(name, "\"data\"") { rules.hashesNumbers = true }
        _ = try value(isClear: isClear(name), depth: depth + 1, to: &out)
        rules.hashesNumbers = hashedNumbers
      }
      count += 1
      skipSpace()
      if try take(UInt8(ascii: "}"), to: &out) { return count }
      try copy(UInt8(ascii: ","), to: &out)
    }
  }

  private mutating func array(
    isClear: Bool, depth: Int, to out: inout ByteBuffer
  ) throws(Malformed) -> Int {
    try copy(UInt8(ascii: "["), to: &out)
    skipSpace()
    if try take(UInt8(ascii: "]"), to: &out) { return 0 }
    var count = 0
    while true {
      _ = try value(isClear: isClear, depth: depth + 1, to: &out)
      count += 1
      skipSpace()
      if try take(UInt8(ascii: "]"), to: &out) { return count }
      try copy(UInt8(ascii: ","), to: &out)
    }
  }

  /// Writes the number of elements or members instead of the value.
  private mutating func appendCount(depth: Int, to out: inout ByteBuffer) throws(Malformed) {
    let start = out.count
    let count = try value(isClear: true, depth: depth, to: &out)
    out.truncate(to: start)
    out.append(decimal: Int64(count))
  }

  private static func isListKey(_ name: UnsafeBufferPointer<UInt8>) -> Bool {
    Self.is(name, "\"keys\"") || Self.is(name, "\"key_info\"")
  }

  private static func `is`(_ token: UnsafeBufferPointer<UInt8>, _ text: StaticString) -> Bool {
    token.count == text.utf8CodeUnitCount && (0..<token.count).allSatisfy { token[$0] == text.utf8Start[$0] }
  }

  private static func startsContainer(_ c: UInt8) -> Bool { c == UInt8(ascii: "[") || c == UInt8(ascii: "{") }

  private func isClear(_ name: UnsafeBufferPointer<UInt8>) -> Bool {
    if rules.clearKeys.isEmpty { return false }
    guard let decoded = Self.text(name) else { return false }
    return rules.clearKeys.contains(decoded)
  }

  private mutating func appendHashed(_ token: UnsafeBufferPointer<UInt8>, to out: inout ByteBuffer) throws(Malformed) {
    guard Self.hasEscapes(token) else {
      return appendHash(UnsafeBufferPointer(rebasing: token.dropFirst().dropLast()), growth: 5, to: &out)
    }
    guard var text = Self.text(token) else { throw Malformed() }
    text.withUTF8 { appendHash($0, growth: 5, to: &out) }
  }

  /// A hash has 39 times the size of a digit with its comma.
  /// `docs/reference/subjects/audit-devices.md` has shorter forms.
  /// - Parameter growth: how many times the input the hashes may have. Numbers leave room for strings.
  private mutating func appendHash(_ value: UnsafeBufferPointer<UInt8>, growth: Int, to out: inout ByteBuffer) {
    guard let hash = rules.hash else { return }
    let start = out.count
    defer { hashBytes += out.count - start }
    let excess = hashBytes - Self.freeHashBytes - growth * at
    guard value.count < Self.shortValueBytes, excess > 0 || !seen.isEmpty else {
      return hash.appendQuoted(UnsafeRawBufferPointer(value), to: &out)
    }
    let text = String(decoding: value, as: UTF8.self)
    guard seen.insert(text).inserted else { return out.append("\"=\"" as StaticString) }
    guard excess > 0 else { return hash.appendQuoted(UnsafeRawBufferPointer(value), to: &out) }
    var short = "\"\(hash.text(of: text).suffix(12))\""
    short.withUTF8 { out.append($0) }
  }

  private static func hasEscapes(_ token: UnsafeBufferPointer<UInt8>) -> Bool {
    UnescapedRun.inString(token, from: 1) < token.count - 2
  }

  /// Decodes a JSON string.
  private static func text(_ token: UnsafeBufferPointer<UInt8>) -> String? {
    if !hasEscapes(token) { return String(decoding: token.dropFirst().dropLast(), as: UTF8.self) }
    return try? JSONText(trusted: Array(token)).parsed().stringValue
  }

  /// The next string, including its quotation marks.
  private mutating func string() throws(Malformed) -> UnsafeBufferPointer<UInt8> {
    let start = at
    guard try peek() == UInt8(ascii: "\"") else { throw Malformed() }
    at += 1
    while true {
      at += UnescapedRun.inString(input, from: at)
      if at >= input.count { throw Malformed() }
      let c = input[at]
      at += 1
      if c == UInt8(ascii: "\"") { return UnsafeBufferPointer(rebasing: input[start..<at]) }
      if c != UInt8(ascii: "\\") { throw Malformed() }
      at += 1
    }
  }

  private static func isNumeric(_ c: UInt8) -> Bool {
    switch c {
    case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "+"), UInt8(ascii: "-"), UInt8(ascii: "."),
      UInt8(ascii: "e"), UInt8(ascii: "E"):
      true
    default: false
    }
  }

  private mutating func run(_ isIncluded: (UInt8) -> Bool) -> UnsafeBufferPointer<UInt8> {
    let start = at
    while at < input.count, isIncluded(input[at]) { at += 1 }
    return UnsafeBufferPointer(rebasing: input[start..<at])
  }

  private func peek() throws(Malformed) -> UInt8 {
    if at >= input.count { throw Malformed() }
    return input[at]
  }

  private mutating func copy(_ c: UInt8, to out: inout ByteBuffer) throws(Malformed) {
    if try !take(c, to: &out) { throw Malformed() }
  }

  private mutating func take(_ c: UInt8, to out: inout ByteBuffer) throws(Malformed) -> Bool {
    if try peek() != c { return false }
    out.append(c)
    at += 1
    return true
  }

  private mutating func skipSpace() {
    while at < input.count, input[at] == 0x20 || input[at] == 10 || input[at] == 13 || input[at] == 9 { at += 1 }
  }
}

internal import Primitives

/// Limits for JSON from clients. Exceeding one is an error.
package struct JSONLimits: Sendable, Equatable {
  package var depth: Int
  package var stringBytes: Int
  package var objectEntries: Int
  package var arrayElements: Int
  package var tokens: Int

  package init(depth: Int, stringBytes: Int, objectEntries: Int, arrayElements: Int, tokens: Int) {
    self.depth = depth
    self.stringBytes = stringBytes
    self.objectEntries = objectEntries
    self.arrayElements = arrayElements
    self.tokens = tokens
  }

  /// The listener's defaults.
  package static let `default` = JSONLimits(
    depth: 300, stringBytes: 1 << 20, objectEntries: 10_000, arrayElements: 10_000, tokens: 500_000)

  /// For JSON that this program wrote. The depth is still limited, because the parser is recursive.
  package static let unlimited = JSONLimits(
    depth: 400, stringBytes: .max, objectEntries: .max, arrayElements: .max, tokens: .max)
}

/// Why and where parsing failed. Contains nothing from the text.
package struct JSONError: Error, Sendable, Equatable, CustomStringConvertible {
  package enum Code: Sendable, Equatable {
    case endOfInput, unexpectedCharacter, invalidNumber, invalidString, duplicateName, trailingBytes
    case notUTF8
    case tooDeep, stringTooLong, tooManyEntries, tooManyElements, tooManyTokens
  }
  package let code: Code
  /// The byte offset in the text.
  package let offset: Int
  /// From 1; 0 if the position is unknown.
  package private(set) var line = 0
  /// From 1, in bytes; 0 if the position is unknown.
  package private(set) var column = 0

  init(code: Code, offset: Int) {
    self.code = code
    self.offset = offset
  }

  /// Returns the error with its line and column.
  func located(in text: UnsafeBufferPointer<UInt8>) -> JSONError {
    let before = text.prefix(offset)
    var error = self
    error.line = before.count { $0 == 10 } + 1
    error.column = before.count - (before.lastIndex(of: 10).map { $0 + 1 } ?? 0) + 1
    return error
  }

  /// The message without the position.
  package var reason: String {
    switch code {
    case .endOfInput: "unexpected end of JSON input"
    case .unexpectedCharacter: "invalid character"
    case .invalidNumber: "invalid number"
    case .invalidString: "invalid string"
    case .duplicateName: "duplicate key"
    case .trailingBytes: "data after the top-level value"
    case .notUTF8: InputText.Failure.notUTF8.description
    case .tooDeep: "nesting exceeds the allowed depth"
    case .stringTooLong: "string exceeds the allowed length"
    case .tooManyEntries: "object exceeds the allowed number of entries"
    case .tooManyElements: "array exceeds the allowed number of elements"
    case .tooManyTokens: "text exceeds the allowed number of tokens"
    }
  }

  package var description: String {
    let place = line > 0 ? "line \(line), column \(column)" : "offset \(offset)"
    return code == .notUTF8 ? "\(place): \(reason)" : "\(reason) at \(place)"
  }
}

/// Parses exactly one JSON value (RFC 8259). It is strict: UTF-8 must be valid, surrogates must be paired, and names
/// must be unique. A byte order mark at the start is ignored, as section 8.1 allows.
package enum JSONParser {
  package static func parse(_ bytes: [UInt8], limits: JSONLimits = .default) throws(JSONError) -> JSONValue {
    try run(bytes, limits) { (reader: inout JSONReader) throws(JSONError) in try reader.value(depth: 1) }
  }

  package static func parse(_ text: String, limits: JSONLimits = .default) throws(JSONError) -> JSONValue {
    try parse(Array(text.utf8), limits: limits)
  }

  /// Returns the decoded name and the validated source text of each member of the top-level object, in order.
  package static func rawMembers(
    _ bytes: [UInt8], limits: JSONLimits = .default
  ) throws(JSONError) -> [(name: String, text: JSONText)] {
    try run(bytes, limits) { (reader: inout JSONReader) throws(JSONError) in try reader.rawMembers() }
  }

  private static func run<R>(
    _ bytes: [UInt8], _ limits: JSONLimits, _ body: (inout JSONReader) throws(JSONError) -> R
  ) throws(JSONError) -> R {
    var result: Result<R, JSONError> = .failure(JSONError(code: .endOfInput, offset: 0))
    bytes.withUnsafeBufferPointer { buffer in
      var reader = JSONReader(input: buffer, limits: limits)
      do throws(JSONError) {
        let value = try body(&reader)
        try reader.expectEnd()
        result = .success(value)
      } catch {
        let isOtherEncoding = error.code == .unexpectedCharacter && (try? InputText.read(buffer)) == nil
        let error = isOtherEncoding ? JSONError(code: .notUTF8, offset: error.offset) : error
        result = .failure(error.located(in: buffer))
      }
    }
    return try result.get()
  }
}

/// The state of one parse.
struct JSONReader {
  let input: UnsafeBufferPointer<UInt8>
  let limits: JSONLimits
  private var at = 0
  private var tokens = 0

  init(input: UnsafeBufferPointer<UInt8>, limits: JSONLimits) {
    self.input = input
    self.limits = limits
    at = input.withoutByteOrderMark.startIndex
  }

  mutating func expectEnd() throws(JSONError) {
    skipSpace()
    if at < input.count { throw JSONError(code: .trailingBytes, offset: at) }
  }

  mutating func value(depth: Int) throws(JSONError) -> JSONValue {
    skipSpace()
    try countToken()
    guard at < input.count else { throw JSONError(code: .endOfInput, offset: at) }
    switch input[at] {
    case UInt8(ascii: "{"):
      var members: [JSONObject.Member] = []
      try object(depth: depth) { (reader: inout JSONReader, name) throws(JSONError) in
        members.append(JSONObject.Member(name: name, value: try reader.value(depth: depth + 1)))
      }
      return .object(JSONObject(members: members))
    case UInt8(ascii: "["):
      if depth > limits.depth { throw JSONError(code: .tooDeep, offset: at) }
      at += 1
      var values: [JSONValue] = []
      skipSpace()
      if consume(UInt8(ascii: "]")) { return .array([]) }
      while true {
        if values.count >= limits.arrayElements { throw JSONError(code: .tooManyElements, offset: at) }
        values.append(try value(depth: depth + 1))
        skipSpace()
        if consume(UInt8(ascii: "]")) { return .array(values) }
        try expect(UInt8(ascii: ","))
      }
    case UInt8(ascii: "\""): return .string(try string())
    case UInt8(ascii: "t"):
      try literal("true")
      return .bool(true)
    case UInt8(ascii: "f"):
      try literal("false")
      return .bool(false)
    case UInt8(ascii: "n"):
      try literal("null")
      return .null
    case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"): return .number(try number())
    default: throw JSONError(code: .unexpectedCharacter, offset: at)
    }
  }

  mutating func rawMembers() throws(JSONError) -> [(name: String, text: JSONText)] {
    skipSpace()
    try countToken()
    guard at < input.count else { throw JSONError(code: .endOfInput, offset: at) }
    guard input[at] == UInt8(ascii: "{") else { throw JSONError(code: .unexpectedCharacter, offset: at) }
    var members: [(name: String, text: JSONText)] = []
    try object(depth: 1) { (reader: inout JSONReader, name) throws(JSONError) in
      reader.skipSpace()
      let start = reader.at
      _ = try reader.value(depth: 2)
      members.append((name, JSONText(trusted: Array(reader.input[start..<reader.at]))))
    }
    return members
  }

  private mutating func object(
    depth: Int, member: (inout JSONReader, String) throws(JSONError) -> Void
  ) throws(JSONError) {
    if depth > limits.depth { throw JSONError(code: .tooDeep, offset: at) }
    at += 1
    skipSpace()
    if consume(UInt8(ascii: "}")) { return }
    // Searching a short array is faster than hashing.
    var few: [String] = []
    few.reserveCapacity(16)
    var many: StringSet = []
    var count = 0
    while true {
      if count >= limits.objectEntries { throw JSONError(code: .tooManyEntries, offset: at) }
      skipSpace()
      try countToken()
      guard at < input.count else { throw JSONError(code: .endOfInput, offset: at) }
      let start = at
      guard input[at] == UInt8(ascii: "\"") else { throw JSONError(code: .unexpectedCharacter, offset: at) }
      let name = try string()
      if count < 16 {
        if few.contains(name) { throw JSONError(code: .duplicateName, offset: start) }
        few.append(name)
      } else {
        if count == 16 { many = StringSet(few) }
        if !many.insert(name).inserted { throw JSONError(code: .duplicateName, offset: start) }
      }
      count += 1
      skipSpace()
      try expect(UInt8(ascii: ":"))
      try member(&self, name)
      skipSpace()
      if consume(UInt8(ascii: "}")) { return }
      try expect(UInt8(ascii: ","))
    }
  }

  private mutating func string() throws(JSONError) -> String {
    let start = at
    at += 1
    let from = at
    at += UnescapedRun.inString(input, from: at)
    guard at < input.count else { throw JSONError(code: .endOfInput, offset: at) }
    if input[at] == UInt8(ascii: "\"") {
      if at - from > limits.stringBytes { throw JSONError(code: .stringTooLong, offset: start) }
      guard let text = String(utf8Bytes: UnsafeBufferPointer(rebasing: input[from..<at])) else {
        throw JSONError(code: .notUTF8, offset: start)
      }
      at += 1
      return text
    }
    var out = ByteBuffer(reserving: 2 * (at - from) + 64)
    var run = from
    while true {
      out.append(UnsafeBufferPointer(rebasing: input[run..<at]))
      if out.count > limits.stringBytes { throw JSONError(code: .stringTooLong, offset: start) }
      guard at < input.count else { throw JSONError(code: .endOfInput, offset: at) }
      if consume(UInt8(ascii: "\"")) {
        guard let text = out.withBytes({ String(utf8Bytes: $0) }) else {
          throw JSONError(code: .notUTF8, offset: start)
        }
        return text
      }
      guard consume(UInt8(ascii: "\\")) else { throw JSONError(code: .invalidString, offset: at) }
      try escape(into: &out)
      run = at
      at += UnescapedRun.inString(input, from: at)
    }
  }

  private mutating func escape(into out: inout ByteBuffer) throws(JSONError) {
    guard at < input.count else { throw JSONError(code: .endOfInput, offset: at) }
    let c = input[at]
    at += 1
    switch c {
    case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): out.append(c)
    case UInt8(ascii: "b"): out.append(8)
    case UInt8(ascii: "f"): out.append(12)
    case UInt8(ascii: "n"): out.append(10)
    case UInt8(ascii: "r"): out.append(13)
    case UInt8(ascii: "t"): out.append(9)
    case UInt8(ascii: "u"):
      let start = at - 2
      var code = UInt32(try hex4())
      if code & 0xFC00 == 0xD800 {
        guard consume(UInt8(ascii: "\\")), consume(UInt8(ascii: "u")) else {
          throw JSONError(code: .invalidString, offset: start)
        }
        let low = UInt32(try hex4())
        guard low & 0xFC00 == 0xDC00 else { throw JSONError(code: .invalidString, offset: start) }
        code = 0x10000 + (code & 0x3FF) << 10 + low & 0x3FF
      }
      guard let scalar = Unicode.Scalar(code) else { throw JSONError(code: .invalidString, offset: start) }
      out.append(scalar: scalar)
    default: throw JSONError(code: .invalidString, offset: at - 1)
    }
  }

  private mutating func hex4() throws(JSONError) -> UInt16 {
    guard at + 4 <= input.count else { throw JSONError(code: .endOfInput, offset: input.count) }
    var value: UInt16 = 0
    for _ in 0..<4 {
      guard let digit = Hex.value(input[at]) else { throw JSONError(code: .invalidString, offset: at) }
      value = value << 4 | UInt16(digit)
      at += 1
    }
    return value
  }

  private mutating func number() throws(JSONError) -> JSONNumber {
    let start = at
    _ = consume(UInt8(ascii: "-"))
    if !consume(UInt8(ascii: "0")) { try digits(start) }
    if consume(UInt8(ascii: ".")) { try digits(start) }
    if consume(UInt8(ascii: "e")) || consume(UInt8(ascii: "E")) {
      if !consume(UInt8(ascii: "+")) { _ = consume(UInt8(ascii: "-")) }
      try digits(start)
    }
    // No client needs longer numbers, and converting them is slow.
    if at - start > 4096 { throw JSONError(code: .invalidNumber, offset: start) }
    return JSONNumber(text: String(decoding: UnsafeBufferPointer(rebasing: input[start..<at]), as: UTF8.self))
  }

  private mutating func digits(_ start: Int) throws(JSONError) {
    let from = at
    while at < input.count, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(input[at]) { at += 1 }
    if at == from { throw JSONError(code: at < input.count ? .invalidNumber : .endOfInput, offset: at) }
  }

  private mutating func literal(_ text: StaticString) throws(JSONError) {
    let count = text.utf8CodeUnitCount
    guard at + count <= input.count else { throw JSONError(code: .endOfInput, offset: input.count) }
    let same = text.withUTF8Buffer { $0.elementsEqual(input[at..<at + count]) }
    if !same { throw JSONError(code: .unexpectedCharacter, offset: at) }
    at += count
  }

  private mutating func countToken() throws(JSONError) {
    tokens += 1
    if tokens > limits.tokens { throw JSONError(code: .tooManyTokens, offset: at) }
  }

  private mutating func skipSpace() {
    while at < input.count, input[at] == 0x20 || input[at] == 10 || input[at] == 13 || input[at] == 9 { at += 1 }
  }

  private mutating func consume(_ c: UInt8) -> Bool {
    if at < input.count, input[at] == c {
      at += 1
      return true
    }
    return false
  }

  private mutating func expect(_ c: UInt8) throws(JSONError) {
    guard at < input.count else { throw JSONError(code: .endOfInput, offset: at) }
    if !consume(c) { throw JSONError(code: .unexpectedCharacter, offset: at) }
  }
}

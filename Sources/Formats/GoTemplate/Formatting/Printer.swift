internal import Primitives

/// Prints values like Go's package fmt. All output is charged before it exists, because a small template can build
/// values that print endlessly.
struct Printer {
  private(set) var out: [UInt8] = []
  let execution: TemplateExecution
  /// Whether a value that does not fit its verb is an error. Go writes a complaint into the text.
  private let isStrict: Bool

  init(_ execution: TemplateExecution, isStrict: Bool = false) {
    self.execution = execution
    self.isStrict = isStrict
  }

  /// What `{{value}}` writes.
  static func text(_ value: TemplateValue, _ execution: TemplateExecution) throws(TemplateError) -> [UInt8] {
    switch value {
    case .missing: return Array("<no value>".utf8)
    case .string(let text): return text.bytes
    default:
      var printer = Printer(execution)
      try printer.print(value, .plain)
      return printer.out
    }
  }

  mutating func write(_ bytes: some Collection<UInt8>) throws(TemplateError) {
    try execution.allocate(bytes: bytes.count)
    out += bytes
  }

  mutating func write(_ text: String) throws(TemplateError) { try write(text.utf8) }

  /// Writes a complaint, such as `%!d(MISSING)`, or the start of one.
  mutating func complain(_ text: String) throws(TemplateError) {
    if isStrict { throw TemplateError("printf: the values do not fit the format: \(text)") }
    try write(text)
  }

  /// - Parameter isNested: the value is part of a list or map, where nil has no verb.
  mutating func print(_ value: TemplateValue, _ verb: Verb, isNested: Bool = false) throws(TemplateError) {
    try execution.spend(steps: 1)
    try execution.allocate(bytes: verb.width ?? 0)
    let isCopied = (verb.letter == "s" || verb.letter == "v") && !verb.showsSyntax
    try execution.pay(isCopied ? .copying : .characters, bytes: value.textBytes)
    if verb.letter == "T", !isNested { return try write(verb.with("s").string(Array(value.typeName.utf8)) ?? []) }
    switch value {
    case .missing, .null: try null(verb, isNested)
    case .bool(let flag):
      let text = Array((flag ? "true" : "false").utf8)
      try write(verb.letter == "t" || verb.letter == "v" ? verb.padded(text) : nil, value, verb)
    case .int(let number, _):
      try write(verb.integer(number.magnitude, isNegative: number < 0), value, verb)
    case .uint(let number, _):
      if verb.showsSyntax { return try write("0x" + String(number, radix: 16)) }
      try write(verb.integer(number, isNegative: false), value, verb)
    case .float(let number): try write(verb.float(number), value, verb)
    case .number(let text): try write(verb.string(Array(text.utf8)), value, verb)
    case .string(let text): try write(verb.string(text.bytes), value, verb)
    case .bytes(let bytes): try self.bytes(bytes, verb)
    case .list(let list):
      if verb.letter == "p" { return try mismatch(value, verb) }
      try self.list(list, verb)
    case .map(let map):
      if verb.letter == "p" { return try mismatch(value, verb) }
      try self.map(map, verb)
    case .object(let object): try self.object(object, verb, isNested)
    }
  }

  private mutating func null(_ verb: Verb, _ isNested: Bool) throws(TemplateError) {
    if isNested {
      try write(verb.showsSyntax ? "interface {}(nil)" : "<nil>")
    } else if verb.letter == "v" || verb.letter == "T" {
      try write(verb.padded(Array("<nil>".utf8)))
    } else {
      try complain("%!\(verb.letter)(<nil>)")
    }
  }

  /// Writes the text, or the complaint that the verb does not fit.
  private mutating func write(_ text: [UInt8]?, _ value: TemplateValue, _ verb: Verb) throws(TemplateError) {
    if let text { try write(text) } else { try mismatch(value, verb) }
  }

  /// `%!d(string=x)`
  private mutating func mismatch(_ value: TemplateValue, _ verb: Verb) throws(TemplateError) {
    try complain("%!\(verb.letter)(\(value.typeName)=")
    var plain = verb.with("v")
    plain.plus = false
    plain.sharp = false
    try print(value, plain)
    try write(")")
  }

  private mutating func bytes(_ bytes: [UInt8], _ verb: Verb) throws(TemplateError) {
    switch verb.letter {
    case "s", "q", "x", "X": try write(verb.string(bytes) ?? [])
    case "v" where verb.showsSyntax:
      try write("[]byte{" + bytes.map { "0x" + String($0, radix: 16) }.joined(separator: ", ") + "}")
    default: try list(TemplateList(bytes.map { .uint(UInt64($0), .uint8) }, of: .named("uint8")), verb)
    }
  }

  private mutating func list(_ list: TemplateList, _ verb: Verb) throws(TemplateError) {
    try execution.enter()
    defer { execution.leave() }
    try write(verb.showsSyntax ? "[]\(list.elements.name){" : "[")
    for (index, value) in list.values.enumerated() {
      if index > 0 { try write(verb.showsSyntax ? ", " : " ") }
      try print(value, verb, isNested: true)
    }
    try write(verb.showsSyntax ? "}" : "]")
  }

  private mutating func map(_ map: TemplateMap, _ verb: Verb) throws(TemplateError) {
    try execution.enter()
    defer { execution.leave() }
    try write(verb.showsSyntax ? "\(map.typeName){" : "map[")
    for (index, entry) in try map.sorted(execution).enumerated() {
      if index > 0 { try write(verb.showsSyntax ? ", " : " ") }
      try print(entry.key.value, verb, isNested: true)
      try write(":")
      try print(entry.value, verb, isNested: true)
    }
    try write(verb.showsSyntax ? "}" : "]")
  }

  private mutating func object(
    _ object: any TemplateObject, _ verb: Verb, _ isNested: Bool
  ) throws(TemplateError) {
    if let text = object.text, !verb.showsSyntax, let printed = verb.string(text.bytes) { return try write(printed) }
    if let value = object.underlying { return try print(value, verb, isNested: isNested) }
    try execution.enter()
    defer { execution.leave() }
    let isPointer = object.typeName.hasPrefix("*")
    let name = isPointer ? String(object.typeName.dropFirst()) : object.typeName
    try write((isPointer ? "&" : "") + (verb.showsSyntax ? name : "") + "{")
    for (index, field) in object.fields.enumerated() {
      if index > 0 { try write(verb.showsSyntax ? ", " : " ") }
      if verb.showsSyntax || verb.showsFieldNames { try write(field.name + ":") }
      try print(field.value, verb, isNested: true)
    }
    try write("}")
  }

  /// `U+0041 'A'`
  static func unicode(_ value: some BinaryInteger, digits: Int = 4, withCharacter: Bool) -> String {
    let text = String(value, radix: 16, uppercase: true)
    let padded = "U+" + String(repeating: "0", count: max(0, digits - text.utf8.count)) + text
    guard withCharacter, let scalar = UInt32(exactly: value).flatMap({ UnicodeScalar($0) }),
      GoQuote.isPrintable(scalar)
    else { return padded }
    return "\(padded) '\(scalar)'"
  }
}

extension Verb {
  /// Nil if the verb does not fit strings.
  func string(_ bytes: [UInt8]) -> [UInt8]? {
    switch letter {
    case "v" where showsSyntax: return padded(GoQuote.quoted(bytes, by: UInt8(ascii: "\""), asciiOnly: false))
    case "v", "s": return padded(cut(bytes))
    case "q":
      let text = cut(bytes)
      if sharp, GoQuote.canBeRaw(text) { return padded(Array("`".utf8) + text + Array("`".utf8)) }
      return padded(GoQuote.quoted(text, by: UInt8(ascii: "\""), asciiOnly: plus))
    case "x", "X": return padded(hexadecimal(bytes.prefix(precision ?? bytes.count)))
    default: return nil
    }
  }

  /// The precision of a string is a number of characters.
  private func cut(_ bytes: [UInt8]) -> [UInt8] {
    guard let precision else { return bytes }
    var at = 0
    for _ in 0..<min(precision, bytes.count) where at < bytes.count { at += UTF8Decoding.first(bytes[at...]).length }
    return Array(bytes[..<at])
  }

  private func hexadecimal(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
    if bytes.isEmpty { return [] }
    let prefix = sharp ? (letter == "X" ? "0X" : "0x") : ""
    let pairs = bytes.map { byte in
      let pair = Hex.encode([byte])
      return letter == "X" ? pair.uppercased() : pair
    }
    return Array((prefix + pairs.joined(separator: space ? " " + prefix : "")).utf8)
  }
}

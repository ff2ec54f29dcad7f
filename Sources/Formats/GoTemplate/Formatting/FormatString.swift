internal import Primitives

/// Go's `printf`: errors are part of the output, such as `%!d(string=x)`, and are never thrown.
struct FormatString {
  /// Larger widths and precisions are not numbers for Go.
  private static let maxNumber = 1_000_000

  private var rest: ArraySlice<UInt8>
  private let values: [TemplateValue]
  private var next = 0
  private var isReordered = false
  private var hasValidIndex = true
  /// Saves searching the rest again for each `[`.
  private var lacksBracket = false

  private init(_ format: ByteString, _ values: [TemplateValue]) {
    rest = format.bytes[...]
    self.values = values
  }

  static func text(
    _ format: ByteString, _ values: [TemplateValue], _ execution: TemplateExecution, isStrict: Bool = false
  ) throws(TemplateError) -> [UInt8] {
    var printer = Printer(execution, isStrict: isStrict)
    var format = FormatString(format, values)
    try format.print(into: &printer)
    return printer.out
  }

  private mutating func print(into printer: inout Printer) throws(TemplateError) {
    while !rest.isEmpty {
      let literal = rest.prefix { $0 != UInt8(ascii: "%") }
      try printer.write(literal)
      rest = rest.dropFirst(literal.count)
      if rest.popFirst() != nil { try verb(into: &printer) }
    }
    guard !isReordered, next < values.count else { return }
    try printer.complain("%!(EXTRA ")
    for (index, value) in values[next...].enumerated() {
      if index > 0 { try printer.write(", ") }
      if case .null = value {
        try printer.write("<nil>")
      } else {
        try printer.write(value.typeName + "=")
        try printer.print(value, .plain)
      }
    }
    try printer.write(")")
  }

  private mutating func verb(into printer: inout Printer) throws(TemplateError) {
    var verb = Verb()
    hasValidIndex = true
    readFlags(&verb)
    var afterIndex = readIndex()
    if accept("*") {
      verb.width = star()
      if verb.width == nil { try printer.complain("%!(BADWIDTH)") }
      if let width = verb.width, width < 0 {
        verb.width = -width
        verb.minus = true
        verb.zero = false
      }
      afterIndex = false
    } else {
      verb.width = readNumber()
      if afterIndex, verb.width != nil { hasValidIndex = false }
    }
    if accept(".") {
      if afterIndex { hasValidIndex = false }
      afterIndex = readIndex()
      if accept("*") {
        verb.precision = star()
        if verb.precision.map({ $0 < 0 }) ?? true {
          verb.precision = nil
          try printer.complain("%!(BADPREC)")
        }
        afterIndex = false
      } else {
        verb.precision = readNumber() ?? 0
      }
    }
    if !afterIndex { _ = readIndex() }
    guard !rest.isEmpty else { return try printer.complain("%!(NOVERB)") }
    let (letter, length) = UTF8Decoding.first(rest)
    rest = rest.dropFirst(length)
    verb.letter = letter
    if letter == "%" { return try printer.write("%") }
    guard hasValidIndex else { return try printer.complain("%!\(letter)(BADINDEX)") }
    guard next < values.count else { return try printer.complain("%!\(letter)(MISSING)") }
    next += 1
    try printer.print(values[next - 1], verb)
  }

  private mutating func readFlags(_ verb: inout Verb) {
    while let flag = rest.first {
      switch flag {
      case UInt8(ascii: "#"): verb.sharp = true
      case UInt8(ascii: "0"): verb.zero = true
      case UInt8(ascii: "+"): verb.plus = true
      case UInt8(ascii: "-"): verb.minus = true
      case UInt8(ascii: " "): verb.space = true
      default: return
      }
      rest.removeFirst()
    }
  }

  private mutating func accept(_ character: Character) -> Bool {
    guard let first = rest.first, first == character.asciiValue else { return false }
    rest.removeFirst()
    return true
  }

  private mutating func readNumber() -> Int? {
    var number: Int?
    while let digit = rest.first, digit >= 48, digit <= 57 {
      number = (number ?? 0) * 10 + Int(digit - 48)
      if let value = number, value > Self.maxNumber {
        // Go gives up on the whole verb, and the digits are lost.
        rest = []
        return nil
      }
      rest.removeFirst()
    }
    return number
  }

  /// The argument for a `*`.
  private mutating func star() -> Int? {
    guard next < values.count else { return nil }
    next += 1
    guard case .int(let value, _) = values[next - 1], value.magnitude <= Self.maxNumber else { return nil }
    return Int(value)
  }

  /// `[2]` selects the next argument. True if there was one.
  private mutating func readIndex() -> Bool {
    guard rest.first == UInt8(ascii: "[") else { return false }
    isReordered = true
    guard !lacksBracket, let end = rest.firstIndex(of: UInt8(ascii: "]")) else {
      lacksBracket = true
      hasValidIndex = false
      rest = rest.dropFirst()
      return false
    }
    let number = Int(String(decoding: rest[(rest.startIndex + 1)..<end], as: UTF8.self))
    rest = rest[(end + 1)...]
    guard let number, number >= 1, number <= values.count else {
      hasValidIndex = false
      return true
    }
    next = number - 1
    return true
  }
}

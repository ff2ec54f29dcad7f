internal import Primitives

/// Parses the syntax that Go's documentation of package regexp/syntax describes. Error messages are Go's.
struct PatternParser {
  private struct Flags {
    var ignoresCase = false
    var isMultiline = false
    var dotMatchesNewline = false
    var isLazy = false
  }

  private static let maxRepetition = 1000
  private static let maxDepth = 200

  private let pattern: [UnicodeScalar]
  private var at = 0
  private var flags = Flags()
  private var depth = 0
  private(set) var groupNames: [String?] = [nil]

  init(_ pattern: String) { self.pattern = Array(pattern.unicodeScalars) }

  mutating func parse() throws(RegularExpressionError) -> Syntax {
    let syntax = try alternatives()
    if at < pattern.count { throw RegularExpressionError("unexpected )", text(0..<pattern.count)) }
    guard syntax.hasValidRepetitions(Self.maxRepetition) else {
      throw RegularExpressionError("invalid repeat count", text(0..<pattern.count))
    }
    return .group(0, syntax)
  }

  // MARK: Reading

  private var next: UnicodeScalar? { at < pattern.count ? pattern[at] : nil }

  private mutating func accept(_ text: String) -> Bool {
    let scalars = text.unicodeScalars
    guard pattern[at...].starts(with: scalars) else { return false }
    at += scalars.count
    return true
  }

  private func text(_ range: Range<Int>) -> String {
    var text = ""
    text.unicodeScalars.append(contentsOf: pattern[range])
    return text
  }

  // MARK: Structure

  private mutating func alternatives() throws(RegularExpressionError) -> Syntax {
    depth += 1
    defer { depth -= 1 }
    if depth > Self.maxDepth { throw RegularExpressionError("expression nests too deeply", text(0..<pattern.count)) }
    var choices = [try sequence()]
    while accept("|") { choices.append(try sequence()) }
    return choices.count == 1 ? choices[0] : .alternatives(choices)
  }

  private mutating func sequence() throws(RegularExpressionError) -> Syntax {
    var parts: [Syntax] = []
    while let character = next, character != "|", character != ")" {
      if accept("\\Q") {
        while at < pattern.count, !accept("\\E") {
          parts.append(literal(pattern[at]))
          at += 1
        }
        // A repetition applies to the last character.
        if let last = parts.popLast() { parts.append(try repetitions(last, from: at)) }
        continue
      }
      let start = at
      guard let atom = try atom() else { continue }
      parts.append(try repetitions(atom, from: start))
    }
    return parts.count == 1 ? parts[0] : parts.isEmpty ? .empty : .sequence(parts)
  }

  /// Nil for flags, such as `(?i)`.
  private mutating func atom() throws(RegularExpressionError) -> Syntax? {
    let start = at
    guard let character = next else { return .empty }
    at += 1
    switch character {
    case "(": return try group(start)
    case "[": return .set(try characterClass(start))
    case ".":
      var set = CharacterSet([0...CharacterSet.last])
      if !flags.dotMatchesNewline { set = CharacterSet([10...10]).complement }
      return .set(set)
    case "^": return .assertion(flags.isMultiline ? .lineStart : .textStart)
    case "$": return .assertion(flags.isMultiline ? .lineEnd : .textEnd)
    case "*", "+", "?": throw RegularExpressionError("missing argument to repetition operator", String(character))
    case "\\": return try escape(start)
    default: return literal(character)
    }
  }

  private func literal(_ character: UnicodeScalar) -> Syntax {
    guard flags.ignoresCase, !Characters.otherCases(character.value).isEmpty else { return .character(character.value) }
    var set = CharacterSet([character.value...character.value])
    for other in Characters.otherCases(character.value) { set.add(other...other) }
    set.ignoresCase = true
    set.optimize()
    return .set(set)
  }

  // MARK: Repetition

  private mutating func repetitions(_ atom: Syntax, from start: Int) throws(RegularExpressionError) -> Syntax {
    let operatorStart = at
    guard let (minimum, maximum) = try repetition(start) else { return atom }
    var isGreedy = !flags.isLazy
    if accept("?") { isGreedy.toggle() }
    let end = at
    if try repetition(start) != nil {
      _ = accept("?")
      throw RegularExpressionError("invalid nested repetition operator", text(operatorStart..<max(at, end)))
    }
    return .repetition(atom, minimum: minimum, maximum: maximum, isGreedy: isGreedy)
  }

  private mutating func repetition(_ start: Int) throws(RegularExpressionError) -> (Int, Int?)? {
    if accept("*") { return (0, nil) }
    if accept("+") { return (1, nil) }
    if accept("?") { return (0, 1) }
    let before = at
    guard accept("{") else { return nil }
    guard let minimum = number() else {
      at = before
      return nil
    }
    var maximum: Int? = minimum
    if accept(",") { maximum = next == "}" ? nil : number() ?? -1 }
    guard accept("}"), maximum != -1 else {
      // Braces without numbers are text.
      at = before
      return nil
    }
    guard minimum <= Self.maxRepetition, maximum ?? 0 <= Self.maxRepetition, maximum ?? .max >= minimum else {
      throw RegularExpressionError("invalid repeat count", text(before..<at))
    }
    return (minimum, maximum)
  }

  private mutating func number() -> Int? {
    let start = at
    var value = 0
    while let digit = next, digit >= "0", digit <= "9" {
      value = min(value * 10 + Int(digit.value - 48), 100_000)
      at += 1
    }
    // Go takes a number with a leading zero for text.
    if at == start || at - start > 1 && pattern[start] == "0" { return nil }
    return value
  }

  // MARK: Groups

  private mutating func group(_ start: Int) throws(RegularExpressionError) -> Syntax? {
    let outer = flags
    var index: Int?
    if accept("?") {
      if accept("P<") || accept("<") {
        index = try namedGroup(start)
      } else if try readFlags(start) {
        // They apply to the rest of the enclosing group.
        return nil
      }
    } else {
      index = groupNames.count
      groupNames.append(nil)
    }
    let content = try alternatives()
    guard accept(")") else { throw RegularExpressionError("missing closing )", text(0..<pattern.count)) }
    flags = outer
    return index.map { .group($0, content) } ?? content
  }

  private mutating func namedGroup(_ start: Int) throws(RegularExpressionError) -> Int {
    guard let end = pattern[at...].firstIndex(of: ">") else {
      throw RegularExpressionError("invalid named capture", text(start..<pattern.count))
    }
    let name = text(at..<end)
    guard !name.isEmpty, pattern[at..<end].allSatisfy({ Characters.isWord($0.value) }) else {
      throw RegularExpressionError("invalid named capture", text(start..<(end + 1)))
    }
    at = end + 1
    groupNames.append(name)
    return groupNames.count - 1
  }

  /// `(?i)` changes the flags of the enclosing group: true. `(?i:` begins a group with its own: false.
  private mutating func readFlags(_ start: Int) throws(RegularExpressionError) -> Bool {
    var value = true
    var count = 0
    while let character = next {
      at += 1
      switch character {
      case "i": flags.ignoresCase = value
      case "m": flags.isMultiline = value
      case "s": flags.dotMatchesNewline = value
      case "U": flags.isLazy = value
      case "-" where value:
        value = false
        count = 0
        continue
      case ":" where value || count > 0: return false
      case ")" where value || count > 0: return true
      default: throw RegularExpressionError("invalid or unsupported Perl syntax", text(start..<at))
      }
      count += 1
    }
    throw RegularExpressionError("missing closing )", text(0..<pattern.count))
  }

  // MARK: Escapes

  private mutating func escape(_ start: Int) throws(RegularExpressionError) -> Syntax {
    guard let character = next else { throw RegularExpressionError("trailing backslash at end of expression") }
    switch character {
    case "A", "z", "b", "B":
      at += 1
      let assertions: [UnicodeScalar: Syntax.Assertion] = [
        "A": .textStart, "z": .textEnd, "b": .wordBoundary, "B": .noWordBoundary,
      ]
      return assertions[character].map { .assertion($0) } ?? .empty
    default: break
    }
    if var set = try classEscape(start) {
      set.ignoresCase = flags.ignoresCase
      set.optimize()
      return .set(set)
    }
    return literal(try characterEscape(start))
  }

  /// `\d`, `\pL` and the like. Nil if the escape is a single character.
  private mutating func classEscape(_ start: Int) throws(RegularExpressionError) -> CharacterSet? {
    guard let character = next else { return nil }
    if character == "p" || character == "P" {
      at += 1
      return try category(start, isNegated: character == "P")
    }
    let name = String(character).lowercased()
    guard let set = Self.escapes[name] else { return nil }
    at += 1
    return name == String(character) ? set : set.complement
  }

  private static let escapes: StringMap<CharacterSet> = [
    "d": CharacterSet([48...57]),
    "s": CharacterSet([9...10, 12...13, 32...32]),
    "w": CharacterSet([48...57, 65...90, 95...95, 97...122]),
  ]

  private mutating func category(_ start: Int, isNegated: Bool) throws(RegularExpressionError) -> CharacterSet {
    var isNegated = isNegated
    var name = ""
    if accept("{") {
      guard let end = pattern[at...].firstIndex(of: "}") else {
        throw RegularExpressionError("invalid character class range", text(start..<pattern.count))
      }
      if accept("^") { isNegated.toggle() }
      name = text(at..<end)
      at = end + 1
    } else if let letter = next {
      name = String(letter)
      at += 1
    }
    var set = CharacterSet()
    if name == "Any" {
      if !isNegated { set.add(0...CharacterSet.last) }
      return set
    }
    guard CharacterSet.Category.names.contains(name) else {
      throw RegularExpressionError("invalid character class range", text(start..<at))
    }
    set.add(CharacterSet.Category(name: name, isNegated: isNegated))
    return set
  }

  private mutating func characterEscape(_ start: Int) throws(RegularExpressionError) -> UnicodeScalar {
    guard let character = next else { throw RegularExpressionError("trailing backslash at end of expression") }
    at += 1
    func invalid() -> RegularExpressionError { RegularExpressionError("invalid escape sequence", text(start..<at)) }
    switch character {
    case "a": return "\u{07}"
    case "f": return "\u{0C}"
    case "n": return "\n"
    case "r": return "\r"
    case "t": return "\t"
    case "v": return "\u{0B}"
    case "0"..."7":
      // A single digit other than zero would be a back reference.
      let isOctal = { (scalar: UnicodeScalar?) in scalar.map { $0 >= "0" && $0 <= "7" } ?? false }
      if character != "0", !isOctal(next) { throw invalid() }
      var value = character.value - 48
      for _ in 0..<2 where isOctal(next) {
        value = value * 8 + (pattern[at].value - 48)
        at += 1
      }
      return UnicodeScalar(value) ?? "\u{FFFD}"
    case "x":
      var digits = ""
      if accept("{") {
        while let digit = next, digit != "}" {
          digits.unicodeScalars.append(digit)
          at += 1
        }
        guard accept("}") else { throw invalid() }
      } else {
        digits = text(at..<min(at + 2, pattern.count))
        at = min(at + 2, pattern.count)
        if digits.utf8.count < 2 { throw invalid() }
      }
      guard !digits.hasPrefix("+"), !digits.hasPrefix("-"), let value = UInt32(digits, radix: 16),
        let scalar = UnicodeScalar(value)
      else { throw invalid() }
      return scalar
    default:
      guard character.isASCII, !Characters.isWord(character.value) || character == "_" else { throw invalid() }
      return character
    }
  }

  // MARK: Classes

  private mutating func characterClass(_ start: Int) throws(RegularExpressionError) -> CharacterSet {
    var set = CharacterSet()
    let isNegated = accept("^")
    var isFirst = true
    while true {
      guard let character = next else {
        throw RegularExpressionError("missing closing ]", text(start..<pattern.count))
      }
      if character == "]", !isFirst { break }
      isFirst = false
      if character == "[", at + 1 < pattern.count, pattern[at + 1] == ":", let named = try namedClass() {
        set.add(named)
        continue
      }
      let itemStart = at
      if character == "\\" {
        at += 1
        if let escaped = try classEscape(itemStart) {
          set.add(escaped)
          continue
        }
        at = itemStart
      }
      let low = try classCharacter()
      var high = low
      if next == "-", at + 1 < pattern.count, pattern[at + 1] != "]" {
        at += 1
        high = try classCharacter()
        guard high >= low else {
          throw RegularExpressionError("invalid character class range", text(itemStart..<at))
        }
      }
      set.add(low.value...high.value)
    }
    at += 1
    set.isNegated = isNegated
    set.ignoresCase = flags.ignoresCase
    set.optimize()
    return set
  }

  private mutating func classCharacter() throws(RegularExpressionError) -> UnicodeScalar {
    guard let character = next else { throw RegularExpressionError("missing closing ]", text(0..<pattern.count)) }
    let start = at
    at += 1
    return character == "\\" ? try characterEscape(start) : character
  }

  /// `[:alpha:]`. Nil if it is not closed: then the bracket is a character.
  private mutating func namedClass() throws(RegularExpressionError) -> CharacterSet? {
    let start = at
    guard let end = pattern[(at + 2)...].firstIndex(of: ":"), end + 1 < pattern.count, pattern[end + 1] == "]" else {
      return nil
    }
    var name = text((at + 2)..<end)
    let isNegated = name.hasPrefix("^")
    if isNegated { name = String(name.dropFirst()) }
    at = end + 2
    guard let set = Self.namedClasses[name] else {
      throw RegularExpressionError("invalid character class range", text(start..<at))
    }
    return isNegated ? set.complement : set
  }

  private static let namedClasses: StringMap<CharacterSet> = [
    "alnum": CharacterSet([48...57, 65...90, 97...122]), "alpha": CharacterSet([65...90, 97...122]),
    "ascii": CharacterSet([0...127]), "blank": CharacterSet([9...9, 32...32]),
    "cntrl": CharacterSet([0...31, 127...127]), "digit": CharacterSet([48...57]), "graph": CharacterSet([33...126]),
    "lower": CharacterSet([97...122]), "print": CharacterSet([32...126]),
    "punct": CharacterSet([33...47, 58...64, 91...96, 123...126]), "space": CharacterSet([9...13, 32...32]),
    "upper": CharacterSet([65...90]), "word": CharacterSet([48...57, 65...90, 95...95, 97...122]),
    "xdigit": CharacterSet([48...57, 65...70, 97...102]),
  ]
}

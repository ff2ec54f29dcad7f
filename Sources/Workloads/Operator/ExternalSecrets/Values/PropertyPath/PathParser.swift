internal import Primitives

/// Reads the text of a `PropertyPath`.
struct PathParser {
  private static let maxSteps = 64
  private static let maxNesting = 8
  private static let maxLength = 4096

  private let text: [Unicode.Scalar]
  private let nesting: Int
  private var at = 0

  init(_ text: String) { self.init(Array(text.unicodeScalars), nesting: 0) }

  private init(_ text: [Unicode.Scalar], nesting: Int) {
    self.text = text
    self.nesting = nesting
  }

  mutating func steps() throws(SyncFailure) -> [PropertyPath.Step] {
    if text.count > Self.maxLength { throw SyncFailure("a property is longer than \(Self.maxLength) characters") }
    var steps: [PropertyPath.Step] = []
    var isPiped = false
    while at < text.count {
      if steps.count == Self.maxSteps { throw failure("has too many parts") }
      steps.append(PropertyPath.Step(kind: try step(), isPiped: isPiped))
      guard at < text.count else { break }
      isPiped = text[at] == "|"
      at += 1
    }
    return steps
  }

  /// Ends at a separator or at the end of the text.
  private mutating func step() throws(SyncFailure) -> PropertyPath.Step.Kind {
    switch text[at] {
    case "#" where at + 1 == text.count || Self.isSeparator(text[at + 1]):
      at += 1
      return .each
    case "#" where text[at + 1] == "(" || text[at + 1] == "[": return try query()
    case "@": return .modifier(try modifier())
    case "{", "[", "!": throw failure("uses \(text[at]), which is not supported")
    default: return .member(Self.pattern(in: text, &at, until: Self.isSeparator))
    }
  }

  private mutating func modifier() throws(SyncFailure) -> PathModifier {
    let name = text[(at + 1)...].prefix { !Self.isSeparator($0) }
    at += 1 + name.count
    let known = String(scalars: name)
    guard let modifier = PathModifier(rawValue: known) else {
      throw failure("uses the modifier @\(known), which is not supported")
    }
    return modifier
  }

  private mutating func query() throws(SyncFailure) -> PropertyPath.Step.Kind {
    if nesting == Self.maxNesting { throw failure("is nested too deeply") }
    let start = at + 2
    guard let end = Self.closingBracket(text, from: start) else { throw failure("has a ( without its )") }
    at = end + 1
    let query = try Self.query(text[start..<end], nesting: nesting + 1)
    if at < text.count, text[at] == "#" {
      at += 1
      return .all(query)
    }
    if at < text.count, !Self.isSeparator(text[at]) { throw failure("needs a dot after )") }
    return .first(query)
  }

  private static func query(
    _ text: ArraySlice<Unicode.Scalar>, nesting: Int
  ) throws(SyncFailure) -> ElementQuery {
    var end = text.startIndex
    while end < text.endIndex, !"=!<>%".unicodeScalars.contains(text[end]) {
      if text[end] == "\\" {
        end += 1
      } else if "([".unicodeScalars.contains(text[end]) {
        end = closingBracket(Array(text), offset: text.startIndex, from: end + 1) ?? text.endIndex - 1
      }
      end += 1
    }
    end = min(end, text.endIndex)
    var parser = PathParser(Array(text[..<end].trimming { $0 == " " }), nesting: nesting)
    let steps = try parser.steps()
    var rest = text[end...]
    var comparison: ElementQuery.Comparison?
    for candidate in ["==", "!=", "<=", ">=", "!%", "<", ">", "%", "="]
    where comparison == nil && rest.starts(with: candidate.unicodeScalars) {
      comparison = ElementQuery.Comparison(rawValue: candidate) ?? .equal
      rest = rest.dropFirst(candidate.utf8.count)
    }
    var operand = rest.trimming { $0 == " " }
    if operand.count > 1, operand.first == "\"", operand.last == "\"" { operand = operand.dropFirst().dropLast() }
    var position = 0
    let characters = Array(operand)
    let pattern = Self.pattern(in: characters, &position, until: { _ in false })
    return ElementQuery(
      path: steps.isEmpty ? nil : PropertyPath(steps), comparison: comparison,
      operand: unescaped(characters), pattern: pattern)
  }

  private static func pattern(
    in text: [Unicode.Scalar], _ at: inout Int, until isEnd: (Unicode.Scalar) -> Bool
  ) -> NamePattern {
    var elements: [NamePattern.Element] = []
    while at < text.count, !isEnd(text[at]) {
      switch text[at] {
      case "\\" where at + 1 < text.count:
        at += 1
        elements.append(.character(text[at]))
      case "*": elements.append(.anyText)
      case "?": elements.append(.anyCharacter)
      default: elements.append(.character(text[at]))
      }
      at += 1
    }
    return NamePattern(elements)
  }

  private static func unescaped(_ text: [Unicode.Scalar]) -> String {
    var result = ""
    var isEscaped = false
    for scalar in text {
      if scalar == "\\" && !isEscaped {
        isEscaped = true
      } else {
        result.unicodeScalars.append(scalar)
        isEscaped = false
      }
    }
    return result
  }

  /// - Returns: the index in the original text. `text` begins at `offset` there.
  private static func closingBracket(_ text: [Unicode.Scalar], offset: Int = 0, from start: Int) -> Int? {
    var depth = 1
    var isQuoted = false
    var at = start - offset
    while at < text.count {
      switch text[at] {
      case "\\": at += 1
      case "\"": isQuoted.toggle()
      case "(" where !isQuoted, "[" where !isQuoted: depth += 1
      case ")" where !isQuoted, "]" where !isQuoted:
        depth -= 1
        if depth == 0 { return at + offset }
      default: break
      }
      at += 1
    }
    return nil
  }

  private static func isSeparator(_ scalar: Unicode.Scalar) -> Bool { scalar == "." || scalar == "|" }

  private func failure(_ problem: String) -> SyncFailure {
    SyncFailure("the property \"\(String(scalars: text))\" \(problem)")
  }
}

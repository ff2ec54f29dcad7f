internal import Primitives

/// A regular expression in the syntax of Go's package regexp (RE2), without back references and look-around.
///
/// Matching never backtracks: it takes time in proportion to the length of the input times `size`. As in Go and Perl,
/// the leftmost match counts, and earlier alternatives take precedence. Input that is not UTF-8 is allowed; an invalid
/// byte is one character.
package struct RegularExpression: Sendable {
  let program: Program
  /// The names of the groups. The first one is the whole match.
  package let groupNames: [String?]

  package init(_ pattern: String) throws(RegularExpressionError) {
    if pattern.utf8.count > 256 << 10 { throw RegularExpressionError("expression too large") }
    var parser = PatternParser(pattern)
    let syntax = try parser.parse()
    groupNames = parser.groupNames
    program = try Program(syntax, groups: groupNames.count, pattern)
  }

  /// The number of instructions, or of the parts that they were made from if that is higher.
  package var size: Int { max(program.instructions.count, program.compiledParts) }

  /// The ranges of the whole match and of each group. Groups that took no part are nil.
  package typealias Match = [Range<Int>?]

  /// - Parameter spend: is told the amount of work now and then, and can stop the search by throwing.
  package func firstMatch<Failure: Error>(
    in input: [UInt8], from start: Int = 0, spend: (Int) throws(Failure) -> Void
  ) throws(Failure) -> Match? {
    var matcher = Matcher(program, input, groups: groupNames.count)
    return try matcher.firstMatch(from: start, spend: spend)
  }

  package func firstMatch(in input: [UInt8]) -> Match? { firstMatch(in: input) { _ in } }
  package func firstMatch(in text: String) -> Match? { firstMatch(in: Array(text.utf8)) }

  /// All matches that don't overlap. An empty match directly after another match does not count.
  package func matches<Failure: Error>(
    in input: [UInt8], limit: Int = .max, spend: (Int) throws(Failure) -> Void
  ) throws(Failure) -> [Match] {
    var matcher = Matcher(program, input, groups: groupNames.count)
    var matches: [Match] = []
    var start = 0
    var previousEnd = -1
    while matches.count < limit, start <= input.count,
      let match = try matcher.firstMatch(from: start, spend: spend), let range = match[0]
    {
      if range.isEmpty {
        if range.lowerBound != previousEnd { matches.append(match) }
        start = range.upperBound + max(1, Characters.next(input, range.upperBound).length)
      } else {
        matches.append(match)
        start = range.upperBound
      }
      previousEnd = range.upperBound
    }
    return matches
  }

  /// The text with `$1`, `${1}` and `${name}` replaced by the groups of a match, and `$$` by a dollar sign.
  /// - Parameter allocate: called with the size of each group before it is copied. The result can be much longer than
  ///   the template and the input.
  package func expand<Failure: Error>(
    _ template: [UInt8], _ match: Match, of input: [UInt8], allocate: (Int) throws(Failure) -> Void
  ) throws(Failure) -> [UInt8] {
    var out: [UInt8] = []
    var rest = template[...]
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "$") else {
        out.append(byte)
        continue
      }
      if rest.first == UInt8(ascii: "$") {
        rest.removeFirst()
        out.append(byte)
      } else if let (name, length) = Self.reference(rest) {
        rest = rest.dropFirst(length)
        if let index = group(name), let range = match[index] {
          try allocate(range.count)
          out += input[range]
        }
      } else {
        out.append(byte)
      }
    }
    return out
  }

  private static func reference(_ text: ArraySlice<UInt8>) -> (name: String, length: Int)? {
    let isBraced = text.first == UInt8(ascii: "{")
    var name: [UInt8] = []
    for byte in text.dropFirst(isBraced ? 1 : 0) {
      guard Characters.isWord(UInt32(byte)) || byte >= 0x80 else { break }
      name.append(byte)
    }
    if name.isEmpty { return nil }
    let length = name.count + (isBraced ? 2 : 0)
    if isBraced, text.dropFirst(name.count + 1).first != UInt8(ascii: "}") { return nil }
    return (String(decoding: name, as: UTF8.self), length)
  }

  private func group(_ name: String) -> Int? {
    if name.utf8.allSatisfy({ $0.isASCIIDigit }) {
      return Int(name).flatMap { groupNames.indices.contains($0) ? $0 : nil }
    }
    return groupNames.firstIndex { $0.map { $0 == name } ?? false }
  }

  /// The pattern that matches exactly this text.
  package static func quoted(_ text: [UInt8]) -> [UInt8] {
    text.flatMap { #"\.+*?()|[]{}^$"#.utf8.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] }
  }
}

/// Go's message for a pattern that it cannot parse.
package struct RegularExpressionError: Error, Sendable, Equatable, CustomStringConvertible {
  package let reason: String
  package let part: String
  package var description: String { "error parsing regexp: \(reason)" + (part.isEmpty ? "" : ": `\(part)`") }

  init(_ reason: String, _ part: String = "") {
    self.reason = reason
    self.part = part
  }
}

internal import GoTemplate
internal import Primitives

/// A version such as `1.2.3-beta.1+build` (semver.org). Missing numbers are 0, and a leading `v` is ignored.
struct SemanticVersion: TemplateObject {
  let original: String
  let numbers: [UInt64]
  let prerelease: String
  let metadata: String
  /// How many numbers the text had.
  let precision: Int

  init?(_ text: String) {
    original = text
    var rest = Substring(text.hasPrefix("v") ? String(text.dropFirst()) : text)
    func cut(_ separator: Character) -> String? {
      guard let at = rest.firstIndex(of: separator) else { return "" }
      let part = String(rest[rest.utf8.index(after: at)...])
      rest = rest[..<at]
      let isValid = part.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { identifier in
        !identifier.isEmpty && identifier.utf8.allSatisfy { Self.isIdentifier($0) }
      }
      return isValid ? part : nil
    }
    guard let metadata = cut("+"), let prerelease = cut("-") else { return nil }
    var numbers: [UInt64] = []
    for part in rest.split(separator: ".", omittingEmptySubsequences: false) {
      guard !part.isEmpty, part.utf8.allSatisfy({ $0.isASCIIDigit }), let number = UInt64(part) else { return nil }
      numbers.append(number)
    }
    guard (1...3).contains(numbers.count) else { return nil }
    precision = numbers.count
    self.numbers = numbers + [UInt64](repeating: 0, count: 3 - numbers.count)
    self.metadata = metadata
    self.prerelease = prerelease
  }

  private init(_ numbers: [UInt64]) {
    self.numbers = numbers
    precision = 3
    prerelease = ""
    metadata = ""
    original = numbers.map { String($0) }.joined(separator: ".")
  }

  private static func isIdentifier(_ byte: UInt8) -> Bool { byte.isASCIIAlphanumeric || byte == UInt8(ascii: "-") }

  // MARK: Order

  /// Negative if this version precedes the other one. Metadata does not count.
  func compare(_ other: SemanticVersion) -> Int {
    for (a, b) in zip(numbers, other.numbers) where a != b { return a < b ? -1 : 1 }
    if prerelease == other.prerelease { return 0 }
    // A version without a prerelease is newer.
    if prerelease.isEmpty || other.prerelease.isEmpty { return prerelease.isEmpty ? 1 : -1 }
    let first = prerelease.split(separator: ".")
    let second = other.prerelease.split(separator: ".")
    for (a, b) in zip(first, second) where !a.elementsEqual(b) {
      switch (UInt64(a), UInt64(b)) {
      case (let a?, let b?): return a < b ? -1 : 1
      case (_?, nil): return -1
      case (nil, _?): return 1
      case (nil, nil): return String(a) < String(b) ? -1 : 1
      }
    }
    return first.count < second.count ? -1 : 1
  }

  // MARK: In templates

  var typeName: String { "*semver.Version" }

  var text: ByteString? {
    var text = numbers.map { String($0) }.joined(separator: ".")
    if !prerelease.isEmpty { text += "-" + prerelease }
    if !metadata.isEmpty { text += "+" + metadata }
    return ByteString(text)
  }

  func call(_ method: String, _ call: FunctionCall) throws(TemplateError) -> TemplateValue? {
    let other: SemanticVersion? = call.object(0)
    switch method {
    case "Major": return .uint(numbers[0], .uint64)
    case "Minor": return .uint(numbers[1], .uint64)
    case "Patch": return .uint(numbers[2], .uint64)
    case "Prerelease": return .string(prerelease)
    case "Metadata": return .string(metadata)
    case "Original": return .string(original)
    case "String": return text.map { .string($0) }
    case "IncMajor": return .object(SemanticVersion([numbers[0] &+ 1, 0, 0]))
    case "IncMinor": return .object(SemanticVersion([numbers[0], numbers[1] &+ 1, 0]))
    // A prerelease leads to its release.
    case "IncPatch":
      return .object(SemanticVersion([numbers[0], numbers[1], numbers[2] &+ (prerelease.isEmpty ? 1 : 0)]))
    case "Compare": return other.map { .int(Int64(compare($0))) }
    case "LessThan": return other.map { .bool(compare($0) < 0) }
    case "GreaterThan": return other.map { .bool(compare($0) > 0) }
    case "Equal": return other.map { .bool(compare($0) == 0) }
    default: return nil
    }
  }
}

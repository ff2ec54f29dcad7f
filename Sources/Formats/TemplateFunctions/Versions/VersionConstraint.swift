internal import Primitives

/// Conditions for versions, such as `>=1.2, <2 || ^3.1`.
struct VersionConstraint {
  fileprivate struct Condition {
    let operation: String
    let version: SemanticVersion
    /// How many numbers count. The others are missing, or are `x` or `*`.
    let precision: Int
  }

  /// One of these lists must hold.
  private var alternatives: [[Condition]] = []

  /// Nil if the syntax is invalid.
  init?(_ text: String) {
    for alternative in text.replacing("||", with: "\n").split(separator: "\n", omittingEmptySubsequences: false) {
      guard let conditions = Self.conditions(String(alternative)) else { return nil }
      alternatives.append(conditions)
    }
  }

  private static func conditions(_ text: String) -> [Condition]? {
    // "1.2 - 1.4" is a range.
    var text = text.trimmingWhitespace()
    let range = text.split(separator: " - ", omittingEmptySubsequences: false)
    if range.count == 2 { text = ">=\(range[0]) <=\(range[1])" }
    var conditions: [Condition] = []
    var rest = Array(text.utf8)[...]
    while true {
      rest = rest.drop { $0 == 32 || $0 == UInt8(ascii: ",") }
      if rest.isEmpty { break }
      let operation = rest.prefix { "=!<>~^".utf8.contains($0) }
      rest = rest.dropFirst(operation.count).drop { $0 == 32 }
      let version = rest.prefix { $0 != 32 && $0 != UInt8(ascii: ",") }
      rest = rest.dropFirst(version.count)
      guard
        let condition = condition(
          String(decoding: operation, as: UTF8.self), String(decoding: version, as: UTF8.self))
      else { return nil }
      conditions.append(condition)
    }
    return conditions.isEmpty ? nil : conditions
  }

  private static func condition(_ operation: String, _ text: String) -> Condition? {
    guard ["", "=", "!=", ">", "<", ">=", "=>", "<=", "=<", "~", "~>", "^"].contains(operation) else { return nil }
    let plain = text.hasPrefix("v") ? text.dropFirst() : Substring(text)
    var kept: [Substring] = []
    for part in plain.split(separator: ".", omittingEmptySubsequences: false) {
      if ["x", "X", "*"].contains(String(part)) { break }
      kept.append(part)
    }
    guard let version = SemanticVersion(kept.isEmpty ? "0" : kept.joined(separator: ".")) else { return nil }
    return Condition(operation: operation, version: version, precision: kept.isEmpty ? 0 : version.precision)
  }

  func allows(_ version: SemanticVersion) -> Bool {
    alternatives.contains { $0.allSatisfy { $0.allows(version) } }
  }
}

extension VersionConstraint.Condition {
  fileprivate func allows(_ other: SemanticVersion) -> Bool {
    // Prereleases must be asked for.
    if !other.prerelease.isEmpty, version.prerelease.isEmpty { return false }
    let order = other.compare(version)
    let mine = version.numbers
    let theirs = other.numbers
    /// Whether the numbers that count are the same.
    let isSame = mine.prefix(precision).elementsEqual(theirs.prefix(precision))
    switch operation {
    case "", "=": return precision < 3 ? isSame : order == 0
    case "!=": return precision < 3 ? !isSame : order != 0
    // ">1.2" begins with 1.3.
    case ">": return precision < 3 ? order > 0 && !isSame : order > 0
    case "<": return order < 0
    case ">=", "=>": return order >= 0
    case "<=", "=<": return order <= 0 || precision < 3 && isSame
    case "~", "~>": return order >= 0 && mine.prefix(min(precision, 2)).elementsEqual(theirs.prefix(min(precision, 2)))
    default:
      // "^" keeps the first number that is not zero.
      let fixed = min(precision, mine.firstIndex { $0 != 0 }.map { $0 + 1 } ?? precision)
      return order >= 0 && mine.prefix(fixed).elementsEqual(theirs.prefix(fixed))
    }
  }
}

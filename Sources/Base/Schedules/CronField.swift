internal import Primitives

/// One field of a schedule: a set of numbers below 64.
struct CronField: Sendable, Hashable {
  private var bits: UInt64 = 0
  /// Whether the field is `*` or `?`. If both fields for days are restricted, a day must match only one of them.
  private(set) var isAny = false

  /// Parses a list of `*`, `?`, `N` and `N-M`, each with an optional `/STEP`. `N/STEP` continues to the field's
  /// maximum. `names` are those of months or weekdays in lower case, with their numbers. The errors have the same texts
  /// as in Vault.
  init(_ text: String, in range: ClosedRange<Int>, names: StringMap<Int> = [:]) throws(CronSchedule.ParseError) {
    let items = text.split(separator: ",")
    if items.isEmpty { throw CronSchedule.ParseError("empty list: \(text)") }
    for item in items { try add(item, in: range, names: names) }
  }

  func contains(_ value: Int64) -> Bool { (0..<64).contains(value) && bits >> UInt64(value) & 1 == 1 }

  /// The smallest value in the set that is at least `start`.
  func first(from start: Int64) -> Int64? {
    guard (0..<64).contains(start) else { return nil }
    let rest = bits >> UInt64(start)
    return rest == 0 ? nil : start + Int64(rest.trailingZeroBitCount)
  }

  private mutating func add(_ item: Substring, in range: ClosedRange<Int>, names: StringMap<Int>)
    throws(CronSchedule.ParseError)
  {
    let parts = item.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count <= 2 else { throw CronSchedule.ParseError("too many slashes: \(item)") }
    let bounds = parts[0].split(separator: "-", omittingEmptySubsequences: false)
    guard bounds.count <= 2 else { throw CronSchedule.ParseError("too many hyphens: \(item)") }

    func value(_ text: Substring) throws(CronSchedule.ParseError) -> Int {
      if let value = names[text.lowercased()] { return value }
      guard text.utf8.allSatisfy({ (48...57).contains($0) }), let value = Int(text) else {
        throw CronSchedule.ParseError("failed to parse int from \(text): \(item)")
      }
      return value
    }

    let isWildcard = parts[0] == "*" || parts[0] == "?"
    var low = range.lowerBound
    var high = range.upperBound
    if !isWildcard {
      low = try value(bounds[0])
      if bounds.count == 2 { high = try value(bounds[1]) } else if parts.count == 1 { high = low }
    }
    var step = 1
    if parts.count == 2 {
      guard parts[1].utf8.allSatisfy({ (48...57).contains($0) }), let number = Int(parts[1]), number > 0 else {
        throw CronSchedule.ParseError("step of range should be a positive number: \(item)")
      }
      step = number
    }
    if low < range.lowerBound {
      throw CronSchedule.ParseError("beginning of range (\(low)) below minimum (\(range.lowerBound)): \(item)")
    }
    if high > range.upperBound {
      throw CronSchedule.ParseError("end of range (\(high)) above maximum (\(range.upperBound)): \(item)")
    }
    if low > high {
      throw CronSchedule.ParseError("beginning of range (\(low)) beyond end of range (\(high)): \(item)")
    }
    // Limited so that the addition cannot overflow. A longer step selects only the first value, too.
    for value in stride(from: low, through: high, by: min(step, 64)) { bits |= 1 << UInt64(value) }
    if isWildcard && step == 1 { isAny = true }
  }
}

internal import Primitives

/// Returns each name only once. A repeated name gets a number: `name`, `name-2`, `name-3`.
struct UniqueNames {
  private var taken: StringSet = []
  /// The last number of each repeated name, so that a thousand equal names do not need a million comparisons.
  private var numbers: StringMap<Int> = [:]

  func contains(_ name: String) -> Bool { taken.contains(name) }

  mutating func claim(_ name: String) -> String {
    if taken.insert(name).inserted { return name }
    var number = numbers[name] ?? 1
    while true {
      number += 1
      let next = "\(name)-\(number)"
      if taken.insert(next).inserted {
        numbers[name] = number
        return next
      }
    }
  }
}

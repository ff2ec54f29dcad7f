package import Primitives

/// The counters of passwords that were used already. Each password can be used only once (RFC 6238, section 5.2).
///
/// Contains only counters whose passwords would still be valid, at most three.
package struct UsedCounters: Sendable, Equatable {
  /// Sorted, lowest first.
  package private(set) var counters: [UInt64]

  package init(_ counters: [UInt64] = []) { self.counters = counters.sorted() }

  /// Marks a password as used. `matching` contains its counters, see `OneTimePasswordKey.counters`.
  /// - Returns: false if it was used before or if `matching` is empty. Then nothing changes.
  package mutating func use(
    _ matching: [UInt64], at time: Timestamp, under parameters: OneTimePasswordParameters
  ) -> Bool {
    guard !matching.isEmpty, !matching.contains(where: counters.contains) else { return false }
    let oldest = parameters.counters(around: time).lowerBound
    counters = (counters.filter { $0 >= oldest } + matching).sorted()
    return true
  }
}

internal import Primitives

/// Counts durations in ranges, as a histogram of Prometheus.
final class DurationHistogram: Sendable {
  /// Upper bounds in milliseconds.
  private static let bounds: [Double] = [1, 2, 5, 10, 25, 50, 100, 250, 500, 1000, 5000]

  private struct State {
    var counts = [UInt64](repeating: 0, count: bounds.count)
    var count: UInt64 = 0
    var sum = 0.0
  }

  private let name: String
  private let state = Locked(State())

  init(_ name: String) { self.name = name }

  func observe(milliseconds: Double) {
    state.withLock { state in
      for (index, bound) in Self.bounds.enumerated() where milliseconds <= bound { state.counts[index] &+= 1 }
      state.count &+= 1
      state.sum += milliseconds
    }
  }

  /// The text exposition format.
  var text: String {
    let state = state.withLock { $0 }
    var text = "# TYPE \(name) histogram\n"
    for (bound, count) in zip(Self.bounds, state.counts) { text += "\(name)_bucket{le=\"\(Int(bound))\"} \(count)\n" }
    text += "\(name)_bucket{le=\"+Inf\"} \(state.count)\n"
    return text + "\(name)_sum \(state.sum)\n\(name)_count \(state.count)\n"
  }
}
